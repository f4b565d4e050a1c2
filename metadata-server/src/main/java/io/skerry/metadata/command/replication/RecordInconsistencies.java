package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Persists new and resolved inconsistencies, so that they survive a leader change and are visible
/// to the root group's leader. Outcome: the number of rows changed.
public record RecordInconsistencies(List<Inconsistency> found, List<RowKey<Inconsistency>> resolved)
    implements Command {
  public RecordInconsistencies {
    found = List.copyOf(found);
    resolved = List.copyOf(resolved);
  }

  @Override
  public Outcome execute(Overlay state) {
    long rows = 0;
    for (Inconsistency row : found) {
      // An "unverified" row never overwrites an existing finding.
      if (state
          .get(row.key())
          .filter(existing -> row.isUnverified() || row.equals(existing))
          .isEmpty()) {
        state.put(row);
        rows++;
      }
    }
    for (RowKey<Inconsistency> key : resolved) {
      if (state.get(key).isPresent()) {
        state.delete(key);
        rows++;
      }
    }
    return Outcome.done(rows);
  }
}
