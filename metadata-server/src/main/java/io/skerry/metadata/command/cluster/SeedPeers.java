package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Records the initial metadata servers from the configuration. Does nothing if any server is
/// already recorded.
public record SeedPeers(List<Peer> peers) implements Command {
  public SeedPeers {
    peers = List.copyOf(peers);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (state.scan(Peer.all(), 1).isEmpty()) {
      peers.forEach(state::put);
      MapVersions.bump(state);
    }
    return Outcome.done();
  }
}
