package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.List;

/// Finds the metadata groups that have no leader.
record GroupHealth(LocalGroups groups, HeartbeatTracker heartbeats) {

  /// Returns whether every data group has a leader. The root group has one, since this check runs
  /// on it.
  boolean addProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    boolean allHaveLeaders = true;
    for (GroupReplica replica : groups.data()) {
      if (replica.leaderAddress().isEmpty() || hasLostQuorum(replica)) {
        allHaveLeaders = false;
        problems.add(
            new HealthProblem(
                ProblemCode.NO_LEADER,
                Subject.metadataGroup(replica.group()),
                snapshot.namespaces().stream()
                    .filter(it -> it.group() == replica.group())
                    .map(it -> Subject.namespace(it.name()))
                    .toList(),
                "no leader; its namespaces are unavailable, and drains and backups cannot complete",
                "a leader is elected as soon as a quorum of its voters is reachable",
                "start the metadata servers that are down: skerry node list"));
      }
    }
    return allHaveLeaders;
  }

  /// Returns whether at least half of the voters are down. Needed because a learner never detects
  /// the loss of its leader.
  private boolean hasLostQuorum(GroupReplica replica) {
    List<String> members = replica.voters();
    long down =
        heartbeats.voters().stream()
            .filter(it -> !it.up() && members.contains(it.address()))
            .count();
    return !replica.isLeader() && 2 * down >= Math.max(1, members.size());
  }
}
