package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.Impersonation;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Computes the effective identity of an impersonating caller: the impersonated user's uid and
/// groups under the caller's own principal, never with superuser privileges.
final class ImpersonationPolicy {
  /// The conventional `nogroup` gid, used when the user has no valid primary group.
  static final int NOGROUP_GID = 65_534;

  private ImpersonationPolicy() {}

  /// @param authenticated the caller as identified by its certificate
  /// @param user the authenticated caller's row
  /// @throws RpcException `NOT_PERMITTED` if the caller may not impersonate the claimed uid
  static Caller effectiveCaller(
      Caller authenticated, User user, Impersonation claim, RootGroupSnapshot rows) {
    if (claim.uid() == 0) {
      throw notPermitted(authenticated, "uid 0, the initial administrator");
    }
    if (!authenticated.isAdministrator() && !user.mayImpersonate(claim.uid())) {
      throw notPermitted(authenticated, "uid " + Integer.toUnsignedLong(claim.uid()));
    }
    if (rows.isDeletedUid(claim.uid())) {
      throw notPermitted(authenticated, "deleted uid " + Integer.toUnsignedLong(claim.uid()));
    }
    Optional<User> impersonated = rows.userByUid(claim.uid());
    TreeSet<Integer> groups = new TreeSet<>();
    impersonated.ifPresent(row -> groups.addAll(row.groups()));
    impersonated.ifPresent(row -> groups.add(row.gid()));
    // Ignore claimed membership in cluster-defined groups, for which the cluster is authoritative.
    claim.groups().stream().filter(gid -> !rows.isClusterGid(gid)).forEach(groups::add);
    boolean granted = groups.contains(claim.gid()) || !rows.isClusterGid(claim.gid());
    int gid = granted ? claim.gid() : impersonated.map(User::gid).orElse(NOGROUP_GID);
    return new Caller(
        authenticated.principal(),
        claim.uid(),
        gid,
        List.copyOf(groups),
        false,
        authenticated.scope());
  }

  private static RpcException notPermitted(Caller authenticated, String target) {
    return new RpcException(
        ErrorCode.NOT_PERMITTED,
        authenticated.principal()
            + " may not impersonate "
            + target
            + "; for the permitted uids, see: skerry user list");
  }
}
