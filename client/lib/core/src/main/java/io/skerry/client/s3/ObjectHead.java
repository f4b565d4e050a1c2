package io.skerry.client.s3;

import java.util.List;

/// The status and metadata of an object, read at the same moment.
///
/// @param partSizes the length in bytes of each part of a multipart object; empty for other
///   objects, and if the length changes more than 256 times from one part to the next
/// @param partChecksums one for each of `partSizes`; a value is empty if the object has no checksum
///   or more than 256 parts
/// @param derivedEtag whether the server derived the ETag, because no [ContentTag] supplied one
public record ObjectHead(
    ObjectStatus status,
    ObjectMetadata metadata,
    List<Long> partSizes,
    List<String> partChecksums,
    boolean derivedEtag) {}
