package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.AccessResolver;
import io.skerry.sync.internal.engine.move.MoveGuard;
import io.skerry.sync.internal.engine.pair.Holds;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassMode;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.RepositoryLayout;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Holds mass deletions until the user decides: deleting or emptying all of at least 3 files at
/// once, or more than half and at least 20 of them within an hour. Files that are already held, and
/// the [routine work of repositories][RepositoryWork], do not count. Holds the [mass
/// rewrites][RewriteGuard] in the same way.
public final class DeletionGuard {
  /// Ends the message of a held change.
  static final String WAITING = "; waiting for confirmation";

  private static final String GROUP = "deletion-guard";
  private static final String WINDOW = "window";

  /// The directory in which a gradual mass deletion is under way.
  private static final String UNDER_WAY = "under-way";

  private static final int MIN_ALL = 3;
  private static final int MIN_MAJORITY = 20;
  private static final Duration WINDOW_LENGTH = Duration.ofHours(1);

  private final PairContext pair;
  private final PassTracker tracker;
  private final PassMode mode;
  private final Holds holds;
  private final RepositoryWork repositories;
  private final Set<String> held;
  private final AccessResolver access;

  /// The recent deletions.
  ///
  /// @param start milliseconds since 1970
  /// @param peak the largest number of files
  /// @param lost files deleted or emptied
  /// @param directory contains all of them
  private record Window(long start, long peak, long lost, long emptied, String directory) {
    Window plus(List<Step> files) {
      String common = lost == 0 ? TreePath.parent(files.get(0).path()) : directory;
      for (Step step : files) {
        while (!TreePath.isWithin(step.path(), common)) {
          common = TreePath.parent(common);
        }
      }
      long more = files.stream().filter(step -> step.kind() == Step.Kind.COPY).count();
      return new Window(start, peak, lost + files.size(), emptied + more, common);
    }
  }

  public DeletionGuard(
      PairContext pair,
      PassTracker tracker,
      PassMode mode,
      Holds holds,
      AccessResolver access,
      RepositoryWork repositories) {
    this.access = access;
    this.pair = pair;
    this.tracker = tracker;
    this.mode = mode;
    this.holds = holds;
    this.repositories = repositories;
    held = new HashSet<>(holds.byPath().keySet());
  }

  private static boolean isDestructive(Step step) {
    return step.kind() == Step.Kind.DELETE
        || (step.kind() == Step.Kind.COPY
            && step.source().size() == 0
            && step.expected().size() > 0);
  }

  /// Returns the steps to execute, and reports those that are held.
  ///
  /// @param rewrites the steps of a mass rewrite, by path
  public List<Step> filter(List<Step> steps, Map<String, RewriteGuard.Hold> rewrites)
      throws IOException {
    Predicate<Step> guarded = step -> isDestructive(step) || rewrites.containsKey(step.path());
    List<Step> destructive = steps.stream().filter(guarded).toList();
    if (destructive.isEmpty()) {
      return steps;
    }
    Set<String> stopped =
        stopped(destructive.stream().filter(step -> !rewrites.containsKey(step.path())).toList());
    stopped.addAll(rewrites.keySet());
    held.addAll(stopped);
    Predicate<Step> decided = isDecided(rewrites);
    Set<String> waiting = new HashSet<>();
    Set<String> restored = new HashSet<>();
    for (Step step : destructive) {
      if (stopped.contains(step.path()) && !decided.test(step)) {
        TreePath.addWithAncestors(step.path(), waiting);
      } else if (stopped.contains(step.path()) && mode.restores()) {
        TreePath.addWithAncestors(step.path(), restored);
      }
    }
    List<Step> allowed = new ArrayList<>();
    for (Step step : steps) {
      if (guarded.test(step) && restored.contains(step.path())) {
        tracker.revisit(step.path());
        if (decided.test(step)) {
          allowed.add(undo(step));
        }
      } else if (guarded.test(step) && waiting.contains(step.path())) {
        tracker.problem(problem(step, rewrites));
      } else {
        allowed.add(step);
      }
    }
    return allowed;
  }

  private Predicate<Step> isDecided(Map<String, RewriteGuard.Hold> rewrites) {
    boolean inAdvance =
        mode.decidesInAdvance()
            && holds.byPath().values().stream().noneMatch(it -> it.kind() == Problem.Kind.DELETION);
    return step -> {
      RewriteGuard.Hold rewrite = rewrites.get(step.path());
      Problem problem = problem(rewrite == null ? step : rewrite.original(), rewrites);
      return inAdvance || (mode.decides() && holds.wasReported(problem));
    };
  }

  /// Returns the paths of the steps that need a decision.
  private Set<String> stopped(List<Step> destructive) throws IOException {
    Set<String> exempt = new HashSet<>(repositories.routine(destructive));
    // What waits for a move has been allowed or confirmed already.
    exempt.addAll(pair.state().properties(MoveGuard.HELD).keySet());
    Map<String, String> stored = pair.state().properties(GROUP);
    String underWay = stored.get(UNDER_WAY);
    if (destructive.stream().noneMatch(step -> held.contains(step.path()))) {
      underWay = null;
    }
    Set<String> stopped = new HashSet<>();
    List<Step> fresh = new ArrayList<>();
    long total = pair.state().fileCount();
    for (Step step : destructive) {
      boolean counts =
          !exempt.contains(step.path())
              && !held.contains(step.path())
              && !CopiedRoot.isMissing(step)
              && (underWay == null || !TreePath.isWithin(step.path(), underWay));
      if (counts) {
        fresh.add(step);
      } else if (!exempt.contains(step.path())) {
        stopped.add(step.path());
      }
      // The file count of the base leaves out the metadata of repositories.
      if (!step.expected().isDirectory()) {
        total += (counts ? 1 : 0) - (RepositoryLayout.isMetadata(step.path()) ? 0 : 1);
      }
    }
    if (isMassDeletion(fresh, total, stored, !stopped.isEmpty())) {
      fresh.forEach(step -> stopped.add(step.path()));
    }
    return stopped;
  }

  /// Judges new deletions, and records them unless this is a dry run.
  private boolean isMassDeletion(
      List<Step> steps, long total, Map<String, String> stored, boolean othersHeld)
      throws IOException {
    List<Step> files = steps.stream().filter(step -> !step.expected().isDirectory()).toList();
    if (files.isEmpty()) {
      return false;
    }
    Window before = window(stored.getOrDefault(WINDOW, "0 0 0 0 "), total);
    Window after = before.plus(files);
    long remaining = total - files.size();
    boolean atOnce =
        (total >= MIN_ALL && remaining <= 0)
            || (files.size() >= MIN_MAJORITY && files.size() > remaining);
    boolean gradual =
        after.lost() >= MIN_MAJORITY
            && 2 * after.lost() > after.peak()
            && 2 * (remaining - before.emptied()) < after.peak();
    if (mode != PassMode.DRY_RUN) {
      pair.state()
          .update(() -> {
            if (gradual && !atOnce) {
              pair.state().setProperty(GROUP, UNDER_WAY, after.directory());
            } else if (!othersHeld) {
              pair.state().removeProperty(GROUP, UNDER_WAY);
            }
            store(atOnce || gradual ? new Window(0, 0, 0, 0, "") : after);
          });
    }
    return atOnce || gradual;
  }

  private void store(Window window) throws IOException {
    pair.state()
        .setProperty(
            GROUP,
            WINDOW,
            window.start()
                + " "
                + window.peak()
                + " "
                + window.lost()
                + " "
                + window.emptied()
                + " "
                + window.directory());
  }

  private static Window window(String stored, long total) {
    String[] fields = stored.split(" ", 5);
    long start = Long.parseLong(fields[0]);
    long now = System.currentTimeMillis();
    return Math.abs(now - start) > WINDOW_LENGTH.toMillis()
        ? new Window(now, total, 0, 0, "")
        : new Window(
            start,
            Math.max(total, Long.parseLong(fields[1])),
            Long.parseLong(fields[2]),
            Long.parseLong(fields[3]),
            fields[4]);
  }

  private static Problem problem(Step step, Map<String, RewriteGuard.Hold> rewrites) {
    RewriteGuard.Hold rewrite = rewrites.get(step.path());
    if (rewrite != null) {
      return new Problem(step.path(), Problem.Kind.DELETION, rewrite.message(), 0);
    }
    String message =
        (step.kind() == Step.Kind.DELETE ? "deleted" : "emptied")
            + (step.target() == Side.LOCAL ? " remotely" : " locally")
            + (CopiedRoot.isMissing(step) ? ", or lost when the folder was copied" : "");
    return new Problem(step.path(), Problem.Kind.DELETION, message + WAITING, 0);
  }

  private Step undo(Step step) {
    Side emptied = step.target().other();
    if (step.source().isAbsent()) {
      access.restores(step.item());
    }
    boolean copies =
        step.kind() != Step.Kind.DELETE
            && step.source().isFile()
            && pair.options().direction().modifies(emptied);
    Step.Kind back = step.expected().isAbsent() ? Step.Kind.DELETE : Step.Kind.COPY;
    return new Step(copies ? back : Step.Kind.FORGET, emptied, step.item());
  }
}
