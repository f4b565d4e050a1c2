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

/// Drops a batch of a removed node's missing replicas and pending deletions. Outcome: the number of
/// rows changed.
///
/// @param garbage candidate rows from an earlier scan
public record PurgeNode(int node, List<Garbage> garbage, int maxMissingReplicas)
    implements Command {
  public PurgeNode {
    garbage = List.copyOf(garbage);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (state
        .get(Node.key(node))
        .filter(row -> row.adminState() == Node.AdminState.REMOVED)
        .isEmpty()) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, "Node " + node + " has not been removed");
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
