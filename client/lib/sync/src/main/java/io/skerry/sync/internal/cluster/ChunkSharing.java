package io.skerry.sync.internal.cluster;

import io.skerry.client.DataRun;
import io.skerry.client.FileStatus;
import io.skerry.proto.types.ChunkId;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides whether a file may share chunks with another. Readers of the result can decrypt each
/// shared chunk entirely, including bytes that have been overwritten in the basis.
///
/// @param path the file being written
/// @param replaced the regular file whose owner, group and ACL it keeps, if any
/// @param mode its requested permission bits
record ChunkSharing(ClusterTree tree, String path, Optional<FileStatus> replaced, int mode) {
  private static final int OTHERS_READ = 044;
  private static final int OTHERS_SEARCH = 011;
  private static final int SETGID = 02000;

  /// Returns whether a byte range contains all of every chunk that it touches.
  static boolean coversChunks(List<DataRun> runs, long offset, long length) {
    List<DataRun> touched = new ArrayList<>();
    long start = 0;
    for (DataRun run : runs) {
      long end = start + run.length();
      if (run.chunk().isPresent() && end > offset && start < offset + length) {
        if (start < offset || end > offset + length) {
          return false;
        }
        touched.add(run);
      }
      start = end;
    }
    touched.sort(Comparator.comparingInt(DataRun::chunkOffset));
    Map<Optional<ChunkId>, Long> covered = new HashMap<>();
    for (DataRun run : touched) {
      if (run.chunkOffset() <= covered.getOrDefault(run.chunk(), 0L)) {
        covered.merge(run.chunk(), run.chunkOffset() + run.length(), Math::max);
      }
    }
    return touched.stream()
        .allMatch(run -> covered.getOrDefault(run.chunk(), 0L) == run.chunkLength());
  }

  /// Returns whether every reader of the result is known to be able to read the basis too.
  boolean addsNoReader(String basisPath, FileStatus basis) throws IOException {
    int owner = replaced.map(FileStatus::uid).orElse(tree.user().uid());
    boolean own = owner == tree.user().uid();
    if (basisPath.equals(path) || (own && Modes.isPrivate(mode))) {
      return true;
    }
    if (basis.hasAcl() || basis.isPrivate() || !isAsReachable(basisPath) || tree.isShared(path)) {
      return false;
    }
    if ((basis.mode() & OTHERS_READ) == OTHERS_READ) {
      return true;
    }
    FileStatus model = replaced.isPresent() ? replaced.get() : stat(TreePath.parent(path));
    int group =
        replaced.isPresent() || (model.mode() & SETGID) != 0 ? model.gid() : tree.user().gid();
    return (own || owner == basis.uid())
        && !model.hasAcl()
        && group == basis.gid()
        && (mode & ~basis.mode() & OTHERS_READ) == 0;
  }

  /// Returns whether everyone may search the directories that lead only to the basis.
  private boolean isAsReachable(String basisPath) throws IOException {
    for (String at = TreePath.parent(basisPath);
        !TreePath.isWithin(path, at);
        at = TreePath.parent(at)) {
      FileStatus directory = stat(at);
      if (directory.hasAcl() || (directory.mode() & OTHERS_SEARCH) != OTHERS_SEARCH) {
        return false;
      }
    }
    return true;
  }

  private FileStatus stat(String directory) throws IOException {
    return tree.files().stat(tree.resolve(directory));
  }
}
