package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.Job;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Which background jobs an administrator has paused, for `health`. Without repair the next loss
/// may be one too many, and without comparing it would not show, so these are problems; the others
/// can wait.
///
/// @param left how much longer each of them rests
record PauseReport(Map<Job, Duration> left) {
  private static final Map<Job, String> MISSED =
      Map.of(
          Job.REPAIR, "missing copies are not made",
          Job.COMPARE, "a loss would not show, and no copy that has moved is given up");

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
                    "paused for %s more: %s"
                        .formatted(words(entry.getValue()), MISSED.get(entry.getKey())),
                    "",
                    "let it go on as soon as you can: skerry job resume " + entry.getKey().word()))
        .toList();
  }

  List<String> activities() {
    return left.entrySet().stream()
        .filter(entry -> !MISSED.containsKey(entry.getKey()))
        .map(
            entry ->
                "%s is paused for %s more; skerry job resume %s"
                    .formatted(
                        entry.getKey().word(), words(entry.getValue()), entry.getKey().word()))
        .toList();
  }

  private static String words(Duration pause) {
    long minutes = pause.plusMinutes(1).toMinutes();
    return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
  }
}
