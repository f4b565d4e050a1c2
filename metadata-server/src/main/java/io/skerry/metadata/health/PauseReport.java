package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.Job;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Health messages about paused background jobs. Pausing repair risks data loss on the next
/// failure, and pausing anti-entropy hides such a loss, so both are reported as problems. Other
/// pauses are informational.
///
/// @param remaining remaining pause of each paused job
record PauseReport(Map<Job, Duration> left) {
  private static final Map<Job, String> MISSED =
      Map.of(
          Job.REPAIR, "missing replicas are not restored",
          Job.COMPARE, "replica loss goes undetected, and moved replicas are not deleted from their old nodes");

  static PauseReport of(RootGroupCache directory) {
    Map<Job, Duration> left = new TreeMap<>();
    for (Job job : Job.values()) {
      Duration pause = directory.pause(job);
      if (!pause.isZero()) {
        left.put(job, pause);
      }
    }
    return new PauseReport(left);
  }

  List<HealthProblem> problems() {
    return left.entrySet().stream()
        .filter(entry -> MISSED.containsKey(entry.getKey()))
        .map(
            entry ->
                new HealthProblem(
                    entry.getKey().word(),
                    "paused for another %s: %s"
                        .formatted(words(entry.getValue()), MISSED.get(entry.getKey())),
                    "",
                    "resume the job as soon as possible: skerry job resume " + entry.getKey().word()))
        .toList();
  }

  List<String> activities() {
    return left.entrySet().stream()
        .filter(entry -> !MISSED.containsKey(entry.getKey()))
        .map(
            entry ->
                "%s is paused for another %s; to resume: skerry job resume %s"
                    .formatted(
                        entry.getKey().word(), words(entry.getValue()), entry.getKey().word()))
        .toList();
  }

  private static String words(Duration pause) {
    long minutes = pause.plusMinutes(1).toMinutes();
    return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
  }
}
