package io.skerry.mirror;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Action;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.mirror.link.Requests;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.sync.Side;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A one-way link with its service. A tree is a bit set of writes, and a snapshot is named after
/// its tree. Every transition is one command in one cluster.
///
/// @param running the step that the service has planned, possibly from rows that have since changed
public record LinkModel(Site local, Site remote, Optional<Running> running) {
  private static final MirrorConfig.Peer PEER = new MirrorConfig.Peer("c", "data", "");
  private static final MirrorLink.Status STATUS =
      new MirrorLink.Status(
          MirrorReport.IN_SYNC,
          Optional.empty(),
          false,
          "",
          0,
          Instant.EPOCH,
          List.of(),
          List.of());

  record Site(MirrorLink row, int tree) {}

  /// @param stale whether the step's compare-and-set will fail
  /// @param fenced the sides whose fence a failover has taken
  record Running(Step step, int phase, int snapshot, boolean stale, Set<Side> fenced) {}

  static LinkModel initial() {
    return new LinkModel(
        new Site(row(Role.PRIMARY, 1, 0), 0),
        new Site(row(Role.REPLICA, 1, 0), 0),
        Optional.empty());
  }

  public static MirrorLink row(Role role, long epoch, int point) {
    return new MirrorLink(
        "data",
        "id",
        "data",
        1,
        new MirrorConfig(
            role, Optional.empty(), epoch, PEER, "", Settings.DEFAULT, Optional.empty()),
        false,
        true,
        Optional.of(new MirrorRecoveryPoint(Integer.toString(point), Instant.ofEpochSecond(point))),
        STATUS);
  }

  static MirrorLink with(MirrorLink row, boolean promoted, int point) {
    return new MirrorLink(
        "data",
        "id",
        "data",
        1,
        row.config().withPeer(PEER).withPrincipal(""),
        promoted,
        true,
        row(Role.PRIMARY, 1, point).recoveryPoint(),
        STATUS);
  }

  LinkRows rows() {
    return new LinkRows(local.row, remote.row);
  }

  int tree(Side side) {
    return (side == Side.LOCAL ? local : remote).tree;
  }

  private int point(Side side) {
    return Integer.parseInt(rows().on(side).recoveryPoint().orElseThrow().snapshot());
  }

  private LinkModel put(Side side, MirrorLink row, int tree) {
    Site site = new Site(row, tree);
    return side == Side.LOCAL
        ? new LinkModel(site, remote, running)
        : new LinkModel(local, site, running);
  }

  private LinkModel run(Optional<Running> next) {
    return new LinkModel(local, remote, next);
  }

  LinkModel crash() {
    return run(Optional.empty());
  }

  LinkModel write(Side side, int writes) {
    return put(side, rows().on(side), tree(side) | writes);
  }

  LinkModel update(Side side, MirrorLink changed) {
    MirrorLink old = rows().on(side);
    assertTrue(changed.epoch() >= old.epoch(), "the epoch decreases");
    boolean promoted =
        (old.promoted() && changed.role() != Role.REPLICA)
            || (old.role() == Role.PROMOTING && changed.role() == Role.PRIMARY);
    return put(side, with(changed, promoted, point(side)), tree(side))
        .run(
            running.map(it -> {
              Set<Side> fenced = new HashSet<>(it.fenced);
              if (changed.role() == Role.PROMOTING) {
                fenced.add(side);
              }
              return new Running(
                  it.step, it.phase, it.snapshot, it.stale || it.step.side() == side, fenced);
            }));
  }

  LinkModel request(Side side, Request.Kind kind, String argument) {
    return update(
        side, rows().on(side).withRequest(new Request("r", kind, Request.State.PENDING, argument)));
  }

  LinkModel failover(Side side) {
    MirrorLink row = rows().on(side);
    return put(side, row, row.role() == Role.PROMOTING ? point(side) : tree(side))
        .update(side, MirrorPlanner.failoverStep(row));
  }

  /// Executes the service's next command.
  LinkModel advance() {
    if (running.isEmpty()) {
      Step step = MirrorPlanner.next(rows());
      return step.action() == Action.BLOCKED
          ? this
          : run(Optional.of(new Running(step, 0, tree(step.side()), false, Set.of())));
    }
    Running it = running.get();
    Side source = it.step.side();
    Side target = source.other();
    if (it.step.action() == Action.UPDATE || it.phase == 4) {
      return it.stale || it.step.action() == Action.ONE_WAY ? crash() : crash().store(it.step);
    } else if (it.fenced.contains(it.phase == 2 ? source : target)) {
      return crash();
    }
    LinkModel next =
        run(Optional.of(new Running(it.step, it.phase + 1, it.snapshot, it.stale, it.fenced)));
    return it.step.action() == Action.RESCUE
        ? next.rescue(it, source, target)
        : next.copy(it, source, target);
  }

  private LinkModel store(Step step) {
    MirrorLink old = rows().on(step.side());
    boolean demotes = step.changed().role() != old.role() && step.changed().role() != Role.PRIMARY;
    boolean exempt =
        MirrorPlanner.isFrozen(old, FreezeReason.RESTORED_REPLICA)
            || (MirrorPlanner.isFrozen(step.changed(), FreezeReason.SUPERSEDED) && !old.promoted());
    assertFalse(demotes && !exempt && !Requests.changesRoles(old), "the server would refuse");
    return update(step.side(), step.changed());
  }

  private LinkModel rescue(Running it, Side old, Side primary) {
    return switch (it.phase) {
      case 0 -> commit(old, point(primary));
      case 1 -> write(primary, it.snapshot & ~point(old));
      default -> this;
    };
  }

  private LinkModel copy(Running it, Side source, Side target) {
    MirrorLink row = rows().on(target);
    return switch (it.phase) {
      case 0 -> put(target, row, it.snapshot);
      case 1 -> commit(target, it.snapshot);
      case 2 -> commit(source, it.snapshot);
      default ->
          update(
              target, row.withRole(row.role(), Math.max(row.epoch(), rows().on(source).epoch())));
    };
  }

  private LinkModel commit(Side side, int point) {
    MirrorLink row = rows().on(side);
    return put(side, with(row, row.promoted(), point), tree(side));
  }

  /// Runs a new service until a whole step changes nothing.
  LinkModel settle() {
    LinkModel model = crash();
    for (int i = 0; i < 30; i++) {
      LinkModel next = model.advance();
      while (next.running.isPresent()) {
        next = next.advance();
      }
      if (next.equals(model)) {
        return model;
      }
      model = next;
    }
    throw new AssertionError("the service never settles from " + this);
  }
}
