package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.command.mirror.MirrorGuard;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.StoragePressure;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.extent.Fragmentation;
import io.skerry.metadata.rules.extent.Holes;
import io.skerry.metadata.rules.inode.ChangeTimes;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.DirectoryUsage;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Updates namespace usage and enforces quotas for every command. Usage is derived from extent
/// changes, so it is exact and commits in the same log entry. Also tracks fragmentation and holes.
final class NamespaceUsage {
  /// Maximum number of staged files evicted for one command.
  private static final int MAX_EVICTIONS = 16;

  /// The limits that can reject a command.
  enum Limits {
    ALL,
    /// Only that of a namespace's history, and no quotas.
    HISTORY,
    NONE
  }

  private NamespaceUsage() {}

  /// Executes a command and accounts for its changes. Rejects it if it increases usage beyond a
  /// quota.
  ///
  /// @param overlay receives the changes; the caller must discard it on rejection
  /// @param before the state before the command
  static Outcome apply(Command command, Overlay overlay, StateReader before) {
    return apply(command, overlay, before, Limits.ALL);
  }

  static Outcome apply(Command command, Overlay overlay, StateReader before, Limits limits) {
    boolean enforce = limits == Limits.ALL;
    Outcome outcome = command.apply(overlay);
    if (!(outcome instanceof Outcome.Done)) {
      return outcome;
    }
    ChangeTimes.advance(overlay);
    Fragmentation fragmentation = new Fragmentation();
    accountExtents(overlay, before, fragmentation);
    Optional<Outcome> throttled = fragmentation.mark(overlay, before);
    if (throttled.isPresent()) {
      return throttled.get();
    }
    try {
      DirectoryUsage.apply(overlay, before, enforce && !(command instanceof QuotaScanStep));
      if (limits != Limits.NONE
          && command instanceof ClientCommand it
          && it.properties().space() == SpaceUse.USES) {
        VersionedDirectories.requireHistorySpace(overlay);
      }
    } catch (RejectedException e) {
      return e.outcome();
    }
    return enforce ? checkQuotas(overlay, before).orElse(outcome) : outcome;
  }

  /// Returns the rejection for changes that increase a namespace's usage beyond its quota.
  private static Optional<Outcome> checkQuotas(Overlay overlay, StateReader before) {
    for (Optional<Row> row : overlay.changed(Table.COUNTER).values()) {
      Optional<Outcome> rejection = row.flatMap(it -> checkQuota(overlay, before, (Counter) it));
      if (rejection.isPresent()) {
        return rejection;
      }
    }
    return Optional.empty();
  }

  /// Returns the most recently changed inode, which supplies a command's namespace and time.
  static Optional<Inode> latestInode(Overlay changes) {
    return changes.changed(Table.INODE).values().stream()
        .flatMap(Optional::stream)
        .map(Inode.class::cast)
        .max(Comparator.comparingLong(inode -> inode.times().ctimeNanos()));
  }

  @SuppressWarnings("unchecked") // keys of the extent table are RowKey<Extent>
  private static void accountExtents(
      Overlay overlay, StateReader before, Fragmentation fragmentation) {
    Map<Integer, Long> bytes = new TreeMap<>();
    Holes holes = new Holes();
    overlay
        .changed(Table.EXTENT)
        .forEach((key, row) -> {
          Optional<Extent> current = row.map(Extent.class::cast);
          Optional<Extent> previous = before.get((RowKey<Extent>) key);
          current.ifPresent(extent -> add(bytes, holes, extent, 1));
          previous.ifPresent(extent -> add(bytes, holes, extent, -1));
          fragmentation.recordChange(previous, current);
        });
    holes.apply(overlay, before);
    bytes.forEach((namespace, delta) -> {
      if (delta != 0) {
        overlay.add(Counter.Kind.BYTES_LIVE, namespace, delta);
      }
    });
  }

  private static void add(Map<Integer, Long> bytes, Holes holes, Extent extent, int sign) {
    long delta = (long) sign * extent.length();
    bytes.merge(extent.namespace(), delta, Long::sum);
    holes.recordMapped(extent, delta);
  }

  private static Optional<Outcome> checkQuota(
      Overlay overlay, StateReader before, Counter counter) {
    boolean isBytes = counter.kind() == Counter.Kind.BYTES_LIVE;
    if (!isBytes && counter.kind() != Counter.Kind.INODES_LIVE) {
      return Optional.empty();
    }
    Optional<Namespace.Quota> quota =
        overlay.get(Namespace.key(counter.scope())).map(Namespace::quota);
    long limit = quota.map(q -> isBytes ? q.bytes() : q.inodes()).orElse(0L);
    long previous = before.get(counter.key()).map(Counter::value).orElse(0L);
    if (limit == 0 || counter.value() <= limit || counter.value() <= previous) {
      return Optional.empty();
    }
    String unit = isBytes ? " bytes" : " files and directories";
    return Optional.of(
        Outcome.rejected(
            ErrorCode.QUOTA_EXCEEDED,
            "The namespace is limited to "
                + limit
                + unit
                + " and uses "
                + previous
                + " without this change"));
  }

  /// While a quota rejects a command, evicts staged files and then trash entries, and executes the
  /// command again. A mirror replica then exceeds the quota rather than fall behind: the primary
  /// has enforced it, and a copy needs space for two versions of a file. A failback exceeds it
  /// without evicting anything, because each side has enforced it for its own changes.
  ///
  /// @param rejected the rejected command's changes
  /// @param overlay receives the evictions and, if the command then succeeds, its changes
  /// @return the final outcome; with RETRY, the evictions in `overlay` must still be committed
  static Outcome reclaimAndRetry(
      Command command, Outcome rejection, Overlay rejected, Overlay overlay, Caller caller) {
    if (rejection instanceof Outcome.Rejected it && it.code() == ErrorCode.RECLAIMING_SPACE) {
      StoragePressure.requestSpace(overlay, caller);
    }
    if (latestInode(rejected)
        .filter(it -> MirrorGuard.isMerging(overlay, it.namespace(), caller))
        .isPresent()) {
      Overlay merged = new Overlay(overlay);
      return keepIfDone(apply(command, merged, overlay, Limits.NONE), merged, overlay);
    }
    Outcome outcome = rejection;
    Overlay attempt = rejected;
    for (int evicted = 0; exceedsQuota(outcome); evicted++) {
      Optional<StagedFileEviction> eviction = StagedFileEviction.select(attempt, overlay);
      if (eviction.isEmpty()
          || evicted == MAX_EVICTIONS
          || overlay.size() >= StagedFiles.MAX_CHANGED_ROWS) {
        outcome = TrashReclamation.retry(command, outcome, overlay, caller);
        if (!exceedsQuota(outcome) || !changesReplica(attempt, overlay)) {
          return outcome;
        }
        attempt = new Overlay(overlay);
        outcome = apply(command, attempt, overlay, Limits.HISTORY);
        break;
      }
      Overlay freed = new Overlay(overlay);
      if (apply(eviction.get(), freed, overlay) instanceof Outcome.Done) {
        overlay.merge(freed);
      }
      attempt = new Overlay(overlay);
      outcome = apply(command, attempt, overlay);
    }
    return keepIfDone(outcome, attempt, overlay);
  }

  private static Outcome keepIfDone(Outcome outcome, Overlay attempt, Overlay overlay) {
    if (outcome instanceof Outcome.Done) {
      overlay.merge(attempt);
    }
    return outcome;
  }

  private static boolean changesReplica(Overlay changes, StateReader before) {
    return latestInode(changes)
        .filter(it -> Namespaces.isReplica(before, it.namespace()))
        .isPresent();
  }

  private static boolean exceedsQuota(Outcome outcome) {
    return outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.QUOTA_EXCEEDED;
  }
}
