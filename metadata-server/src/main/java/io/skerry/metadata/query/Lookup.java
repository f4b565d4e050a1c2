package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Resolves one inode.
///
/// @param requiredPermissions permissions that the caller must have on it, as in access(2)
public record Lookup(Caller caller, FileTarget target, int requiredPermissions) {
  private static final int MAX_SIBLINGS = 1_000;

  /// Creates a lookup that requires only search permission along the path.
  public Lookup(Caller caller, FileTarget target) {
    this(caller, target, 0);
  }

  /// Returns the inode. A trailing symbolic link is not followed.
  public Inode execute(StateReader state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    boolean writes = (requiredPermissions & Permissions.WRITE) != 0;
    Inode found = walk.lookUp(target, writes ? NamespaceRole.WRITER : NamespaceRole.NONE);
    if (!writes && requiredPermissions != 0 && walk.isRouteOnly(found)) {
      return found;
    }
    Permissions.requireAccess(state, caller, found, requiredPermissions);
    if (writes && !state.mirrors(target.namespace()).isEmpty()) {
      requireWritableRole(state);
    }
    return found;
  }

  /// Reads as for history, which is never delegated, because a change of role recalls nothing.
  private void requireWritableRole(StateReader state) throws RejectedException {
    for (Mirror link : state.forHistory().mirrors(target.namespace())) {
      if (!link.role().isWritable() && !link.fence().principal().equals(caller.principal())) {
        throw RejectedException.readOnly(link);
      }
    }
  }

  /// All names in a directory.
  public record Siblings(InodeId directory, List<Name> names) {}

  /// Returns the names in the directory where the lookup failed, if it is small and the caller may
  /// list it.
  public Optional<Siblings> siblings(StateReader state) {
    try {
      Optional<Inode> found = new PathWalk(state, caller).parentIfMissing(target);
      if (found.isEmpty() || state.get(found.get().key()).orElseThrow().children() > MAX_SIBLINGS) {
        return Optional.empty();
      }
      Inode directory = found.get();
      Permissions.requireAccess(state, caller, directory, Permissions.READ);
      List<Dentry> all =
          state.scan(Dentry.of(directory.namespace(), directory.id()), MAX_SIBLINGS + 1);
      List<Name> names = new ArrayList<>(all.stream().map(Dentry::name).toList());
      if (directory.id().equals(InodeId.ROOT)) {
        names.add(HistoryView.DIRECTORY_NAME);
      }
      return all.size() > MAX_SIBLINGS
          ? Optional.empty()
          : Optional.of(new Siblings(directory.id(), names));
    } catch (RejectedException e) {
      return Optional.empty(); // the lookup itself reports the error
    }
  }
}
