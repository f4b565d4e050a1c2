package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;

/// One version of a key, or a delete marker.
///
/// @param size in bytes
/// @param versionId empty if versioning has never been enabled
public record ObjectStatus(
    String key,
    long size,
    long modifiedNanos,
    String etag,
    String checksum,
    int uid,
    String versionId,
    boolean latest,
    boolean deleteMarker) {
  /// The MD5 digest of no data.
  static final String EMPTY_ETAG = "d41d8cd98f00b204e9800998ecf8427e";

  /// Describes a file or a marker directory.
  ///
  /// @param inode has its stored ID, or that in a snapshot
  /// @param versioned whether versioning has ever been enabled
  public static ObjectStatus of(String key, Inode inode, boolean versioned, boolean latest) {
    return new ObjectStatus(
        key,
        inode.isDirectory() ? 0 : inode.size(),
        inode.times().mtimeNanos(),
        etag(inode),
        inode.object().checksum(),
        inode.ownership().uid(),
        versioned ? inode.object().version().id() : "",
        latest,
        /* deleteMarker= */ false);
  }

  public static ObjectStatus of(String key, KeyHistory.Marker marker, boolean latest) {
    return new ObjectStatus(
        key,
        0,
        marker.row().createdNanos(),
        "",
        "",
        marker.row().uid(),
        marker.id(),
        latest,
        /* deleteMarker= */ true);
  }

  public static String etag(Inode inode) {
    if (inode.isDirectory()) {
      return EMPTY_ETAG;
    }
    return inode.object().etag().isEmpty()
        ? ObjectAttributes.derivedEtag(inode.namespace(), inode.id().number(), inode.version())
        : inode.object().etag();
  }
}
