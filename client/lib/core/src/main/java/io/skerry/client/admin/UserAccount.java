package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.UNSIGNED;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A user account, which maps the name in certificates to POSIX IDs.
///
/// @param group name of the primary group
/// @param groups names of the supplementary groups
/// @param role from [ClusterAdmin#whoAmI], the role of the caller's certificate; in a list for an
///   administrator or operator, the highest role of the user's devices and browser sessions
/// @param lastActive in a list for an administrator or operator, the user's last request, to within
///   15 seconds
/// @param revokedAt certificates issued up to this time are rejected; empty if never revoked
/// @param impersonationRanges uids that the user may impersonate in file operations
/// @param provider empty for a local account, and unless the caller is this user, an operator or an
///   administrator
/// @param homeSite the site from which a mirror link imported the account; empty for a local one
public record UserAccount(
    String name,
    @JsonAs(UNSIGNED) int uid,
    String group,
    @JsonAs(UNSIGNED) int gid,
    List<String> groups,
    Optional<Role> role,
    Optional<Instant> lastActive,
    Optional<Instant> revokedAt,
    List<IdRange> impersonationRanges,
    Optional<ProviderAccount> provider,
    Optional<String> homeSite) {
  public UserAccount {
    groups = List.copyOf(groups);
    impersonationRanges = List.copyOf(impersonationRanges);
  }

  /// Returns the supplementary groups that an administrator assigned, which are those that
  /// [ClusterAdmin#setUserGroups] replaces.
  public List<String> manualGroups() {
    return provider.map(ProviderAccount::manualGroups).orElse(groups);
  }

  /// Returns whether a group is the user's primary group or a supplementary one.
  public boolean isMemberOf(String groupName) {
    return group.equals(groupName) || groups.contains(groupName);
  }

  /// Returns whether `everybody`, `everybody@SITE`, `user:NAME` or `group:NAME` includes this user.
  public boolean isIncludedIn(String grantee) {
    return grantee.equals(homeSite.map("everybody@"::concat).orElse("everybody"))
        || grantee.equals("user:" + name)
        || (grantee.startsWith("group:") && isMemberOf(grantee.substring("group:".length())));
  }
}
