package io.skerry.metadata.command.snapshot;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The checks that the snapshot commands share.
final class SnapshotRules {
  static final int MAX_SNAPSHOTS = 1_024;

  /// Slots that users cannot take from the snapshots that precede a failover, failback or resync.
  static final int RESERVED_SNAPSHOTS = 16;

  private static final List<String> SAFETY_PREFIXES =
      List.of("before-resync-", "before-failback-", "before-merge-");

  private SnapshotRules() {}

  /// Returns a snapshot that the caller may delete or rename. A link can make anybody an owner of
  /// its replica, so that role must not suffice there. Scheduled snapshots must outlast the theft
  /// of an owner's device.
  static Snapshot requireMayChange(StateReader state, Caller caller, int namespace, Name name)
      throws RejectedException {
    requireOwner(state, caller, namespace);
    if (!caller.isAdministrator() && Namespaces.isReplica(state, namespace)) {
      throw notPermitted(
          "Only an administrator can delete or rename the snapshots of a mirror replica; copied"
              + " snapshots follow those of the primary");
    }
    Snapshot snapshot = requireUnlocked(state, namespace, name);
    if (!caller.isAdministrator() && SnapshotSchedule.isScheduled(snapshot)) {
      throw notPermitted("Only an administrator can delete or rename a scheduled snapshot");
    }
    return snapshot;
  }

  /// Keeps a user from taking a name that a mirror will need.
  static void requireUnreserved(Caller caller, Name name) throws RejectedException {
    for (String prefix : caller.superuser() ? List.<String>of() : SAFETY_PREFIXES) {
      rejectPrefix(name, prefix, "mirrors");
    }
  }

  static Namespace requireOwner(StateReader state, Caller caller, int namespace)
      throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    Permissions.requireRole(caller, row, NamespaceRole.OWNER);
    return row;
  }

  /// Returns a snapshot that users may change.
  static Snapshot require(StateReader state, int namespace, Name name) throws RejectedException {
    Snapshot snapshot =
        RestorePointLookup.snapshotByName(state, namespace, name)
            .orElseThrow(() -> notFound("No such snapshot: \"" + name + '"'));
    if (snapshot.schedule().equals(Mirror.SNAPSHOT_SCHEDULE)) {
      throw notPermitted(
          "Snapshot \"%s\" belongs to a mirror, which releases it; see: skerry mirror list"
              .formatted(name));
    }
    return snapshot;
  }

  /// Does not compare times: only [MaintainSnapshots], whose clock is verified, releases a lock.
  static Snapshot requireUnlocked(StateReader state, int namespace, Name name)
      throws RejectedException {
    Snapshot snapshot = require(state, namespace, name);
    if (snapshot.isLocked()) {
      throw notPermitted(describeLock(snapshot));
    }
    return snapshot;
  }

  static String describeLock(Snapshot snapshot) {
    return "Snapshot \"%s\" is locked until %s"
        .formatted(snapshot.name(), Instant.ofEpochMilli(snapshot.lockedUntilMillis()));
  }

  /// Checks that a user may give this name to a snapshot.
  static void requireAvailable(StateReader state, int namespace, Name name)
      throws RejectedException {
    requireAvailable(state, namespace, name, Optional.empty());
  }

  /// @param permitted a schedule whose prefix the name may have
  static void requireAvailable(
      StateReader state, int namespace, Name name, Optional<SnapshotSchedule> permitted)
      throws RejectedException {
    if (name.value().chars().anyMatch(Character::isISOControl)) {
      throw invalid("Invalid snapshot name: control characters are not allowed");
    }
    rejectPrefix(name, "@", "file versions");
    rejectPrefix(name, Mirror.SNAPSHOT_PREFIX, "mirrors");
    for (SiteSnapshot kind : SiteSnapshot.values()) {
      rejectPrefix(name, kind.prefix(), "asynchronous sites");
    }
    for (SnapshotSchedule schedule : SnapshotSchedule.values()) {
      if (!permitted.equals(Optional.of(schedule))) {
        rejectPrefix(name, schedule.namePrefix(), "scheduled snapshots");
      }
    }
    if (RestorePointLookup.snapshotByName(state, namespace, name).isPresent()) {
      throw alreadyExists("Snapshot \"" + name + "\" already exists");
    }
  }

  private static void rejectPrefix(Name name, String prefix, String use) throws RejectedException {
    if (name.value().startsWith(prefix)) {
      throw invalid(
          "Invalid snapshot name \"%s\": the prefix %s is reserved for %s"
              .formatted(name, prefix, use));
    }
  }

  /// Checks that the namespace can have another snapshot.
  ///
  /// @param replaced the number of snapshots that the same command deletes
  static void requireCapacity(StateReader state, Namespace namespace, int replaced)
      throws RejectedException {
    requireSlot(state, namespace, replaced);
    // The primary sets a replica's limits, which must not suspend the replica's own schedule.
    if (!Namespaces.isReplica(state, namespace.id())) {
      requireSpace(state, namespace);
    }
  }

  /// Like [#requireCapacity], but ignores the limits on the size of history.
  static void requireSlot(StateReader state, Namespace namespace, int replaced)
      throws RejectedException {
    long snapshots = countOwn(state, namespace.id());
    if (snapshots - replaced >= MAX_SNAPSHOTS && Namespaces.isReplica(state, namespace.id())) {
      snapshots -= countCopied(state, namespace.id());
    }
    if (snapshots - replaced >= MAX_SNAPSHOTS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          "The limit of " + MAX_SNAPSHOTS + " snapshots is reached; delete a snapshot first");
    }
  }

  /// Returns the number of snapshots that have a counterpart at another side of a mirror.
  static long countCopied(StateReader state, int namespace) {
    return RestorePointLookup.snapshots(state, namespace).stream()
        .filter(it -> !it.links().isEmpty())
        .count();
  }

  /// Returns the number of snapshots that belong to no mirror.
  static long countOwn(StateReader state, int namespace) {
    return state.counter(Counter.Kind.SNAPSHOTS, namespace)
        - state.mirrors(namespace).stream().mapToLong(it -> it.snapshots().names().size()).sum();
  }

  static void requireSpace(StateReader state, Namespace namespace) throws RejectedException {
    long snapshots = countOwn(state, namespace.id());
    long bytes = state.counter(Counter.Kind.HISTORY_BYTES, namespace.id());
    long rows = state.counter(Counter.Kind.HISTORY_ROWS, namespace.id());
    HistoryPolicy policy = namespace.history();
    // Without snapshots, any excess belongs to file versions and is about to be reclaimed.
    if (snapshots > 0 && policy.isExceededBy(bytes, rows)) {
      String excess =
          policy.isExceededBy(bytes, 0)
              ? "history-bytes (%d of %d)".formatted(bytes, policy.maxBytes())
              : "history-rows (%d of %d)".formatted(rows, policy.maxRows());
      boolean reclaiming =
          state.counter(Counter.Kind.FILE_VERSIONS, namespace.id()) > 0
              || state.counter(Counter.Kind.DELETED_RESTORE_POINTS, namespace.id()) > 0;
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          ("History exceeds the limit %s; %sdelete snapshots or raise the limit."
                  + " An administrator can still create and restore snapshots")
              .formatted(excess, reclaiming ? "wait until space is reclaimed, " : ""));
    }
  }
}
