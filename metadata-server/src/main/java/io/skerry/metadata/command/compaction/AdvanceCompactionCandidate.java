package io.skerry.metadata.command.compaction;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Records that a region has nothing to compact before `next`. At the end of the region, deletes
/// the candidate, or restarts it if extents were added in the meantime. Outcome: 1 if the candidate
/// remains, otherwise 0.
///
/// @param scanned the candidate as it was when the search began
/// @param next the first offset not yet examined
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
