package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Revokes all certificates and join tokens of a storage node or worker. The node keeps its data
/// and can rejoin with a new token. Outcome: the node ID.
public record RevokeNode(int node, long nowMillis) implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Node existing = StorageNodes.requirePresent(state, node);
    state.put(existing.revokedAt(Math.max(nowMillis, existing.revokedAtMillis())));
    for (Token token : state.scanAll(Token.all())) {
      if (token.role() == existing.role() && token.name().equals(existing.name())) {
        state.delete(token.key());
      }
    }
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }
}
