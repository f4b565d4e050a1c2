package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.state.Outcome;
import java.util.List;

/// The outcome of writing an object or part. It is complete in itself, because another writer may
/// replace the object before the response is built.
///
/// @param dataVersion the inode's version
/// @param size in bytes
/// @param version `NONE` if versioning has never been enabled
public record WrittenObject(
    long inode, long dataVersion, long size, long modifiedNanos, int uid, ObjectVersion version) {
  public static WrittenObject of(Inode inode) {
    return new WrittenObject(
        inode.id().value(),
        inode.version(),
        inode.isDirectory() ? 0 : inode.size(),
        inode.times().mtimeNanos(),
        inode.ownership().uid(),
        inode.object().version());
  }

  /// The inverse of [#ids].
  public static WrittenObject of(List<Long> ids) {
    return new WrittenObject(
        ids.get(0),
        ids.get(1),
        ids.get(2),
        ids.get(3),
        ids.get(4).intValue(),
        new ObjectVersion(ids.get(5), ids.get(6) != 0));
  }

  public List<Long> ids() {
    return List.of(
        inode,
        dataVersion,
        size,
        modifiedNanos,
        (long) uid,
        version.sequence(),
        version.isNull() ? 1L : 0L);
  }

  public Outcome outcome() {
    return new Outcome.Done(ids(), List.of());
  }

  /// @param content the ETag and checksum of the request
  public ObjectStatus status(ObjectTarget target, ObjectAttributes content) {
    String etag = target.isMarker() ? ObjectStatus.EMPTY_ETAG : content.etag();
    return new ObjectStatus(
        target.key(),
        size,
        modifiedNanos,
        etag.isEmpty()
            ? ObjectAttributes.derivedEtag(target.namespace(), inode, dataVersion)
            : etag,
        content.checksum(),
        uid,
        version.equals(ObjectVersion.NONE) ? "" : version.id(),
        /* latest= */ true,
        /* deleteMarker= */ false);
  }
}
