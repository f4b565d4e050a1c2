package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class FastestQuorumTest {
  private static final long TERM = 3;

  private List<String> others = List.of("a", "b");
  private final FastestQuorum quorum = new FastestQuorum(() -> others);

  @Test
  void slowerFollowerIsOptionalUntilItRespondsFirst() {
    assertEquals(List.of(), optionalPeers(TERM));
    quorum.onStored("a", TERM, 7);
    quorum.onStored("b", TERM, 7);
    assertEquals(List.of("b"), optionalPeers(TERM));

    quorum.onStored("a", TERM, 9);
    quorum.onStored("b", TERM, 8);
    assertEquals(List.of("b"), optionalPeers(TERM));

    quorum.onStored("b", TERM, 10);
    assertEquals(List.of("a"), optionalPeers(TERM));
  }

  @Test
  void learnerDoesNotCountTowardsQuorum() {
    quorum.onStored("learner", TERM, 7);
    assertEquals(List.of(), optionalPeers(TERM));

    quorum.onStored("b", TERM, 7);
    assertEquals(List.of("a"), optionalPeers(TERM));
  }

  @Test
  void fiveVotersRequireTwoFollowers() {
    others = List.of("a", "b", "c", "d");
    quorum.onStored("c", TERM, 7);
    assertEquals(List.of(), optionalPeers(TERM));

    quorum.onStored("a", TERM, 7);
    quorum.onStored("d", TERM, 7);
    assertEquals(List.of("b", "d"), optionalPeers(TERM));
  }

  @Test
  void termOrVoterChangeResetsQuorum() {
    quorum.onStored("a", TERM, 7);
    assertEquals(List.of(), optionalPeers(TERM + 1));

    others = List.of("a", "b", "c");
    assertEquals(List.of(), optionalPeers(TERM));

    others = List.of("b", "c");
    assertEquals(List.of(), optionalPeers(TERM));

    quorum.onStored("c", TERM + 1, 5);
    quorum.onStored("b", TERM, 8);
    assertEquals(List.of("b"), optionalPeers(TERM + 1));
  }

  private List<String> optionalPeers(long term) {
    return others.stream().filter(peer -> quorum.canCommitWithout(peer, term)).toList();
  }
}
