package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Health messages about paused background jobs. Pausing repair risks data loss on the next
/// failure, and pausing anti-entropy hides such a loss, so both are reported as problems. Other
/// pauses are informational.
///
/// @param remaining remaining pause of each paused job
record PauseReport(Map<Job, Duration> remaining) {
  private static final Map<Job, String> IMPACT =
      Map.of(
          Job.REPAIR,
          "missing replicas are not restored",
          Job.ANTI_ENTROPY,
          "replica loss goes undetected, and moved replicas are not deleted from their old"
              + " nodes");

  static PauseReport of(RootGroupCache rootCache) {
    Map<Job, Duration> remaining = new TreeMap<>();
    for (Job job : Job.values()) {
      Duration pause = rootCache.remainingPause(job);
      if (!pause.isZero()) {
        remaining.put(job, pause);
      }
    }
    return new PauseReport(remaining);
  }

  List<HealthProblem> problems() {
    return remaining.entrySet().stream()
        .filter(entry -> IMPACT.containsKey(entry.getKey()))
        .map(entry ->
            new HealthProblem(
                ProblemCode.SAFETY_JOB_PAUSED,
                Subject.job(entry.getKey()),
                "paused for another %s: %s"
                    .formatted(formatDuration(entry.getValue()), IMPACT.get(entry.getKey())),
                "",
                "resume the job as soon as possible: "
                    + ShellCommand.of("skerry job resume %s", entry.getKey().label())))
        .toList();
  }

  List<HealthNotice> activities() {
    return remaining.entrySet().stream()
        .filter(entry -> !IMPACT.containsKey(entry.getKey()))
        .map(entry ->
            new HealthNotice(
                NoticeCode.JOB_PAUSED,
                Subject.job(entry.getKey()),
                "%s is paused for another %s; to resume: %s"
                    .formatted(
                        entry.getKey().label(),
                        formatDuration(entry.getValue()),
                        ShellCommand.of("skerry job resume %s", entry.getKey().label()))))
        .toList();
  }

  private static String formatDuration(Duration pause) {
    long minutes = pause.plusMinutes(1).toMinutes();
    return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
  }
}
