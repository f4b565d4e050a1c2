package io.skerry.client.admin;

import io.skerry.proto.types.TokenScope;
import java.util.List;

/// An intended change to an account, for [Credentials#mirrorWarnings]. Immutable.
///
/// @param name the user or group; empty for the caller
/// @param groups the new supplementary groups, or those that an invitation adds
/// @param ranges the new impersonation ranges
/// @param namespace the only namespace of a new credential; empty for all
public record AccountChange(
    Kind kind, String name, List<String> groups, List<IdRange> ranges, String namespace) {
  /// The operation. The names are those of the wire format.
  public enum Kind {
    CREATE_USER,
    /// Creates a join token with the user role, and the user if necessary.
    INVITE_USER,
    CREATE_TOKEN,
    CREATE_S3_KEY,
    BIND_WORKLOAD,
    SET_GROUPS,
    SET_IMPERSONATION,
    UNLINK_USER,
    REVOKE_USER,
    DELETE_USER,
    DELETE_GROUP;

    /// Returns this change to a user or group.
    public AccountChange of(String name) {
      return new AccountChange(this, name, List.of(), List.of(), "");
    }
  }

  public AccountChange {
    groups = List.copyOf(groups);
    ranges = List.copyOf(ranges);
  }

  /// Returns a copy with other groups.
  public AccountChange withGroups(List<String> changed) {
    return new AccountChange(kind, name, changed, ranges, namespace);
  }

  /// Returns a copy with other impersonation ranges.
  public AccountChange withRanges(List<IdRange> changed) {
    return new AccountChange(kind, name, groups, changed, namespace);
  }

  /// Returns a copy for a credential with this scope.
  public AccountChange withScope(TokenScope scope) {
    return new AccountChange(kind, name, groups, ranges, scope.namespace());
  }
}
