package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LinkHealth;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reports Raft membership problems: metadata servers that are down, joining or leaving, failed
/// links between them, and an unsuitable number of voters.
final class PeerHealth {
  /// Number of voters needed to survive one failure.
  private static final int MIN_VOTERS = 3;

  private final LocalGroups groups;
  private final HeartbeatTracker heartbeats;

  PeerHealth(LocalGroups groups, HeartbeatTracker heartbeats) {
    this.groups = groups;
    this.heartbeats = heartbeats;
  }

  void addProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    List<HeartbeatTracker.Voter> servers = heartbeats.voters();
    List<HeartbeatTracker.Voter> voters =
        servers.stream().filter(server -> !server.peer().isLearner()).toList();
    long up = voters.stream().filter(HeartbeatTracker.Voter::up).count();
    for (HeartbeatTracker.Voter voter : servers) {
      boolean leaving = voter.peer().state() == Peer.State.LEAVING;
      if (leaving) {
        problems.add(leavingProblem(voter));
      } else if (!voter.up()) {
        problems.add(
            downProblem(voter, describeQuorumImpact(snapshot, voter.peer(), up, voters.size())));
      } else if (voter.report().isEmpty()) {
        problems.add(
            new HealthProblem(
                ProblemCode.METADATA_SERVER_SILENT,
                subject(voter),
                "stopped, or no heartbeat received by the current leader yet",
                "",
                operatorAction(voter)));
      } else {
        addJoining(snapshot, voter, problems);
      }
    }
    addLinkProblems(servers, problems);
    addVoterCountProblem(snapshot.topology().peersIncludingRemoved(), problems);
  }

  private void addLinkProblems(List<HeartbeatTracker.Voter> servers, List<HealthProblem> problems) {
    LinkHealth links = heartbeats.links();
    for (HeartbeatTracker.Voter from : servers) {
      List<String> unreachable = links.unreachableFrom(from.address());
      for (HeartbeatTracker.Voter to : servers) {
        if (unreachable.contains(to.address())) {
          problems.add(
              new HealthProblem(
                  ProblemCode.METADATA_LINK_DOWN,
                  subject(from),
                  List.of(subject(to)),
                  "network link to %s is down in one or both directions".formatted(to.name()),
                  "leadership moves to a server that can reach both, if there is one",
                  "check the network between %s and %s: routes, firewalls, MTU"
                      .formatted(from.address(), to.address())));
        }
      }
    }
  }

  private static HealthProblem downProblem(HeartbeatTracker.Voter voter, String automaticAction) {
    return new HealthProblem(
        ProblemCode.METADATA_SERVER_DOWN,
        subject(voter),
        "down, last heartbeat %d s ago".formatted(voter.heartbeatAge().toSeconds()),
        automaticAction,
        operatorAction(voter));
  }

  private static String operatorAction(HeartbeatTracker.Voter server) {
    return "start the server, or check connectivity to %s; if it is permanently lost: %s"
        .formatted(
            server.address(), ShellCommand.of("skerry node remove %s --lost", server.name()));
  }

  private String describeQuorumImpact(
      RootGroupSnapshot snapshot, Peer down, long up, int voterCount) {
    if (down.isVoter()) {
      return "continuing with %d voter(s); quorum is %d of %d"
          .formatted(up, voterCount / 2 + 1, voterCount);
    }
    String groupNames =
        names(groups(group -> snapshot.topology().metadataGroup(group.group()).isVoter(down)));
    return groupNames.isEmpty()
        ? "quorum is unaffected; the server is not a voter"
        : "running with one voter fewer in " + groupNames;
  }

  private HealthProblem leavingProblem(HeartbeatTracker.Voter voter) {
    List<Integer> remaining = groups(group -> group.hasMember(voter.address()));
    String groupNames = names(remaining);
    return new HealthProblem(
        ProblemCode.METADATA_SERVER_LEAVING,
        subject(voter),
        subjects(remaining),
        groupNames.isEmpty()
            ? "leaving: removed from all metadata groups"
            : "leaving: still a member of " + groupNames,
        "each group leader removes it once a quorum of the remaining voters is reachable",
        "");
  }

  private void addJoining(
      RootGroupSnapshot snapshot, HeartbeatTracker.Voter voter, List<HealthProblem> problems) {
    List<Integer> missing =
        groups(group -> !snapshot.topology().hasDesiredRole(voter.peer(), group));
    if (!missing.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.METADATA_SERVER_JOINING,
              subject(voter),
              subjects(missing),
              "joining: does not yet have its assigned role (voter or learner) in "
                  + names(missing),
              "the server is catching up; each group leader then adds it, starting with the root"
                  + " group",
              ""));
    }
  }

  private List<Integer> groups(Predicate<GroupReplica> filter) {
    return groups.all().stream()
        .filter(group -> !group.voters().isEmpty())
        .filter(filter)
        .map(GroupReplica::group)
        .toList();
  }

  private static String names(List<Integer> groupIds) {
    return groupIds.stream().map(groupId -> "group " + groupId).collect(Collectors.joining(", "));
  }

  /// Reports too few voters or an even number. A cluster that never had three servers is assumed to
  /// be small on purpose.
  static void addVoterCountProblem(List<Peer> allPeers, List<HealthProblem> problems) {
    long voterCount = allPeers.stream().filter(Peer::isVoter).count();
    long everJoined = allPeers.stream().filter(peer -> !peer.address().isEmpty()).count();
    if (everJoined < MIN_VOTERS || (voterCount >= MIN_VOTERS && voterCount % 2 == 1)) {
      return;
    }
    String description =
        voterCount < MIN_VOTERS
            ? "only %d voter(s) left; one failure makes the cluster unavailable"
                .formatted(voterCount)
            : "even number of voters: %d tolerate %d failure(s), the same as %d"
                .formatted(voterCount, (voterCount - 1) / 2, voterCount - 1);
    String growAdvice =
        allPeers.stream().anyMatch(Peer::isLearner)
            ? "promote a learner (skerry node voter NAME)"
            : "add a metadata server (skerry token create metadata NAME, then skerry join)";
    String shrinkAdvice = ", or remove or demote a voter (skerry node remove, skerry node learner)";
    problems.add(
        new HealthProblem(
            voterCount < MIN_VOTERS ? ProblemCode.TOO_FEW_VOTERS : ProblemCode.EVEN_VOTER_COUNT,
            Subject.of(Subject.Kind.METADATA_SERVERS),
            description,
            "",
            voterCount < MIN_VOTERS ? growAdvice : growAdvice + shrinkAdvice));
  }

  private static Subject subject(HeartbeatTracker.Voter voter) {
    return Subject.metadataServer(voter.name());
  }

  private static List<Subject> subjects(List<Integer> groupIds) {
    return groupIds.stream().map(Subject::metadataGroup).toList();
  }
}
