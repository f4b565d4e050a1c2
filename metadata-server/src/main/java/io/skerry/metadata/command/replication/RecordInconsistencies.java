package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Writes down which storage nodes differ from the metadata and which no longer do, so that it is
/// known after a change of leader and to the leader of group 0. Outcome: rows changed.
public record RecordInconsistencies(List<Inconsistency> found, List<RowKey<Inconsistency>> gone)
    implements Command {
  public RecordInconsistencies {
    found = List.copyOf(found);
    gone = List.copyOf(gone);
  }

  @Override
  public Outcome decide(Overlay state) {
    long rows = 0;
    for (Inconsistency row : found) {
      // That a node is not compared takes back nothing that is known of it.
      if (state.get(row.key()).filter(known -> row.isUnverified() || row.equals(known)).isEmpty()) {
        state.put(row);
        rows++;
      }
    }
    for (RowKey<Inconsistency> key : gone) {
      if (state.get(key).isPresent()) {
        state.delete(key);
        rows++;
      }
    }
    return Outcome.done(rows);
  }
}
