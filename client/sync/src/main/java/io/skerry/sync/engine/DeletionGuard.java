package io.skerry.sync.engine;

import io.skerry.sync.plan.Problem;
import io.skerry.sync.plan.Step;
import io.skerry.sync.state.SyncState;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Recognizes mass deletions: deleting or emptying all of at least 3 files at once, or more than
/// half and at least 20 of them within an hour. A held deletion stays held until the user decides.
final class DeletionGuard {
  private static final String GROUP = "deletions";
  private static final int MIN_ALL = 3;
  private static final int MIN_MAJORITY = 20;
  private static final Duration WINDOW = Duration.ofHours(1);

  private final SyncState state;
  private final Set<String> held = new HashSet<>();

  /// The recent deletions.
  ///
  /// @param start milliseconds since 1970
  /// @param peak the largest number of files
  /// @param lost files deleted or emptied
  private record Window(long start, long peak, long lost, long emptied) {}

  DeletionGuard(SyncState state) throws IOException {
    this.state = state;
    for (Problem problem : state.problems().values()) {
      if (problem.kind() == Problem.Kind.DELETION) {
        held.add(problem.path());
      }
    }
  }

  /// Returns the paths that earlier passes have held.
  Set<String> held() {
    return held;
  }

  static boolean isDestructive(Step step) {
    return step.kind() == Step.Kind.DELETE
        || (step.kind() == Step.Kind.COPY
            && step.source().size() == 0
            && step.expected().size() > 0);
  }

  /// Returns whether destructive steps need confirmation.
  boolean holds(List<Step> steps) throws IOException {
    long total = state.fileCount();
    long files = countFiles(steps);
    Window window = window(total);
    long lost = window.lost() + files;
    long remaining = total - files - window.emptied();
    boolean holds =
        (total >= MIN_ALL && files >= total)
            || (files > 0
                && lost >= MIN_MAJORITY
                && 2 * lost > window.peak()
                && 2 * remaining < window.peak())
            || steps.stream().anyMatch(step -> held.contains(step.path()));
    if (holds) {
      steps.forEach(step -> held.add(step.path()));
    }
    return holds;
  }

  /// Counts destructive steps that go ahead without confirmation.
  void admit(List<Step> steps) throws IOException {
    Window old = window(state.fileCount());
    long emptied = steps.stream().filter(step -> step.kind() == Step.Kind.COPY).count();
    state.setProperty(
        GROUP,
        "",
        old.start()
            + " "
            + old.peak()
            + " "
            + (old.lost() + countFiles(steps))
            + " "
            + (old.emptied() + emptied));
  }

  /// Starts a new window after the user's decision.
  void reset() throws IOException {
    state.removeProperty(GROUP, "");
  }

  private Window window(long total) throws IOException {
    long[] stored =
        Arrays.stream(state.properties(GROUP).getOrDefault("", "0 0 0 0").split(" ", -1))
            .mapToLong(Long::parseLong)
            .toArray();
    long now = System.currentTimeMillis();
    return Math.abs(now - stored[0]) > WINDOW.toMillis()
        ? new Window(now, total, 0, 0)
        : new Window(stored[0], Math.max(total, stored[1]), stored[2], stored[3]);
  }

  private static long countFiles(List<Step> steps) {
    return steps.stream().filter(step -> !step.expected().isDirectory()).count();
  }
}
