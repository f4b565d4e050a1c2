package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;

/// Queues a bounded number of expired trash entries for purging, oldest first. Outcome: 1 if more
/// may be due, otherwise 0.
///
/// @param beforeNanos entries deleted before this time expire
/// @param maxRows maximum number of entries to expire
/// @param witness sequence number of an expired entry, or 0. Earlier entries must be older, so they
///   expire even if a fast clock gave them a future timestamp
public record ExpireTrash(long nowNanos, int namespace, long beforeNanos, int maxRows, long witness)
    implements Command {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// Each entry takes a few microseconds in the commit loop.
  private static final int ENTRIES_PER_STEP = 500;

  /// Once this many sequence numbers before the oldest entry are vacant, a step advances the trim
  /// position.
  private static final long MAX_GAP = 10_000;

  /// Creates a step without a witness.
  public ExpireTrash(long nowNanos, int namespace, long beforeNanos, int maxRows) {
    this(nowNanos, namespace, beforeNanos, maxRows, 0);
  }

  /// Returns a namespace's oldest trash entry.
  public static Optional<TrashedInode> oldest(StateReader state, int namespace) {
    if (TrashEviction.isTrashEmpty(state, namespace)) {
      return Optional.empty();
    }
    long trimmed = state.counter(Counter.Kind.TRASH_TRIMMED, namespace);
    return state.scan(TrashedInode.after(namespace, trimmed), 1).stream().findFirst();
  }

  /// Returns the next step for a namespace, if one is due.
  public static Optional<ExpireTrash> nextStep(
      StateReader state, Namespace namespace, long nowNanos) {
    if (TrashEviction.isTrashEmpty(state, namespace.id())) {
      return Optional.empty();
    }
    long trimmed = state.counter(Counter.Kind.TRASH_TRIMMED, namespace.id());
    long before = nowNanos - namespace.trashSeconds() * NANOS_PER_SECOND;
    List<TrashedInode> oldest = state.scan(TrashedInode.after(namespace.id(), trimmed), 1);
    long witness =
        oldest.stream()
            .filter(row -> row.removedNanos() > nowNanos)
            .flatMap(row -> firstNotFutureDated(state, row, nowNanos).stream())
            .filter(row -> row.removedNanos() < before)
            .mapToLong(TrashedInode::number)
            .findFirst()
            .orElse(0);
    boolean due =
        oldest.isEmpty()
            || witness > 0
            || oldest.get(0).removedNanos() < before
            || oldest.get(0).number() - trimmed > MAX_GAP;
    return due
        ? Optional.of(new ExpireTrash(nowNanos, namespace.id(), before, ENTRIES_PER_STEP, witness))
        : Optional.empty();
  }

  /// Binary-searches for the first entry after a run of future-dated ones. If there are several
  /// such runs, the result may follow a later one.
  private static Optional<TrashedInode> firstNotFutureDated(
      StateReader state, TrashedInode futureDated, long nowNanos) {
    Optional<TrashedInode> past = Optional.empty();
    long low = futureDated.number();
    long high = state.counter(Counter.Kind.TRASH, futureDated.namespace());
    while (low < high) {
      long middle = low + (high - low) / 2;
      Optional<TrashedInode> found =
          state.scan(TrashedInode.after(futureDated.namespace(), middle), 1).stream().findFirst();
      if (found.isPresent() && found.get().removedNanos() > nowNanos) {
        low = found.get().number();
      } else {
        past = found.isPresent() ? found : past;
        high = middle;
      }
    }
    return past;
  }

  @Override
  public Outcome execute(Overlay state) {
    long trimmed = state.counter(Counter.Kind.TRASH_TRIMMED, namespace);
    Trash trash = new Trash(state, nowNanos);
    List<TrashedInode> oldest = state.scan(TrashedInode.after(namespace, trimmed), maxRows);
    boolean reachedEnd = oldest.size() < maxRows;
    for (TrashedInode row : oldest) {
      if (!isExpired(row)) {
        return advanceTrimPosition(state, trimmed, row.number() - 1, 0);
      }
      trash.discard(row);
    }
    long through =
        reachedEnd
            ? state.counter(Counter.Kind.TRASH, namespace)
            : oldest.get(oldest.size() - 1).number();
    return advanceTrimPosition(state, trimmed, through, reachedEnd ? 0 : 1);
  }

  private boolean isExpired(TrashedInode row) {
    return row.removedNanos() < beforeNanos
        || (row.removedNanos() > nowNanos && row.number() < witness);
  }

  /// Advances the trim position, so that later scans skip the deleted rows.
  private Outcome advanceTrimPosition(Overlay state, long trimmed, long through, long more) {
    if (through > trimmed) {
      state.put(new Counter(Counter.Kind.TRASH_TRIMMED, namespace, through));
    }
    return Outcome.done(more);
  }
}
