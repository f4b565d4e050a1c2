package io.skerry.client.admin;

import java.util.List;

/// Whether the cluster keeps its promises now, and what does not.
///
/// @param status ok, degraded or failed
/// @param missingReplicas copies that policy asks for and that are not there yet
/// @param inconsistent replicas that differ; anything but 0 is a defect
/// @param activities what the cluster does although nothing is wrong, such as moving data to
///   emptier nodes; a line each
/// @param warnings configured lack of redundancy, such as a single replica; does not affect the
///   status
public record HealthReport(
    String status,
    List<Problem> problems,
    long missingReplicas,
    long inconsistent,
    List<String> activities,
    List<String> warnings) {
  public HealthReport {
    problems = List.copyOf(problems);
    activities = List.copyOf(activities);
    warnings = List.copyOf(warnings);
  }

  /// One thing that is wrong, what the cluster does about it, and what a person should do.
  public record Problem(String subject, String what, String doing, String todo) {}
}
