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

/// Reports Raft membership problems: metadata servers that are down, joining or leaving, failed
/// links between them, and an unsuitable number of voters.
final class PeerHealth {
  /// Number of voters needed to survive one failure.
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
                subject(voter), "stopped, or no heartbeat received by the current leader yet", "", todo(voter)));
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
                  "network link to %s is down in one or both directions".formatted(to.name()),
                  "leadership moves to a server that can reach both, if there is one",
                  "check the network between %s and %s: routes, firewalls, MTU"
                      .formatted(from.address(), to.address())));
        }
      }
    }
  }

  private static HealthProblem down(HeartbeatTracker.Voter voter, String doing) {
    return new HealthProblem(
        subject(voter),
        "down, last heartbeat %d s ago".formatted(voter.silence().toSeconds()),
        doing,
        todo(voter));
  }

  private static String todo(HeartbeatTracker.Voter silent) {
    return "start the server, or check connectivity to %s; if it is permanently lost: skerry node remove %s --lost"
        .formatted(silent.address(), silent.name());
  }

  private String goingOn(RootGroupSnapshot rows, Peer down, long up, int all) {
    if (down.votes()) {
      return "continuing with %d voter(s); quorum is %d of %d".formatted(up, all / 2 + 1, all);
    }
    String where = names(groups(group -> rows.metadataGroup(group.group()).votes(down)));
    return where.isEmpty()
        ? "quorum is unaffected; the server is not a voter"
        : "running with one voter fewer in " + where;
  }

  private HealthProblem leaving(HeartbeatTracker.Voter voter) {
    String where = names(groups(group -> group.has(voter.address())));
    return new HealthProblem(
        subject(voter),
        where.isEmpty() ? "leaving: removed from all metadata groups" : "leaving: still a member of " + where,
        "each group leader removes it once a quorum of the remaining voters is reachable",
        "");
  }

  private void addJoining(
      RootGroupSnapshot rows, HeartbeatTracker.Voter voter, List<HealthProblem> problems) {
    String missing = names(groups(group -> !rows.seated(voter.peer(), group)));
    if (!missing.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject(voter),
              "joining: does not yet have its assigned role (voter or learner) in " + missing,
              "the server is catching up; each group leader then adds it, starting with the root group",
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

  /// Reports too few voters or an even number. A cluster that never had three servers is assumed to
  /// be small on purpose.
  static void addNumber(List<Peer> peersEver, List<HealthProblem> problems) {
    long wanted = peersEver.stream().filter(Peer::votes).count();
    long ever = peersEver.stream().filter(peer -> !peer.address().isEmpty()).count();
    if (ever < FEW || (wanted >= FEW && wanted % 2 == 1)) {
      return;
    }
    String what =
        wanted < FEW
            ? "only %d voter(s) left; one failure makes the cluster unavailable".formatted(wanted)
            : "even number of voters: %d tolerate %d failure(s), the same as %d"
                .formatted(wanted, (wanted - 1) / 2, wanted - 1);
    String more =
        peersEver.stream().anyMatch(Peer::learns)
            ? "promote a learner (skerry node voter NAME)"
            : "add a metadata server (skerry token create metadata NAME, then skerry join)";
    String fewer = ", or remove or demote a voter (skerry node remove, skerry node learner)";
    problems.add(
        new HealthProblem("metadata servers", what, "", wanted < FEW ? more : more + fewer));
  }

  private static String subject(HeartbeatTracker.Voter voter) {
    return "metadata server " + voter.name();
  }
}
