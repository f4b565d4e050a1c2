package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Forgets some of what a removed node owes and was to delete: it will do neither. Outcome: rows
/// changed; none if nothing is left in this stretch.
///
/// @param garbage rows to look at, as somebody found them
public record PurgeNode(int node, List<Garbage> garbage, int maxMissingReplicas)
    implements Command {
  public PurgeNode {
    garbage = List.copyOf(garbage);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (state.get(Node.key(node)).filter(row -> row.duty() == Node.Duty.REMOVED).isEmpty()) {
      throw new RejectedException(ErrorCode.INVALID_ARGUMENT, "Node " + node + " is not removed");
    }
    long rows = 0;
    for (MissingReplica missingReplica : state.scan(MissingReplica.of(node), maxMissingReplicas)) {
      state.delete(missingReplica.key());
      rows++;
    }
    for (Garbage found : garbage) {
      rows += GarbageRows.confirm(state, found.chunk(), node) ? 1 : 0;
    }
    return Outcome.done(rows);
  }
}
