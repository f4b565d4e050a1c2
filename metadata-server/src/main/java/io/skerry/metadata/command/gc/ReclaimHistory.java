package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.rules.history.Reclamation;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;

/// Reclaims the history rows of deleted restore points until about `maxRows` rows have changed.
///
/// @param start where to resume, which avoids scanning the keys that earlier steps deleted
public record ReclaimHistory(long nowNanos, int maxRows, Start start) implements Command {
  private static final int PAGE = 64;
  private static final long MAX_ATTRIBUTE_BYTES = 1 << 20;

  /// A deleted restore point and a range with all its remaining index entries. It stays valid,
  /// because a deleted restore point gains no rows.
  public record Start(DeletedRestorePoint point, RowRange<HistoryIndex> entries) {
    public static Start of(DeletedRestorePoint point) {
      return new Start(point, HistoryIndex.of(point.namespace(), point.generation()));
    }

    /// Returns where to continue after a step, or empty if nothing is left to reclaim.
    public static Optional<Start> next(StateReader state, Optional<Start> previous) {
      return previous
          .filter(it -> state.get(it.point.key()).isPresent())
          .or(() -> previous.flatMap(it -> it.following(state)))
          .or(() -> first(state, DeletedRestorePoint.all()))
          .map(it -> it.trimmed(state));
    }

    private static Optional<Start> first(StateReader state, RowRange<DeletedRestorePoint> range) {
      return state.scan(range, 1).stream().findFirst().map(Start::of);
    }

    private Optional<Start> following(StateReader state) {
      return first(state, DeletedRestorePoint.all().after(point.key()));
    }

    private Start trimmed(StateReader state) {
      List<HistoryIndex> first = state.scan(entries, 1);
      return first.isEmpty()
          ? this
          : new Start(
              point,
              new RowRange<>(entries.table(), entries.prefix(), first.getFirst().key().bytes()));
    }
  }

  @Override
  public Outcome execute(Overlay state) {
    Optional<Start> next = state.get(start.point().key()).map(_ -> start);
    while (next.isPresent() && reclaim(state, next.get()) && !isFull(state)) {
      next = next.get().following(state);
    }
    return Outcome.done();
  }

  /// @return whether the restore point is fully reclaimed
  private boolean reclaim(Overlay state, Start from) {
    Reclamation reclamation = new Reclamation(state, from.point(), nowNanos);
    RowRange<HistoryIndex> remaining = from.entries();
    while (true) {
      List<HistoryIndex> page = state.scan(remaining, PAGE);
      for (HistoryIndex entry : page) {
        if (isFull(state)) {
          return false;
        }
        reclamation.reclaim(entry);
      }
      if (page.size() < PAGE) {
        reclamation.complete();
        return true;
      }
      remaining = remaining.after(page.getLast().key());
    }
  }

  private boolean isFull(Overlay state) {
    return state.size() >= maxRows || state.inlineBytes() >= MAX_ATTRIBUTE_BYTES;
  }
}
