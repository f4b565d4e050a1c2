package io.skerry.sync.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.sync.internal.cluster.ClusterErrors;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A snapshot or the live tree of a namespace, addressed by inode number, so that neither renames
/// nor the depth of a path matter. Bypasses the client's metadata cache. Thread-safe.
///
/// @param view see [InodeId#view]
record InodeTree(MirrorSide side, int view) {
  static final long ROOT = InodeId.ROOT.value();

  /// This many names of any length fit in one request.
  private static final int NAMES_PER_LOOKUP = 15;

  static InodeTree live(MirrorSide side) {
    return new InodeTree(side, InodeId.LIVE_VIEW);
  }

  static Optional<InodeTree> snapshot(MirrorSide side, String name) throws SkerryException {
    return live(side)
        .find(ROOT, ".snapshots/" + name)
        .map(root -> new InodeTree(side, new InodeId(root.inode()).view()));
  }

  static long number(FileStatus status) {
    return new InodeId(status.inode()).number();
  }

  FileSystem files() {
    return side.client().files();
  }

  String path(long inode) throws SkerryException {
    return path(inode, "");
  }

  String path(long directory, String relative) throws SkerryException {
    long id = new InodeId(directory).inView(view).value();
    String start = InodePath.of('/' + side.namespace(), id);
    return PinnedPath.beneath(start + '/' + relative, start, id);
  }

  FileStatus stat(long inode) throws SkerryException {
    return files().stat(path(inode));
  }

  /// Returns empty for a number that is not positive and for a deleted inode. A file in a deleted
  /// directory may still be found.
  Optional<FileStatus> find(long inode) throws SkerryException {
    return find(inode, "");
  }

  Optional<FileStatus> find(long directory, String relative) throws SkerryException {
    if (directory <= 0) {
      return Optional.empty();
    }
    List<String> names = Arrays.asList(relative.split("/", -1));
    try {
      long at = directory;
      for (int start = 0; ; start += NAMES_PER_LOOKUP) {
        int end = Math.min(names.size(), start + NAMES_PER_LOOKUP);
        FileStatus status = files().stat(path(at, String.join("/", names.subList(start, end))));
        if (end == names.size()) {
          return Optional.of(status).filter(it -> it.links() > 0);
        }
        at = number(status);
      }
    } catch (SkerryException e) {
      if (ClusterErrors.isMissing(e) || e.errorCode() == ErrorCode.STALE) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Returns no entries for a number that is not positive.
  Iterable<FileStatus> list(long directory) throws SkerryException {
    return directory <= 0 ? List.of() : files().list(path(directory));
  }
}
