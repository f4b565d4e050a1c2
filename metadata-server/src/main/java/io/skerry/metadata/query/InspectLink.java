package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks the target of a new share link. Reading a file is not enough to publish it: as for
/// shares, the caller must own the namespace, or else the target or a directory above it.
///
/// @param target a directory, or a file by its name
public record InspectLink(Caller caller, Namespace namespace, FileTarget target) {
  /// @param scope its path is that of the target, without symbolic links
  /// @param file the name in the scope's directory; empty for the directory itself
  public record Result(TokenScope scope, Optional<Name> file, Inode inode) {}

  public Result execute(StateReader state) throws RejectedException {
    if (!namespace.roles().linksAllowed()) {
      throw RejectedException.notPermitted(
          "/" + namespace.name() + " does not allow links (its setting is links=forbidden)");
    }
    PathWalk walk = new PathWalk(state, caller);
    Inode found = walk.lookUp(target);
    if (!found.id().isLive()) {
      throw RejectedException.invalid("A link cannot point into a snapshot; copy the files first");
    }
    InodeId directory = found.id();
    Optional<Name> file = Optional.empty();
    if (!found.isDirectory()) {
      if (found.type() != FileType.REGULAR) {
        throw RejectedException.invalid(
            "A link needs a directory or a regular file; for a symbolic link, name its target");
      }
      PathWalk.Slot slot = walk.findSlot(target, ErrorCode.INVALID_ARGUMENT, target.follow());
      directory = slot.directory().id();
      file = Optional.of(slot.name());
    }
    Ancestry ancestry =
        Ancestry.of(state, namespace.id(), directory, Share.MAX_DEPTH)
            .orElseThrow(() ->
                RejectedException.invalid(
                    "A link's directory can be at most " + Share.MAX_DEPTH + " levels deep"));
    requireAuthority(state, ancestry, found);
    TreeOwnership.requireMayShare(state, caller, namespace.id(), directory);
    if (caller.isConfined() && caller.scope().directory() != directory.value()) {
      throw RejectedException.notPermitted(
          "This device is limited to a directory, and can link only to that and the files in it");
    }
    String path = new LinkLocation(ancestry, file).path(namespace);
    Result result =
        new Result(
            new TokenScope(/* readOnly= */ true, namespace.name(), directory.value(), path),
            file,
            found);
    requireReadable(state, result);
    return result;
  }

  private void requireAuthority(StateReader state, Ancestry ancestry, Inode found)
      throws RejectedException {
    if (Permissions.hasRole(caller, namespace, NamespaceRole.OWNER)) {
      return;
    }
    boolean owner =
        Stream.concat(ancestry.chain().stream(), Stream.of(found))
            .anyMatch(it -> it.ownership().uid() == caller.uid());
    // Without shares or a scope, the caller's grants do not hold its role.
    boolean writer =
        caller.grants().dependOnPath()
            ? ancestry.role(state, caller).role().includes(NamespaceRole.WRITER)
            : Permissions.hasRole(caller, namespace, NamespaceRole.WRITER);
    if (!owner || !writer) {
      throw RejectedException.notPermitted(
          ("A link can be created only by an owner of /%s such as %s, or by a writer who owns this"
                  + " or a directory above it")
              .formatted(namespace.name(), caller.names().user(namespace.uid())));
    }
  }

  /// A link has no administrator rights, so it may be unable to read what its creator can.
  private void requireReadable(StateReader state, Result link) throws RejectedException {
    Caller user = caller.withoutPrivileges(link.scope()).in(state, namespace);
    List<Name> names = link.file().stream().toList();
    int bits = Permissions.READ | (names.isEmpty() ? Permissions.EXECUTE : 0);
    try {
      var target = new FileTarget(namespace.id(), new InodeId(link.scope().directory()), names);
      Permissions.require(state, user, new PathWalk(state, user).lookUp(target), bits);
    } catch (RejectedException e) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "a link has only the permissions of %s as an ordinary user, who cannot read this"
              .formatted(caller.names().user(caller.uid())));
    }
  }
}
