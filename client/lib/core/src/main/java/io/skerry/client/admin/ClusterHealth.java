package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import java.util.List;
import java.util.Optional;

/// The health of a cluster whether or not it has a quorum.
///
/// @param status `FAILED` during an outage, and otherwise the status in the report
/// @param problems those of the outage, followed by the other problems in the report
/// @param report the leader's report; empty if the root group is unavailable
public record ClusterHealth(
    HealthStatus status,
    List<HealthProblem> problems,
    Optional<HealthReport> report,
    Optional<Outage> outage) {
  public ClusterHealth {
    problems = List.copyOf(problems);
  }

  /// Fetches the leader's report unless an outage prevents it.
  ///
  /// @param outage the result of [Outage#of] for a recent [ClusterAdmin#quorum]
  public static ClusterHealth of(ClusterAdmin cluster, Optional<Outage> outage)
      throws SkerryException {
    if (outage.isPresent() && !outage.get().report().isRootAvailable()) {
      return new ClusterHealth(
          HealthStatus.FAILED, outage.get().problems(), Optional.empty(), outage);
    }
    HealthReport report = cluster.health();
    return new ClusterHealth(
        outage.isPresent() ? HealthStatus.FAILED : report.status(),
        outage.map(it -> it.problemsWith(report.problems())).orElse(report.problems()),
        Optional.of(report),
        outage);
  }
}
