package io.skerry.sync.internal.engine.move;

import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.text.Normalizer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Holds back the deletions and overwrites of one round towards one side until their content has
/// arrived wherever it may have been moved. A destination counts as arrived only if this round has
/// written it, so the reason for a delay does not matter. Not thread-safe.
///
/// Each held path is stored with its destinations, so that it stays held if they are edited later.
public final class MoveGuard {
  /// Properties from a held path to the paths and inodes of its destinations.
  public static final String HELD = "held-move";

  private static final String SEPARATOR = "\0";
  static final int MAX_DESTINATIONS = 16;

  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Side target;
  private final Side source;
  private final Map<String, String> stored;

  /// The entries that the target lacks, by path.
  private final Map<String, Item> changed = new LinkedHashMap<>();

  /// The changed entries whose content is unknown, and which may thus hold anything.
  private final List<Item> opaque = new ArrayList<>();

  /// The same entries, under the keys by which [#stored] refers to them.
  private final Map<String, Item> byKey = new HashMap<>();

  private final Destinations destinations;
  private final Map<String, Step> deletions = new HashMap<>();
  private final Map<String, List<Item>> held = new TreeMap<>();

  public MoveGuard(
      PairContext pair, PassTracker tracker, ContentHasher reader, Side target, Scan scan)
      throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    this.reader = reader;
    this.target = target;
    source = target.other();
    stored = pair.state().properties(HELD);
    for (Item item : scan.hashed().all()) {
      Item seen = item.on(source).isPresent() ? item : scan.listed().find(item.path()).orElse(item);
      Entry entry = seen.on(source);

      boolean unknown = entry.type() == Entry.Type.UNKNOWN || mayHaveLostChange(seen);
      boolean unrelated = entry.isDirectory() && seen.isUnrelatedToBase(source);
      if (unknown
          || unrelated
          || (entry.isPresent() && seen.changed(source) && !entry.sameContent(seen.on(target)))) {
        changed.put(item.path(), seen);
        keys(seen).forEach(key -> byKey.putIfAbsent(key, seen));
        ConflictName.original(item.path()).ifPresent(path -> byKey.put("?" + path, seen));
      }
      // A path that stays unreadable, such as lost+found, must not hold all future deletions.
      if ((unknown && !tracker.hadProblem(item.path())) || (unrelated && !isEmpty(item))) {
        opaque.add(seen);
      }
    }
    destinations = new Destinations(pair, reader, source, changed.values(), item -> false);
  }

  /// The differences of a round.
  ///
  /// @param hashed the same as `listed` with digests; files that could not be hashed are UNKNOWN
  public record Scan(ItemTree listed, ItemTree hashed) {}

  /// Returns whether an entry equals its base only because the target is unreadable, so that
  /// `Rebinder` could not tell whether the target has lost it.
  private boolean mayHaveLostChange(Item item) {
    return target == Side.REMOTE
        && item.base().remote().isUnbound()
        && item.on(target).type() == Entry.Type.UNKNOWN;
  }

  private boolean isEmpty(Item directory) throws IOException {
    try {
      return pair.on(source).list(directory.path()).isEmpty();
    } catch (IOException e) {
      pair.describe(directory.path(), e);
      return false;
    }
  }

  /// Returns the keys of a destination: its path, any conflict copy of it, and its inode.
  private List<String> keys(Item item) {
    long id = item.on(source).id();
    return List.of("=" + item.path(), "?" + item.path(), id == 0 ? "=" + item.path() : "#" + id);
  }

  /// Returns whether an entry of the base has left its path on either side.
  public static boolean hasDepartures(ItemTree tree) {
    return tree.all().stream()
        .anyMatch(item -> hasDeparted(item, Side.LOCAL) || hasDeparted(item, Side.REMOTE));
  }

  public static boolean hasDeparted(Item item, Side side) {
    Entry entry = item.on(side);
    Entry agreed = item.base().on(side);
    return item.hasBase()
        && (entry.isAbsent()
            || (entry.isPresent() && (entry.id() != agreed.id() || entry.type() != agreed.type())));
  }

  /// Returns whether a step only removes the old name of an entry that is known to have moved.
  public boolean completesMove(Step step) throws IOException {
    Optional<Item> to = destinations.withInode(step.item());
    return step.kind() == Step.Kind.DELETE
        && to.isPresent()
        && reader.confirms(new Move(target, step.item(), to.get()));
  }

  /// Returns whether a copy overwrites a file that may have been moved elsewhere.
  public boolean mayHold(Step copy) {
    return copy.expected().isPresent()
        && !copy.item().changed(target)
        && hasDeparted(copy.item(), source);
  }

  /// Returns such copies with the destinations that they wait for, after all others were tried.
  public Map<Step, List<Item>> dependencies(List<Step> copies) throws IOException {
    Set<String> paths = copies.stream().map(Step::path).collect(Collectors.toSet());
    Destinations missing = missing(paths);
    Map<Step, List<Item>> waiting = new LinkedHashMap<>();
    for (Step step : copies) {
      Set<Item> found = known(step.item());
      destinations
          .withInode(step.item())
          .or(() -> destinations.resembling(step.item()))
          .ifPresent(found::add);
      found.addAll(missing.similarTo(step.item()));
      found.removeIf(other -> other.path().equals(step.path()));
      waiting.put(step, List.copyOf(found));
    }
    return waiting;
  }

  private Destinations missing(Set<String> except) {
    return new Destinations(
        pair,
        reader,
        source,
        changed.values().stream()
            .filter(item -> !isSettled(item) && !except.contains(item.path()))
            .toList(),
        item -> !tracker.hadProblem(item.path()));
  }

  /// Returns the destinations from earlier passes, and those that cannot be ruled out.
  private Set<Item> known(Item item) {
    Set<Item> found = new LinkedHashSet<>();
    for (String key : stored.getOrDefault(item.path(), "").split(SEPARATOR, -1)) {
      Optional.ofNullable(byKey.get(key)).ifPresent(found::add);
    }
    opaque.stream().limit(MAX_DESTINATIONS).forEach(found::add);
    return found;
  }

  /// What was moved out of the user's reach in the cluster will never arrive, and is safe there.
  public boolean isSettled(Item item) {
    return hasArrived(item) || (source == Side.REMOTE && tracker.isDenied(item.path()));
  }

  private boolean hasArrived(Item item) {
    return tracker.isApplied(Step.Kind.COPY, target, item.path())
        || tracker.isApplied(Step.Kind.MAKE_DIRECTORY, target, item.path());
  }

  /// Returns the deletions that may go ahead now that all copies have been tried; holds the others.
  public List<Step> release(List<Step> steps) throws IOException {
    Destinations missing = missing(Set.of());
    List<Step> released = new ArrayList<>();
    for (Step step : steps) {
      Item item = step.item();
      deletions.put(item.path(), step);
      Optional<Item> sameInode = destinations.withInode(item);
      Set<Item> found = known(item);
      sameInode.ifPresent(found::add);
      if (sameInode.filter(this::hasArrived).isEmpty() || !completesMove(step)) {
        missing.withName(item).ifPresent(found::add);
        found.addAll(missing.similarTo(item));
      }
      // What replaces an entry is not its destination, unless it has unknown entries.
      found.removeIf(other -> other.path().equals(item.path()) && !opaque.contains(other));
      if (!hold(step, List.copyOf(found))) {
        released.add(step);
      }
    }
    return released;
  }

  /// Holds a step if one of its destinations has not arrived, and returns whether it did.
  public boolean hold(Step step, List<Item> found) {
    List<Item> missing =
        found.stream().filter(item -> !isSettled(item)).limit(MAX_DESTINATIONS).toList();
    if (missing.isEmpty()) {
      return false;
    }
    String first = missing.get(0).path();
    held.put(step.path(), missing);
    tracker.problem(
        step.item()
            .problem(
                tracker.isTransient(first) ? Problem.Kind.BUSY : Problem.Kind.ERROR,
                "not %s until %s is synchronized, because it may have been moved there"
                    .formatted(step.kind() == Step.Kind.DELETE ? "deleted" : "replaced", first)));
    return true;
  }

  /// Stores the held paths.
  public void store() throws IOException {
    Map<String, String> changes = new HashMap<>();
    held.forEach((path, items) ->
        changes.put(
            path,
            items.stream()
                .flatMap(item -> keys(item).stream())
                .collect(Collectors.joining(SEPARATOR))));
    changes.entrySet().removeAll(stored.entrySet());
    if (!changes.isEmpty()) {
      pair.state()
          .update(() -> {
            for (Map.Entry<String, String> change : changes.entrySet()) {
              pair.state().setProperty(HELD, change.getKey(), change.getValue());
            }
          });
    }
  }

  /// Removes the stored paths that no longer have a problem.
  public static void forgetCompleted(SyncState state, PassTracker tracker) throws IOException {
    Set<String> completed = new HashSet<>(state.properties(HELD).keySet());
    if (!completed.isEmpty()) {
      Set<String> open = tracker.problemPaths();
      completed.removeIf(path -> TreePath.isWithinAny(path, open));
      state.update(() -> {
        for (String path : completed) {
          state.removeProperty(HELD, path);
        }
      });
    }
  }

  /// Returns renames of held entries that occupy the name which their own content needs, as after a
  /// swap or a move of a file into a directory of the same name.
  public List<Move> obstructions() throws IOException {
    Map<String, Step> folded = new HashMap<>();
    if (!held.isEmpty()) {
      deletions.forEach((path, step) -> folded.put(fold(path), step));
    }
    Map<String, Move> ways = new TreeMap<>();
    Map<String, Set<String>> waitsFor = new HashMap<>();
    for (Map.Entry<String, List<Item>> waiting : held.entrySet()) {
      for (Item item : waiting.getValue()) {
        obstruction(item, folded)
            .ifPresent(move -> {
              ways.put(move.from().path(), move);
              for (String at = waiting.getKey(); !at.isEmpty(); at = TreePath.parent(at)) {
                waitsFor.computeIfAbsent(at, key -> new HashSet<>()).add(move.from().path());
              }
            });
      }
    }
    List<Move> moves = new ArrayList<>();
    ways.forEach((path, move) -> {
      if (isCyclic(path, waitsFor)) {
        waitsFor.remove(path);
        moves.add(move);
      }
    });
    return moves;
  }

  /// Returns the rename that would make room for a destination.
  private Optional<Move> obstruction(Item destination, Map<String, Step> folded)
      throws IOException {
    for (String at = destination.path(); !at.isEmpty(); at = TreePath.parent(at)) {
      Item item = changed.get(at);
      Step respelled = folded.get(fold(at));
      if (item != null && (deletions.containsKey(at) || held.containsKey(at))) {
        return Optional.of(pair.aside(new Move(target, item, item)));
      } else if (item != null
          && respelled != null
          && TreePath.parent(respelled.path()).equals(TreePath.parent(at))
          && !item.hasBase()
          && item.on(target).isAbsent()
          && !hasArrived(item)) {
        // The target may not distinguish the two names.
        return Optional.of(new Move(target, respelled.item(), item));
      }
    }
    return Optional.empty();
  }

  private static String fold(String path) {
    return Normalizer.normalize(path, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
  }

  private static boolean isCyclic(String start, Map<String, Set<String>> waitsFor) {
    Set<String> reached = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty() && !reached.contains(start)) {
      waitsFor.getOrDefault(open.pop(), Set.of()).stream().filter(reached::add).forEach(open::add);
    }
    return reached.contains(start);
  }
}
