package io.skerry.client.admin;

import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import java.util.List;

/// The current health of the cluster.
///
/// @param problems the current problems
/// @param missingReplicas number of required replicas that do not exist yet
/// @param inconsistent number of inconsistent replicas; any nonzero value indicates a fault
/// @param activities routine background work, such as rebalancing
/// @param warnings configured lack of redundancy, such as a single replica; does not affect the
///   status
/// @param movements the progress of repair, rebalancing and drains
/// @param protection the last complete backup, and what would be lost with the cluster
public record HealthReport(
    HealthStatus status,
    List<HealthProblem> problems,
    long missingReplicas,
    long inconsistent,
    List<HealthNotice> activities,
    List<HealthNotice> warnings,
    List<DataMovement> movements,
    DataProtection protection) {
  public HealthReport {
    problems = List.copyOf(problems);
    activities = List.copyOf(activities);
    warnings = List.copyOf(warnings);
    movements = List.copyOf(movements);
  }
}
