package io.skerry.transfer.undo;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ChangeAuthor;
import io.skerry.client.ChangeEvent.Kind;
import io.skerry.client.spi.ChangeLog.Change;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.undo.SkippedChange.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Turns a sequence of changes into the steps that reverse the selected ones. Does no I/O, and
/// keeps only the changes of inodes that have a selected one. Not thread-safe.
///
/// Names are restored in the reverse order of their changes, so that each step finds the state that
/// its change left. Contents follow, once per file.
final class UndoPlanner {
  private final Map<Long, InodeChanges> inodes = new LinkedHashMap<>();
  private final Map<String, SkippedChange> skipped = new LinkedHashMap<>();

  /// The trees that selected changes created in one step, or moved out of the requested one.
  private final PathIndex<Long> createdTrees = new PathIndex<>();

  private final PathIndex<Long> departedTrees = new PathIndex<>();

  /// A created tree stays if somebody else has worked in it.
  private final Map<Long, Change> changedTrees = new HashMap<>();

  private final Set<ChangeAuthor> authors = new HashSet<>();
  private final String top;
  private boolean departures;

  record Plan(List<Reversal> steps, List<SkippedChange> skipped, Set<ChangeAuthor> authors) {}

  /// @param path the requested file or tree
  UndoPlanner(String path) {
    this.top = path + '/';
  }

  /// Returns whether an entry may have left the requested tree, so that the planner needs the
  /// changes in the whole namespace from now on.
  boolean needsAllChanges() {
    return departures;
  }

  /// Takes the next change.
  void add(Change change) {
    long inode = change.subject().inode();
    ActivityEntry entry = change.entry();
    boolean wanted =
        change.selected() && (change.inside() || !departedTrees.above(entry.path()).isEmpty());
    if (wanted) {
      authors.add(entry.author());
    }
    if (change.kind() == Kind.ATTRIBUTES) {
      if (wanted && !inodes.containsKey(inode)) {
        skip(new SkippedChange(entry.path(), Reason.PERMISSIONS, ""));
      }
      return;
    }
    if (wanted || inodes.containsKey(inode)) {
      inodes.computeIfAbsent(inode, any -> new InodeChanges()).add(change);
    }
    if (!change.selected() && change.undoes() == 0) {
      createdTrees.above(entry.path()).forEach(tree -> changedTrees.put(tree, change));
    }
    boolean departs = wanted && entry.from().isPresent() && !(entry.path() + '/').startsWith(top);
    departures |= departs;
    if (entry.type() == FileType.DIRECTORY) {
      entry
          .from()
          .ifPresent(from -> {
            createdTrees.move(from, entry.path());
            departedTrees.move(from, entry.path());
          });
      if (departs) {
        departedTrees.put(entry.path(), inode);
      } else if (wanted && change.kind() == Kind.CREATED && change.subject().hasChildren()) {
        createdTrees.put(entry.path(), inode);
      }
    }
  }

  Plan plan() {
    List<Reversal> names = new ArrayList<>();
    List<Reversal> contents = new ArrayList<>();
    for (InodeChanges changes : inodes.values()) {
      InodeChanges.Outstanding outstanding = changes.outstanding();
      outstanding.blocker().ifPresent(it -> skip(it.entry().path(), it));
      if (!outstanding.reversible().isEmpty()) {
        plan(changes, outstanding.reversible(), names, contents);
      }
    }
    names.sort(Comparator.comparingLong((Reversal it) -> it.last().sequence()).reversed());
    List<Reversal> steps = new ArrayList<>(withoutRepeatedExchanges(names));
    steps.addAll(contents);
    return new Plan(steps, List.copyOf(skipped.values()), Set.copyOf(authors));
  }

  /// @param history newest first
  private void plan(
      InodeChanges changes, List<Change> history, List<Reversal> names, List<Reversal> contents) {
    Change first = history.get(history.size() - 1);
    List<Change> renames = history.stream().filter(it -> !InodeChanges.isContent(it)).toList();
    if (first.kind() == Kind.CREATED
        && first.entry().type() != FileType.DIRECTORY
        && renames.stream()
            .noneMatch(it -> it.kind() == Kind.LINKED || it.kind() == Kind.EXCHANGED)) {
      if (renames.get(0).kind() != Kind.REMOVED) {
        names.add(new Reversal(first, renames.get(0), changes.step(first), history));
      }
      return;
    }
    for (Change change : renames) {
      Change blocker =
          change.kind() == Kind.CREATED ? changedTrees.get(change.subject().inode()) : null;
      if (blocker != null) {
        skip(change.entry().path(), blocker);
        return;
      }
      names.add(new Reversal(change, change, changes.step(change), history));
    }
    List<Change> edits = history.stream().filter(InodeChanges::isContent).toList();
    if (!edits.isEmpty() && first.kind() != Kind.CREATED) {
      Change oldest = edits.get(edits.size() - 1);
      contents.add(new Reversal(oldest, oldest, changes.step(oldest), history));
    }
  }

  /// An exchange has a change for each entry, and one step reverses both.
  private List<Reversal> withoutRepeatedExchanges(List<Reversal> newestFirst) {
    List<Reversal> steps = new ArrayList<>();
    for (int i = 0; i < newestFirst.size(); i++) {
      Change change = newestFirst.get(i).change();
      if (change.kind() != Kind.EXCHANGED
          || (i > 0 && isPair(change, newestFirst.get(i - 1).change()))) {
        steps.add(newestFirst.get(i));
      } else if (i + 1 == newestFirst.size() || !isPair(newestFirst.get(i + 1).change(), change)) {
        skip(new SkippedChange(change.entry().path(), Reason.NAME_IN_USE, ""));
      }
    }
    return steps;
  }

  private static boolean isPair(Change first, Change second) {
    return first.kind() == Kind.EXCHANGED
        && second.kind() == Kind.EXCHANGED
        && second.sequence() == first.sequence() + 1
        && first.entry().from().equals(Optional.of(second.entry().path()));
  }

  private void skip(String path, Change blocker) {
    skip(
        blocker.selected()
            ? new SkippedChange(path, Reason.OUT_OF_SIGHT, "")
            : new SkippedChange(path, Reason.CHANGED_LATER, blocker.entry().author().user()));
  }

  private void skip(SkippedChange change) {
    skipped.putIfAbsent(change.path(), change);
  }
}
