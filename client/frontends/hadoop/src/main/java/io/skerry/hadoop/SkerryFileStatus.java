package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import io.skerry.proto.types.InodeId;
import java.util.Optional;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/// A Hadoop file status with an etag that identifies the file version.
final class SkerryFileStatus extends org.apache.hadoop.fs.FileStatus implements EtagSource {
  private static final long serialVersionUID = 2L;

  /// Mode bits that Hadoop supports: rwx for owner, group and others, and the sticky bit.
  private static final int MODE_MASK = 01777;

  private final long inode;
  private final long version;

  /// The replication factor and block size to report.
  record Storage(int replicas, long blockBytes) {}

  /// @param linkTarget the target, if the file is a symbolic link
  SkerryFileStatus(FileStatus status, Path path, Optional<Path> linkTarget, Storage storage) {
    super(
        status.isDirectory() ? 0 : status.size(),
        status.isDirectory(),
        status.isDirectory() ? 0 : storage.replicas(),
        status.isDirectory() ? 0 : storage.blockBytes(),
        status.mtime().toEpochMilli(),
        status.atime().toEpochMilli(),
        permission(status),
        status.owner(),
        status.group(),
        linkTarget.orElse(null),
        path,
        attributes(
            status.hasAcl(),
            /* crypt= */ false,
            /* ec= */ false,
            /* sn= */ status.inode() == InodeId.ROOT.value()));
    inode = status.inode();
    version = status.version();
  }

  /// Returns an etag composed of the inode ID and data version.
  static String etag(FileStatus status) {
    return etag(status.inode(), status.version());
  }

  private static String etag(long inode, long version) {
    return Long.toHexString(inode) + '-' + Long.toHexString(version);
  }

  static FsPermission permission(FileStatus status) {
    return new FsPermission((short) (status.mode() & MODE_MASK));
  }

  /// The etag changes whenever the data changes, and is preserved by rename.
  @Override
  public String getEtag() {
    return etag(inode, version);
  }
}
