package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LinkHealth;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.raft.GroupReplica;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What is wrong with the metadata servers as voters: who is down, who comes or goes, and whether
/// their number makes sense.
final class PeerHealth {
  /// What a cluster needs to survive the loss of one.
  private static final int FEW = 3;

  private final LocalGroups groups;
  private final HeartbeatTracker ledger;

  PeerHealth(LocalGroups groups, HeartbeatTracker ledger) {
    this.groups = groups;
    this.ledger = ledger;
  }

  void addProblems(RootGroupSnapshot rows, List<HealthProblem> problems) {
    List<HeartbeatTracker.Voter> servers = ledger.voters();
    List<HeartbeatTracker.Voter> voters =
        servers.stream().filter(server -> !server.peer().learns()).toList();
    long up = voters.stream().filter(HeartbeatTracker.Voter::up).count();
    for (HeartbeatTracker.Voter voter : servers) {
      boolean leaving = voter.peer().state() == Peer.State.LEAVING;
      if (leaving) {
        problems.add(leaving(voter));
      } else if (!voter.up()) {
        problems.add(down(voter, goingOn(rows, voter.peer(), up, voters.size())));
      } else if (voter.report().isEmpty()) {
        problems.add(
            new HealthProblem(
                subject(voter), "stopped, or not heard of by this leader yet", "", todo(voter)));
      } else {
        addJoining(rows, voter, problems);
      }
    }
    addLines(servers, problems);
    addNumber(rows.peersEver(), problems);
  }

  private void addLines(List<HeartbeatTracker.Voter> servers, List<HealthProblem> problems) {
    LinkHealth lines = ledger.lines();
    for (HeartbeatTracker.Voter from : servers) {
      List<String> beyond = lines.beyond(from.address());
      for (HeartbeatTracker.Voter to : servers) {
        if (beyond.contains(to.address())) {
          problems.add(
              new HealthProblem(
                  subject(from),
                  "its line to %s is broken, in one direction or both".formatted(to.name()),
                  "groups are led by a server that reaches both, if there is one",
                  "see to the line between %s and %s: routes, firewalls, the size of packets (MTU)"
                      .formatted(from.address(), to.address())));
        }
      }
    }
  }

  private static HealthProblem down(HeartbeatTracker.Voter voter, String doing) {
    return new HealthProblem(
        subject(voter),
        "down, last heard of %d s ago".formatted(voter.silence().toSeconds()),
        doing,
        todo(voter));
  }

  private static String todo(HeartbeatTracker.Voter silent) {
    return "start it, or see why %s is not reached; if it is lost: skerry node remove %s --lost"
        .formatted(silent.address(), silent.name());
  }

  private String goingOn(RootGroupSnapshot rows, Peer down, long up, int all) {
    if (down.votes()) {
      return "the other %d go on; %d of %d are needed".formatted(up, all / 2 + 1, all);
    }
    String where = names(groups(group -> rows.metadataGroup(group.group()).votes(down)));
    return where.isEmpty()
        ? "nobody waits for it; it has no vote"
        : "its vote is missing in " + where;
  }

  private HealthProblem leaving(HeartbeatTracker.Voter voter) {
    String where = names(groups(group -> group.has(voter.address())));
    return new HealthProblem(
        subject(voter),
        where.isEmpty() ? "leaving: is in no group any more" : "leaving: still in " + where,
        "the leader of each group takes it out, as soon as a majority of the others answers",
        "");
  }

  private void addJoining(
      RootGroupSnapshot rows, HeartbeatTracker.Voter voter, List<HealthProblem> problems) {
    String missing = names(groups(group -> !rows.seated(voter.peer(), group)));
    if (!missing.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject(voter),
              "joining: does not vote or follow as it shall yet in " + missing,
              "it gets what there is; then the leader of each group adds it, group 0's first",
              ""));
    }
  }

  private List<Integer> groups(Predicate<GroupReplica> which) {
    return groups.all().stream()
        .filter(group -> !group.members().isEmpty())
        .filter(which)
        .map(GroupReplica::group)
        .toList();
  }

  private static String names(List<Integer> numbers) {
    return numbers.stream().map(number -> "group " + number).collect(Collectors.joining(", "));
  }

  /// A cluster that never had three was meant so.
  static void addNumber(List<Peer> peersEver, List<HealthProblem> problems) {
    long wanted = peersEver.stream().filter(Peer::votes).count();
    long ever = peersEver.stream().filter(peer -> !peer.address().isEmpty()).count();
    if (ever < FEW || (wanted >= FEW && wanted % 2 == 1)) {
      return;
    }
    String what =
        wanted < FEW
            ? "%d left to vote: the loss of one stops the cluster".formatted(wanted)
            : "%d of them survive the loss of %d, as %d would"
                .formatted(wanted, (wanted - 1) / 2, wanted - 1);
    String more =
        peersEver.stream().anyMatch(Peer::learns)
            ? "let a learner vote (skerry node voter NAME)"
            : "add one (skerry token create metadata NAME, then skerry join)";
    String fewer = ", or remove one or take its vote (skerry node remove, skerry node learner)";
    problems.add(
        new HealthProblem("metadata servers", what, "", wanted < FEW ? more : more + fewer));
  }

  private static String subject(HeartbeatTracker.Voter voter) {
    return "metadata server " + voter.name();
  }
}
