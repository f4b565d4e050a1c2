package io.skerry.metadata.health;

import io.skerry.metadata.membership.ClockSkewDetector;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reports host-level problems: disks, clock skew, certificates, unreachable ports and duplicate
/// identities.
final class ServerHealth {
  /// Remaining certificate lifetime that triggers a report. By then renewal is months overdue.
  private static final Duration EXPIRY_WARNING = Duration.ofDays(30);

  private final HeartbeatTracker heartbeats;

  ServerHealth(HeartbeatTracker heartbeats) {
    this.heartbeats = heartbeats;
  }

  /// Returns whether the disks of all live metadata servers are full.
  static boolean allFull(List<HeartbeatTracker.Voter> voters) {
    List<HeartbeatTracker.Report> reports =
        voters.stream()
            .filter(HeartbeatTracker.Voter::up)
            .flatMap(voter -> voter.report().stream())
            .toList();
    return !reports.isEmpty() && reports.stream().allMatch(report -> report.space().isFull());
  }

  void addProblems(List<Node> nodes, List<HealthProblem> problems) {
    List<HeartbeatTracker.Voter> voters = heartbeats.voters();
    problems.addAll(heartbeats.duplicates().problems());
    long referenceSkewMillis = LeaderEligibility.referenceSkewMillis(voters);
    for (HeartbeatTracker.Voter voter : voters) {
      Optional<HeartbeatTracker.Report> report = voter.report().filter(known -> voter.up());
      if (report.isPresent()) {
        Subject subject = Subject.metadataServer(voter.name());
        addDiskFull(subject, voter.name(), report.get().space(), problems);
        addCorruption(subject, report.get().corruption(), problems);
        String automaticAction =
            "a healthier server is preferred as leader; capability expiry uses the leader's clock";
        addClockSkew(
            subject, report.get().skewMillis() - referenceSkewMillis, automaticAction, problems);
        addCertificateExpiry(subject, report.get(), problems);
      }
    }
    for (Node node : nodes) {
      Optional<HeartbeatTracker.Report> report =
          heartbeats.report(node.id()).filter(known -> node.up());
      if (report.isPresent()) {
        Subject subject = Subject.server(node.role(), node.name());
        heartbeats.probes().problem(node).ifPresent(problems::add);
        addFailedDisks(subject, report.get().failedDisks(), problems);
        addIndexCorruption(subject, node.name(), report.get().corruption(), problems);
        String automaticAction =
            "the node keeps serving because capability expiry uses the leader's clock, but it may"
                + " fail to restart";
        addClockSkew(
            subject, report.get().skewMillis() - referenceSkewMillis, automaticAction, problems);
        addCertificateExpiry(subject, report.get(), problems);
      }
    }
  }

  private static void addDiskFull(
      Subject subject, String name, Node.Space space, List<HealthProblem> problems) {
    if (space.isFull()) {
      problems.add(
          new HealthProblem(
              ProblemCode.METADATA_DISK_FULL,
              subject,
              "the disk of %s is full: only reserved space is left (capacity %d MiB)"
                  .formatted(name, space.capacityBytes() >> 20),
              "leadership moves to a server with free space; if there is none, only deletions are"
                  + " accepted. The server shuts down before its reserve is exhausted",
              "free space on the disk or enlarge it"));
    }
  }

  private static void addCorruption(
      Subject subject, String corruption, List<HealthProblem> problems) {
    if (!corruption.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.METADATA_CORRUPT,
              subject,
              "corrupt metadata on disk: " + corruption,
              "another server is preferred as leader",
              "make sure all other metadata servers are up. Then stop this server, move that"
                  + " group's entire directory aside and restart it to resync from its peers. Check"
                  + " the disk (smartctl)"));
    }
  }

  private static void addFailedDisks(
      Subject subject, String failedDisks, List<HealthProblem> problems) {
    if (!failedDisks.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.DISK_FAILED,
              subject,
              "disk(s) out of service: " + failedDisks,
              "the node serves from its remaining disks and refetches lost replicas; those that"
                  + " do not fit are rebuilt on other nodes",
              "mount or replace the disk, or remove it from dataDir; then save or touch"
                  + " storage.yaml"));
    }
  }

  private static void addIndexCorruption(
      Subject subject, String name, String corruption, List<HealthProblem> problems) {
    if (!corruption.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.CHUNK_INDEX_CORRUPT,
              subject,
              "chunk index is corrupt: " + corruption,
              "the node serves the chunks it can read, but they are no longer verified or scrubbed",
              ("run %s; when the drain completes, stop the node, empty that directory, start"
                      + " the node and run %s. Check the disk (smartctl)")
                  .formatted(
                      ShellCommand.of("skerry node drain %s", name),
                      ShellCommand.of("skerry node resume %s", name))));
    }
  }

  private static void addCertificateExpiry(
      Subject subject, HeartbeatTracker.Report report, List<HealthProblem> problems) {
    Optional<Duration> remaining =
        report.certificateTtl().filter(ttl -> ttl.compareTo(EXPIRY_WARNING) < 0);
    if (remaining.isPresent()) {
      problems.add(
          new HealthProblem(
              ProblemCode.CERTIFICATE_EXPIRING,
              subject,
              "certificate expires in %d day(s) and has not been renewed"
                  .formatted(remaining.get().toDays()),
              "renewal is retried every 10 minutes",
              "check the server's log, and that it can write the certificate next to its"
                  + " configuration"));
    }
  }

  private static void addClockSkew(
      Subject subject,
      long differenceMillis,
      String automaticAction,
      List<HealthProblem> problems) {
    if (ClockSkewDetector.exceeds(ClockSkewDetector.WARNING_SKEW, differenceMillis)) {
      problems.add(
          new HealthProblem(
              ProblemCode.CLOCK_SKEW,
              subject,
              "clock skew: %s relative to the majority of metadata servers"
                  .formatted(ClockSkewDetector.format(differenceMillis)),
              automaticAction,
              "synchronize the host's clock (chrony, ntpd)"));
    }
  }
}
