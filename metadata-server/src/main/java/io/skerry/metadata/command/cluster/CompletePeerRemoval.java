package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Optional;

/// Marks a leaving metadata server as removed, once it no longer votes in any metadata group.
public record CompletePeerRemoval(String name) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Optional<Peer> peer = state.get(Peer.key(name));
    if (peer.isEmpty() || peer.get().isActive()) {
      throw notPermitted("Metadata server " + name + " is not leaving");
    }
    if (peer.get().isMember()) {
      state.put(peer.get().withState(Peer.State.REMOVED));
      MapVersions.bump(state);
    }
    return Outcome.done();
  }
}
