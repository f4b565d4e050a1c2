package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Finds the inodes that still have a name outside the trash. The caller needs no access to them,
/// and learns nothing else about them.
///
/// @param target any entry of the namespace that the caller may look up
public record FindLinked(Caller caller, FileTarget target, List<Long> inodes) {
  private static final int MAX_INODES = 1_000;

  /// Returns those of the inodes, in the same order.
  ///
  /// @throws RejectedException INVALID_ARGUMENT for more than 1,000 inodes
  public List<Long> execute(StateReader state) throws RejectedException {
    if (inodes.size() > MAX_INODES) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, "a request may name at most " + MAX_INODES + " inodes");
    }
    int namespace = new Lookup(caller, target).execute(state).namespace();
    PathWalk walk = new PathWalk(state, caller);
    return inodes.stream()
        .filter(id -> id > 0 && id <= InodeId.MAX_NUMBER)
        .filter(id ->
            state
                .get(Inode.key(namespace, new InodeId(id)))
                .filter(it -> it.isDirectory() ? walk.isReachable(it) : walk.hasReachableLink(it))
                .isPresent())
        .toList();
  }
}
