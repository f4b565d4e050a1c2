package io.skerry.metadata.query;

import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.LockFence;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.User;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;

/// Finds sessions that hold a lock which their user's current role no longer permits (P5, ADR
/// 0072).
///
/// @param users looks up a session's principal; empty for administrators and servers
/// @param namespaces looks up a namespace by ID in the root group
public record UnauthorizedLocks(
    Function<String, Optional<User>> users, IntFunction<Optional<Namespace>> namespaces) {
  private static final int PAGE = 1_024;

  public Set<Long> answer(StateReader state) {
    Set<Long> sessions = new TreeSet<>();
    RowRange<LockFence> rest = RowRange.all(Table.LOCK_HOLDING, new byte[0]);
    while (true) {
      List<LockFence> page = state.scan(rest, PAGE);
      page.stream()
          .filter(row -> forfeited(state, row))
          .forEach(row -> sessions.add(row.session()));
      if (page.size() < PAGE) {
        return sessions;
      }
      rest = rest.after(page.getLast().key());
    }
  }

  private boolean forfeited(StateReader state, LockFence holding) {
    Optional<String> principal = state.get(Session.key(holding.session())).map(Session::opener);
    Optional<User> found = principal.flatMap(users);
    Optional<Namespace> namespace = namespaces.apply(holding.namespace());
    if (found.isEmpty() || namespace.isEmpty()) {
      return false;
    }
    User user = found.get();
    Caller caller = new Caller(principal.get(), user.uid(), user.gid(), user.groups(), false);
    if (!Permissions.hasRole(caller, namespace.get(), NamespaceRole.READER)) {
      return true;
    }
    // An impersonating user acquires locks under the roles of other users, which are not recorded.
    return user.actsFor().isEmpty()
        && !Permissions.hasRole(caller, namespace.get(), NamespaceRole.WRITER)
        && state
            .scan(Lock.of(holding.namespace(), holding.inode(), holding.session()), holding.locks())
            .stream()
            .anyMatch(Lock::exclusive);
  }
}
