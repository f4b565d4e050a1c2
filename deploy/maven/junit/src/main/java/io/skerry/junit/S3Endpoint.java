package io.skerry.junit;

import java.net.URI;

/// An empty bucket, and what an S3 client needs to use it. Use path-style requests.
///
/// @param uri the gateway, such as `http://127.0.0.1:20030`
/// @param directory the path under which clients and file systems see the objects of the bucket
public record S3Endpoint(
    URI uri,
    String region,
    String accessKeyId,
    String secretAccessKey,
    String bucket,
    String directory) {}
