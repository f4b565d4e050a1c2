package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.stream.Stream;

/// A caller's role at one point of a path, computed from the root downwards. A directory that the
/// caller may not search ends the role, and a share further down restores it (ADR 0047).
///
/// @param role NONE if the caller cannot get here
/// @param granted the role if modes and ACLs are disregarded, which applies to open files
/// @param privateOwners the owners of the directories so far that the caller may not search; two of
///   them are enough to decide
public record PathRole(NamespaceRole role, NamespaceRole granted, List<Integer> privateOwners) {
  /// Returns the role above the namespace's root.
  public static PathRole start(Caller caller) {
    return new PathRole(caller.grants().role(), caller.grants().role(), List.of());
  }

  public boolean isReachable() {
    return role != NamespaceRole.NONE;
  }

  /// Returns the role on an entry of the directory that was searched last.
  public PathRole at(Caller caller, InodeId entry) {
    PathRole result = this;
    for (Share share : caller.grants().shares()) {
      if (share.isAt(entry) && admits(share)) {
        NamespaceRole shared = caller.grants().role().max(share.conferredRole());
        result = new PathRole(result.role.max(shared), result.granted.max(shared), privateOwners);
      }
    }
    return result;
  }

  /// Only an administrator can lead a grantee through another user's private directory.
  private boolean admits(Share share) {
    return share.authority() == Share.Authority.ADMINISTRATOR
        || privateOwners.stream().allMatch(uid -> uid == share.grantor());
  }

  /// Returns the role on the entries of a directory on which the caller has this role.
  ///
  /// @param owner uid of the directory's owner
  /// @param searchable whether its mode and ACL let the caller search it
  public PathRole inside(int owner, boolean searchable) {
    return searchable
        ? this
        : new PathRole(
            NamespaceRole.NONE,
            granted,
            Stream.concat(privateOwners.stream(), Stream.of(owner)).distinct().limit(2).toList());
  }

  /// Applies [#at] and [#inside] to a directory.
  public PathRole through(StateReader state, Caller caller, Inode directory) {
    return at(caller, directory.id())
        .inside(
            directory.ownership().uid(),
            Permissions.grants(state, caller, directory, Permissions.EXECUTE));
  }

  /// Returns a copy for a point that the caller cannot reach for another reason.
  public PathRole unreachable() {
    return new PathRole(NamespaceRole.NONE, granted, privateOwners);
  }
}
