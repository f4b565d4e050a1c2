package io.skerry.client.s3;

import java.time.Instant;

/// A multipart upload.
///
/// @param owner the user who started it
/// @param checksumAlgorithm in the gateway's own format, up to 128 characters; may be empty
public record Upload(
    String key, String id, String owner, Instant created, String checksumAlgorithm) {}
