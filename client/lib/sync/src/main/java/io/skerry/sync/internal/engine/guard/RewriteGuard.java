package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.engine.guard.RewriteFinder.Directory;
import io.skerry.sync.internal.engine.guard.RewriteFinder.Rewrite;
import io.skerry.sync.internal.engine.pair.Holds;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassMode;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Recognizes a mass rewrite, which [DeletionGuard] then holds (ADR 0075): replacing at least 20
/// plain files with ciphertext within an hour, or more than half and at least 3 of all files.
public final class RewriteGuard {
  /// Properties from the ciphertext of a rewrite that was not held to its time.
  private static final String RECENT = "rewrites";

  /// Properties from the message of a hold to the side that it protects.
  private static final String HELD = "held-rewrites";

  /// Starts the message of a held rewrite.
  private static final String VERB = "apparently encrypted";

  private static final int MIN_FILES = 20;
  private static final int MIN_MAJORITY = 3;
  private static final Duration WINDOW = Duration.ofHours(1);

  private final PairContext pair;
  private final PassTracker tracker;
  private final PassMode mode;

  /// The message of each path that is or was held, as of the start of this pass or later.
  private final Map<String, String> messages = new HashMap<>();

  private final Map<String, String> sides;

  private final RewriteFinder finder;

  /// A step that needs a decision.
  ///
  /// @param original the step whose decision applies; a new file follows the one that it replaces
  public record Hold(Step original, String message) {}

  public RewriteGuard(
      PairContext pair,
      PassTracker tracker,
      Holds holds,
      PassMode mode,
      RepositoryWork repositories)
      throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    this.mode = mode;
    sides = new HashMap<>(pair.state().properties(HELD));
    for (Problem problem : holds.byPath().values()) {
      if (sides.containsKey(problem.message())) {
        messages.put(problem.path(), problem.message());
      }
    }
    for (String ended : sides.keySet()) {
      if (mode != PassMode.DRY_RUN && !messages.containsValue(ended)) {
        pair.state().removeProperty(HELD, ended);
      }
    }

    if (messages.isEmpty()) {
      pair.sampler().clear();
    }
    finder = new RewriteFinder(pair, messages.keySet(), repositories);
  }

  /// See [RewriteFinder#encrypting].
  public List<Move> encrypting(List<Move> moves) throws IOException {
    return finder.encrypting(moves);
  }

  /// Returns the steps of a round that need a decision, by path, and records the other rewrites.
  public Map<String, Hold> judge(List<Step> steps) throws IOException {
    if (steps.stream().noneMatch(step -> step.expected().isFile())) {
      return Map.of();
    }
    Map<String, String> stored = pair.state().properties(RECENT);
    Map<String, String> times = new HashMap<>(stored);
    long now = System.currentTimeMillis();
    times.values().removeIf(time -> Math.abs(now - Long.parseLong(time)) > WINDOW.toMillis());
    Set<String> recent = Set.copyOf(times.keySet());
    List<Rewrite> found = finder.find(steps, recent, !messages.isEmpty());
    List<Rewrite> certain = found.stream().filter(Rewrite::certain).toList();
    certain.forEach(it -> times.putIfAbsent(it.replacement().path(), Long.toString(now)));
    Set<String> earlier = found.isEmpty() ? Set.of() : messagesStillHeld(certain);
    boolean holds = !earlier.isEmpty() || (!certain.isEmpty() && isMass(times.size()));
    Map<String, Hold> result = holds ? hold(steps, found, recent, earlier) : Map.of();
    result.forEach((path, hold) -> messages.put(path, hold.message()));
    // A hold keeps the earlier rewrites, so that moving the held files does not release them.
    times.keySet().removeIf(path -> holds && (mode.decides() || !recent.contains(path)));
    store(stored, times);
    return result;
  }

  private boolean isMass(int rewrites) throws IOException {
    return rewrites >= MIN_FILES
        || (rewrites >= MIN_MAJORITY && 2L * rewrites > pair.state().fileCount());
  }

  /// Returns the messages of the rewrites that are held already, in this round's scope or outside.
  private Set<String> messagesStillHeld(List<Rewrite> certain) {
    Set<String> paths = tracker.problemPaths();
    certain.forEach(it -> paths.add(it.original().path()));
    return paths.stream()
        .filter(messages::containsKey)
        .map(messages::get)
        .collect(Collectors.toSet());
  }

  /// Also holds the other deletions in the affected directories, because not every encrypted copy
  /// can be matched with its original.
  private Map<String, Hold> hold(
      List<Step> steps, List<Rewrite> found, Set<String> recent, Set<String> earlier)
      throws IOException {
    Map<Side, String> byTarget = new EnumMap<>(Side.class);
    Map<String, Hold> holds = new HashMap<>();
    Map<Directory, String> affected = new HashMap<>();
    for (Rewrite rewrite : found) {
      Side target = rewrite.original().target();
      String message = byTarget.get(target);
      if (message == null) {
        message = message(target, found, recent, earlier);
        byTarget.put(target, message);
        sides.put(message, target.name());
        if (mode != PassMode.DRY_RUN) {
          pair.state().setProperty(HELD, message, target.name());
        }
      }
      Hold hold = new Hold(rewrite.original(), message);
      holds.put(rewrite.original().path(), hold);
      rewrite.replacement().step().ifPresent(step -> holds.put(step.path(), hold));
      if (rewrite.certain() && rewrite.original().kind() == Step.Kind.DELETE) {
        affected.put(Directory.of(rewrite.original()), message);
      }
    }
    for (Step step : steps) {
      String message = affected.get(Directory.of(step));
      if (message != null && step.kind() == Step.Kind.DELETE && step.expected().isFile()) {
        holds.putIfAbsent(step.path(), new Hold(step, message));
      }
    }
    return holds;
  }

  /// A hold keeps its first message, because a decision covers only what was reported.
  private String message(Side target, List<Rewrite> found, Set<String> recent, Set<String> earlier)
      throws IOException {
    String start = VERB + (target == Side.LOCAL ? " remotely" : " locally");
    for (String message : earlier) {
      if (target.name().equals(sides.get(message))) {
        return message;
      }
    }
    Set<String> paths = new LinkedHashSet<>();
    for (Rewrite rewrite : found) {
      if (rewrite.certain() && rewrite.original().target() == target) {
        paths.add(rewrite.replacement().path());
        paths.add(rewrite.original().path());
      }
    }
    paths.addAll(recent);
    Optional<String> command = undoCommand(target.other(), paths);
    if (command.isEmpty()) {
      command = undoCommand(target, recent);
    }
    return start
        + command.map(it -> " (to reverse that in the cluster: " + it + ")").orElse("")
        + DeletionGuard.WAITING;
  }

  private Optional<String> undoCommand(Side side, Collection<String> paths) throws IOException {
    try {
      return paths.isEmpty() ? Optional.empty() : pair.on(side).undoCommand(List.copyOf(paths));
    } catch (IOException e) {
      pair.describe("", e);
      return Optional.empty();
    }
  }

  private void store(Map<String, String> before, Map<String, String> after) throws IOException {
    if (mode == PassMode.DRY_RUN || before.equals(after)) {
      return;
    }
    pair.state()
        .update(() -> {
          for (String path : before.keySet()) {
            pair.state().removeProperty(RECENT, path);
          }
          for (Map.Entry<String, String> time : after.entrySet()) {
            pair.state().setProperty(RECENT, time.getKey(), time.getValue());
          }
        });
  }
}
