package io.skerry.sync.internal.engine.scan;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.engine.scan.IgnoreRules.Verdict;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Handles the *remnants* of one round: ignored entries in a directory that the other side has
/// deleted. They do not bring the directory back. It stays on their side only, with its ignore
/// files and its base, until they are gone. Local remnants whose rule says so are deleted with it.
public final class IgnoredRemnants {
  private final PairContext pair;
  private final PassTracker tracker;
  private final ItemTree tree;

  /// The directories that contain a remnant that must be kept.
  private final Set<String> kept = new HashSet<>();

  /// The deletions that each directory needs before it can be removed.
  private final Map<String, List<Operation>> disposable = new HashMap<>();

  /// Decides which entries are deletable.
  public interface Rules {
    Verdict verdict(String path, Entry entry) throws IOException;
  }

  public IgnoredRemnants(PairContext pair, PassTracker tracker, ItemTree scanned, Rules rules)
      throws IOException {
    this.pair = pair;
    this.tracker = tracker;
    Map<String, Side> survivors = new HashMap<>();
    Set<String> remnants = new HashSet<>();
    List<Item> items = new ArrayList<>();
    for (Item item : scanned.all()) {
      Side side = survivors.get(TreePath.parent(item.path()));
      if (side != null && isRemnant(scanned, item, side)) {
        remnants.add(item.path());
        classify(item.path(), side, rules);
        items.add(new Item(item.path(), item.base(), Entries.ABSENT));
      } else if (!TreePath.isWithinAny(item.path(), remnants)) {
        items.add(item);
        for (Side each : Side.values()) {
          if (item.base().on(each).isDirectory()
              && item.on(each).isDirectory()
              && item.on(each.other()).isAbsent()) {
            survivors.put(item.path(), each);
          }
        }
      }
    }
    tree = remnants.isEmpty() ? scanned : new ItemTree(items);
  }

  /// Returns the tree without the remnants.
  public ItemTree tree() {
    return tree;
  }

  private static boolean isRemnant(ItemTree tree, Item item, Side side) {
    return isIgnored(item, side)
        || (!item.hasBase()
            && item.on(side).isDirectory()
            && tree.descendants(item.path()).stream()
                .allMatch(it -> it.on(side).isDirectory() || isIgnored(it, side))
            && tree.descendants(item.path()).stream().anyMatch(it -> isIgnored(it, side)));
  }

  private static boolean isIgnored(Item item, Side side) {
    return item.on(side).type() == Entry.Type.IGNORED || item.on(side).isHidden();
  }

  /// Returns whether a directory that only one side has holds nothing but remnants and their rules.
  static boolean holdsOnlyRemnants(SyncOptions options, ItemTree tree, Item item) {
    Side side = item.on(Side.LOCAL).isAbsent() ? Side.REMOTE : Side.LOCAL;
    return item.on(side.other()).isAbsent()
        && tree.descendants(item.path()).stream().anyMatch(it -> isIgnored(it, side))
        && tree.descendants(item.path()).stream()
            .allMatch(it ->
                it.on(side).isDirectory()
                    || isIgnored(it, side)
                    || Selection.isIgnoreFile(options, it.path()));
  }

  private void classify(String path, Side side, Rules rules) throws IOException {
    List<Operation> deletions = new ArrayList<>();
    try {
      if (side == Side.LOCAL && collect(path, pair.local().stat(path), false, rules, deletions)) {
        disposable
            .computeIfAbsent(TreePath.parent(path), at -> new ArrayList<>())
            .addAll(deletions);
        return;
      }
    } catch (IOException e) {
      pair.describe(path, e);
    }
    TreePath.addWithAncestors(TreePath.parent(path), kept);
  }

  /// Lists the deletions of a subtree, and returns whether all of it is deletable.
  private boolean collect(
      String path, Entry entry, boolean inherited, Rules rules, List<Operation> deletions)
      throws IOException {
    if (!entry.isPresent()) {
      return entry.isAbsent();
    }
    Verdict verdict = rules.verdict(path, entry);
    boolean deletable = inherited || verdict == Verdict.DELETABLE;
    if (verdict == Verdict.IGNORED || (!deletable && !entry.isDirectory())) {
      return false;
    }
    if (entry.isDirectory()) {
      for (Map.Entry<String, Entry> child : pair.local().list(path).entrySet()) {
        String below = TreePath.child(path, child.getKey());
        if (!collect(below, child.getValue(), deletable, rules, deletions)) {
          return false;
        }
      }
    }
    return deletions.add(new Operation(path, entry, new Operation.Delete()));
  }

  /// Drops the deletions of the directories that stay, and of their ignore files.
  public List<Step> spare(List<Step> steps) {
    Set<String> revived = new HashSet<>();
    List<Step> remaining = new ArrayList<>();
    for (Step step : steps) {
      String path = step.path();
      String parent = TreePath.parent(path);
      boolean protects =
          Selection.isIgnoreFile(pair.options(), path)
              && kept.contains(parent)
              && !revived.contains(parent)
              && tree.ancestors(path).stream()
                  .anyMatch(it -> it.current().anyIs(Entry.Type.ABSENT));
      if (step.kind() == Step.Kind.MAKE_DIRECTORY
          && (kept.contains(path) || disposable.containsKey(path))) {
        revived.add(path);
        tracker.revisit(path); // A directory that counted as a remnant no longer does.
      }
      if (step.kind() != Step.Kind.DELETE || !(kept.contains(path) || protects)) {
        remaining.add(step);
      }
    }
    return remaining;
  }

  /// Deletes the deletable remnants of the directories that the steps remove, and tells the user
  /// which directories stay.
  public void prepare(List<Step> steps) throws IOException {
    Map<Integer, List<Operation>> byDepth = new TreeMap<>(Comparator.reverseOrder());
    Set<String> announced = new HashSet<>();
    for (Step step : steps) {
      if (step.kind() == Step.Kind.DELETE && !(kept.isEmpty() && disposable.isEmpty())) {
        for (Operation deletion : disposable.getOrDefault(step.path(), List.of())) {
          int depth = deletion.path().split("/", -1).length;
          byDepth.computeIfAbsent(depth, _ -> new ArrayList<>()).add(deletion);
        }
        announce(step, announced);
      }
    }
    for (List<Operation> level : byDepth.values()) {
      List<Outcome> outcomes = pair.local().apply(level);
      for (int i = 0; i < level.size(); i++) {
        Operation deletion = level.get(i);
        Entries found = new Entries(deletion.expected(), Entry.ABSENT);
        Item item = new Item(deletion.path(), Entries.ABSENT, found);
        if (outcomes.get(i) instanceof Outcome.Failed failed) {
          tracker.fail(item, failed.cause());
        } else {
          tracker.changed(new Step(Step.Kind.DELETE, Side.LOCAL, item));
        }
      }
    }
  }

  private void announce(Step step, Set<String> announced) {
    tree.ancestors(step.path()).stream()
        .filter(it -> kept.contains(it.path()) && it.on(step.target().other()).isAbsent())
        .reduce((inner, outer) -> outer)
        .filter(it -> announced.add(it.path()))
        .ifPresent(it ->
            tracker.notice(
                it.path()
                    + ": was deleted, but remains "
                    + (step.target() == Side.LOCAL
                        ? "on this device with the ignored"
                        : "in the cluster with the ignored or private")
                    + " files in it"));
  }
}
