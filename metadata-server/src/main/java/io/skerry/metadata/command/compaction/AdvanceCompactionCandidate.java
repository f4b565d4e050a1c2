package io.skerry.metadata.command.compaction;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Records that a region has nothing to compact before `next`. At the end of the region, deletes
/// the candidate, or restarts it if extents were added in the meantime. Outcome: 1 if the candidate
/// remains, otherwise 0.
///
/// @param scanned the candidate as it was when the search began
/// @param next the first offset not yet examined
public record AdvanceCompactionCandidate(CompactionCandidate scanned, long next)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Optional<CompactionCandidate> current = state.get(scanned.key());
    if (current.isEmpty()) {
      return Outcome.done(0L);
    }
    int added = Math.max(0, current.get().newExtents() - scanned.newExtents());
    if (next < scanned.end()) {
      state.put(current.get().withFrom(next));
    } else if (added > 0) {
      state.put(
          current
              .get()
              .withFrom(scanned.region())
              .withNewExtents(added, current.get().lastWriteMillis()));
    } else {
      state.delete(scanned.key());
      return Outcome.done(0L);
    }
    return Outcome.done(1L);
  }
}
