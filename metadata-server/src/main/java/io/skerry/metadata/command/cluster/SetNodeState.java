package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Updates a node's liveness, address and free space. Outcome: the node ID.
public record SetNodeState(int node, boolean up, String address, Node.Space space)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Node existing = state.get(Node.key(node)).orElseThrow(() -> notFound("No such node: " + node));
    if (existing.isRemoved()) {
      throw notFound("Node " + existing.name() + " was removed");
    }
    boolean reachabilityChanged = existing.up() != up || !existing.address().equals(address);
    if (reachabilityChanged || existing.space().differsSignificantly(space)) {
      state.put(existing.withState(up, address, space));
      MapVersions.bump(state);
    }
    return Outcome.done((long) node);
  }
}
