package io.skerry.client.admin;

import io.skerry.client.admin.QuorumReport.Group;
import io.skerry.client.admin.QuorumReport.Replica;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The diagnosis of a cluster in which a metadata group has no quorum or no server is reachable.
///
/// @param recovery the ways to recover, in order of preference
public record Outage(QuorumReport report, List<RecoveryOption> recovery) {
  public Outage {
    recovery = List.copyOf(recovery);
  }

  /// Diagnoses a report. Returns empty if the cluster is healthy, slow or holding an election.
  ///
  /// @param command the command that starts the CLI, for use in the advice
  /// @param dev whether `skerry dev` manages the servers
  public static Optional<Outage> of(QuorumReport report, String command, boolean dev) {
    return report.isOutage()
        ? Optional.of(new Outage(report, RecoveryOption.all(report, command, dev)))
        : Optional.empty();
  }

  /// Returns whether the root group or the group of this namespace is unavailable.
  public boolean affects(String namespace) {
    return !report.isRootAvailable()
        || report.lostGroups().stream().anyMatch(it -> it.namespaces().contains(namespace));
  }

  /// Returns [#problems], followed by the reported problems that have other subjects.
  List<HealthProblem> problemsWith(List<HealthProblem> reported) {
    List<Subject> diagnosed = problems().stream().map(HealthProblem::subject).toList();
    return Stream.concat(
            problems().stream(), reported.stream().filter(it -> !diagnosed.contains(it.subject())))
        .toList();
  }

  /// Returns a problem for each group without a quorum, or one if no server responded.
  public List<HealthProblem> problems() {
    if (report.groups().isEmpty()) {
      return List.of(
          new HealthProblem(
              ProblemCode.CLUSTER_UNREACHABLE,
              Subject.CLUSTER,
              "no metadata server responded; they are down, stalled or cut off from this host",
              "",
              "check from another host; on a very slow network, run: skerry health --timeout 30"));
    }
    return report.lostGroups().stream()
        .map(it ->
            new HealthProblem(
                ProblemCode.QUORUM_LOST,
                Subject.metadataGroup(it.group()),
                it.namespaces().stream().map(Subject::namespace).toList(),
                describe(it),
                "a leader is elected as soon as a majority of the voters is connected",
                "choose one of the ways to recover"))
        .toList();
  }

  private static String describe(Group group) {
    long responding =
        group.replicas().stream().map(Replica::server).filter(group.voters()::contains).count();
    int majority = group.voters().size() / 2 + 1;
    String namespaces =
        group.namespaces().isEmpty()
            ? "its namespaces"
            : "/" + String.join(", /", group.namespaces());
    return "no quorum: %d of %d voters (%s) reachable, %s; unavailable: %s"
        .formatted(
            responding,
            group.voters().size(),
            String.join(", ", group.voters()),
            responding < majority
                ? "a majority is " + majority
                : "but they cannot reach each other",
            group.group() == 0 ? "the whole cluster" : namespaces);
  }
}
