package io.skerry.metadata.health;

import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Runs a [RewriteDetector] for each namespace, on the local replicas of the root group's leader.
public final class RewriteMonitor {
  /// After this time, each remaining namespace gets only one step in a run.
  private static final Duration RUN_BUDGET = Duration.ofMillis(100);

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final InstantSource clock;
  private Map<Integer, RewriteDetector> detectors = Map.of();
  private volatile List<MassRewrite> alerts = List.of();

  RewriteMonitor(LocalGroups groups, RootGroupCache rootCache, InstantSource clock) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.clock = clock;
  }

  /// Reads new events. Called periodically, never concurrently.
  public void run() {
    List<Namespace> namespaces =
        groups.root().isLeader() ? rootCache.current().namespaces() : List.of();
    long startNanos = System.nanoTime();
    Map<Integer, RewriteDetector> current = new HashMap<>();
    List<MassRewrite> found = new ArrayList<>();
    for (Namespace namespace : namespaces) {
      GroupReplica replica = groups.group(namespace.group()).orElse(null);
      if (replica != null) {
        RewriteDetector detector =
            Objects.requireNonNullElseGet(
                detectors.get(namespace.id()), () -> new RewriteDetector(namespace.id()));
        boolean more;
        do {
          more = replica.readApplied(view -> detector.step(view, EpochNanos.now(clock)));
        } while (more && System.nanoTime() - startNanos < RUN_BUDGET.toNanos());
        current.put(namespace.id(), detector);
        found.addAll(detector.alerts(namespace));
      }
    }
    detectors = current;
    alerts = List.copyOf(found);
  }

  /// Returns the result of the last run. Thread-safe.
  List<MassRewrite> alerts() {
    return alerts;
  }
}
