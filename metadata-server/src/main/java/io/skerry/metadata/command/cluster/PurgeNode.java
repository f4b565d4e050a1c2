package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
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
    if (state.get(Node.key(node)).filter(Node::isRemoved).isEmpty()) {
      throw invalid("Node " + node + " has not been removed");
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
