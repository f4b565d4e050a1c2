package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class FastestQuorumTest {
  private static final long TERM = 3;

  private List<String> others = List.of("a", "b");
  private final FastestQuorum quorum = new FastestQuorum(() -> others);

  @Test
  void whoAnswersAfterTheMajorityIsSpareUntilHeIsFirst() {
    assertEquals(List.of(), spare(TERM));
    quorum.onStored("a", TERM, 7);
    quorum.onStored("b", TERM, 7);
    assertEquals(List.of("b"), spare(TERM));

    quorum.onStored("a", TERM, 9);
    quorum.onStored("b", TERM, 8);
    assertEquals(List.of("b"), spare(TERM));

    quorum.onStored("b", TERM, 10);
    assertEquals(List.of("a"), spare(TERM));
  }

  @Test
  void aLearnerMakesNoMajority() {
    quorum.onStored("learner", TERM, 7);
    assertEquals(List.of(), spare(TERM));

    quorum.onStored("b", TERM, 7);
    assertEquals(List.of("a"), spare(TERM));
  }

  @Test
  void ofFiveVotersTwoFollowersAreNeeded() {
    others = List.of("a", "b", "c", "d");
    quorum.onStored("c", TERM, 7);
    assertEquals(List.of(), spare(TERM));

    quorum.onStored("a", TERM, 7);
    quorum.onStored("d", TERM, 7);
    assertEquals(List.of("b", "d"), spare(TERM));
  }

  @Test
  void nobodyIsSpareByWhatHeldForOtherVotersOrAnotherTerm() {
    quorum.onStored("a", TERM, 7);
    assertEquals(List.of(), spare(TERM + 1));

    others = List.of("a", "b", "c");
    assertEquals(List.of(), spare(TERM));

    others = List.of("b", "c");
    assertEquals(List.of(), spare(TERM));

    quorum.onStored("c", TERM + 1, 5);
    quorum.onStored("b", TERM, 8);
    assertEquals(List.of("b"), spare(TERM + 1));
  }

  private List<String> spare(long term) {
    return others.stream().filter(peer -> quorum.canCommitWithout(peer, term)).toList();
  }
}
