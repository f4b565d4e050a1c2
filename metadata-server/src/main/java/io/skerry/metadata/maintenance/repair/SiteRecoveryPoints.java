package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.snapshot.AdvanceSiteRecoveryPoint;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Maintains a recovery point for each asynchronous site. The site's metadata replica runs ahead of
/// its data, so without one, the loss of the other sites could leave neither the old nor the new
/// content of a file. A pending snapshot replaces the recovery point once its data has arrived.
public final class SiteRecoveryPoints {
  private SiteRecoveryPoints() {}

  /// Advances the recovery points of a metadata group if this server is its leader.
  public static void advance(GroupReplica replica, InstantSource clock)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.isLeader()) {
      for (Command step : replica.readApplied(view -> plan(view, EpochNanos.now(clock)))) {
        ServiceCommands.submit(replica, step);
      }
    }
  }

  static List<AdvanceSiteRecoveryPoint> plan(StateReader state, long nowNanos) {
    List<AdvanceSiteRecoveryPoint> steps = new ArrayList<>();
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      if (namespace.policy().sites().isUnconstrained()) {
        continue;
      }
      List<Snapshot> managed = managed(state, namespace);
      List<String> async = namespace.policy().asyncSites();
      Set<String> sites = new TreeSet<>(async);
      for (SiteSnapshot kind : SiteSnapshot.values()) {
        managed.forEach(it -> kind.siteOf(it).ifPresent(sites::add));
      }
      for (String site : sites) {
        SiteBacklog backlog = new SiteBacklog(state, namespace, site);
        steps.add(
            async.contains(site)
                ? next(backlog, managed, nowNanos)
                : release(backlog, managed, nowNanos));
      }
    }
    return steps.stream().filter(AdvanceSiteRecoveryPoint::hasWork).toList();
  }

  /// Returns the command that deletes the recovery points of a namespace that has lost its site
  /// constraint, if it has any.
  public static List<AdvanceSiteRecoveryPoint> releaseUnconstrained(
      StateReader state, Namespace namespace, long nowMillis) {
    List<Snapshot> delete =
        namespace.policy().sites().isUnconstrained() ? managed(state, namespace) : List.of();
    long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
    return Stream.of(
            new AdvanceSiteRecoveryPoint(
                nowNanos, namespace.id(), Optional.empty(), delete, Optional.empty()))
        .filter(AdvanceSiteRecoveryPoint::hasWork)
        .toList();
  }

  private static List<Snapshot> managed(StateReader state, Namespace namespace) {
    return RestorePointLookup.snapshots(state, namespace.id()).stream()
        .filter(it -> it.schedule().equals(SiteSnapshot.SCHEDULE) && !it.isLocked())
        .toList();
  }

  private static AdvanceSiteRecoveryPoint next(
      SiteBacklog backlog, List<Snapshot> managed, long nowNanos) {
    StateReader state = backlog.state();
    int namespace = backlog.namespace().id();
    String site = backlog.site();
    List<Snapshot> pending = SiteSnapshot.PENDING.select(managed, site);
    Optional<Snapshot> promote =
        pending.stream().findFirst().filter(it -> backlog.hasAllBefore(it.generation()));
    List<Snapshot> points = SiteSnapshot.RECOVERY_POINT.select(managed, site);
    long newest =
        Stream.concat(promote.stream(), points.stream())
            .mapToLong(Snapshot::generation)
            .max()
            .orElse(0);
    List<Snapshot> delete =
        Stream.concat(pending.stream(), points.stream())
            .filter(it -> it.generation() < newest)
            .toList();
    // An idle namespace gets one snapshot an hour, which releases what background work has
    // replaced.
    long version =
        state.counter(Counter.Kind.FEED, namespace) + Duration.ofNanos(nowNanos).toHours();
    boolean changed =
        Stream.of(SiteSnapshot.values())
            .map(kind -> kind.nameAt(site, version))
            .allMatch(name -> RestorePointLookup.snapshotByName(state, namespace, name).isEmpty());
    Optional<Name> take =
        changed && (pending.isEmpty() || promote.isPresent())
            ? Optional.of(SiteSnapshot.PENDING.nameAt(site, version))
            : Optional.empty();
    return new AdvanceSiteRecoveryPoint(nowNanos, namespace, promote, delete, take);
  }

  /// A site that becomes synchronous keeps its recovery point until it has caught up, because that
  /// change is also the first step after the loss of the other sites.
  private static AdvanceSiteRecoveryPoint release(
      SiteBacklog backlog, List<Snapshot> managed, long nowNanos) {
    Namespace namespace = backlog.namespace();
    List<Snapshot> delete = new ArrayList<>();
    if (!namespace.policy().sites().allows(backlog.site())
        || backlog.hasAllBefore(Long.MAX_VALUE)) {
      for (SiteSnapshot kind : SiteSnapshot.values()) {
        delete.addAll(kind.select(managed, backlog.site()));
      }
    }
    return new AdvanceSiteRecoveryPoint(
        nowNanos, namespace.id(), Optional.empty(), delete, Optional.empty());
  }
}
