package io.skerry.transfer.restore;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.store.Location;
import java.util.Optional;

/// Keeps a restore from opening an entry that has been made private since the snapshot.
/// Thread-safe.
record KeptPrivacy(RestoreContext context, RestoreListener listener) {
  /// Returns the state to restore: `source`, or a private copy of it.
  ///
  /// @param live the entry that has the source's path now
  FileStatus apply(Location target, FileStatus source, Optional<FileStatus> live)
      throws SkerryException {
    if (context.access() != SnapshotRestore.Access.KEEP_PRIVATE
        || source.isPrivate()
        || source.isSymbolicLink()
        || !isPrivateNow(target, source, live)) {
      return source;
    }
    listener.keptPrivate(target.path());
    return new FileStatus(
        source.path(),
        source.name(),
        source.type(),
        source.mode() & ~077,
        source.owner(),
        source.group(),
        source.uid(),
        source.gid(),
        source.size(),
        source.links(),
        source.atime(),
        source.mtime(),
        source.ctime(),
        source.version(),
        source.linkTarget(),
        source.inode(),
        source.device(),
        source.hasAcl(),
        source.hasXattrs(),
        source.holeBytes(),
        source.aclId());
  }

  /// Considers the entry's successor, and the entry itself if it has been moved or deleted.
  private boolean isPrivateNow(Location target, FileStatus source, Optional<FileStatus> live)
      throws SkerryException {
    if (live.filter(it -> it.isPrivate() && it.type() == source.type()).isPresent()) {
      return true;
    }
    long original = RestoreContext.inodeNumber(source);
    try {
      return live.filter(it -> it.inode() == original).isEmpty()
          && context.files().stat(InodePath.of(target.path(), original)).isPrivate();
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.PERMISSION_DENIED) {
        return false;
      }
      throw e;
    }
  }
}
