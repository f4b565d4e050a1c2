package io.skerry.metadata.health;

import io.skerry.metadata.membership.ClockSkewDetector;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.model.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reports host-level problems: disks, clock skew, certificates, unreachable ports and duplicate
/// identities.
final class ServerHealth {
  /// Remaining certificate lifetime that triggers a report. By then renewal is months overdue.
  private static final Duration SOON = Duration.ofDays(30);

  private final HeartbeatTracker ledger;

  ServerHealth(HeartbeatTracker ledger) {
    this.ledger = ledger;
  }

  /// Returns whether the disks of all live metadata servers are full.
  static boolean allFull(List<HeartbeatTracker.Voter> voters) {
    List<HeartbeatTracker.Report> known =
        voters.stream()
            .filter(HeartbeatTracker.Voter::up)
            .flatMap(voter -> voter.report().stream())
            .toList();
    return !known.isEmpty() && known.stream().allMatch(report -> report.space().full());
  }

  void addProblems(List<Node> nodes, List<HealthProblem> problems) {
    List<HeartbeatTracker.Voter> voters = ledger.voters();
    problems.addAll(ledger.twins().problems());
    long right = LeaderEligibility.rightMillis(voters);
    for (HeartbeatTracker.Voter voter : voters) {
      Optional<HeartbeatTracker.Report> report = voter.report().filter(known -> voter.up());
      if (report.isPresent()) {
        String subject = "metadata server " + voter.name();
        addDisk(subject, voter.name(), report.get().space(), problems);
        addDamage(subject, report.get().damage(), problems);
        String doing = "a healthier server is preferred as leader; capability expiry uses the leader's clock";
        addClock(subject, report.get().skewMillis() - right, doing, problems);
        addCertificate(subject, report.get(), problems);
      }
    }
    for (Node node : nodes) {
      Optional<HeartbeatTracker.Report> report =
          ledger.report(node.id()).filter(known -> node.up());
      if (report.isPresent()) {
        String subject =
            (node.role() == io.skerry.proto.types.Role.WORKER ? "worker " : "storage node ")
                + node.name();
        ledger.probes().problem(node).ifPresent(problems::add);
        addLostDisks(subject, report.get().lostDisks(), problems);
        addListDamage(subject, node.name(), report.get().damage(), problems);
        String doing = "the node keeps serving because capability expiry uses the leader's clock, but it may fail to restart";
        addClock(subject, report.get().skewMillis() - right, doing, problems);
        addCertificate(subject, report.get(), problems);
      }
    }
  }

  private static void addDisk(
      String subject, String name, Node.Space space, List<HealthProblem> problems) {
    if (space.full()) {
      problems.add(
          new HealthProblem(
              subject,
              "the disk of %s is full: only reserved space is left (capacity %d MiB)"
                  .formatted(name, space.capacityBytes() >> 20),
              "leadership moves to a server with free space; if there is none, only deletions are accepted. The server shuts down before its reserve is exhausted",
              "free space on the disk or enlarge it"));
    }
  }

  private static void addDamage(String subject, String damage, List<HealthProblem> problems) {
    if (!damage.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "corrupt metadata on disk: " + damage,
              "another server is preferred as leader",
              "make sure all other metadata servers are up. Then stop this server, move that group's entire directory aside and restart it to resync from its peers. Check the disk (smartctl)"));
    }
  }

  private static void addLostDisks(String subject, String lost, List<HealthProblem> problems) {
    if (!lost.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "disk(s) out of service: " + lost,
              "the node serves from its remaining disks and refetches lost replicas as free space allows",
              "replace the disk or remove it from dataDir in storage.yaml, then restart the node"));
    }
  }

  private static void addListDamage(
      String subject, String name, String damage, List<HealthProblem> problems) {
    if (!damage.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "chunk index is corrupt: " + damage,
              "the node serves the chunks it can read, but they are no longer verified or scrubbed",
              ("run skerry node drain %s; when the drain completes, stop the node, empty that directory, start the node and run skerry node resume %s. Check the disk (smartctl)")
                  .formatted(name, name)));
    }
  }

  private static void addCertificate(
      String subject, HeartbeatTracker.Report report, List<HealthProblem> problems) {
    Optional<Duration> left = report.certificateLeft().filter(life -> life.compareTo(SOON) < 0);
    if (left.isPresent()) {
      problems.add(
          new HealthProblem(
              subject,
              "certificate expires in %d day(s) and has not been renewed".formatted(left.get().toDays()),
              "renewal is retried every 10 minutes",
              "check the server's log, and that it can write the certificate next to its configuration"));
    }
  }

  private static void addClock(
      String subject, long differenceMillis, String doing, List<HealthProblem> problems) {
    if (ClockSkewDetector.beyond(ClockSkewDetector.NOTABLE, differenceMillis)) {
      problems.add(
          new HealthProblem(
              subject,
              "clock skew: %s relative to the majority of metadata servers"
                  .formatted(ClockSkewDetector.words(differenceMillis)),
              doing,
              "synchronize the host's clock (chrony, ntpd)"));
    }
  }
}
