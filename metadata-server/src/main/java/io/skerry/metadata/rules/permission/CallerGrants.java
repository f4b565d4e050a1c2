package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The grants of a caller whose role differs between the directories of a namespace. Shares add to
/// the user's role (ADR 0047), and the scope of a credential confines both to one tree.
///
/// @param userRole the role that the user has throughout the namespace
/// @param sharedRole the highest role among the shares that name the caller. Path resolution finds
///   out where they apply
/// @param legacy the caller's shares of format level 1, until they are converted
/// @param scope inode ID of the directory to which the credential is limited; 0 for none
/// @param surveys reads the large trees that the caller moves or restricts
public record CallerGrants(
    NamespaceRole userRole,
    NamespaceRole sharedRole,
    List<Share> legacy,
    long scope,
    TreeSurvey.Source surveys) {
  /// For a caller without shares, whose role the RPC layer checks for the whole request.
  public static final CallerGrants CHECKED =
      new CallerGrants(
          NamespaceRole.OWNER, NamespaceRole.NONE, List.of(), 0, TreeSurvey.Source.NONE);

  /// For a confined caller outside its namespace.
  static final CallerGrants NONE =
      new CallerGrants(
          NamespaceRole.NONE, NamespaceRole.NONE, List.of(), 0, TreeSurvey.Source.NONE);

  public CallerGrants {
    legacy = List.copyOf(legacy);
  }

  /// @param state the namespace's metadata group
  static CallerGrants of(
      StateReader state, Caller caller, Namespace namespace, TreeSurvey.Source surveys) {
    if (caller.isConfined() && !caller.scope().covers(namespace.name())) {
      return NONE;
    }
    if (caller.superuser()) {
      return CHECKED;
    }
    NamespaceRole shared = NamespaceRole.NONE;
    List<Share> legacy = new ArrayList<>();
    if (!caller.scope().isPrivileged()) {
      shared = isClosed(state, namespace) ? shared : sharedRole(state, caller, namespace.id());
      for (Share share : namespace.roles().shares()) {
        if (share.isActive() && caller.is(share.grantee())) {
          legacy.add(share);
          shared = shared.max(share.role());
        }
      }
    }
    return shared == NamespaceRole.NONE && !caller.isConfined()
        ? new CallerGrants(CHECKED.userRole, CHECKED.sharedRole, List.of(), 0, surveys)
        : new CallerGrants(
            Permissions.userRole(caller, namespace),
            shared,
            legacy,
            scope(state, caller, namespace.id()),
            surveys);
  }

  /// A new replica has no roles, and its shares must admit nobody either. Reads no row elsewhere.
  private static boolean isClosed(StateReader state, Namespace namespace) {
    return namespace.roles().audience().isEmpty()
        && state.mirrors(namespace.id()).stream().anyMatch(Mirror::isInitialCopy);
  }

  private static NamespaceRole sharedRole(StateReader state, Caller caller, int namespace) {
    NamespaceRole role = NamespaceRole.NONE;
    if (state.get(ShareIndex.total(namespace)).isPresent()) {
      for (Share.Grantee grantee : caller.grantees()) {
        Optional<ShareIndex> total = state.get(ShareIndex.total(namespace, grantee));
        if (total.isPresent()) {
          role = role.max(total.get().writable() > 0 ? NamespaceRole.WRITER : NamespaceRole.READER);
        }
      }
    }
    return role;
  }

  /// A link follows its file into other directories, and its directory to a mirror's copy.
  static long scope(StateReader state, Caller caller, int namespace) {
    return caller
        .link()
        .flatMap(it -> it.target(state, namespace, caller.scope()))
        .map(it -> it.isDirectory() ? it.id().value() : it.parent())
        .orElse(caller.scope().directory());
  }

  /// Returns the role that applies throughout the namespace.
  public NamespaceRole role() {
    return scope == 0 ? userRole : NamespaceRole.NONE;
  }

  public boolean hasShares() {
    return sharedRole != NamespaceRole.NONE;
  }

  /// Returns whether path resolution must compute the role for each directory.
  public boolean dependOnPath() {
    return hasShares() || role() == NamespaceRole.NONE;
  }

  /// Returns whether the role may apply in some tree, through a share or inside the scope.
  public boolean confers(NamespaceRole needed) {
    return (scope != 0 && userRole.includes(needed))
        || (hasShares() && sharedRole.includes(needed));
  }

  /// Returns whether this is the scope's directory, which may be its copy in a snapshot.
  boolean isScope(InodeId id) {
    return id.number() == scope;
  }

  CallerGrants unconfined() {
    return new CallerGrants(userRole, sharedRole, legacy, 0, surveys);
  }
}
