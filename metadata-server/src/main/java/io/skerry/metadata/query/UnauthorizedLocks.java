package io.skerry.metadata.query;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/// Finds sessions that hold a lock which their user's current role or their scope no longer permits
/// (P5, ADR 0007).
///
/// @param users looks up a session's principal; empty for administrators and servers
/// @param namespaces looks up a namespace by ID in the root group
/// @param withHomes adds the homes of its account to a caller
public record UnauthorizedLocks(
    Function<String, Optional<User>> users,
    IntFunction<Optional<Namespace>> namespaces,
    UnaryOperator<Caller> withHomes) {
  private static final int PAGE = 1_024;

  public Set<Long> execute(StateReader state) {
    Set<Long> sessions = new TreeSet<>();
    RowRange<LockFence> remaining = RowRange.all(Table.LOCK_FENCE);
    while (true) {
      List<LockFence> page = state.scan(remaining, PAGE);
      page.stream()
          .filter(row -> isUnauthorized(state, row))
          .forEach(row -> sessions.add(row.session()));
      if (page.size() < PAGE) {
        return sessions;
      }
      remaining = remaining.after(page.getLast().key());
    }
  }

  private boolean isUnauthorized(StateReader state, LockFence fence) {
    Optional<Session> session = state.get(Session.key(fence.session()));
    Optional<String> principal = session.map(Session::owner);
    Optional<User> found = principal.flatMap(users);
    Optional<Namespace> namespace = namespaces.apply(fence.namespace());
    if (found.isEmpty() || namespace.isEmpty()) {
      return false;
    }
    User user = found.get();
    // An impersonating user acquires locks under the roles of other users, which are not recorded.
    boolean impersonates = !user.impersonatedUids().isEmpty();
    Caller caller =
        withHomes
            .apply(
                new Caller(
                    principal.get(),
                    user.uid(),
                    user.gid(),
                    user.groups(),
                    false,
                    Caller.scopeOf(session.orElseThrow().principal())))
            .in(state, namespace.get());
    if (impersonates) {
      return !Permissions.hasRole(caller, namespace.get(), NamespaceRole.READER)
          && !caller.grants().confers(NamespaceRole.READER);
    }
    if (!hasRole(state, caller, namespace.get(), fence, NamespaceRole.READER)) {
      return true;
    }
    return !hasRole(state, caller, namespace.get(), fence, NamespaceRole.WRITER)
        && state
            .scan(Lock.of(fence.namespace(), fence.inode(), fence.session()), fence.locks())
            .stream()
            .anyMatch(Lock::exclusive);
  }

  private static boolean hasRole(
      StateReader state,
      Caller caller,
      Namespace namespace,
      LockFence fence,
      NamespaceRole needed) {
    return Permissions.hasRole(caller, namespace, needed)
        || (caller.grants().confers(needed)
            && HistoryView.of(state)
                .get(Inode.key(namespace.id(), fence.inode()))
                .map(it ->
                    new HistoryPermissions(state, caller)
                        .hasRole(it, needed, /* ifUnknown= */ true))
                .orElseGet(() -> Permissions.scopeExists(state, caller, namespace.id())));
  }
}
