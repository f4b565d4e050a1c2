package io.skerry.client.admin;

import io.skerry.proto.types.DataMovement;
import java.util.List;

/// The current health of the cluster.
///
/// @param status `ok`, `degraded` or `failed`
/// @param problems the current problems
/// @param missingReplicas number of required replicas that do not exist yet
/// @param inconsistent number of inconsistent replicas; any nonzero value indicates a fault
/// @param activities routine background work, such as rebalancing; one line each
/// @param warnings configured lack of redundancy, such as a single replica; does not affect the
///   status
/// @param movements the progress of repair, rebalancing and drains
public record HealthReport(
    String status,
    List<Problem> problems,
    long missingReplicas,
    long inconsistent,
    List<String> activities,
    List<String> warnings,
    List<DataMovement> movements) {
  public HealthReport {
    problems = List.copyOf(problems);
    activities = List.copyOf(activities);
    warnings = List.copyOf(warnings);
    movements = List.copyOf(movements);
  }

  /// One health problem.
  ///
  /// @param subject the affected component
  /// @param description what is wrong
  /// @param automaticAction what the cluster is doing about it
  /// @param operatorAction what the operator should do
  public record Problem(
      String subject, String description, String automaticAction, String operatorAction) {}
}
