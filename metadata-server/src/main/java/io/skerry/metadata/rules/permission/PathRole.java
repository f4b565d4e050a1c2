package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A caller's role at one point of a path, computed from the root downwards. A directory that the
/// caller may not search ends the role, and a share further down restores it (ADR 0047). A confined
/// caller has its user's role from the scope's directory downwards, and none elsewhere. Immutable.
public final class PathRole {
  /// NONE if the user cannot get here.
  private final NamespaceRole userRole;

  /// The user's role if modes and ACLs are disregarded.
  private final NamespaceRole userGranted;

  /// The owners of the directories so far that the caller may not search; two of them are enough to
  /// decide.
  private final List<Integer> privateOwners;

  private final Position position;
  private final ShareReach reach;

  /// Where the path is relative to the credential's scope.
  private enum Position {
    /// In the scope, or the caller is not confined.
    INSIDE,
    /// The path has not reached the scope's directory.
    OUTSIDE,
    /// In a deleted tree outside the scope. The scope's directory grants nothing there.
    DELETED
  }

  private PathRole(
      NamespaceRole userRole,
      NamespaceRole userGranted,
      List<Integer> privateOwners,
      Position position,
      ShareReach reach) {
    this.userRole = userRole;
    this.userGranted = userGranted;
    this.privateOwners = privateOwners;
    this.position = position;
    this.reach = reach;
  }

  /// Returns the role above the namespace's root.
  public static PathRole start(Caller caller) {
    CallerGrants grants = caller.grants();
    return new PathRole(
        grants.userRole(),
        grants.userRole(),
        List.of(),
        grants.scope() == 0 ? Position.INSIDE : Position.OUTSIDE,
        ShareReach.NONE);
  }

  /// Returns the role; NONE if the caller cannot get here.
  public NamespaceRole role() {
    return position == Position.INSIDE ? userRole : NamespaceRole.NONE;
  }

  /// Returns the role of the credential's user, whatever its scope.
  public NamespaceRole userRole() {
    return userRole;
  }

  /// Returns the role if modes and ACLs are disregarded, which applies to open files.
  public NamespaceRole granted() {
    return position == Position.INSIDE ? userGranted : NamespaceRole.NONE;
  }

  public boolean isReachable() {
    return role() != NamespaceRole.NONE;
  }

  /// Returns the role on an entry of the directory that was searched last. The entry may have been
  /// deleted.
  public PathRole at(StateReader state, Caller caller, Inode entry) {
    Position place = entry.links() == 0 ? deleted().position : position;
    NamespaceRole role = userRole;
    if (place == Position.OUTSIDE && caller.grants().isScope(entry.id())) {
      // The uids that a privileged credential impersonates mean nothing above its scope.
      role = caller.scope().isPrivileged() ? userGranted : userRole;
      place = Position.INSIDE;
    }
    NamespaceRole shared = NamespaceRole.NONE;
    for (Share share : shares(state, caller, entry)) {
      if (admits(share)) {
        shared = shared.max(caller.grants().userRole()).max(share.conferredRole());
      }
    }
    return new PathRole(
        role.max(shared),
        userGranted.max(shared),
        privateOwners,
        place,
        reach.at(state, caller, entry));
  }

  /// Returns the caller's shares of an entry. For its copy in a snapshot, the present ones count.
  public static List<Share> shares(StateReader state, Caller caller, Inode entry) {
    if (!caller.grants().hasShares()) {
      return List.of();
    }
    Optional<Inode> present =
        entry.id().isLive()
            ? Optional.of(entry)
            : new HistoryPermissions(state, caller)
                .present(entry.namespace(), new InodeId(entry.id().number()));
    List<Share> shares = new ArrayList<>();
    for (Grant grant : caller.active(present.map(it -> it.sharing().grants()).orElse(List.of()))) {
      if (caller.is(grant.grantee())) {
        shares.add(grant.of(entry.id()));
      }
    }
    for (Share share : caller.grants().legacy()) {
      if (share.isAt(entry.id())) {
        shares.add(share);
      }
    }
    return shares;
  }

  /// Only an administrator can lead a grantee through another user's private directory.
  private boolean admits(Share share) {
    return share.authority() == Share.Authority.ADMINISTRATOR
        || privateOwners.stream().allMatch(uid -> uid == share.grantor());
  }

  /// Returns whether the mode, the ACL or a share gives permissions on the entry that has this
  /// role.
  ///
  /// @param atNanos disregards the shares that were added later
  public boolean allows(StateReader state, Caller caller, Inode entry, int bits, long atNanos) {
    return Permissions.grantsInPlace(state, caller, entry, bits)
        || (entry.ownership().uid() != caller.uid()
            && isReachedBy(caller, Permissions.access(state, entry), bits, atNanos));
  }

  /// Like [#allows], for shares alone.
  boolean isReachedBy(Caller caller, AccessControl entry, int bits, long atNanos) {
    return reach.allows(caller, entry, bits, atNanos);
  }

  /// Returns the role on the entries of a directory on which the caller has this role.
  ///
  /// @param owner uid of the directory's owner
  /// @param searchable whether the caller has the permission to search it
  public PathRole inside(int owner, boolean searchable) {
    return searchable
        ? this
        : new PathRole(
            NamespaceRole.NONE,
            userGranted,
            Stream.concat(privateOwners.stream(), Stream.of(owner)).distinct().limit(2).toList(),
            position,
            reach);
  }

  /// Applies [#at] and [#inside] to a directory.
  public PathRole through(StateReader state, Caller caller, Inode directory) {
    PathRole role = at(state, caller, directory);
    return role.inside(
        directory.ownership().uid(),
        role.allows(state, caller, directory, Permissions.EXECUTE, Long.MAX_VALUE));
  }

  /// Returns a copy for a point that the caller cannot reach for another reason.
  public PathRole unreachable() {
    return new PathRole(NamespaceRole.NONE, userGranted, privateOwners, position, reach);
  }

  /// Returns a copy for a point in a deleted tree.
  public PathRole deleted() {
    return position == Position.OUTSIDE
        ? new PathRole(userRole, userGranted, privateOwners, Position.DELETED, reach)
        : this;
  }
}
