package io.skerry.metadata.health;

import static io.skerry.metadata.model.cluster.Peer.State.LEARNING;
import static io.skerry.metadata.model.cluster.Peer.State.REMOVED;
import static io.skerry.metadata.model.cluster.Peer.State.SERVING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.proto.health.HealthProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PeerHealthTest {
  private static String operatorAction(Peer.State... states) {
    List<Peer> peers = new ArrayList<>();
    for (Peer.State state : states) {
      String name = "m" + peers.size();
      peers.add(new Peer(name, new Node.Location("a", "r"), name + ":1", name + ":2", state));
    }
    List<HealthProblem> problems = new ArrayList<>();
    PeerHealth.addVoterCountProblem(peers, problems);
    return problems.stream().map(HealthProblem::operatorAction).collect(Collectors.joining());
  }

  @Test
  void suggestsPromotingLearnerWhenVoterIsMissing() {
    assertEquals("", operatorAction(SERVING, SERVING, SERVING, LEARNING));
    assertTrue(operatorAction(SERVING, SERVING, REMOVED).contains("skerry join"));
    assertTrue(operatorAction(SERVING, SERVING, LEARNING).contains("skerry node voter"));
  }
}
