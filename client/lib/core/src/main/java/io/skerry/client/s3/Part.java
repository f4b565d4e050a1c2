package io.skerry.client.s3;

import java.time.Instant;

/// A part of a multipart upload.
///
/// @param size in bytes
/// @param checksum see [ContentTag#checksum]
public record Part(int number, long size, Instant modified, String etag, String checksum) {}
