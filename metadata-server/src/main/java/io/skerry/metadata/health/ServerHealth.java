package io.skerry.metadata.health;

import io.skerry.metadata.membership.ClockSkewDetector;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.model.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What is wrong with the machines of the servers: disks, clocks, certificates, ports, clones.
final class ServerHealth {
  /// Months after the next certificate should have come.
  private static final Duration SOON = Duration.ofDays(30);

  private final HeartbeatTracker ledger;

  ServerHealth(HeartbeatTracker ledger) {
    this.ledger = ledger;
  }

  /// Whether no metadata server that is up has room for a change.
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
        String doing = "it does not lead while a better one can; rights go by the leader's time";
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
        String doing = "it serves on, since rights go by the leader's time; it may not start again";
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
              "the disk of %s is full: nothing of its %d MiB is free beyond its reserve"
                  .formatted(name, space.capacityBytes() >> 20),
              "others lead if they have room, else only deletions are taken; it stops before the"
                  + " last of its reserve is gone",
              "free space on its disk or give it a larger one"));
    }
  }

  private static void addDamage(String subject, String damage, List<HealthProblem> problems) {
    if (!damage.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "its disk has lost something: " + damage,
              "it does not lead while another one can",
              "stop it, move the whole directory of that group away and start it again: it then"
                  + " takes the state from the others, which must all be up. See what the disk"
                  + " says of itself (smartctl)"));
    }
  }

  private static void addLostDisks(String subject, String lost, List<HealthProblem> problems) {
    if (!lost.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "not all of its disks are in use: " + lost,
              "it serves from the others, and fetches what it lacks as far as they have room",
              "replace the disk, or take it out of dataDir in storage.yaml; then restart the"
                  + " node"));
    }
  }

  private static void addListDamage(
      String subject, String name, String damage, List<HealthProblem> problems) {
    if (!damage.isEmpty()) {
      problems.add(
          new HealthProblem(
              subject,
              "its list of chunks is damaged: " + damage,
              "it serves what it can read, but what it holds is no longer compared or scrubbed",
              ("skerry node drain %s; when that has ended, stop it, empty that directory, start it,"
                      + " and skerry node resume %s. See what the disk says of itself (smartctl)")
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
              "its certificate ends in %d days and was not renewed".formatted(left.get().toDays()),
              "it asks for the next one every ten minutes",
              "see its log for what keeps it from writing the certificate beside its"
                  + " configuration"));
    }
  }

  private static void addClock(
      String subject, long differenceMillis, String doing, List<HealthProblem> problems) {
    if (ClockSkewDetector.beyond(ClockSkewDetector.NOTABLE, differenceMillis)) {
      problems.add(
          new HealthProblem(
              subject,
              "its clock is %s of most metadata servers'"
                  .formatted(ClockSkewDetector.words(differenceMillis)),
              doing,
              "set the clock of its machine right, and keep it so (chrony, ntpd)"));
    }
  }
}
