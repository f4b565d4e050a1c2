package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.gc.EvictTrash;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.DirectoryUsage;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Evicts the oldest trash entries that count toward the quota that rejected a command (ADR 0024),
/// except those that are protected from its caller. The evictions are tentative, so a command that
/// does not fit even then erases nothing. Only if they exceed the size of one command are they
/// committed alone, and the client retries.
final class TrashReclamation {
  private static final int MAX_CHANGED_ROWS = 4_000;
  private static final int MAX_SCANNED = 2_048;

  private final Overlay before;
  private final Overlay attempt;
  private final Caller caller;
  private final int namespace;
  private boolean surveying;
  private boolean spared;
  private final long nowNanos;
  private final int maxRows;
  private final List<EvictTrash> evictions = new ArrayList<>();

  /// The limits that the command exceeds before any eviction.
  private final List<Limit> limits = new ArrayList<>();

  /// @param directory the quota directory; 0 for the namespace
  private record Limit(long directory, long max, ToLongFunction<Overlay> usage) {}

  private TrashReclamation(Overlay before, Overlay attempt, Caller caller, Inode latest) {
    this.caller = caller;
    this.before = before;
    this.attempt = attempt;
    this.namespace = latest.namespace();
    this.nowNanos = latest.times().ctimeNanos();
    this.maxRows = attempt.size() + MAX_CHANGED_ROWS;
    Namespace.Quota quota =
        before.get(Namespace.key(namespace)).map(Namespace::quota).orElse(Namespace.Quota.NONE);
    add(new Limit(0, quota.bytes(), it -> it.counter(Counter.Kind.BYTES_LIVE, namespace)));
    add(new Limit(0, quota.inodes(), it -> it.counter(Counter.Kind.INODES_LIVE, namespace)));
    for (DirectoryQuota row : DirectoryUsage.exceeded(attempt, before)) {
      long id = row.directory().value();
      add(new Limit(id, row.limits().bytes(), it -> quota(it, id).bytes()));
      add(new Limit(id, row.limits().inodes(), it -> quota(it, id).inodes()));
    }
  }

  private void add(Limit limit) {
    if (limit.max() != 0 && isExceeded(limit) && growth(limit) > 0) {
      limits.add(limit);
    }
  }

  private DirectoryQuota quota(Overlay state, long directory) {
    return state.get(DirectoryQuota.key(namespace, new InodeId(directory))).orElseThrow();
  }

  /// Executes a rejected command again, with as many evictions as it needs.
  ///
  /// @param overlay receives the changes to commit, whatever the outcome
  static Outcome retry(Command command, Outcome rejection, Overlay overlay, Caller caller) {
    Overlay attempt = new Overlay(overlay);
    Outcome outcome =
        NamespaceUsage.apply(command, attempt, overlay, NamespaceUsage.Limits.HISTORY);
    Optional<Inode> latest = NamespaceUsage.latestInode(attempt);
    if (!(outcome instanceof Outcome.Done) || latest.isEmpty()) {
      return rejection;
    }
    TrashReclamation reclamation = new TrashReclamation(overlay, attempt, caller, latest.get());
    return reclamation.isOversized() ? rejection : reclamation.run(outcome, rejection);
  }

  private Outcome run(Outcome success, Outcome rejection) {
    if (EvictTrash.isUnfinished(attempt, namespace)) {
      evict(0);
    }
    List<DirectoryQuota> quotas =
        exceededDirectories().stream().map(it -> quota(attempt, it)).toList();
    long start =
        Math.max(
            attempt.counter(Counter.Kind.TRASH_TRIMMED, namespace),
            quotas.stream().mapToLong(DirectoryQuota::trashCursor).min().orElse(0));
    List<TrashedInode> oldest =
        TrashEviction.isTrashEmpty(attempt, namespace)
            ? List.of()
            : attempt.scan(TrashedInode.after(namespace, start), MAX_SCANNED);
    List<TrashedInode> unrelated = oldest.stream().takeWhile(it -> !isCharged(it)).toList();
    for (TrashedInode entry : oldest.subList(unrelated.size(), oldest.size())) {
      if (fits() || isExhausted()) {
        break;
      }
      if (isCharged(entry)
          && !attempt.leases().isLeased(namespace, entry.inode())
          && givesWay(entry)) {
        evict(entry.number());
      }
    }
    boolean fits = fits();
    boolean progress = !evictions.isEmpty() || !unrelated.isEmpty();
    boolean unfinished =
        !fits && (surveying || (progress && (isExhausted() || oldest.size() == MAX_SCANNED)));
    if (fits) {
      before.merge(attempt);
    } else if (unfinished) {
      evictions.forEach(it -> execute(it, before));
    }
    skip(unrelated, quotas);
    return unfinished
        ? Outcome.rejected(
            ErrorCode.RETRY, "the oldest trash entries are being purged to free quota")
        : fits ? success : explained(rejection);
  }

  private boolean givesWay(TrashedInode entry) {
    try {
      boolean expendable = ProtectedHistory.givesWay(attempt, entry, caller, nowNanos);
      spared |= !expendable;
      return expendable;
    } catch (RejectedException e) {
      surveying = true;
      return false;
    }
  }

  private Outcome explained(Outcome rejection) {
    return spared && rejection instanceof Outcome.Rejected(ErrorCode code, String message)
        ? Outcome.rejected(code, message + "; " + ProtectedHistory.ADVICE)
        : rejection;
  }

  /// Lets later commands start after entries that do not count toward these quotas.
  private void skip(List<TrashedInode> unrelated, List<DirectoryQuota> quotas) {
    for (DirectoryQuota quota : unrelated.isEmpty() ? List.<DirectoryQuota>of() : quotas) {
      // The command itself may have added entries, whose numbers are reused if it fails.
      long last =
          Math.min(unrelated.getLast().number(), before.counter(Counter.Kind.TRASH, namespace));
      before
          .get(quota.key())
          .filter(it -> it.trashCursor() < last)
          .ifPresent(it -> before.put(it.withTrashCursor(last)));
    }
  }

  private void evict(long number) {
    evictions.add(new EvictTrash(nowNanos, namespace, number));
    execute(evictions.getLast(), attempt);
  }

  private static void execute(EvictTrash eviction, Overlay state) {
    Overlay freed = new Overlay(state);
    if (NamespaceUsage.apply(eviction, freed, state) instanceof Outcome.Done) {
      state.merge(freed);
    }
  }

  private boolean isExceeded(Limit limit) {
    return limit.usage().applyAsLong(attempt) > limit.max();
  }

  private long growth(Limit limit) {
    return limit.usage().applyAsLong(attempt) - limit.usage().applyAsLong(before);
  }

  private boolean fits() {
    return limits.stream().noneMatch(this::isExceeded);
  }

  /// Returns whether the command alone adds more than a quota allows.
  private boolean isOversized() {
    return limits.stream().anyMatch(it -> growth(it) > it.max());
  }

  private boolean isExhausted() {
    return attempt.size() >= maxRows || EvictTrash.isUnfinished(attempt, namespace);
  }

  private List<Long> exceededDirectories() {
    return limits.stream()
        .filter(it -> it.directory() != 0 && isExceeded(it))
        .map(Limit::directory)
        .toList();
  }

  /// Directory quotas come first, because their entries also count toward the namespace quota.
  private boolean isCharged(TrashedInode entry) {
    List<Long> directories = exceededDirectories();
    long id = attempt.get(Inode.key(namespace, entry.inode())).orElseThrow().extras().quota();
    while (id != 0 && !directories.contains(id)) {
      id = quota(attempt, id).outer();
    }
    return id != 0 || directories.isEmpty();
  }
}
