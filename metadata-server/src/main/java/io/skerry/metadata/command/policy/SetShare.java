package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Adds, changes or removes a share in the root group. Outcome: the namespace ID.
///
/// @param role READER or WRITER; NONE ends the access but keeps the share listed until its ACL
///   entries are gone; empty then ends it
/// @param directory what the namespace's own metadata group knows about the directory
public record SetShare(
    long nowMillis,
    Caller caller,
    int namespace,
    Share.Grantee grantee,
    Optional<NamespaceRole> role,
    Directory directory)
    implements ClientCommand {
  /// Shares are stored in the namespace row, which every server caches.
  static final int MAX_SHARES = 1_024;

  /// Leaves space for the shares of others, and for other entries in the ACLs.
  private static final int MAX_PER_GRANTOR = 128;

  private static final int MAX_PER_DIRECTORY = 32;

  /// @param owned whether the caller owns it
  /// @param purged other shared directories of the namespace that no longer exist
  public record Directory(InodeId id, boolean owned, List<InodeId> purged) {}

  @Override
  public CommandProperties properties() {
    SpaceUse space = grantsAccess() ? SpaceUse.USES : SpaceUse.FREES;
    return new CommandProperties(Effect.ADMINISTRATION, space, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    List<Share> shares = new ArrayList<>(row.roles().shares());
    Optional<Share> old = row.roles().share(directory.id(), grantee);
    long expired = nowMillis - TimeUnit.SECONDS.toMillis(row.trashSeconds());
    shares.removeIf(
        it -> it.matches(directory.id(), grantee) || (it.hasEnded() && it.endedMillis() < expired));
    if (shares.stream().filter(Share::hasEnded).count() >= MAX_SHARES) {
      shares.stream().filter(Share::hasEnded).findFirst().ifPresent(shares::remove);
    }
    if (grantsAccess()) {
      shares.removeIf(it -> directory.purged().contains(it.directory()));
      Share added =
          new Share(
              directory.id(),
              grantee,
              role.get(),
              caller.uid(),
              authority(state, row, role.get()),
              0);
      requireCapacity(shares.stream().filter(it -> !it.hasEnded()).toList(), added);
      shares.add(added);
    } else {
      Share removed =
          old.orElseThrow(
              () -> notFound("The directory is not shared with " + caller.names().of(grantee)));
      if (!directory.owned() && removed.grantor() != caller.uid()) {
        Permissions.requireRole(caller, row, NamespaceRole.OWNER);
      }
      if (role.isEmpty() && removed.isActive()) {
        throw invalid("The directory has been shared again");
      }
      shares.add(removed.removed(role.isPresent() ? 0 : nowMillis));
    }
    return Namespaces.update(state, row.withRoles(row.roles().withShares(shares)));
  }

  private boolean grantsAccess() {
    return role.filter(it -> it != NamespaceRole.NONE).isPresent();
  }

  private Share.Authority authority(Overlay state, Namespace row, NamespaceRole wanted)
      throws RejectedException {
    if (wanted == NamespaceRole.OWNER) {
      throw invalid("A share gives the reader or the writer role");
    }
    if (caller.isAdministrator()) {
      return Share.Authority.ADMINISTRATOR;
    }
    if (Permissions.hasRole(caller, row, NamespaceRole.OWNER)) {
      return Share.Authority.NAMESPACE_OWNER;
    }
    String owner = caller.names().user(row.uid());
    if (!directory.owned()) {
      throw notPermitted(
          "Only the directory's owner, an owner of /%s such as %s, or an administrator may share it"
              .formatted(row.name(), owner));
    }
    if (!Permissions.hasRole(caller, row, NamespaceRole.WRITER)
        || !granteeRole(state, row).includes(wanted)) {
      throw notPermitted(
          ("This share would give %s a role in /%s, so an owner of the namespace such as "
                  + "%s, or an administrator, must add it")
              .formatted(caller.names().of(grantee), row.name(), owner));
    }
    return Share.Authority.DIRECTORY_OWNER;
  }

  private NamespaceRole granteeRole(Overlay state, Namespace row) {
    Roles roles = row.roles();
    if (grantee.tag() == Acl.Tag.GROUP) {
      return roles
          .defaultRoleAt(caller.homes())
          .max(roles.groups().getOrDefault(grantee.id(), NamespaceRole.NONE));
    }
    return state
        .get(User.key(caller.names().user(grantee.id())))
        .map(it -> Permissions.role(Caller.of(state, it), row))
        .orElse(roles.defaultRole());
  }

  private void requireCapacity(List<Share> others, Share added) throws RejectedException {
    if (others.stream().filter(it -> it.isAt(added.directory())).count() >= MAX_PER_DIRECTORY) {
      throw invalid(
          "A directory is limited to " + MAX_PER_DIRECTORY + " shares; share it with a group");
    }
    boolean limited = added.authority() == Share.Authority.DIRECTORY_OWNER;
    if (others.size() >= MAX_SHARES
        || (limited
            && others.stream().filter(it -> it.grantor() == caller.uid()).count()
                >= MAX_PER_GRANTOR)) {
      throw invalid(
          ("A namespace is limited to %d shares, and %d for each user who is not its "
                  + "owner; share with groups, or use another namespace")
              .formatted(MAX_SHARES, MAX_PER_GRANTOR));
    }
  }
}
