package io.skerry.transfer.cluster;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.VersionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Tells who has written an entry. [Authorship] adds who else could.
record WriteHistory(FileSystem files) {
  /// Returns whether a user owns an entry and wrote its content, including the earlier versions of
  /// the same file. A file that the user has saved in place of another's is the user's own.
  ///
  /// @param path leads to the entry; in a snapshot, it must be the full path
  /// @throws SkerryException STALE if the path no longer leads to the entry
  boolean isWrittenBy(int uid, FileStatus entry, String path) throws SkerryException {
    if (entry.uid() != uid || !entry.isRegular()) {
      return entry.uid() == uid;
    }
    String live = livePath(path);
    if (!live.equals(path)) {
      return hasOnlyAuthor(live, entry.owner());
    }
    List<VersionStatus> history = files.versions().list(live);
    if (!history.get(0).current() || history.get(0).status().inode() != entry.inode()) {
      throw SkerryException.of(ErrorCode.STALE, live);
    }
    List<VersionStatus> own =
        history.stream().filter(it -> it.status().inode() == entry.inode()).toList();
    // Without versions, an earlier content of the file leaves no trace of its author.
    if (own.stream().noneMatch(it -> it.status().version() == entry.version())) {
      throw SkerryException.of(ErrorCode.STALE, live);
    }
    return own.stream().allMatch(it -> it.author().equals(entry.owner()));
  }

  /// The history of an entry in a snapshot is that of the live path.
  static String livePath(String path) {
    return path.replaceFirst("^(/[^/]+)/\\.snapshots/[^/]+", "$1");
  }

  /// Returns whether one user wrote all that a path has held.
  boolean hasOnlyAuthor(String path, String user) throws SkerryException {
    try {
      return files.versions().list(path).stream().allMatch(it -> it.author().equals(user));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return true; // It exists only in a snapshot.
    }
  }
}
