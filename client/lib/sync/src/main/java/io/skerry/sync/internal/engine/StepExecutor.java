package io.skerry.sync.internal.engine;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Sources;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.access.AccessResolver;
import io.skerry.sync.internal.engine.move.MoveGuard;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.AgreedContent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Executes steps in a safe order: directories, then content, and deletions last. A step that fails
/// becomes a problem and does not stop the others.
final class StepExecutor {
  private static final int BATCH_STEPS = 256;
  private static final long BATCH_BYTES = 4 << 20;
  private static final int CONCURRENT_BATCHES = 4;

  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Journal journal;
  private final AccessResolver access;
  private final FileCopier copier;

  StepExecutor(
      PairContext pair,
      PassTracker tracker,
      ContentHasher reader,
      Journal journal,
      AccessResolver access) {
    this.access = access;
    this.pair = pair;
    this.tracker = tracker;
    this.reader = reader;
    this.journal = journal;
    this.copier = new FileCopier(pair, tracker, reader, journal, access);
  }

  /// @param guards by target; steps towards a side without one cannot belong to a move
  void execute(List<Step> steps, ConflictResolver conflicts, Map<Side, MoveGuard> guards)
      throws IOException {
    List<Step> contested = select(steps, Step.Kind.CONFLICT, Step.Kind.MERGE);
    List<Step> recorded = select(steps, Step.Kind.FORGET, Step.Kind.AGREE);
    List<Step> copies = new ArrayList<>(select(steps, Step.Kind.COPY));
    tracker.expect(
        (long) steps.size() - recorded.size(),
        select(steps, Step.Kind.COPY, Step.Kind.CONFLICT).stream()
            .mapToLong(step -> step.source().size())
            .sum());
    for (List<Step> batch : partition(recorded)) {
      updateBase(batch);
    }

    // A directory that became private is protected before new content arrives in it.
    List<Step> attributes = select(steps, Step.Kind.ATTRIBUTES);
    run(attributes.stream().filter(step -> !opensDirectory(step)).toList());
    for (List<Step> level : byDepth(select(steps, Step.Kind.MAKE_DIRECTORY)).values()) {
      run(level);
    }
    pair.parallel()
        .map(contested, CONCURRENT_BATCHES, conflicts::handle)
        .forEach(copy -> copy.ifPresent(copies::add));
    for (Side side : Side.values()) {
      copy(towards(side, copies), Optional.ofNullable(guards.get(side)));
    }
    List<Step> deletions = new ArrayList<>();
    for (Side side : Side.values()) {
      List<Step> planned = towards(side, select(steps, Step.Kind.DELETE));
      MoveGuard guard = guards.get(side);
      deletions.addAll(guard == null ? planned : guard.release(planned));
      if (guard != null) {
        guard.store();
      }
    }
    delete(deletions);
    open(steps);
  }

  private static List<Step> towards(Side side, List<Step> steps) {
    return steps.stream().filter(step -> step.target() == side).toList();
  }

  private void copy(List<Step> copies, Optional<MoveGuard> guard) throws IOException {
    // A large new file may be a duplicate of one that is about to be replaced.
    Set<Long> newSizes = new HashSet<>();
    copies.stream()
        .filter(step -> step.expected().isAbsent())
        .forEach(step -> newSizes.add(step.source().size()));
    Predicate<Step> replacesBasis =
        step -> step.expected().isFile() && newSizes.contains(step.expected().size());
    Predicate<Step> mayWait = step -> guard.isPresent() && guard.get().mayHold(step);
    run(copies.stream().filter(mayWait.or(replacesBasis).negate()).toList());
    run(copies.stream().filter(replacesBasis.and(mayWait.negate())).toList());
    if (guard.isPresent()) {
      overwrite(copies.stream().filter(mayWait).toList(), guard.get());
    }
  }

  /// Works through chains of moves from their ends.
  private void overwrite(List<Step> copies, MoveGuard guard) throws IOException {
    Map<Step, List<Item>> waiting = guard.dependencies(copies);
    List<Step> ready;
    do {
      ready =
          waiting.entrySet().stream()
              .filter(step -> step.getValue().stream().allMatch(guard::isSettled))
              .map(Map.Entry::getKey)
              .toList();
      ready.forEach(waiting::remove);
      run(ready);
    } while (!ready.isEmpty());
    waiting.forEach(guard::hold);
  }

  private void delete(List<Step> deletions) throws IOException {
    for (Step step : deletions) {
      if (step.expected().isDirectory()
          && step.source().isFile()
          && !tracker.postpone(step.item(), "removed")) {
        try {
          copier.checkStorable(step);
        } catch (IOException e) {
          tracker.fail(step.item(), e);
        }
      }
    }
    for (List<Step> level : byDepth(stillDeleted(deletions)).descendingMap().values()) {
      run(level.stream().filter(step -> !tracker.postpone(step.item(), "removed")).toList());
    }
  }

  /// Opens the directories in which no entry is left that should have been removed or changed.
  private void open(List<Step> steps) throws IOException {
    List<Step> opening = new ArrayList<>();
    for (Side side : Side.values()) {
      List<Step> own =
          towards(side, select(steps, Step.Kind.ATTRIBUTES, Step.Kind.COPY, Step.Kind.DELETE));
      Set<String> unfinished = new HashSet<>();
      tracker.report().problems().stream()
          .filter(problem -> problem.kind() == Problem.Kind.DELETION)
          .forEach(held -> TreePath.addWithAncestors(held.path(), unfinished));
      for (Step step : own) {
        if (step.expected().isPresent()
            && !opensDirectory(step)
            && !tracker.isApplied(step.kind(), side, step.path())) {
          for (String at = step.path(); !at.isEmpty(); at = TreePath.parent(at)) {
            unfinished.add(at);
          }
        }
      }
      own.stream()
          .filter(StepExecutor::opensDirectory)
          .filter(
              step -> !unfinished.contains(step.path()) || !tracker.postpone(step.item(), "opened"))
          .forEach(opening::add);
    }
    run(opening);
  }

  /// Such a step comes last: the owner may have removed or protected entries before it.
  private static boolean opensDirectory(Step step) {
    Attributes old = step.expected().attributes();
    return step.kind() == Step.Kind.ATTRIBUTES
        && step.expected().isDirectory()
        && (step.attributes().differsInAccess(old)
            || Modes.restricts(step.attributes().mode(), old.mode()))
        && !AttributeMerge.restricts(old, step.attributes());
  }

  /// Repeats renames and returns those that failed, with the reasons.
  Map<Move, String> move(List<Move> moves) throws IOException {
    List<Move> done = new ArrayList<>();
    Map<Move, String> failed = new HashMap<>();
    journal.beginMoves(moves.stream().filter(move -> !move.isDone()).toList());
    for (Side side : Side.values()) {
      List<Move> open = new ArrayList<>();
      for (Move move : moves) {
        if (move.target() == side && tracker.isBlocked(TreePath.parent(move.to().path()))) {
          failed.put(move, "its directory is not synchronized");
        } else if (move.target() == side) {
          (move.isDone() ? done : open).add(move);
        }
      }
      List<Outcome> outcomes =
          open.isEmpty()
              ? List.of()
              : pair.on(side)
                  .apply(
                      open.stream()
                          .map(move ->
                              new Operation(
                                  move.from().path(),
                                  move.from().on(side).withDigest(null),
                                  new Operation.Move(move.to().path())))
                          .toList());
      for (int i = 0; i < open.size(); i++) {
        if (outcomes.get(i) instanceof Outcome.Failed failure) {
          failed.put(open.get(i), pair.describe(open.get(i).from().path(), failure.cause()));
        } else {
          done.add(open.get(i));
        }
      }
    }
    journal.finishMoves(done);
    return failed;
  }

  private void updateBase(List<Step> steps) throws IOException {
    List<AgreedContent> contents =
        pair.parallel()
            .map(
                steps,
                pair.threads(Side.LOCAL),
                step ->
                    step.kind() == Step.Kind.FORGET
                        ? AgreedContent.NONE
                        : reader.agreedContent(step.item()));
    pair.flush();
    pair.state()
        .update(() -> {
          for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step.kind() == Step.Kind.FORGET
                && (step.item().isUnrelatedToBase(Side.LOCAL)
                    || step.item().isUnrelatedToBase(Side.REMOTE))) {
              tracker.revisit(step.path());
            }
            Entries current = step.item().current();
            if (step.kind() == Step.Kind.AGREE || current.equals(Entries.ABSENT)) {
              pair.state().put(step.path(), current, contents.get(i));
            } else {
              pair.state().remove(step.path());
            }
          }
        });
  }

  /// Drops the deletions of trees that have reappeared since the scan, as in a save by rename.
  private List<Step> stillDeleted(List<Step> deletions) throws IOException {
    Set<String> paths = new HashSet<>();
    deletions.forEach(step -> paths.add(step.path()));
    List<Step> roots =
        deletions.stream().filter(step -> !paths.contains(TreePath.parent(step.path()))).toList();
    pair.parallel()
        .forEach(
            roots,
            PairContext.NETWORK_THREADS,
            step -> {
              try {
                if (pair.on(step.target().other()).stat(step.path()).type()
                    != step.source().type()) {
                  throw new StaleEntryException(step.path());
                }
              } catch (IOException e) {
                tracker.fail(step.item(), e);
              }
            });
    return deletions.stream().filter(step -> !tracker.isBlocked(step.path())).toList();
  }

  private void run(List<Step> steps) throws IOException {
    List<List<Step>> batches = new ArrayList<>();
    List<Step> large = new ArrayList<>();
    for (Side side : Side.values()) {
      List<Step> small = new ArrayList<>();
      for (Step step : steps) {
        if (step.target() == side && !tracker.isBlocked(step.path())) {
          (step.kind() == Step.Kind.COPY && !FileCopier.isSmall(step) ? large : small).add(step);
        }
      }
      batches.addAll(partition(small));
    }
    large.sort(Comparator.comparingLong(step -> step.source().size()));
    large.forEach(step -> batches.add(List.of(step)));
    pair.parallel().forEach(batches, CONCURRENT_BATCHES, this::runBatch);
  }

  private void runBatch(List<Step> steps) throws IOException {
    Side target = steps.get(0).target();
    List<FileCopier.Ready> ready = prepareAll(steps, target.other());
    if (!ready.isEmpty()) {
      List<Journal.Prepared> changes = ready.stream().map(FileCopier.Ready::change).toList();
      journal.begin(changes);
      journal.finish(
          changes,
          pair.on(target)
              .apply(
                  ready.stream()
                      .map(each ->
                          new Operation(
                              each.change().step().path(),
                              each.change().step().expected(),
                              each.action()))
                      .toList()));
    }
  }

  private static boolean copiesFile(Step step) {
    return step.kind() == Step.Kind.COPY && step.source().isFile();
  }

  private List<FileCopier.Ready> prepareAll(List<Step> steps, Side from) throws IOException {
    Map<String, Entry> files = new LinkedHashMap<>();
    steps.stream()
        .filter(StepExecutor::copiesFile)
        .forEach(it -> files.put(it.path(), it.source()));
    try (Sources sources = pair.on(from).openAll(files)) {
      return pair.parallel().map(steps, pair.threads(from), step -> prepare(step, sources)).stream()
          .flatMap(Optional::stream)
          .toList();
    }
  }

  private Optional<FileCopier.Ready> prepare(Step step, Sources sources) throws IOException {
    try {
      if (copiesFile(step)) {
        if (step.target() == Side.REMOTE) {
          pair.openFiles().requireQuiet(step.path());
        }
        return copier.prepareOrCopy(step, sources);
      }
      Operation.Action action =
          switch (step.kind()) {
            case COPY -> new Operation.Link(step.source().detail(), step.attributes());
            case MAKE_DIRECTORY -> new Operation.MakeDirectory(access.attributes(step));
            case ATTRIBUTES -> new Operation.SetAttributes(access.attributes(step));
            case DELETE -> new Operation.Delete();
            default -> throw new IllegalArgumentException(step.toString());
          };
      AgreedContent content =
          step.kind() == Step.Kind.ATTRIBUTES
              ? reader.agreedContent(step.item())
              : AgreedContent.NONE;
      return Optional.of(
          new FileCopier.Ready(
              new Journal.Prepared(step, step.source().digest(), content), action));
    } catch (IOException e) {
      tracker.fail(step.item(), e);
      return Optional.empty();
    }
  }

  private List<List<Step>> partition(List<Step> steps) {
    long limit = pair.options().bytesPerSecond();
    long maxBytes = limit == 0 ? BATCH_BYTES : Math.min(BATCH_BYTES, limit / CONCURRENT_BATCHES);
    List<List<Step>> batches = new ArrayList<>();
    int start = 0;
    long bytes = 0;
    for (int end = 1; end <= steps.size(); end++) {
      bytes += steps.get(end - 1).source().size();
      if (end == steps.size() || end - start == BATCH_STEPS || bytes > maxBytes) {
        batches.add(steps.subList(start, end));
        start = end;
        bytes = 0;
      }
    }
    return batches;
  }

  private static List<Step> select(List<Step> steps, Step.Kind first, Step.Kind... others) {
    Set<Step.Kind> kinds = EnumSet.of(first, others);
    return steps.stream().filter(step -> kinds.contains(step.kind())).toList();
  }

  private static NavigableMap<Long, List<Step>> byDepth(List<Step> steps) {
    NavigableMap<Long, List<Step>> levels = new TreeMap<>();
    for (Step step : steps) {
      levels
          .computeIfAbsent(
              step.path().chars().filter(c -> c == '/').count(), depth -> new ArrayList<>())
          .add(step);
    }
    return levels;
  }
}
