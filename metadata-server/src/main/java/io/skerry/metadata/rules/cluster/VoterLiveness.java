package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.Peer;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Names of the metadata servers as the leader sees them, which decide whether the cluster can do
/// without the vote of one.
///
/// @param up they answer
/// @param voting they vote in group 0 and in the groups that have always had its voters
public record VoterLiveness(List<String> up, List<String> voting) {
  /// Every change waits for a majority of them.
  public static final int MAX_VOTERS = 9;

  public VoterLiveness {
    up = List.copyOf(up);
    voting = List.copyOf(voting);
  }

  private boolean counts(String name) {
    return up.contains(name) && voting.contains(name);
  }

  /// A metadata server of the cluster.
  public static Peer require(Overlay state, String name) throws RejectedException {
    return state
        .get(Peer.key(name))
        .filter(Peer::present)
        .orElseThrow(
            () -> new RejectedException(ErrorCode.NOT_FOUND, "No metadata server " + name));
  }

  /// Refuses if too few of the others would answer.
  public void requireWithout(Overlay state, String name) throws RejectedException {
    List<String> others =
        state.scan(Peer.all(), Integer.MAX_VALUE).stream()
            .filter(peer -> peer.votes() && !peer.name().equals(name))
            .map(Peer::name)
            .toList();
    if (others.isEmpty()) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          name
              + " is the last metadata server that votes; add another one first: skerry token"
              + " create metadata");
    }
    int needed = others.size() / 2 + 1;
    long answering = others.stream().filter(this::counts).count();
    if (answering < needed) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          ("Without %s %d metadata servers would be left to vote, of which %d must answer and vote"
                  + " in every group, and %d do; start the others, or add one and wait until it"
                  + " votes")
              .formatted(name, others.size(), needed, answering));
    }
  }

  /// Refuses if there are too many already.
  public static void requireRoom(List<Peer> all) throws RejectedException {
    if (all.stream().filter(Peer::votes).count() >= MAX_VOTERS) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          ("%d metadata servers vote already; remove one first, or let this one follow without a"
                  + " vote: skerry join --learner")
              .formatted(MAX_VOTERS));
    }
  }
}
