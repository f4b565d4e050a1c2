package io.skerry.sync.internal.plan;

import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Direction;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Decides how to reconcile two trees, by comparing each with the base. It performs no I/O and
/// never compares clocks. The model is that of Balasubramaniam and Pierce, "What is a file
/// synchronizer?" (MobiCom 1998).
///
/// A change of type or a conflict takes further rounds.
public final class Planner {

  private final ItemTree tree;
  private final Direction direction;
  private final Function<Item, ConflictPolicy> policies;
  private final Plan plan = new Plan(new ArrayList<>(), new ArrayList<>());

  /// The steps, each directory before its entries, and the paths that are left alone.
  public record Plan(List<Step> steps, List<Problem> problems) {}

  private Planner(ItemTree tree, Direction direction, Function<Item, ConflictPolicy> policies) {
    this.tree = tree;
    this.direction = direction;
    this.policies = policies;
  }

  /// Plans one round. A file without a digest counts as different from every other file.
  public static Plan plan(
      ItemTree tree, Direction direction, Function<Item, ConflictPolicy> policies) {
    Planner planner = new Planner(tree, direction, policies);
    planner.planChildren("");
    return planner.plan;
  }

  private void planChildren(String path) {
    tree.children(path).forEach(this::planItem);
  }

  private void planItem(Item item) {
    Entry local = item.on(Side.LOCAL);
    Entry remote = item.on(Side.REMOTE);
    if (item.current().anyIs(Entry.Type.UNKNOWN)) {
      report(
          item, Problem.Kind.ERROR, (local.type() == Entry.Type.UNKNOWN ? local : remote).detail());
    } else if (item.current().anyIs(Entry.Type.IGNORED)) {
      forget(item);
      if (local.isPresent() || remote.isPresent()) {
        report(
            item,
            Problem.Kind.ERROR,
            (local.isPresent() ? "the remote" : "the local")
                + " entry is ignored or a special file");
      }
    } else if (local.isAbsent() && remote.isAbsent()) {
      forget(item);
    } else if (remote.isHidden() && hasEdits(item, Side.LOCAL) && direction.modifies(Side.REMOTE)) {
      if (direction.modifies(Side.LOCAL)) {
        add(Step.Kind.CONFLICT, Side.LOCAL, item);
      } else {
        report(
            item, Problem.Kind.ERROR, "another user's private entry has this name; rename yours");
      }
    } else if (item.isUnrelatedToBase(Side.LOCAL)
        && item.isUnrelatedToBase(Side.REMOTE)
        && local.isDirectory()) {
      forget(item); // The next round compares the two new directories.
    } else if (local.sameContent(remote) && !item.holdsUnrelatedEntries()) {
      planAttributes(item);
      if (!item.hasContestedAccess()) {
        planChildren(item.path());
      }
    } else if (!hasEdits(item, Side.LOCAL) && item.changed(Side.REMOTE)) {
      propagate(item, Side.LOCAL);
    } else if (!hasEdits(item, Side.REMOTE) && item.changed(Side.LOCAL)) {
      propagate(item, Side.REMOTE);
    } else {
      planConflict(item);
    }
  }

  /// Returns whether a side has changed the entry, or created or modified anything below it.
  private boolean hasEdits(Item item, Side side) {
    return item.changed(side)
        || tree.descendants(item.path()).stream()
            .anyMatch(below ->
                below.changed(side)
                    && !below.on(side).isAbsent()
                    && below.on(side).type() != Entry.Type.UNKNOWN);
  }

  private void propagate(Item item, Side target) {
    Entry source = item.on(target.other());
    Entry replaced = item.on(target);
    Step.Kind kind = source.isDirectory() ? Step.Kind.MAKE_DIRECTORY : Step.Kind.COPY;
    if (source.isAbsent()
        || replaced.isDirectory()
        || (source.isDirectory() && !replaced.isAbsent())) {
      kind = Step.Kind.DELETE;
    }
    if (add(kind, target, item) && (kind == Step.Kind.MAKE_DIRECTORY || replaced.isDirectory())) {
      planChildren(item.path());
    }
  }

  private void planConflict(Item item) {
    if (item.current().anyIs(Entry.Type.ABSENT)) {
      planEditAgainstDeletion(item, item.on(Side.LOCAL).isAbsent() ? Side.LOCAL : Side.REMOTE);
      return;
    }
    Side loser = direction.modifies(Side.LOCAL) ? Side.LOCAL : Side.REMOTE;
    switch (policies.apply(item)) {
      case KEEP_BOTH -> add(Step.Kind.CONFLICT, loser, item);
      case LOCAL -> add(Step.Kind.CONFLICT, Side.REMOTE, item);
      case REMOTE -> add(Step.Kind.CONFLICT, Side.LOCAL, item);
      case MERGE -> add(loser == Side.LOCAL ? Step.Kind.MERGE : Step.Kind.CONFLICT, loser, item);
      case MANUAL -> report(item, Problem.Kind.CONFLICT, "changed on both sides");
    }
  }

  private void planEditAgainstDeletion(Item item, Side deleted) {
    if (item.isUnrelatedToBase(deleted.other()) && item.on(deleted.other()).isDirectory()) {
      forget(item); // Its entries have not been scanned.
      return;
    }
    propagate(item, deleted);
    if (!direction.modifies(deleted)) {
      planChildren(item.path()); // The deletions of unchanged entries still travel.
    }
  }

  private void planAttributes(Item item) {
    boolean differ = !item.on(Side.LOCAL).attributes().equals(item.on(Side.REMOTE).attributes());
    Side target = direction.modifies(Side.LOCAL) ? Side.LOCAL : Side.REMOTE;
    if (item.base().local().type() != item.on(Side.LOCAL).type()) {
      plan.steps().add(new Step(Step.Kind.AGREE, target, item));
      if (adoptsAttributes(item.on(target).attributes(), item.on(target.other()).attributes())) {
        add(Step.Kind.ATTRIBUTES, target, item);
      }
    } else if (differ && isRestoredContent(item)) {
      add(Step.Kind.ATTRIBUTES, Side.REMOTE, item); // The new time marks the edit for others.
    } else if (differ && affects(item, target)) {
      add(Step.Kind.ATTRIBUTES, target, item);
    } else if (differ && affects(item, target.other())) {
      add(Step.Kind.ATTRIBUTES, target.other(), item);
    } else if (differ && item.on(target).attributes().hasOwner()) {
      add(Step.Kind.ATTRIBUTES, target, item); // An earlier attempt ended after AGREE.
    } else if (!item.current().equals(item.base())) {
      plan.steps().add(new Step(Step.Kind.AGREE, target, item));
    }
  }

  /// Returns whether a local edit has produced the content that a failover has brought back.
  private boolean isRestoredContent(Item item) {
    return direction.modifies(Side.REMOTE)
        && item.changed(Side.LOCAL)
        && !item.changed(Side.REMOTE)
        && affects(item, Side.REMOTE);
  }

  /// Without a base, neither side's mode is known to be newer, so a private entry stays private.
  private static boolean adoptsAttributes(Attributes target, Attributes source) {
    return source.hasOwner()
        ? !target.equals(source)
        : !target.hasAcl()
            && !source.hasAcl()
            && target.hasMode()
            && source.hasMode()
            && ((target.mode() ^ source.mode()) & 0777) != 0
            && !Modes.restricts(source.mode(), target.mode());
  }

  /// Returns whether the other side has changed the attributes in a way that concerns `target`.
  private static boolean affects(Item item, Side target) {
    Attributes own = item.on(target).attributes();
    return attributesChanged(item, target.other())
        && (own.hasOwner()
            || attributesChanged(item, target)
            || !new Step(Step.Kind.ATTRIBUTES, target, item).attributes().equals(own));
  }

  private static boolean attributesChanged(Item item, Side side) {
    return !item.on(side).attributes().equals(item.base().on(side).attributes());
  }

  private void forget(Item item) {
    if (item.hasBase()) {
      plan.steps().add(new Step(Step.Kind.FORGET, Side.LOCAL, item));
    }
  }

  private boolean add(Step.Kind kind, Side target, Item item) {
    if (direction.modifies(target)) {
      return plan.steps().add(new Step(kind, target, item));
    }
    report(
        item,
        Problem.Kind.OTHER_DIRECTION,
        target == Side.LOCAL ? "changed remotely" : "changed locally");
    return false;
  }

  private void report(Item item, Problem.Kind kind, String message) {
    plan.problems().add(item.problem(kind, message));
  }
}
