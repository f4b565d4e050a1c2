package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.FileTarget;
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

/// Finds a directory's inode by its path, and the reverse.
public record LocateDirectory(Namespace namespace) {
  /// As for the text of a symbolic link.
  private static final int MAX_PATH_BYTES = 4_096;

  /// Returns the directory at a path, if the caller may search it.
  ///
  /// @param path starts with the namespace
  public Optional<InodeId> at(StateReader state, Caller user, List<Name> path) {
    Caller caller = user.in(state, namespace);
    if (!caller.grants().confers(NamespaceRole.READER)
        && !Permissions.hasRole(caller, namespace, NamespaceRole.READER)) {
      return Optional.empty();
    }
    List<Name> names = path.subList(1, path.size());
    try {
      var target = new FileTarget(namespace.id(), InodeId.ROOT, names, /* follow= */ true);
      return Optional.of(new Lookup(caller, target, Permissions.EXECUTE).execute(state))
          .filter(Inode::isDirectory)
          .map(Inode::id);
    } catch (RejectedException e) {
      return Optional.empty();
    }
  }

  /// Returns the path of a live directory, starting with the namespace; empty if it was deleted or
  /// the path is too long.
  public Optional<List<Name>> path(StateReader state, InodeId directory) {
    List<Name> names = new ArrayList<>();
    int bytes = 1 + namespace.name().length();
    for (InodeId id = directory; !id.equals(InodeId.ROOT); ) {
      Inode inode = state.get(Inode.key(namespace.id(), id)).orElse(null);
      if (inode == null || inode.links() == 0) {
        return Optional.empty();
      }
      names.add(new Name(inode.extras().name()));
      bytes += 1 + names.getLast().utf8().length;
      if (bytes > MAX_PATH_BYTES) {
        return Optional.empty();
      }
      id = new InodeId(inode.parent());
    }
    names.add(new Name(namespace.name()));
    return Optional.of(List.copyOf(names.reversed()));
  }
}
