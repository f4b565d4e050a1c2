package io.skerry.metadata.query;

import io.skerry.metadata.command.policy.SetShare;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;

/// Checks a directory before the root group adds or removes one of its shares.
///
/// @param role the role to give; NONE for a removal, which needs no access to the directory
public record InspectShare(
    Caller caller, Namespace namespace, InodeId directory, NamespaceRole role) {
  public SetShare.Directory execute(StateReader state) throws RejectedException {
    if (role == NamespaceRole.NONE) {
      boolean owned =
          directory.isLive()
              && Ancestry.of(state, namespace.id(), directory, Share.MAX_DEPTH)
                  .filter(it ->
                      (it.inode().ownership().uid() == caller.uid()
                              || TreeOwnership.isHostOf(state, caller, it.inode()))
                          && it.role(state, caller).role().includes(NamespaceRole.WRITER))
                  .isPresent();
      return new SetShare.Directory(directory, owned, List.of());
    }
    FileTarget target = new FileTarget(namespace.id(), directory, List.of());
    Inode found = FileTypeChecks.requireDirectory(new PathWalk(state, caller).resolve(target));
    TreeOwnership.requireMayShare(state, caller, namespace.id(), directory);
    boolean owned = Permissions.isOwnerOrSuperuser(caller, found);
    if (!owned) {
      Permissions.require(
          state,
          caller,
          found,
          role == NamespaceRole.READER ? Permissions.READ | Permissions.EXECUTE : Permissions.ALL);
    }
    if (Ancestry.of(state, namespace.id(), directory, Share.MAX_DEPTH).isEmpty()) {
      throw RejectedException.invalid(
          "A shared directory can be at most " + Share.MAX_DEPTH + " levels deep");
    }
    for (Mirror link : state.mirrors(namespace.id())) {
      if (!link.role().isWritable()) {
        throw RejectedException.readOnly(link);
      }
    }
    List<InodeId> purged =
        namespace.roles().shares().stream()
            .map(Share::directory)
            .filter(it -> state.get(Inode.key(namespace.id(), it)).isEmpty())
            .toList();
    return new SetShare.Directory(directory, owned, purged);
  }
}
