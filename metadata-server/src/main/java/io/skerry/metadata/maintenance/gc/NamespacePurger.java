package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.deletion.UnregisterNamespace;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Completes the deletions of one data group's namespaces (ADR 0041). [#unregister] may run
/// concurrently with [#purge]; otherwise not thread-safe.
public final class NamespacePurger {
  private final GroupReplica replica;
  private final InstantSource clock;
  private final ThrottledSteps steps;
  private final Map<Integer, NamespacePurgePlanner> planners = new HashMap<>();

  public NamespacePurger(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.steps = new ThrottledSteps(replica);
  }

  /// On the data group's leader, ends the sessions in deleted namespaces and purges their rows.
  public void purge() throws InterruptedException, ExecutionException, TimeoutException {
    List<Namespace> pending =
        replica.isLeader() ? replica.readApplied(Namespaces::beingPurged) : List.of();
    planners.keySet().retainAll(pending.stream().map(Namespace::id).toList());
    for (Namespace namespace : pending) {
      for (long session : sessions(namespace.id())) {
        ServiceCommands.submit(replica, new EndSession(Caller.SERVICE, session, clock.millis()));
      }
      NamespacePurgePlanner planner =
          planners.computeIfAbsent(namespace.id(), NamespacePurgePlanner::new);
      steps.run(
          rows -> replica.readApplied(view -> planner.next(view, EpochNanos.now(clock), rows)));
    }
  }

  /// On the root group's leader, frees the names of deleted namespaces. Their sessions must end
  /// first, because a client would continue to use them in a new namespace of the same name.
  public void unregister(GroupReplica root, RootGroupSnapshot snapshot)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (Namespace namespace : snapshot.namespaces()) {
      if (namespace.group() == replica.group() && root.isLeader()) {
        Optional<DeletedNamespace> deleted =
            replica.readApplied(view -> view.get(DeletedNamespace.key(namespace.id())));
        if (deleted.isPresent() && sessions(namespace.id()).isEmpty()) {
          ServiceCommands.submit(root, new UnregisterNamespace(clock.millis(), deleted.get()));
        }
      }
    }
  }

  private Set<Long> sessions(int namespace) {
    return replica.readApplied(view -> NamespacePurgePlanner.sessions(view, namespace));
  }
}
