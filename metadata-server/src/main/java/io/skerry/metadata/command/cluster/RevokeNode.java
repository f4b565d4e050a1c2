package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Revokes all certificates and join tokens of a storage node or worker. The node keeps its data
/// and can rejoin with a new token. Outcome: the node ID.
public record RevokeNode(int node, long nowMillis) implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Node known = StorageNodes.requirePresent(state, node);
    state.put(known.revokedAt(Math.max(nowMillis, known.revokedAtMillis())));
    for (Token token : state.scan(Token.all(), Integer.MAX_VALUE)) {
      if (token.role() == known.role() && token.name().equals(known.name())) {
        state.delete(token.key());
      }
    }
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }
}
