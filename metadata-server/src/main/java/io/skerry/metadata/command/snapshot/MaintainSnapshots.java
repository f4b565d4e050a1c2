package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Releases a namespace's expired locks, takes the scheduled snapshots that are due, and deletes
/// those beyond the retention counts. Idempotent. Retention counts generations rather than time, so
/// downtime or a clock jump displaces at most one snapshot of each schedule.
///
/// A mirror replica takes only the snapshots of its own schedule, under names that no copy of the
/// primary's can have. Copies never displace them.
///
/// @param nowNanos must come from a clock that is trusted for expiry
public record MaintainSnapshots(long nowNanos, int namespace) implements Command {
  static final String REPLICA_SUFFIX = "-replica";

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    for (Snapshot snapshot : RestorePointLookup.snapshots(state, namespace)) {
      if (hasExpiredLock(snapshot)) {
        RestorePoints.update(state, snapshot.withLockedUntil(0));
      }
    }
    for (SnapshotSchedule schedule : SnapshotSchedule.values()) {
      takeIfDue(state, row, schedule);
      List<Snapshot> snapshots = RestorePointLookup.snapshots(state, namespace);
      for (Snapshot snapshot :
          surplus(state, snapshots, schedule, schedule.retainedCount(row.history()))) {
        RestorePoints.delete(state, snapshot);
      }
    }
    return Outcome.done();
  }

  /// Only takes the snapshots that are due, which needs no trusted clock.
  public void takeDue(Overlay state) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    for (SnapshotSchedule schedule : SnapshotSchedule.values()) {
      takeIfDue(state, row, schedule);
    }
  }

  private void takeIfDue(Overlay state, Namespace row, SnapshotSchedule schedule) {
    if (canTake(state, row, schedule)) {
      Snapshot taken =
          RestorePoints.createSnapshot(
              state, namespace, name(state, schedule), Caller.SERVICE.principal(), nowNanos);
      RestorePoints.update(state, taken.withSchedule(schedule.tag()));
    }
  }

  /// Returns whether the command would change anything.
  public boolean hasWork(StateReader state, Namespace row) {
    List<Snapshot> snapshots =
        SnapshotRules.countOwn(state, namespace) == 0
            ? List.of()
            : RestorePointLookup.snapshots(state, namespace);
    for (SnapshotSchedule schedule : SnapshotSchedule.values()) {
      if (canTake(state, row, schedule)
          || !surplus(state, snapshots, schedule, schedule.retainedCount(row.history()))
              .isEmpty()) {
        return true;
      }
    }
    return snapshots.stream().anyMatch(this::hasExpiredLock);
  }

  /// Returns the reason why a snapshot that is due cannot be taken, if there is one.
  public Optional<String> refusal(StateReader state, Namespace row) {
    return Stream.of(SnapshotSchedule.values())
        .filter(schedule -> isDue(state, row, schedule))
        .flatMap(schedule -> refusal(state, row, schedule).stream())
        .findFirst();
  }

  private Optional<String> refusal(StateReader state, Namespace row, SnapshotSchedule schedule) {
    int kept = schedule.retainedCount(row.history()) - 1;
    int replaced =
        surplus(state, RestorePointLookup.snapshots(state, namespace), schedule, kept).size();
    try {
      SnapshotRules.requireCapacity(state, row, replaced);
      return Optional.empty();
    } catch (RejectedException e) {
      return Optional.of(e.code().reasonOrText(e.text()));
    }
  }

  private boolean canTake(StateReader state, Namespace row, SnapshotSchedule schedule) {
    // A replica is consistent only between the rounds of its mirror, and empty before the first.
    return isDue(state, row, schedule)
        && state.mirrors(namespace).stream()
            .noneMatch(it -> it.snapshots().dirty() || it.isInitialCopy())
        && refusal(state, row, schedule).isEmpty();
  }

  private boolean isDue(StateReader state, Namespace row, SnapshotSchedule schedule) {
    // Until its first import, a former primary has only the schedule that has moved to the new one.
    HistoryPolicy active =
        Namespaces.isReplica(state, namespace)
            ? row.replicaSchedule().orElse(HistoryPolicy.NONE)
            : row.history();
    return schedule.retainedCount(active) > 0
        && RestorePointLookup.snapshotByName(state, namespace, name(state, schedule)).isEmpty();
  }

  private Name name(StateReader state, SnapshotSchedule schedule) {
    Name name = schedule.nameAt(nowNanos);
    return Namespaces.isReplica(state, namespace) ? new Name(name.value() + REPLICA_SUFFIX) : name;
  }

  private boolean hasExpiredLock(Snapshot snapshot) {
    return snapshot.isLocked()
        && snapshot.lockedUntilMillis() <= Duration.ofNanos(nowNanos).toMillis();
  }

  /// A replica leaves the deletion of copies to its link.
  private List<Snapshot> surplus(
      StateReader state, List<Snapshot> newestFirst, SnapshotSchedule schedule, int kept) {
    List<Snapshot> all =
        newestFirst.stream().filter(it -> it.schedule().equals(schedule.tag())).toList();
    Predicate<Snapshot> own = it -> !it.creator().startsWith(Role.MIRROR.label() + '/');
    Stream<Snapshot> copies =
        Namespaces.isReplica(state, namespace)
            ? Stream.empty()
            : all.stream().skip(kept).filter(own.negate());
    return Stream.concat(all.stream().filter(own).skip(kept), copies)
        .filter(it -> !it.isLocked())
        .toList();
  }
}
