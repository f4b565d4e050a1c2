package io.skerry.sync.internal.engine.guard;

import static java.util.stream.Collectors.toSet;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.plan.RepositoryLayout;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Recognizes the deletions that version control systems make in the course of ordinary work: those
/// in the metadata of a repository that remains intact, as by `git gc`, and those of files that the
/// repository has just stopped tracking, as by `git checkout`.
public final class RepositoryWork {
  /// Properties from the path of a file that is no longer tracked to the time of that change. The
  /// deletion of the file can arrive in a later pass.
  private static final String UNTRACKED = "untracked";

  private static final Duration RETENTION = Duration.ofHours(1);
  private static final long MAX_INDEX_BYTES = 32 << 20;

  private final PairContext pair;
  private final boolean stores;
  private final Map<String, String> untracked = new HashMap<>();

  private record Directory(Side side, String path) {}

  /// @param stores whether the state may be changed
  public RepositoryWork(PairContext pair, boolean stores) {
    this.pair = pair;
    this.stores = stores;
  }

  /// Compares each list of tracked files that is about to be replaced with its successor.
  public void observe(List<Step> steps) throws IOException {
    for (Step step : steps) {
      Optional<String> root = RepositoryLayout.workingTree(step.path());
      // "git status" rewrites the index, so another device's checkout often meets a conflict.
      if (root.isPresent()
          && (step.kind() == Step.Kind.COPY || step.kind() == Step.Kind.CONFLICT)
          && step.source().isFile()
          && step.expected().isFile()) {
        Optional<Set<String>> before = tracked(step, step.target(), root.get());
        Optional<Set<String>> after = tracked(step, step.target().other(), root.get());
        if (before.isPresent() && after.isPresent()) {
          pair.state().update(() -> record(before.get(), after.get()));
        }
      }
    }
  }

  private void record(Set<String> before, Set<String> after) throws IOException {
    for (Map.Entry<String, String> old : pair.state().properties(UNTRACKED).entrySet()) {
      if (stores && (after.contains(old.getKey()) || !isRecent(old.getValue()))) {
        pair.state().removeProperty(UNTRACKED, old.getKey());
      }
    }
    String now = Long.toString(System.currentTimeMillis());
    for (String path : before) {
      if (!after.contains(path)) {
        untracked.put(path, now);
        if (stores) {
          pair.state().setProperty(UNTRACKED, path, now);
        }
      }
    }
  }

  private static boolean isRecent(String time) {
    return Math.abs(System.currentTimeMillis() - Long.parseLong(time)) < RETENTION.toMillis();
  }

  private Optional<Set<String>> tracked(Step step, Side side, String root) throws IOException {
    try {
      return step.item().on(side).size() > MAX_INDEX_BYTES
          ? Optional.empty()
          : RepositoryLayout.trackedFiles(
                  ContentHasher.readAll(pair.on(side), step.path(), step.item().on(side)))
              .map(names -> names.stream().map(it -> TreePath.child(root, it)).collect(toSet()));
    } catch (IOException e) {
      pair.describe(step.path(), e);
      return Optional.empty();
    }
  }

  /// Returns the paths of the deletions that are routine, with their directories.
  Set<String> routine(List<Step> deletions) throws IOException {
    Map<String, String> times = new HashMap<>(pair.state().properties(UNTRACKED));
    times.putAll(untracked);
    Map<Directory, Boolean> intact = new HashMap<>();
    Set<String> routine = new HashSet<>();
    for (Step step : deletions) {
      Directory parent = new Directory(step.target().other(), TreePath.parent(step.path()));
      if (!CopiedRoot.isMissing(step)
          && (isRecent(times.getOrDefault(step.path(), "0")) || isInRepository(parent, intact))) {
        TreePath.addWithAncestors(step.path(), routine);
      }
    }
    return routine;
  }

  private boolean isInRepository(Directory directory, Map<Directory, Boolean> known)
      throws IOException {
    Boolean result = known.get(directory);
    if (result == null) {
      Directory parent = new Directory(directory.side(), TreePath.parent(directory.path()));
      result = (!parent.equals(directory) && isInRepository(parent, known)) || isIntact(directory);
      known.put(directory, result);
    }
    return result;
  }

  private boolean isIntact(Directory directory) throws IOException {
    List<String> markers = RepositoryLayout.markers(directory.path());
    // The base rules out most directories without a request.
    if (pair.state().base(TreePath.child(directory.path(), markers.get(0))).local().isAbsent()) {
      return false;
    }
    try {
      for (String marker : markers) {
        if (!pair.on(directory.side()).stat(TreePath.child(directory.path(), marker)).isPresent()) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      pair.describe(directory.path(), e);
      return false;
    }
  }
}
