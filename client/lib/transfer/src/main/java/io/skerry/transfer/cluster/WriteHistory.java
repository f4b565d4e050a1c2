package io.skerry.transfer.cluster;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.VersionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.disk.FileNames;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Tells who has written an entry. [Authorship] adds who else could.
record WriteHistory(FileSystem files) {
  /// Returns whether a user owns an entry, put it where it is and wrote its content, including the
  /// earlier versions of the same file. A file that the user has saved in place of another's is the
  /// user's own.
  ///
  /// @param path leads to the entry; in a snapshot, it must be the full path
  /// @throws SkerryException STALE if the path no longer leads to the entry
  boolean isWrittenBy(int uid, FileStatus entry, String path) throws SkerryException {
    if (entry.uid() != uid || entry.movedByOther()) {
      return false;
    } else if (!entry.isRegular()) {
      return true;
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

  /// Returns whether a colleague has moved a directory to where it gives the entry at `path` its
  /// meaning: the entry's own directory, and those up to the innermost `.git` or `.hg`.
  boolean isInMovedDirectory(String path) throws SkerryException {
    List<String> names = List.of(path.split("/"));
    List<String> folded = names.stream().map(FileNames::fold).toList();
    int control = Math.max(folded.lastIndexOf(".git"), folded.lastIndexOf(".hg"));
    int outermost = control < 0 ? names.size() - 2 : control;
    for (int last = names.size() - 2; last >= outermost; last--) {
      if (files.stat(String.join("/", names.subList(0, last + 1))).movedByOther()) {
        return true;
      }
    }
    return false;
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
