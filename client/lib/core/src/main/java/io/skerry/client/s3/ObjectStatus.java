package io.skerry.client.s3;

import java.time.Instant;

/// One version of a key, or a delete marker.
///
/// @param size in bytes
/// @param etag never empty, except for a delete marker
/// @param checksum see [ContentTag#checksum]
/// @param owner user name
/// @param versionId empty if the bucket has never been versioned
/// @param latest whether no version or delete marker of the key is newer
public record ObjectStatus(
    String key,
    long size,
    Instant modified,
    String etag,
    String checksum,
    String owner,
    String versionId,
    boolean latest,
    boolean deleteMarker) {}
