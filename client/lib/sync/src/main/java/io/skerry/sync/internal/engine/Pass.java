package io.skerry.sync.internal.engine;

import static java.util.Objects.requireNonNull;

import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.AccessResolver;
import io.skerry.sync.internal.engine.access.Derivations;
import io.skerry.sync.internal.engine.access.Restrictions;
import io.skerry.sync.internal.engine.failover.Rebinder;
import io.skerry.sync.internal.engine.guard.CommandFiles;
import io.skerry.sync.internal.engine.guard.CopiedRoot;
import io.skerry.sync.internal.engine.guard.DatabaseGuard;
import io.skerry.sync.internal.engine.guard.DeletionGuard;
import io.skerry.sync.internal.engine.guard.ExposureGuard;
import io.skerry.sync.internal.engine.guard.RepositoryWork;
import io.skerry.sync.internal.engine.guard.RewriteGuard;
import io.skerry.sync.internal.engine.guard.RewrittenFiles;
import io.skerry.sync.internal.engine.move.MoveGuard;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.Holds;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassMode;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.scan.IgnoredRemnants;
import io.skerry.sync.internal.engine.scan.Scanner;
import io.skerry.sync.internal.engine.scan.Selection;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.MovePlanner;
import io.skerry.sync.internal.plan.Planner;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Repeats rounds of scanning, planning and execution until nothing is left to do.
final class Pass {
  /// A round leaves further new directories to later ones once it has this many new entries.
  static final int NEW_ENTRIES_PER_ROUND = 20_000;

  private static final int FIRST_DEFERRED_DIRECTORIES = 64;
  private static final int MAX_ROUNDS = 6;
  private static final int MAX_MOVE_ROUNDS = 64;

  private final PairContext pair;
  private final PassMode mode;
  private final Database.Work beforeChanges;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Journal journal;
  private final Restrictions restrictions;
  private final Derivations derivations;
  private final AccessResolver access;
  private final StepExecutor executor;
  private final ConflictResolver conflicts;
  private final Holds holds;
  private final RepositoryWork repositories;
  private final DeletionGuard guard;
  private final RewriteGuard rewrites;
  private final ExposureGuard exposure;
  private final Rebinder rebinder;
  private final RewrittenFiles rewritten;
  private final Set<String> rejectedMoves = new HashSet<>();
  private final NavigableSet<String> deferred = new TreeSet<>();
  private final int newEntriesPerRound;

  /// The paths that a local entry is known to have left.
  private final Set<String> departed = new HashSet<>();

  private boolean hasScanned;

  /// Set once a portion has only deferred directories, after which nothing more is deferred.
  private boolean stalled;

  /// Why [#makeRoom] could not rename an entry, by the new path.
  private final Map<String, String> unmovable = new HashMap<>();

  /// @param beforeChanges runs between a scan and the changes based on it; throws to discard the
  ///   scan
  Pass(
      PairContext pair,
      SyncListener listener,
      PassMode mode,
      Database.Work beforeChanges,
      int newEntriesPerRound)
      throws IOException {
    this.newEntriesPerRound = newEntriesPerRound;
    this.pair = pair;
    this.mode = mode;
    this.beforeChanges = beforeChanges;
    tracker = new PassTracker(pair, listener);
    reader = new ContentHasher(pair, tracker);
    journal = new Journal(pair, tracker);
    restrictions = new Restrictions(pair, tracker, mode != PassMode.DRY_RUN);
    derivations = new Derivations(pair, tracker, reader, restrictions);
    access = new AccessResolver(pair, tracker, restrictions);
    executor = new StepExecutor(pair, tracker, reader, journal, access);
    conflicts = new ConflictResolver(pair, tracker, reader, derivations, access);
    holds = new Holds(pair);
    repositories = new RepositoryWork(pair, mode != PassMode.DRY_RUN);
    guard = new DeletionGuard(pair, tracker, mode, holds, access, repositories);
    rewrites = new RewriteGuard(pair, tracker, holds, mode, repositories);
    exposure = new ExposureGuard(pair, tracker, mode, holds);
    rebinder = new Rebinder(pair, tracker, reader, restrictions);
    rewritten = new RewrittenFiles(pair, tracker);
  }

  /// @param dirty subtrees to scan on both sides
  /// @param whole sides to scan completely; `dirty` must then include all stored problems
  SyncReport run(Set<String> dirty, Set<Side> whole) throws IOException {

    Set<String> scope = new HashSet<>(dirty);
    if (!scope.isEmpty()) {
      scope.addAll(holds.byPath().keySet());
    }
    runPortions(scope, whole);
    Set<String> open = pair.openFiles().retain(tracker.problemPaths());
    if (!open.isEmpty() && (mode == PassMode.ATTENDED || mode.decidesInAdvance())) {
      tracker.notice(open.iterator().next() + ": is still being written; waiting for it");
      pair.openFiles().await(open);
      runPortions(tracker.problemPaths(), Set.of());
      pair.openFiles().retain(tracker.problemPaths());
    }
    tracker.expect(0, 0);
    SyncReport report = tracker.report();
    exposure.finish(report.problems());
    if (mode != PassMode.DRY_RUN) {
      rebinder.finish(beforeChanges);
      rewritten.finish();
    }
    return mode == PassMode.UNATTENDED
        ? report.withProblems(holds.queueNew(report.problems()))
        : report;
  }

  /// Synchronizes a scope, and then the directories that its scans have deferred.
  private void runPortions(Set<String> scope, Set<Side> whole) throws IOException {
    runRounds(scope, whole);
    int size = FIRST_DEFERRED_DIRECTORIES;
    while (!deferred.isEmpty()) {
      int waiting = deferred.size();
      int applied = tracker.appliedCount();
      Set<String> portion = new HashSet<>();
      while (portion.size() < size && !deferred.isEmpty()) {
        String directory = requireNonNull(deferred.pollFirst());
        // Otherwise it has been replaced, or it has a problem that blocks its entries.
        if (pair.state().base(directory).local().isDirectory()) {
          portion.add(directory);
        }
      }
      if (!portion.isEmpty()) {
        Set<String> paths = new HashSet<>(portion);
        // A restricted file may have been moved into the portion.
        restrictions.marks().entrySet().stream()
            .filter(it -> !it.getValue().directory())
            .forEach(it -> paths.add(it.getKey()));
        runRounds(paths, Set.of());
      }
      stalled |= deferred.size() >= waiting && tracker.appliedCount() == applied;
      portion.removeAll(deferred);
      size = 1 + Math.min(newEntriesPerRound, 2 * portion.size());
    }
  }

  private void runRounds(Set<String> first, Set<Side> whole) throws IOException {
    Set<String> scope = first;
    for (int round = 0; round < MAX_ROUNDS; round++) {
      runRound(scope, round == 0 ? whole : Set.of());
      if (mode == PassMode.DRY_RUN) {
        return;
      }
      scope = tracker.followUp().isEmpty() ? conflicts.applyDecisions() : tracker.followUp();
      if (scope.isEmpty()) {
        break;
      }
    }
    scope.forEach(path ->
        tracker.problem(new Problem(path, Problem.Kind.BUSY, "changed during synchronization", 0)));
  }

  /// Scans again if the first scan shows that ignore rules have changed, or that an entry has left
  /// its path and may thus have moved to one with a problem.
  private ItemTree scanRound(Set<String> dirty, Set<Side> requested) throws IOException {
    Set<Side> whole = new HashSet<>(requested);
    Set<String> scope = new HashSet<>(dirty);
    scope.addAll(Selection.directoriesOfIgnoreFiles(pair.options(), dirty));
    if (!scope.isEmpty()) {
      scope.addAll(pair.state().properties(MoveGuard.HELD).keySet());
    }
    tracker.startRound(scope);
    ItemTree scanned = scan(side -> whole.contains(side) ? Set.of("") : scope);
    boolean unexplained = recordDepartures(scanned);
    if (unexplained) {
      whole.add(Side.LOCAL);
    }
    if ((MoveGuard.hasDepartures(scanned) && scope.addAll(tracker.problemPaths())) || unexplained) {
      tracker.startRound(scope);
      scanned = scan(side -> whole.contains(side) ? Set.of("") : scope);
    }
    // Each scan can reach further ignore files, because it defers other directories.
    for (Set<String> changed = exposure.readChanges(scanned, scope);
        !changed.isEmpty();
        changed = exposure.readChanges(scanned, scope)) {
      scope.addAll(changed);
      tracker.startRound(scope);
      scanned = scan(side -> whole.contains(side) ? Set.of("") : scope);
    }
    return scanned;
  }

  /// Returns whether only a new scan of the whole folder can tell where a local entry has gone.
  /// That is so if it has left since the first round, for which the hints were collected. A
  /// restricted entry that was moved during a scan must not be missed either, because it would
  /// become public.
  private boolean recordDepartures(ItemTree scanned) {
    boolean unexplained = false;
    for (Item item : scanned.all()) {
      if (MoveGuard.hasDeparted(item, Side.LOCAL) && departed.add(item.path())) {
        unexplained |=
            hasScanned || (item.on(Side.LOCAL).isAbsent() && restrictions.covers(item.path()));
      }
    }
    hasScanned = true;
    return unexplained && pair.local().isHashing();
  }

  private void runRound(Set<String> scope, Set<Side> whole) throws IOException {
    ItemTree listed = applyMoves(scanRound(scope, whole));
    DatabaseGuard databases = new DatabaseGuard(pair, listed);
    ItemTree hashed = derivations.followContent(reader.withDigests(databases.withhold()));
    if (mode != PassMode.DRY_RUN) {
      hashed = rewritten.mark(hashed, beforeChanges);
    }
    IgnoredRemnants remnants =
        new IgnoredRemnants(
            pair, tracker, exposure.withhold(CopiedRoot.verify(hashed)), exposure.remnantRules());
    ItemTree tree = remnants.tree();
    Planner.Plan plan = plan(tree);
    reportProblems(plan, tree);
    databases.problems().forEach(tracker::problem);
    Map<Side, MoveGuard> moves = new EnumMap<>(Side.class);
    if (MoveGuard.hasDepartures(listed)) {
      for (Side side : Side.values()) {
        moves.put(
            side, new MoveGuard(pair, tracker, reader, side, new MoveGuard.Scan(listed, tree)));
      }
    }
    List<Step> steps =
        CommandFiles.filter(pair, tracker, guardDeletions(remnants.spare(plan.steps()), moves));
    if (mode == PassMode.DRY_RUN) {
      steps.forEach(this::preview);
    } else if (!steps.isEmpty()) {
      beforeChanges.run();
      exposure.beforeExecution(steps);
      remnants.prepare(steps);
      executor.execute(steps, conflicts, moves);
      restrictions.afterChanges(access.uploaded());
    }
    exposure.afterExecution(steps);
    for (MoveGuard side : moves.values()) {
      makeRoom(side.obstructions());
    }
    if (mode != PassMode.DRY_RUN) {
      MoveGuard.forgetCompleted(pair.state(), tracker);
    }
    reader.clearCache();
  }

  private void reportProblems(Planner.Plan plan, ItemTree tree) throws IOException {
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
      if (mode != PassMode.DRY_RUN && manual.contains(item.path())) {
        conflicts.leaveToUser(item);
      }
    }
  }

  /// A rename that must be repeated as copies and deletions is not a mass deletion.
  private List<Step> guardDeletions(List<Step> planned, Map<Side, MoveGuard> moves)
      throws IOException {
    repositories.observe(planned);
    Map<String, RewriteGuard.Hold> encrypted = rewrites.judge(planned);
    List<Step> moved = new ArrayList<>();
    List<Step> others = new ArrayList<>();
    for (Step step : planned) {
      MoveGuard side = moves.get(step.target());
      boolean renames =
          side != null && !encrypted.containsKey(step.path()) && side.completesMove(step);
      (renames ? moved : others).add(step);
    }
    List<Step> steps = new ArrayList<>(guard.filter(others, encrypted));
    steps.addAll(moved);
    return steps;
  }

  /// Renames entries that cannot be removed before their content has arrived under their own name.
  /// Each gets one attempt per pass.
  private void makeRoom(List<Move> wanted) throws IOException {
    if (wanted.isEmpty()) {
      return;
    }
    journal.recover(reader); // Settles failed attempts to create the destinations.
    List<Move> moves = new ArrayList<>();
    for (Move move : wanted) {
      String to = move.to().path();
      if (exposure.selection().excludes(to, move.from().on(move.target())) || needsCopy(move)) {
        unmovable.put(to, "that would change which files are ignored");
      } else if (isSettled(move) && !unmovable.containsKey(to)) {
        moves.add(move);
        tracker.revisit(move.from().path()); // Even a rename that fails may have taken effect.
        tracker.revisit(to);
      }
    }
    if (!moves.isEmpty()) {
      beforeChanges.run();
      executor.move(moves).forEach((move, reason) -> unmovable.put(move.to().path(), reason));
    }
    for (Move move : wanted) {
      String reason = unmovable.get(move.to().path());
      if (reason != null) {
        String message =
            "cannot be renamed to %s to make room for a move: %s"
                .formatted(move.to().path(), reason);
        tracker.problem(move.from().problem(Problem.Kind.ERROR, message));
      }
    }
  }

  private ItemTree scan(Function<Side, Set<String>> scopes) throws IOException {
    if (mode != PassMode.DRY_RUN) {
      journal.recover(reader);
    }
    restrictions.startScan();
    Scanner.Extent unlimited = Scanner.Extent.unlimited(scopes);
    boolean mayDefer = mode != PassMode.DRY_RUN && !stalled && !rebinder.hasLostChanges();
    Scanner.Result found =
        scan(mayDefer ? new Scanner.Extent(scopes, newEntriesPerRound) : unlimited);
    if (!found.deferred().isEmpty() && MoveGuard.hasDepartures(found.tree())) {
      found = scan(unlimited); // An entry may have moved into a deferred directory.
    }
    deferred.addAll(found.deferred());
    restrictions.store();
    ItemTree tree = rebinder.rebind(found.tree(), mode != PassMode.DRY_RUN, beforeChanges);
    Map<String, Entry> closing = derivations.followInodes(tree, access.restored());
    restrictions.store();
    if (!closing.isEmpty()
        && mode != PassMode.DRY_RUN
        && pair.options().direction().modifies(Side.REMOTE)) {
      beforeChanges.run();
      derivations.close(closing);
      return scan(side ->
          Stream.concat(scopes.apply(side).stream(), closing.keySet().stream())
              .collect(Collectors.toSet()));
    }
    restrictions.beforeChanges(tree);
    access.startRound(tree);
    return tree;
  }

  private Scanner.Result scan(Scanner.Extent extent) throws IOException {
    return Scanner.scanBoth(pair, exposure.selection(), tracker, extent, restrictions::observe);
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
  }

  /// Repeats renames on the other side and returns the differences that remain.
  private ItemTree applyMoves(ItemTree scanned) throws IOException {
    ItemTree tree = scanned;
    for (int round = 0; round < MAX_MOVE_ROUNDS; round++) {
      List<Move> planned = MovePlanner.plan(tree, pair.options().direction(), rejectedMoves);
      List<Move> moves = planned.isEmpty() ? breakCycles(tree) : confirmed(planned);
      if (planned.isEmpty() && moves.isEmpty()) {
        break;
      }
      if (mode == PassMode.DRY_RUN) {
        moves.forEach(tracker::changed);
        tree = tree.after(moves);
      } else if (!moves.isEmpty()) {
        beforeChanges.run();
        List<Step> parents = plan(MovePlanner.parents(tree, moves)).steps();
        executor.execute(CommandFiles.filter(pair, tracker, parents), conflicts, Map.of());
        executor.move(moves).keySet().forEach(failed -> rejectedMoves.add(failed.to().path()));
        Set<String> scope = tracker.followUp();
        moves.forEach(move -> scope.add(move.to().path()));
        tree.all().stream()
            .filter(item -> !item.current().equals(item.base()))
            .forEach(item -> scope.add(item.path()));
        tracker.startRound(scope);
        tree = scan(side -> scope);
        restrictions.afterChanges(Set.of());
      }
    }
    return tree;
  }

  private List<Move> confirmed(List<Move> planned) throws IOException {
    List<Move> moves = new ArrayList<>();
    Set<Move> refused = new HashSet<>(CommandFiles.refused(pair, planned));
    refused.addAll(rewrites.encrypting(planned));
    for (Move move : planned) {
      if (!refused.contains(move) && isSettled(move) && reader.confirms(move) && !needsCopy(move)) {
        moves.add(move);
      } else {
        rejectedMoves.add(move.to().path());
      }
    }
    return moves;
  }

  private boolean isSettled(Move move) {
    return tracker.unsettled().keySet().stream()
        .noneMatch(
            path -> TreePath.isWithin(path, move.from().path()) || path.equals(move.to().path()));
  }

  /// Another device's rename must not carry a local file out of the reach of its ignore rule.
  private boolean needsCopy(Move move) throws IOException {
    try {
      return access.needsCopy(move) || exposure.forbids(move);
    } catch (IOException e) {
      pair.describe(move.from().path(), e);
      return true;
    }
  }

  private List<Move> breakCycles(ItemTree tree) throws IOException {
    List<Move> moves = new ArrayList<>();
    for (List<Move> cycle : MovePlanner.cycles(tree, pair.options().direction())) {
      Move aside = pair.aside(cycle.get(0));
      if (rejectedMoves.add(aside.to().path()) // Each cycle gets one attempt.
          && !exposure.selection().excludes(aside.to().path(), aside.from().on(aside.target()))
          && confirmed(cycle).size() == cycle.size()) {
        moves.add(aside);
      }
    }
    return moves;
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
