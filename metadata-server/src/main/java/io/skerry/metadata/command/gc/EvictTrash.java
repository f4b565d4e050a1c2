package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import java.util.Optional;

/// Purges a trash entry at once, so that its quota is available to the current request. A large
/// entry needs further commands, or is completed by the background purge.
///
/// @param number sequence number of the entry; 0 continues the unfinished eviction
public record EvictTrash(long nowNanos, int namespace, long number) implements Command {
  private static final int MAX_ROWS = 2_000;
  private static final int MAX_SCANNED = 64;

  /// Returns whether an evicted entry may still occupy quota.
  public static boolean isUnfinished(StateReader state, int namespace) {
    return state.counter(Counter.Kind.TRASH_EVICTION, namespace) != 0;
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    long first = state.counter(Counter.Kind.TRASH_EVICTION, namespace);
    Optional<TrashedInode> entry = state.get(TrashedInode.key(namespace, number));
    if (entry.isPresent()) {
      new Trash(state, nowNanos).discard(entry.get());
      first = state.counter(Counter.Kind.DETACHED, 0);
    }
    Optional<Long> next = first == 0 ? Optional.empty() : nextPurgeable(state, first);
    if (next.isPresent()) {
      new PurgeStep(nowNanos, MAX_ROWS, new PurgeStep.Start(next.get(), Optional.empty()))
          .execute(state);
      next = nextPurgeable(state, next.get());
    }
    next.ifPresentOrElse(
        it -> state.put(new Counter(Counter.Kind.TRASH_EVICTION, namespace, it)),
        () -> state.delete(Counter.key(Counter.Kind.TRASH_EVICTION, namespace)));
    return Outcome.done();
  }

  private Optional<Long> nextPurgeable(Overlay state, long first) {
    return state.scan(DetachedInode.from(first), MAX_SCANNED).stream()
        .filter(
            it -> it.namespace() == namespace && !state.leases().isLeased(namespace, it.inode()))
        .map(DetachedInode::sequence)
        .findFirst();
  }
}
