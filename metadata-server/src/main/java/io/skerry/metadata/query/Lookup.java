package io.skerry.metadata.query;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Finds one inode.
///
/// @param rights that the caller must have to it, or the query is refused, as by access(2)
public record Lookup(Caller caller, FileTarget target, int rights) {
  private static final int MAX_SIBLINGS = 1_000;

  /// One for whom it is enough to get there.
  public Lookup(Caller caller, FileTarget target) {
    this(caller, target, 0);
  }

  /// The inode itself; a symbolic link at the end is not followed.
  public Inode answer(StateReader state) throws RejectedException {
    Inode found = new PathWalk(state, caller).resolve(target);
    Permissions.requireAccess(state, caller, found, rights);
    return found;
  }

  /// All names of a directory.
  public record Siblings(InodeId directory, List<Name> names) {}

  /// The names beside one that is missing, if the caller may list them and they are few.
  public Optional<Siblings> siblings(StateReader state) {
    try {
      Optional<Inode> found = new PathWalk(state, caller).missingIn(target);
      if (found.isEmpty() || state.get(found.get().key()).orElseThrow().children() > MAX_SIBLINGS) {
        return Optional.empty();
      }
      Inode directory = found.get();
      Permissions.requireAccess(state, caller, directory, Permissions.READ);
      List<Dentry> all =
          state.scan(Dentry.of(directory.namespace(), directory.id()), MAX_SIBLINGS + 1);
      return all.size() > MAX_SIBLINGS
          ? Optional.empty()
          : Optional.of(new Siblings(directory.id(), all.stream().map(Dentry::name).toList()));
    } catch (RejectedException e) {
      return Optional.empty(); // the lookup itself says what is wrong
    }
  }
}
