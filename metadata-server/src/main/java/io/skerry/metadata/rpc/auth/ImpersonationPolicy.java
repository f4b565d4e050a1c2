package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.auth.Impersonation;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntPredicate;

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
      Caller authenticated, User user, Impersonation sent, RootGroupSnapshot rows) {
    TokenScope scope = authenticated.scope();
    if (scope.isPrivileged()) {
      // These IDs are those of containers, which have no accounts.
      return new Caller(
          authenticated.principal(), sent.uid(), sent.gid(), sent.groups(), false, scope);
    }
    if (sent.uid() == 0) {
      throw notPermitted(authenticated, "uid 0, the initial administrator");
    }
    if (!authenticated.isAdministrator() && !user.mayImpersonate(sent.uid())) {
      throw notPermitted(authenticated, "uid " + Integer.toUnsignedLong(sent.uid()));
    }
    Impersonation claim = inLocalIds(sent, user, rows);
    if (!authenticated.isAdministrator()
        && rows.accounts().linkedAccount(false, claim.uid()).isPresent()
        && Collections.disjoint(rows.homes(claim.uid()), rows.homes(user.uid()))) {
      throw notPermitted(
          authenticated, "uid " + Integer.toUnsignedLong(sent.uid()) + " of another site");
    }
    if (rows.accounts().isDeletedUid(claim.uid())) {
      throw notPermitted(authenticated, "deleted uid " + Integer.toUnsignedLong(claim.uid()));
    }
    Optional<User> impersonated = rows.accounts().userByUid(claim.uid());
    if (impersonated.isPresent()) {
      requireAdmitted(authenticated, impersonated.get(), rows);
    }
    TreeSet<Integer> groups = new TreeSet<>();
    impersonated.ifPresent(row -> groups.addAll(row.groups()));
    impersonated.ifPresent(row -> groups.add(row.gid()));
    // Ignore claimed membership in cluster-defined groups, for which the cluster is authoritative.
    claim.groups().stream().filter(gid -> !rows.accounts().isClusterGid(gid)).forEach(groups::add);
    boolean granted = groups.contains(claim.gid()) || !rows.accounts().isClusterGid(claim.gid());
    int gid = granted ? claim.gid() : impersonated.map(User::gid).orElse(NOGROUP_GID);
    var caller =
        new Caller(authenticated.principal(), claim.uid(), gid, List.copyOf(groups), false, scope);
    // An ID without an account is at home where the impersonating user is.
    return rows.withHomes(caller, impersonated.orElse(user).uid());
  }

  /// A mount gives no access to a person whose own credentials would be refused.
  private static void requireAdmitted(Caller authenticated, User user, RootGroupSnapshot rows) {
    if (rows.isLockedOut(user)) {
      throw notPermitted(authenticated, user.name() + ", who was revoked and has not joined again");
    }
    Optional<String> reason = rows.suspension(Role.USER, user.name(), System.currentTimeMillis());
    if (reason.isPresent()) {
      throw notPermitted(authenticated, user.name() + " (" + reason.get() + ')');
    }
  }

  /// An imported user's ranges and claims have the IDs of its home cluster.
  private static Impersonation inLocalIds(Impersonation claim, User user, RootGroupSnapshot rows) {
    return rows.accounts()
        .linkedAccount(false, user.uid())
        .map(it -> it.keys().getFirst().home())
        .filter(home -> !home.equals(rows.clusterId()))
        .map(home ->
            new Impersonation(
                localId(new AccountKey(false, home, claim.uid()), rows),
                localId(new AccountKey(true, home, claim.gid()), rows),
                claim.groups().stream()
                    .map(gid -> localId(new AccountKey(true, home, gid), rows))
                    .toList()))
        .orElse(claim);
  }

  private static int localId(AccountKey key, RootGroupSnapshot rows) {
    IntPredicate taken =
        key.isGroup()
            ? rows.accounts()::isClusterGid
            : uid ->
                rows.accounts().userByUid(uid).isPresent()
                    || rows.accounts().isDeletedUid(uid)
                    || rows.accounts().linkedAccount(false, uid).isPresent();
    return key.id() == 0
        ? 0
        : rows.accounts().linkedId(key).orElseGet(() -> AccountIdMap.place(key.id(), taken));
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
