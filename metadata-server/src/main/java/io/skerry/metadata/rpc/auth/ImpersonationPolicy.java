package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.User;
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
  static final int NOBODY = 65_534;

  private ImpersonationPolicy() {}

  /// @param authenticated the caller as identified by its certificate
  /// @param user the authenticated caller's row
  /// @throws RpcException `NOT_PERMITTED` if the caller may not impersonate the claimed uid
  static Caller of(Caller own, User user, Impersonation claim, RootGroupSnapshot rows) {
    if (claim.uid() == 0) {
      throw refused(own, "uid 0, the initial administrator");
    }
    if (!own.superuser() && !user.mayActFor(claim.uid())) {
      throw refused(own, "uid " + claim.uid());
    }
    Optional<User> known = rows.userOf(claim.uid());
    TreeSet<Integer> groups = new TreeSet<>();
    known.ifPresent(row -> groups.addAll(row.groups()));
    known.ifPresent(row -> groups.add(row.gid()));
    // Ignore claimed membership in cluster-defined groups, for which the cluster is authoritative.
    claim.groups().stream().filter(gid -> !rows.knowsGroup(gid)).forEach(groups::add);
    boolean granted = groups.contains(claim.gid()) || !rows.knowsGroup(claim.gid());
    int gid = granted ? claim.gid() : known.map(User::gid).orElse(NOBODY);
    return new Caller(own.principal(), claim.uid(), gid, List.copyOf(groups), false, own.scope());
  }

  private static RpcException refused(Caller own, String whom) {
    return new RpcException(
        ErrorCode.NOT_PERMITTED,
        own.principal() + " may not impersonate " + whom + "; for the permitted uids, see: skerry user list");
  }
}
