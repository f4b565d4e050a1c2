package io.skerry.sync.engine;

import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.endpoint.TreePath;
import io.skerry.sync.plan.Item;
import io.skerry.sync.plan.ItemTree;
import io.skerry.sync.plan.Move;
import io.skerry.sync.plan.MovePlanner;
import io.skerry.sync.plan.Planner;
import io.skerry.sync.plan.Problem;
import io.skerry.sync.plan.Side;
import io.skerry.sync.plan.Step;
import io.skerry.sync.state.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Repeats rounds of scanning, planning and execution until nothing is left to do.
final class Pass {
  private static final int MAX_ROUNDS = 6;
  private static final int MAX_MOVE_ROUNDS = 64;

  private final PairContext pair;
  private final Mode mode;
  private final Database.Work beforeChanges;
  private final PassTracker tracker;
  private final ContentReader reader;
  private final Journal journal;
  private final AccessPolicy access;
  private final StepExecutor executor;
  private final ConflictResolver conflicts;
  private final DeletionGuard guard;
  private final Set<String> rejectedMoves = new HashSet<>();

  enum Mode {
    NORMAL,
    DRY_RUN,
    CONFIRM_DELETIONS,
    RESTORE_DELETIONS
  }

  /// @param beforeChanges runs between a scan and the changes based on it; throws to discard the
  ///   scan
  Pass(PairContext pair, SyncListener listener, Mode mode, Database.Work beforeChanges)
      throws IOException {
    this.pair = pair;
    this.mode = mode;
    this.beforeChanges = beforeChanges;
    tracker = new PassTracker(pair, listener);
    reader = new ContentReader(pair, tracker);
    journal = new Journal(pair, tracker);
    access = new AccessPolicy(pair, tracker);
    executor = new StepExecutor(pair, tracker, reader, journal, access);
    conflicts = new ConflictResolver(pair, tracker, reader);
    guard = new DeletionGuard(pair.state());
  }

  /// Returns the selection, after downloading a new ignore file so that it applies to this pass.
  Selection select(boolean mayHaveChanged) throws IOException {
    String name = pair.options().ignoreFile();
    if (name.isEmpty() || !mayHaveChanged) {
      return Selection.read(pair, Side.LOCAL);
    }
    if (planDownloads(Set.of(name)).isEmpty()) {
      return Selection.read(pair, Side.LOCAL);
    }
    if (mode == Mode.DRY_RUN) {
      return Selection.read(pair, Side.REMOTE);
    }
    Set<String> copies = new HashSet<>(pair.remote().list("").keySet());
    copies.removeIf(path -> path.equals(name) || !Selection.isIgnoreFile(pair.options(), path));
    execute(planDownloads(copies));
    execute(planDownloads(Set.of(name)));
    return Selection.read(pair, Side.LOCAL);
  }

  private List<Step> planDownloads(Set<String> paths) throws IOException {
    ItemTree tree = reader.withDigests(scan(new Selection(pair, List.of()), side -> paths));
    return plan(tree).steps().stream()
        .filter(
            step ->
                step.kind() == Step.Kind.COPY
                    && step.target() == Side.LOCAL
                    && paths.contains(step.path()))
        .toList();
  }

  /// @param dirty subtrees to scan on both sides
  /// @param whole sides to scan completely; `dirty` must then include all stored problems
  SyncReport run(Selection selection, Set<String> dirty, Set<Side> whole) throws IOException {
    Set<String> scope = new HashSet<>(dirty);
    if (!scope.isEmpty()) {
      scope.addAll(guard.held());
    }
    for (int round = 0; round < MAX_ROUNDS; round++) {
      runRound(selection, scope, round == 0 ? whole : Set.of());
      if (mode == Mode.DRY_RUN) {
        return tracker.report();
      }
      scope = tracker.followUp().isEmpty() ? conflicts.applyDecisions() : tracker.followUp();
      if (scope.isEmpty()) {
        break;
      }
    }
    scope.forEach(
        path ->
            tracker.problem(
                new Problem(path, Problem.Kind.BUSY, "changed during synchronization", 0)));
    tracker.expect(0, 0);
    return tracker.report();
  }

  private void runRound(Selection selection, Set<String> scope, Set<Side> whole)
      throws IOException {
    tracker.startRound(scope);
    ItemTree scanned = scan(selection, side -> whole.contains(side) ? Set.of("") : scope);
    ItemTree tree = reader.withDigests(applyMoves(selection, scanned));
    Planner.Plan plan = plan(tree);
    Set<String> manual = new HashSet<>();
    for (Problem problem : plan.problems()) {
      tracker.problem(problem);
      if (problem.kind() == Problem.Kind.CONFLICT) {
        manual.add(problem.path());
        tracker.conflict(new Conflict(problem.path(), Optional.empty(), false));
      }
    }
    for (Item item : tree.all()) {
      reportSkipped(item);
      if (mode != Mode.DRY_RUN && manual.contains(item.path())) {
        conflicts.leaveToUser(item);
      }
    }
    execute(guardDeletions(plan.steps()));
    reader.clearCache();
  }

  private ItemTree scan(Selection selection, Function<Side, Set<String>> scopes)
      throws IOException {
    if (mode != Mode.DRY_RUN) {
      journal.recover(reader);
    }
    ItemTree tree = Scanner.scanBoth(pair, selection, tracker, scopes);
    access.startRound(tree);
    return tree;
  }

  private Planner.Plan plan(ItemTree tree) {
    return Planner.plan(tree, pair.options().direction(), conflicts::policy);
  }

  private void reportSkipped(Item item) {
    for (Side side : Side.values()) {
      if (item.on(side).type() == Entry.Type.IGNORED && !item.on(side).detail().isEmpty()) {
        tracker.notice(item.path() + ": " + item.on(side).detail());
      }
    }
    if (item.on(Side.LOCAL).isFile()
        && item.changed(Side.LOCAL)
        && item.path().endsWith("/" + pair.options().ignoreFile())) {
      tracker.notice(
          item.path() + ": has no effect; only the ignore file in the root of the folder is used");
    }
  }

  /// Repeats renames on the other side and returns the differences that remain.
  private ItemTree applyMoves(Selection selection, ItemTree scanned) throws IOException {
    ItemTree tree = scanned;
    for (int round = 0; round < MAX_MOVE_ROUNDS; round++) {
      List<Move> planned = MovePlanner.plan(tree, pair.options().direction(), rejectedMoves);
      List<Move> moves =
          planned.isEmpty() ? breakCycles(selection, tree) : confirmed(selection, planned);
      if (planned.isEmpty() && moves.isEmpty()) {
        break;
      }
      if (mode == Mode.DRY_RUN) {
        moves.forEach(tracker::changed);
        tree = tree.after(moves);
      } else if (!moves.isEmpty()) {
        beforeChanges.run();
        executor.execute(plan(MovePlanner.parents(tree, moves)).steps(), conflicts);
        executor.move(moves).forEach(failed -> rejectedMoves.add(failed.to().path()));
        Set<String> scope = tracker.followUp();
        moves.forEach(move -> scope.add(move.to().path()));
        tree.all().stream()
            .filter(item -> !item.current().equals(item.base()))
            .forEach(item -> scope.add(item.path()));
        tracker.startRound(scope);
        tree = scan(selection, side -> scope);
      }
    }
    return tree;
  }

  private List<Move> confirmed(Selection selection, List<Move> planned) throws IOException {
    List<Move> moves = new ArrayList<>();
    for (Move move : planned) {
      boolean settled =
          tracker.unsettled().keySet().stream()
              .noneMatch(path -> TreePath.isWithin(path, move.from().path()));
      if (settled && reader.confirms(move) && !needsCopy(selection, move)) {
        moves.add(move);
      } else {
        rejectedMoves.add(move.to().path());
      }
    }
    return moves;
  }

  /// A rename does not apply a default ACL. Another device's rename must not carry a local file out
  /// of the reach of its ignore rule.
  private boolean needsCopy(Selection selection, Move move) throws IOException {
    try {
      return access.adoptsDefaults(move)
          || (move.target() == Side.LOCAL
              && !move.isDone()
              && move.from().on(Side.LOCAL).isDirectory()
              && selection.isExposedByMove(pair.local(), move.from().path(), move.to().path()));
    } catch (IOException e) {
      pair.describe(move.from().path(), e);
      return true;
    }
  }

  private List<Move> breakCycles(Selection selection, ItemTree tree) throws IOException {
    List<Move> moves = new ArrayList<>();
    for (List<Move> cycle : MovePlanner.cycles(tree, pair.options().direction())) {
      Move aside = MovePlanner.aside(cycle.get(0));
      if (rejectedMoves.add(aside.to().path()) // Each cycle gets one attempt.
          && !selection.excludes(aside.to().path(), aside.from().on(aside.target()))
          && confirmed(selection, cycle).size() == cycle.size()) {
        moves.add(aside);
      }
    }
    return moves;
  }

  private List<Step> guardDeletions(List<Step> steps) throws IOException {
    List<Step> destructive = steps.stream().filter(DeletionGuard::isDestructive).toList();
    if (destructive.isEmpty()) {
      return steps;
    }
    if (mode == Mode.CONFIRM_DELETIONS) {
      guard.reset();
      return steps;
    }
    if (!guard.holds(destructive)) {
      if (mode != Mode.DRY_RUN) {
        guard.admit(destructive);
      }
      return steps;
    }
    List<Step> allowed = new ArrayList<>(steps);
    allowed.removeIf(DeletionGuard::isDestructive);
    if (mode == Mode.RESTORE_DELETIONS) {
      guard.reset();
      destructive.forEach(step -> allowed.add(undo(step)));
      return allowed;
    }
    for (Step step : destructive) {
      String message =
          (step.kind() == Step.Kind.DELETE ? "deleted" : "emptied")
              + (step.target() == Side.LOCAL ? " remotely" : " locally");
      tracker.problem(
          new Problem(
              step.path(), Problem.Kind.DELETION, message + "; waiting for confirmation", 0));
    }
    return allowed;
  }

  private Step undo(Step step) {
    Side emptied = step.target().other();
    if (step.kind() == Step.Kind.COPY
        && step.source().isFile()
        && pair.options().direction().modifies(emptied)) {
      return new Step(Step.Kind.COPY, emptied, step.item());
    }
    tracker.revisit(step.path());
    return new Step(Step.Kind.FORGET, emptied, step.item());
  }

  private void execute(List<Step> steps) throws IOException {
    if (mode == Mode.DRY_RUN) {
      steps.forEach(this::preview);
    } else if (!steps.isEmpty()) {
      beforeChanges.run();
      executor.execute(steps, conflicts);
    }
  }

  private void preview(Step step) {
    switch (step.kind()) {
      case AGREE, FORGET -> {}
      case MAKE_DIRECTORY, ATTRIBUTES, DELETE -> tracker.changed(step);
      case COPY -> {
        tracker.changed(step);
        tracker.count(step.target(), step.source().size());
      }
      case CONFLICT, MERGE -> {
        tracker.conflict(
            new Conflict(
                step.path(),
                Optional.of(conflicts.copyName(step, 0)),
                step.target() == Side.LOCAL));
        tracker.count(step.target(), step.source().size());
        tracker.count(step.target().other(), step.expected().size());
      }
    }
  }
}
