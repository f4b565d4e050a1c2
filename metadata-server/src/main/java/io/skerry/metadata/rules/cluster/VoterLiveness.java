package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// The leader's view of the metadata servers, used to decide whether a voter can safely be removed.
///
/// @param up names of the servers that respond
/// @param voting names of the voters in the root group and in all groups that have always followed
///   its voter set
public record VoterLiveness(List<String> up, List<String> voting) {
  /// Limited because every write waits for a majority.
  public static final int MAX_VOTERS = 9;

  public VoterLiveness {
    up = List.copyOf(up);
    voting = List.copyOf(voting);
  }

  private boolean isLiveVoter(String name) {
    return up.contains(name) && voting.contains(name);
  }

  /// Returns the metadata server, or fails if it is unknown or removed.
  public static Peer requirePeer(Overlay state, String name) throws RejectedException {
    return state
        .get(Peer.key(name))
        .filter(Peer::isMember)
        .orElseThrow(() -> notFound("No such metadata server: " + name));
  }

  /// Fails unless the remaining voters have a live majority.
  public void requireQuorumWithout(Overlay state, String name) throws RejectedException {
    List<String> others =
        state.scanAll(Peer.all()).stream()
            .filter(peer -> peer.isVoter() && !peer.name().equals(name))
            .map(Peer::name)
            .toList();
    if (others.isEmpty()) {
      throw notPermitted(
          name
              + " is the last voting metadata server; add another one first: skerry token create"
              + " metadata");
    }
    int needed = others.size() / 2 + 1;
    long live = others.stream().filter(this::isLiveVoter).count();
    if (live < needed) {
      throw notPermitted(
          ("Without %s, %d voters would remain; %d must be up and voting in every metadata group,"
               + " but only %d are; start the others, or add a server and wait until it is a voter")
              .formatted(name, others.size(), needed, live));
    }
  }

  public static void requireBelowVoterLimit(List<Peer> all) throws RejectedException {
    if (all.stream().filter(Peer::isVoter).count() >= MAX_VOTERS) {
      throw notPermitted(
          ("The limit of %d voting metadata servers has been reached; remove one first, or add this"
                  + " one as a learner: skerry join --learner")
              .formatted(MAX_VOTERS));
    }
  }
}
