package io.skerry.metadata.command.compaction;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// A look at an area has found nothing to compact up to a place. If that is its end the mark goes,
/// unless more pieces have come since: then it is looked at again from the beginning. Outcome: 1 if
/// the mark stays, otherwise 0.
///
/// @param seen the mark as it was when the look began
/// @param next first byte that was not looked at
public record AdvanceCompactionCandidate(CompactionCandidate seen, long next) implements Command {
  @Override
  public Outcome decide(Overlay state) {
    Optional<CompactionCandidate> now = state.get(seen.key());
    if (now.isEmpty()) {
      return Outcome.done(0L);
    }
    int more = Math.max(0, now.get().pieces() - seen.pieces());
    if (next < seen.end()) {
      state.put(now.get().withFrom(next));
    } else if (more > 0) {
      state.put(now.get().withFrom(seen.area()).withPieces(more, now.get().grownMillis()));
    } else {
      state.delete(seen.key());
      return Outcome.done(0L);
    }
    return Outcome.done(1L);
  }
}
