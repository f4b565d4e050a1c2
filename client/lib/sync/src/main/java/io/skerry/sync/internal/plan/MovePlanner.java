package io.skerry.sync.internal.plan;

import io.skerry.sync.Direction;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds renames by inode identity. A rename that is not found, or cannot be repeated, is
/// synchronized as a copy and a deletion.
public final class MovePlanner {
  private MovePlanner() {}

  /// Returns moves that do not affect each other. Applying them can make further moves possible.
  ///
  /// @param excluded destinations that must not be considered
  public static List<Move> plan(ItemTree tree, Direction direction, Set<String> excluded) {
    List<Move> candidates = new ArrayList<>(candidates(tree, Side.REMOTE));
    candidates.addAll(candidates(tree, Side.LOCAL));
    candidates.sort(Comparator.comparing(move -> move.from().path()));
    Set<String> destinations = new HashSet<>();
    candidates.removeIf(move ->
        excluded.contains(move.to().path())
            || !(move.isDone() || direction.modifies(move.target())));
    candidates.forEach(move -> destinations.add(move.to().path()));

    List<Move> moves = new ArrayList<>();
    NavigableSet<String> used = new TreeSet<>();
    for (Move move : candidates) {
      String from = move.from().path();
      String to = move.to().path();
      if (!overlaps(used, from)
          && !overlaps(used, to)
          && !TreePath.isWithinAny(TreePath.parent(to), destinations)) {
        moves.add(move);
        used.addAll(List.of(from, to));
      }
    }
    return moves;
  }

  /// Returns the groups of files that have exchanged names on one side and are untouched on the
  /// other. [#plan] finds these moves once one file of the group has been moved [#aside].
  public static List<List<Move>> cycles(ItemTree tree, Direction direction) {
    List<List<Move>> cycles = new ArrayList<>();
    for (Side target : Side.values()) {
      Side source = target.other();
      Map<Long, Item> arrived = new HashMap<>();
      for (Item item : tree.all()) {
        if (direction.modifies(target) && isReplacedFile(item, source)) {
          arrived.put(item.on(source).id(), item);
        }
      }
      for (Item first : List.copyOf(arrived.values())) {
        List<Move> chain = new ArrayList<>();
        Item from = first;
        for (Item to; (to = arrived.remove(from.base().on(source).id())) != null; from = to) {
          chain.add(new Move(target, from, to));
        }
        if (!chain.isEmpty()
            && from.equals(first)
            && chain.stream().allMatch(move -> isReachable(tree, move.from()))) {
          cycles.add(chain);
        }
      }
    }
    return cycles;
  }

  /// Returns a move of the same file to a temporary name. The base follows it, so an interrupted
  /// pass leaves an ordinary pending rename.
  ///
  /// @param device distinguishes the name from those that other devices have left behind, whose
  ///   inode IDs may be the same
  public static Move aside(Move move, String device) {
    int origin = List.of(device, move.target().name(), move.from().path()).hashCode();
    String name = ".skerry-swap-%08x%x".formatted(origin, move.from().on(move.target()).id());
    String path = TreePath.child(TreePath.parent(move.from().path()), name);
    return new Move(move.target(), move.from(), new Item(path, Entries.ABSENT, Entries.ABSENT));
  }

  private static boolean isReplacedFile(Item item, Side source) {
    Entry agreed = item.base().on(source);
    return agreed.isFile()
        && item.on(source).isFile()
        && item.on(source).id() != agreed.id()
        && item.on(source.other()).sameVersion(item.base().on(source.other()));
  }

  private static boolean isReachable(ItemTree tree, Item item) {
    return tree.ancestors(item.path()).stream()
        .map(Item::current)
        .noneMatch(parent -> parent.anyIs(Entry.Type.UNKNOWN) || parent.anyIs(Entry.Type.IGNORED));
  }

  /// Returns the directories that must be synchronized before the moves.
  public static ItemTree parents(ItemTree tree, List<Move> moves) {
    return new ItemTree(
        moves.stream().flatMap(move -> tree.ancestors(move.to().path()).stream()).toList());
  }

  private static boolean overlaps(NavigableSet<String> used, String path) {
    String next = used.ceiling(path + '/');
    return TreePath.isWithinAny(path, used) || (next != null && TreePath.isWithin(next, path));
  }

  private static List<Move> candidates(ItemTree tree, Side source) {
    Departures departed = new Departures(tree, source);
    List<Move> moves = new ArrayList<>();
    for (Item to : tree.all()) {
      Item from = to.hasBase() ? null : departed.originOf(to).orElse(null);
      // A new file under the old name is an editor's save with a backup: the name keeps its
      // history.
      if (from != null
          && (from.on(source).isAbsent()
              || from.isUnrelatedToBase(source)
              || departed.contains(from.on(source).id()))) {
        Move move = new Move(source.other(), from, to);
        if (isSameEntry(tree, move, source) && isPossible(tree, move)) {
          moves.add(move);
        }
      }
    }
    return moves;
  }

  /// Guards against reused inode numbers. The caller compares the content of files.
  private static boolean isSameEntry(ItemTree tree, Move move, Side source) {
    Entry before = move.from().base().on(source);
    Entry after = move.to().on(source);
    Set<String> names = new HashSet<>();
    for (Item child : tree.children(move.from().path())) {
      if (child.hasBase()) {
        names.add(TreePath.name(child.path()));
        names.add("/" + child.base().on(source).id());
      }
    }
    return before.type() == after.type()
        && before.detail().equals(after.detail())
        && (names.isEmpty()
            || tree.children(move.to().path()).stream()
                .anyMatch(child ->
                    names.contains(TreePath.name(child.path()))
                        || names.contains("/" + child.on(source).id())));
  }

  private static boolean isPossible(ItemTree tree, Move move) {
    Side target = move.target();
    Entry agreed = move.from().base().on(target);
    Entry found = move.isDone() ? move.to().on(target) : move.from().on(target);
    if (found.type() != agreed.type()
        || found.isUnrelatedTo(agreed)
        || exposes(move)
        || leavesRestrictedDirectory(tree, move)
        || exposesOldContent(tree, move)
        || exposesEntries(tree, move)
        || TreePath.isWithin(move.to().path(), move.from().path())
        || (move.isDone()
            && (found.id() != agreed.id() || move.from().on(target).id() == agreed.id()))) {
      return false;
    }
    return isReachable(tree, move.from())
        && tree.ancestors(move.to().path()).stream()
            .allMatch(parent ->
                (parent.on(target).isDirectory()
                        && !parent.holdsUnrelatedEntries()
                        && !parent.hasContestedAccess())
                    || (parent.on(target).isAbsent() && !parent.hasBase()));
  }

  /// Returns whether a move leaves a directory that the target has restricted since the last pass.
  /// The entry may have content there that the user who moved it has never seen.
  private static boolean leavesRestrictedDirectory(ItemTree tree, Move move) {
    Side target = move.target();
    return !move.isDone()
        && tree.ancestors(move.from().path()).stream()
            .filter(parent -> !TreePath.isWithin(move.to().path(), parent.path()))
            .anyMatch(parent ->
                AttributeMerge.restricts(
                    parent.base().on(target).attributes(), parent.on(target).attributes()));
  }

  /// Returns whether an edited file would reach more users before the edit has reached it.
  private static boolean exposesOldContent(ItemTree tree, Move move) {
    Side source = move.target().other();
    Entry before = move.from().base().on(source);
    Entry after = move.to().on(source);
    return !move.isDone()
        && after.isFile()
        && (before.size() != after.size()
            || before.attributes().mtime() != after.attributes().mtime())
        && opens(tree, move);
  }

  private static boolean opens(ItemTree tree, Move move) {
    return Modes.restricts(
        searchers(tree, move.to(), move.target()), searchers(tree, move.from(), move.target()));
  }

  /// Only the entries of a mirror show their shares.
  private static boolean entersShare(ItemTree tree, Move move) {
    return tree.ancestors(move.to().path()).stream()
        .filter(parent -> !TreePath.isWithin(move.from().path(), parent.path()))
        .flatMap(parent -> Stream.of(parent.on(Side.LOCAL), parent.on(Side.REMOTE)))
        .anyMatch(parent -> SharingMerge.isPublished(parent.attributes()));
  }

  /// Returns whether a directory would reach more users before a deletion or restriction has
  /// reached its entries. These then move one by one.
  private static boolean exposesEntries(ItemTree tree, Move move) {
    Side source = move.target().other();
    String from = move.from().path();
    return !move.isDone()
        && (entersShare(tree, move) || opens(tree, move))
        && tree.descendants(from).stream()
            .filter(Item::hasBase)
            .anyMatch(item ->
                tree.find(move.to().path() + item.path().substring(from.length()))
                    .map(it -> it.on(source))
                    .filter(it -> it.type() == item.base().on(source).type())
                    .map(it ->
                        AttributeMerge.restricts(
                            item.base().on(source).attributes(), it.attributes()))
                    .orElse(true));
  }

  /// Returns the bits of the classes that can reach an item, once its directories exist on a side.
  private static int searchers(ItemTree tree, Item item, Side side) {
    return tree.ancestors(item.path()).stream()
        .map(parent -> parent.on(parent.on(side).isDirectory() ? side : side.other()))
        .mapToInt(directory -> Modes.searchers(directory.attributes().mode()))
        .reduce(Modes.SHARED, (a, b) -> a & b);
  }

  /// Returns whether an entry would enter another directory before a restriction has reached it.
  private static boolean exposes(Move move) {
    Side source = move.target().other();
    Attributes before = move.from().base().on(source).attributes();
    Attributes after = move.to().on(source).attributes();
    Attributes own = move.from().on(move.target()).attributes();
    boolean moreOpen =
        !own.hasOwner()
            && !own.hasAcl()
            && !after.hasAcl()
            && Modes.restricts(own.mode() & 044, after.mode());
    return !move.isDone()
        && (moreOpen || AttributeMerge.restricts(before, after))
        && !TreePath.parent(move.from().path()).equals(TreePath.parent(move.to().path()));
  }
}
