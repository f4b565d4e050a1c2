package io.skerry.metadata.rules.share;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.TreeOwnership;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// Decides who may add, change and remove the shares of an entry.
public record ShareAuthority(StateReader state, Caller caller, Namespace namespace) {
  /// Checks that the namespace's shares can be changed at this site and format level.
  public void requireChangeable() throws RejectedException {
    if (!Privacy.isRecorded(state)) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, FormatLevel.notFinalized("Changing a share"));
    }
    for (Mirror link : state.mirrors(namespace.id())) {
      if (!link.role().isWritable()) {
        throw RejectedException.readOnly(link);
      }
    }
    if (!namespace.roles().shares().isEmpty()) {
      throw new RejectedException(
          ErrorCode.BUSY,
          "The namespace's shares are being converted after the upgrade; try again");
    }
  }

  /// Returns the entry that the caller wants to share, after checking its access to it.
  public Inode resolve(FileTarget target, NamespaceRole role) throws RejectedException {
    Inode entry = new PathWalk(state, caller).resolve(target);
    if (!entry.isDirectory() && entry.type() != FileType.REGULAR) {
      throw invalid("Only a directory or a regular file can be shared");
    }
    InodeId directory = entry.isDirectory() ? entry.id() : new InodeId(entry.parent());
    TreeOwnership.requireMayShare(state, caller, namespace.id(), directory);
    if (!Permissions.isOwnerOrSuperuser(caller, entry)) {
      int search = entry.isDirectory() ? Permissions.EXECUTE : 0;
      int write = role == NamespaceRole.READER ? 0 : Permissions.WRITE;
      Permissions.require(state, caller, entry, Permissions.READ | search | write);
    }
    return entry;
  }

  /// Returns what entitles the caller to share an entry.
  ///
  /// @param granteeRole the role that the grantee has throughout the namespace
  public Share.Authority authority(
      Inode entry, Share.Grantee grantee, NamespaceRole granteeRole, NamespaceRole wanted)
      throws RejectedException {
    if (caller.isAdministrator()) {
      return Share.Authority.ADMINISTRATOR;
    }
    if (Permissions.hasRole(caller, namespace, NamespaceRole.OWNER)) {
      return Share.Authority.NAMESPACE_OWNER;
    }
    String owner = caller.names().user(namespace.uid());
    if (!Permissions.isOwnerOrSuperuser(caller, entry)) {
      throw notPermitted(
          "Only its owner, an owner of /%s such as %s, or an administrator may share this"
              .formatted(namespace.name(), owner));
    }
    if (!Permissions.hasRole(caller, namespace, NamespaceRole.WRITER)
        || !granteeRole.includes(wanted)) {
      throw notPermitted(
          ("This share would give %s a role in /%s, so an owner of the namespace such as "
                  + "%s, or an administrator, must add it")
              .formatted(caller.names().of(grantee), namespace.name(), owner));
    }
    return Share.Authority.DIRECTORY_OWNER;
  }

  /// Returns the entry whose share the caller wants to remove or restrict. That needs no access to
  /// the entry, which may be in the trash.
  public Inode requireRemovable(InodeId id, Share.Grantee grantee) throws RejectedException {
    Optional<Inode> found = state.get(Inode.key(namespace.id(), id)).filter(_ -> id.isLive());
    boolean grantor =
        !caller.isConfined()
            && found
                .flatMap(it -> it.sharing().grant(grantee))
                .filter(it -> it.grantor() == caller.uid())
                .isPresent();
    if (!grantor && found.filter(this::isOwned).isEmpty()) {
      Permissions.requireRole(caller, namespace, NamespaceRole.OWNER);
    }
    return found.orElseThrow(() -> RejectedException.stale(id));
  }

  private boolean isOwned(Inode entry) {
    return (entry.ownership().uid() == caller.uid() || TreeOwnership.isHostOf(state, caller, entry))
        && Ancestry.of(state, namespace.id(), entry.id(), ShareCoverage.MAX_DEPTH)
            .filter(it -> it.role(state, caller).role().includes(NamespaceRole.WRITER))
            .isPresent();
  }
}
