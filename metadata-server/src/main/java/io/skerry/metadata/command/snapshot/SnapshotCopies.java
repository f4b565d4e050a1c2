package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.SnapshotOriginal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps a replica's copies of the primary's snapshots. Changes only snapshots that this link has
/// copied, in either direction, and never deletes, renames or unlocks a locked one.
public record SnapshotCopies(Overlay state, Mirror link, long nowNanos) {
  /// Takes the copy of a snapshot, which the replica's tree must equal. Idempotent.
  public void take(SnapshotOriginal original) throws RejectedException {
    if (all().stream().anyMatch(it -> matches(original, it))) {
      return;
    }
    if (SnapshotRules.countCopied(state, link.namespace())
        >= SnapshotRules.MAX_SNAPSHOTS + SnapshotRules.RESERVED_SNAPSHOTS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED, "The replica has reached the limit on copied snapshots");
    }
    Snapshot taken =
        RestorePoints.createSnapshot(
            state,
            link.namespace(),
            freeName(original),
            link.config().principal(),
            original.createdNanos());
    RestorePoints.update(
        state,
        locked(taken.withSchedule(original.schedule()).withLinks(List.of(link.id())), original));
  }

  /// Records at the primary that a snapshot was copied, so that it follows its copy after a change
  /// of roles. Ignores those from before the recovery point, such as a former replica's own.
  public void markCopied(SnapshotOriginal original) {
    String point = link.snapshots().recoveryPoint().map(MirrorRecoveryPoint::snapshot).orElse("");
    all().stream()
        .takeWhile(it -> !it.name().value().equals(point))
        .filter(it -> matches(original, it) && !it.links().contains(link.id()))
        .filter(it -> it.schedule().isEmpty() || schedule(it.schedule()).isPresent())
        .forEach(it -> {
          // Links that have been deleted are forgotten.
          Stream<String> links = state.mirrors(link.namespace()).stream().map(Mirror::id);
          RestorePoints.update(
              state,
              it.withLinks(
                  links.filter(id -> id.equals(link.id()) || it.links().contains(id)).toList()));
        });
  }

  /// Deletes, renames and locks the copies to match the primary's snapshots.
  public void follow(List<SnapshotOriginal> originals) throws RejectedException {
    Map<Long, List<SnapshotOriginal>> unmatched = new TreeMap<>();
    originals.forEach(
        it -> unmatched.computeIfAbsent(it.createdNanos(), _ -> new ArrayList<>()).add(it));
    // Scheduled snapshots can have the same time, so equal names are paired first.
    List<Snapshot> others = new ArrayList<>();
    for (Snapshot copy : all().stream().filter(it -> it.links().contains(link.id())).toList()) {
      Optional<SnapshotOriginal> original = remove(unmatched, copy, it -> matches(it, copy));
      original.ifPresentOrElse(it -> store(copy, locked(copy, it)), () -> others.add(copy));
    }
    Map<Snapshot, SnapshotOriginal> renamed = new LinkedHashMap<>();
    for (Snapshot copy : others) {
      Optional<SnapshotOriginal> original = remove(unmatched, copy, _ -> true);
      if (original.isPresent()) {
        renamed.put(copy, original.get());
      } else if (!copy.isLocked()) {
        RestorePoints.delete(state, copy);
      }
    }
    for (Map.Entry<Snapshot, SnapshotOriginal> pair : renamed.entrySet()) {
      Snapshot copy = pair.getKey();
      SnapshotOriginal original = pair.getValue();
      Snapshot named =
          copy.isLocked()
              ? copy
              : copy.withName(freeName(original)).withSchedule(original.schedule());
      store(copy, locked(named, original));
    }
  }

  private static Optional<SnapshotOriginal> remove(
      Map<Long, List<SnapshotOriginal>> originals,
      Snapshot copy,
      Predicate<SnapshotOriginal> test) {
    List<SnapshotOriginal> candidates = originals.getOrDefault(copy.createdNanos(), List.of());
    Optional<SnapshotOriginal> found = candidates.stream().filter(test).findFirst();
    found.ifPresent(candidates::remove);
    return found;
  }

  private void store(Snapshot before, Snapshot after) {
    if (!after.equals(before)) {
      RestorePoints.update(state, after);
    }
  }

  private List<Snapshot> all() {
    return RestorePointLookup.snapshots(state, link.namespace());
  }

  private static boolean matches(SnapshotOriginal original, Snapshot snapshot) {
    return original.matches(snapshot.name().value(), snapshot.createdNanos());
  }

  private Snapshot locked(Snapshot copy, SnapshotOriginal original) {
    long now = TimeUnit.NANOSECONDS.toMillis(nowNanos);
    long until = Math.min(original.lockedUntilMillis(), now + LockSnapshot.MAX_DURATION.toMillis());
    return until > Math.max(now, copy.lockedUntilMillis()) ? copy.withLockedUntil(until) : copy;
  }

  private static Optional<SnapshotSchedule> schedule(String tag) {
    return Stream.of(SnapshotSchedule.values()).filter(it -> it.tag().equals(tag)).findFirst();
  }

  private Name freeName(SnapshotOriginal original) throws RejectedException {
    Optional<SnapshotSchedule> schedule = schedule(original.schedule());
    if (Name.validate(original.name()).isPresent()
        || (schedule.isEmpty() && !original.schedule().isEmpty())) {
      throw RejectedException.invalid("Invalid name or schedule of a snapshot");
    }
    Name name = new Name(original.name());
    if ((original.name().endsWith(MaintainSnapshots.REPLICA_SUFFIX) && schedule.isPresent())
        || RestorePointLookup.snapshotByName(state, link.namespace(), name).isPresent()) {
      name = new Name(original.alternativeName());
    }
    SnapshotRules.requireAvailable(state, link.namespace(), name, schedule);
    return name;
  }
}
