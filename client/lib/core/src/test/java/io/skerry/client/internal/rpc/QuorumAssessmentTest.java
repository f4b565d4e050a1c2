package io.skerry.client.internal.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.QuorumReport.State;
import io.skerry.proto.rpc.DescribeServerReply;
import io.skerry.proto.rpc.GroupReplicaInfo;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The voters are m1, m2 and m3; m4 is a learner.
class QuorumAssessmentTest {
  private static DescribeServerReply.Builder server(String name, String... connected) {
    return DescribeServerReply.newBuilder()
        .setAddress(name)
        .addAllConnectedPeers(List.of(connected))
        .addReplicas(GroupReplicaInfo.newBuilder().addAllVoters(List.of("m1", "m2", "m3")));
  }

  private static QuorumAssessment assess(DescribeServerReply.Builder... servers) {
    return new QuorumAssessment(
        Stream.of(servers).map(DescribeServerReply.Builder::build).toList());
  }

  private static State state(DescribeServerReply.Builder... servers) {
    return assess(servers).groups().get(0).state();
  }

  @Test
  void electionIsNoOutageEvenIfTheClientReachesOnlyOneServer() {
    assertEquals(State.AWAITING_LEADER, state(server("m1", "m2"), server("m2", "m1")));
    assertEquals(State.AWAITING_LEADER, state(server("m1", "m2")));
    assertEquals(State.AWAITING_LEADER, state(server("m4", "m1", "m2")));
  }

  @Test
  void learnersAndDisconnectedVotersMakeNoMajority() {
    assertEquals(State.NO_QUORUM, state(server("m1", "m4"), server("m4", "m1")));
    assertEquals(State.NO_QUORUM, state(server("m1"), server("m2"), server("m4", "m1", "m2")));
  }

  @Test
  void rememberedLeaderCountsOnlyWhileItSendsHeartbeats() {
    DescribeServerReply.Builder learner = server("m4");
    learner.getReplicasBuilder(0).setLeader("m1").setLeaderContactMillisAgo(200);
    assertEquals(State.AWAITING_LEADER, state(learner));
    learner.getReplicasBuilder(0).setLeaderContactMillisAgo(2_500);
    assertEquals(State.NO_QUORUM, state(learner));
  }

  @Test
  void leaderAloneIsAvailableButUnconfirmed() {
    DescribeServerReply.Builder leader = server("m1");
    leader.getReplicasBuilder(0).setLeading(true);
    assertEquals(State.AVAILABLE, state(leader));
    assertFalse(assess(leader, leader, server("m4")).isConfirmed());
    assertTrue(assess(leader, server("m2")).isConfirmed());
  }
}
