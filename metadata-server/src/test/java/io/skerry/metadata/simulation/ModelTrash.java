package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.ALREADY_EXISTS;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_FOUND;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The trash of the model: what has lost its last name, in the order in which it came.
final class ModelTrash {
  /// Whether what is removed goes there.
  boolean kept;

  private final TreeMap<Long, Thing> things = new TreeMap<>();
  private final ModelWalk paths;
  private long last;

  /// Something without a name, and who took it from where.
  static final class Thing {
    final ModelNode node;
    final ModelNode home;
    final Name name;
    final int uid;
    final long removedNanos;

    /// Whether somebody has got other rights to its directory or one above since, or one was moved.
    boolean doubtful;

    private Thing(ModelWalk.Spot spot, int uid, long removedNanos) {
      this.node = spot.node().orElseThrow();
      this.home = spot.directory();
      this.name = spot.name();
      this.uid = uid;
      this.removedNanos = removedNanos;
    }
  }

  ModelTrash(ModelWalk paths) {
    this.paths = paths;
  }

  /// A name is gone.
  void take(Caller caller, long nowNanos, ModelWalk.Spot spot, Outcome outcome) {
    ModelNode node = spot.node().orElseThrow();
    long number = ModelTree.done(outcome).ids().get(1);
    if (node.hidden == 0) {
      assertEquals(kept && node.homes.isEmpty() ? last + 1 : 0, number, "number in the trash");
    }
    if (number == 0) {
      return;
    }
    assertEquals(++last, number);
    node.hidden = 0; // no deleted tree has a name of it any more, or this was not the last one
    node.limbo = true;
    Thing thing = new Thing(spot, caller.uid(), nowNanos);
    node.trashed = Optional.of(thing);
    things.put(number, thing);
  }

  /// A directory has got other rights or another place.
  void changed(ModelNode directory) {
    for (Thing thing : things.values()) {
      thing.doubtful =
          thing.doubtful || way(thing.home).filter(way -> way.contains(directory)).isPresent();
    }
  }

  /// A directory and all above it, which may be in the trash; empty if one is gone for good.
  private Optional<List<ModelNode>> way(ModelNode directory) {
    List<ModelNode> way = new ArrayList<>();
    for (ModelNode node = directory; ; ) {
      way.add(node);
      if (node.id == 1) {
        return Optional.of(way);
      }
      Optional<ModelNode> above = node.trashed.map(thing -> thing.home).or(node::parent);
      if (above.isEmpty()) {
        return Optional.empty();
      }
      node = above.get();
    }
  }

  private boolean decides(Caller caller, Thing thing) {
    if (caller.superuser()) {
      return true;
    }
    ModelNode home = thing.home;
    boolean owns = ModelRules.owns(caller, thing.node) || ModelRules.owns(caller, home);
    return (thing.uid == caller.uid() || !thing.doubtful)
        && ModelRules.may(caller, home, 3)
        && ((home.mode & 01000) == 0 || owns)
        && way(home)
            .filter(way -> way.stream().skip(1).allMatch(n -> ModelRules.may(caller, n, 1)))
            .isPresent();
  }

  void restore(RestoreTrash c, Outcome outcome) {
    Thing thing =
        thing(c.number())
            .filter(it -> decides(c.caller(), it))
            .orElseThrow(() -> new ModelRules.No(NOT_FOUND));
    ModelNode node = thing.node;
    boolean inPlace =
        way(thing.home).filter(way -> way.stream().allMatch(n -> n.trashed.isEmpty())).isPresent();
    ModelRules.check(c.target().isPresent() || inPlace, NOT_FOUND);
    ModelWalk.Spot spot =
        c.target().isPresent()
            ? paths.spot(c.caller(), c.target().get(), ALREADY_EXISTS)
            : new ModelWalk.Spot(
                thing.home, thing.name, Optional.ofNullable(thing.home.children.get(thing.name)));
    ModelRules.check(spot.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.may(c.caller(), spot.directory(), 3), PERMISSION_DENIED);
    boolean moves = node.directory() && spot.directory() != thing.home;
    ModelRules.check(!moves || ModelRules.may(c.caller(), node, 2), PERMISSION_DENIED);
    ModelQuotas.requireCountable(node, spot.directory().quota, outcome);
    if (moves) {
      changed(node);
    }
    leave(c.number());
    ModelTree.name(spot, node);
    node.children.values().forEach(child -> back(node, child));
  }

  /// What is below something that was deleted.
  static void toLimbo(ModelNode directory, ModelNode node) {
    if (node.directory()) {
      node.limbo = true;
      node.children.values().forEach(child -> toLimbo(node, child));
    } else {
      node.homes.remove(directory);
      node.hidden++;
      node.limbo = node.homes.isEmpty();
    }
  }

  /// What is below something that is restored is there again, too.
  private static void back(ModelNode directory, ModelNode node) {
    node.limbo = false;
    if (node.directory()) {
      node.children.values().forEach(child -> back(node, child));
    } else {
      node.homes.add(directory);
      node.hidden--;
    }
  }

  private Optional<Thing> thing(long number) {
    return Optional.ofNullable(things.get(number));
  }

  List<Long> numbers() {
    return List.copyOf(things.keySet());
  }

  private void leave(long number) {
    thing(number).orElseThrow().node.trashed = Optional.empty();
    things.remove(number);
  }

  void empty(EmptyTrash c, Outcome outcome) {
    ModelRules.check(c.numbers().size() <= EmptyTrash.MAX_ENTRIES, INVALID_ARGUMENT);
    List<Long> going =
        c.numbers().stream()
            .distinct()
            .filter(number -> thing(number).filter(it -> mayEmpty(c.caller(), it)).isPresent())
            .toList();
    assertEquals(going.size(), ModelTree.done(outcome).ids().get(0));
    going.forEach(this::leave);
  }

  private boolean mayEmpty(Caller caller, Thing thing) {
    ModelNode node = thing.node;
    boolean remover = caller.superuser() || caller.uid() == thing.uid;
    return decides(caller, thing)
        && (node.children.isEmpty() || (remover && ModelRules.may(caller, node, 3)));
  }

  /// The oldest go, up to the first that is too young.
  void expire(ExpireTrash c) {
    List<Long> due = new ArrayList<>();
    for (Map.Entry<Long, Thing> oldest : things.entrySet()) {
      long removed = oldest.getValue().removedNanos;
      boolean outlived = removed > c.nowNanos() && oldest.getKey() < c.witness();
      if (due.size() == c.maxRows() || (removed >= c.beforeNanos() && !outlived)) {
        break;
      }
      due.add(oldest.getKey());
    }
    due.forEach(this::leave);
  }
}
