package io.skerry.mirror.link;

import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Request.Kind;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.ShellCommand;
import io.skerry.sync.Side;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/// Decides the next step of a link from its two rows alone, so that any process can continue after
/// a crash. A step changes at most one row, by compare-and-set. See ADR 0036.
public final class MirrorPlanner {
  /// The work of a step.
  public enum Action {
    /// Stores the changed row.
    UPDATE,
    /// Runs rounds from the side until they are short, and then stores the changed row.
    CATCH_UP,
    /// Runs one round from the frozen side, and then stores the changed row.
    LAST_ROUND,
    /// Preserves what only the frozen side has, and then stores the changed row.
    RESCUE,
    /// Runs a round from the side whenever one is due.
    ONE_WAY,
    /// Runs a two-way pass whenever one is due.
    TWO_WAY,
    PAUSED,
    /// Waits for an administrator. The message says what to do.
    BLOCKED
  }

  /// @param changed the side's row after the step
  public record Step(Action action, Side side, MirrorLink changed, String message) {}

  private final LinkRows rows;
  private final String name;

  private MirrorPlanner(LinkRows rows) {
    this.rows = rows;
    name = rows.local().name();
  }

  public static Step next(LinkRows rows) {
    return new MirrorPlanner(rows).plan();
  }

  /// Returns the row after the next step of a failover. A PROMOTING side must equal its recovery
  /// point before it takes that step.
  public static MirrorLink failoverStep(MirrorLink row) {
    MirrorLink next = Requests.with(row, Request.State.FAILED, "canceled by a failover");
    return row.role() == Role.REPLICA || isFrozen(row, FreezeReason.RESTORED_REPLICA)
        ? next.withRole(Role.PROMOTING, row.epoch())
        : next.withRole(Role.PRIMARY, row.epoch() + 1);
  }

  /// Returns whether a source that lacks the target's recovery point may overwrite the target:
  /// either an administrator has promoted it since, or the target is the side that lost changes.
  public static boolean mayOverwrite(MirrorLink source, MirrorLink target) {
    return source.epoch() > target.epoch() || timeOf(source).isAfter(timeOf(target));
  }

  private static Instant timeOf(MirrorLink row) {
    return row.recoveryPoint().map(MirrorRecoveryPoint::sourceTime).orElse(Instant.MIN);
  }

  public static String rollbackMessage(LinkRows rows, Side source) {
    // A second failover would leave both sides promoted.
    String keep =
        rows.on(source).promoted()
            ? "delete the link at both sides and merge them with a two-way link"
            : "run %s at %s, and then %s at both sites"
                .formatted(
                    ShellCommand.of("skerry mirror failover %s", rows.local().name()),
                    rows.site(source.other()),
                    ShellCommand.of("skerry mirror failback %s", rows.local().name()));
    return ("%s was restored or rolled back, and its replica %s may have newer data. To"
            + " keep that data, %s; to discard it, run %s at %s")
        .formatted(
            rows.name(source),
            rows.name(source.other()),
            keep,
            ShellCommand.of("skerry mirror failover --force %s", rows.local().name()),
            rows.site(source));
  }

  public static boolean isFrozen(MirrorLink row, FreezeReason reason) {
    return row.freezeReason().equals(Optional.of(reason));
  }

  private Step plan() {
    Optional<Side> promoting = rows.find(Role.PROMOTING);
    if (promoting.isPresent()) {
      return blocked(
          "a failover to %s is in progress; if it was interrupted, repeat %s there"
              .formatted(
                  rows.name(promoting.get()), ShellCommand.of("skerry mirror failover %s", name)));
    }
    return rows.find(row -> !row.settings().equals(rows.settings()))
        .map(side -> update(side, rows.on(side).withSettings(rows.settings()), ""))
        .or(() -> rows.find(Role.PEER).map(this::withPeer))
        .or(() -> rows.find(Role.PRIMARY).map(this::withPrimary))
        .or(() ->
            rows.find(row -> isFrozen(row, FreezeReason.RESTORED_REPLICA)).map(this::resumeReplica))
        .or(() -> rows.find(Role.REPLICA).map(this::withoutPrimary))
        .orElseGet(this::noPrimary);
  }

  private Step withPeer(Side peer) {
    return rows.on(peer.other()).role() == Role.PEER
        ? steady(Action.TWO_WAY, peer)
        : blocked(
            "only one side of the link is two-way; run "
                + ShellCommand.of("skerry mirror delete %s", name));
  }

  private Step withPrimary(Side primary) {
    MirrorLink other = rows.on(primary.other());
    if (other.role() == Role.REPLICA) {
      return mirroring(primary);
    } else if (isFrozen(other, FreezeReason.RESTORED_REPLICA)) {
      return resumeReplica(primary.other());
    } else if (other.role() == Role.PRIMARY || isFrozen(other, FreezeReason.SWITCHOVER)) {
      long order = other.epoch() - rows.on(primary).epoch();
      boolean otherWins = order > 0 || (order == 0 && other.promoted());
      return supersede(other.role() == Role.PRIMARY && otherWins ? primary : primary.other());
    }
    return diverged(primary);
  }

  private Step resumeReplica(Side side) {
    return assign(side, Role.REPLICA, rows.on(side).epoch());
  }

  private Step supersede(Side old) {
    if (rows.on(old).promoted() && !yields(old)) {
      return splitBrain();
    }
    MirrorLink frozen =
        rows.on(old).withRole(Role.PRIMARY, latestEpoch()).withFrozen(FreezeReason.SUPERSEDED);
    return update(
        old,
        frozen,
        "%s is frozen because %s was promoted".formatted(rows.name(old), rows.site(old.other())));
  }

  /// A failback changes the files of both sides, so it needs a request at each.
  private Step diverged(Side primary) {
    Side old = primary.other();
    Optional<Side> missing = rows.find(row -> Requests.pending(row, Kind.FAILBACK).isEmpty());
    Optional<Side> asked = rows.find(row -> Requests.pending(row, Kind.FAILBACK).isPresent());
    String problem = rows.name(old) + " is frozen and may have changes that the primary lacks; ";
    if (rows.on(old).promoted() && rows.on(primary).promoted()) {
      return splitBrain();
    } else if (asked.isEmpty() || rows.find(Requests::handsOver).isPresent()) {
      return blocked(
          problem
              + "run %s at both %s and %s"
                  .formatted(
                      ShellCommand.of("skerry mirror failback %s", name),
                      rows.site(primary),
                      rows.site(old)));
    } else if (rows.settings().paused()) {
      return blocked(pausedMessage(name));
    } else if (missing.isEmpty()) {
      return rows.find(Requests::awaitsPartner)
          .map(side -> note(side, ""))
          .orElseGet(() -> after(Action.RESCUE, assign(old, Role.REPLICA, latestEpoch())));
    } else if (!Requests.awaitsPartner(rows.on(asked.get()))) {
      return note(asked.get(), Requests.AWAITING_PARTNER);
    }
    return new Step(Action.BLOCKED, old, rows.on(old), problem + failbackAt(missing.get()));
  }

  private String failbackAt(Side side) {
    return "run at %s: %s"
        .formatted(rows.site(side), ShellCommand.of("skerry mirror failback %s", name));
  }

  private Step mirroring(Side primary) {
    MirrorLink source = rows.on(primary);
    MirrorLink target = rows.on(primary.other());
    boolean failingBack = source.promoted() && Requests.pending(target, Kind.FAILBACK).isPresent();
    if (source.epoch() < target.epoch()) {
      return assign(primary, Role.PRIMARY, target.epoch());
    } else if (Requests.changesRoles(target) && !failingBack) {
      return succeed(primary.other(), primary);
    } else if (!yields(primary)) {
      if (failingBack) {
        return blocked(failbackAt(primary));
      }
      return Requests.changesRoles(source)
          ? succeed(primary, primary)
          : steady(Action.ONE_WAY, primary);
    } else if (rows.settings().paused()) {
      return blocked(pausedMessage(name));
    } else if (source.epoch() != target.epoch()) {
      return blocked(
          "the primary was promoted after the last round; repeat the command when skerry mirror"
              + " status shows no lag");
    }
    return new Step(
        Action.CATCH_UP,
        primary,
        source.withFrozen(FreezeReason.SWITCHOVER),
        rows.name(primary) + " is frozen for the switchover");
  }

  private Step succeed(Side requester, Side primary) {
    MirrorLink row = rows.on(requester);
    String result =
        "%s is the primary (epoch %d)%s"
            .formatted(
                rows.name(primary),
                rows.on(primary).epoch(),
                Requests.awaitsPartner(row) ? "" : row.request().orElseThrow().result());
    return update(requester, Requests.with(row, Request.State.SUCCEEDED, result), "");
  }

  private Step withoutPrimary(Side replica) {
    Side side = replica.other();
    MirrorLink row = rows.on(side);
    MirrorLink target = rows.on(replica);
    boolean samePoint = row.recoveryPoint().equals(target.recoveryPoint());
    if (row.role() == Role.REPLICA) {
      // A switchover raises the epoch of the side that it demotes, which identifies the other.
      return samePoint && Math.abs(row.epoch() - target.epoch()) == 1
          ? assign(row.epoch() < target.epoch() ? side : replica, Role.PRIMARY, latestEpoch())
          : noPrimary();
    } else if (isFrozen(row, FreezeReason.RESTORED) && !samePoint) {
      return blocked(rollbackMessage(rows, side));
    } else if (isFrozen(row, FreezeReason.SUPERSEDED)) {
      return noPrimary();
    } else if (isFrozen(row, FreezeReason.SWITCHOVER)
        && yields(side)
        && !rows.settings().paused()) {
      return after(Action.LAST_ROUND, assign(side, Role.REPLICA, latestEpoch() + 1));
    }
    return assign(side, Role.PRIMARY, row.epoch());
  }

  /// Returns whether the side's own administrator has asked it to give up the primary role.
  private boolean yields(Side side) {
    MirrorLink row = rows.on(side);
    return Requests.handsOver(row) || (row.promoted() && Requests.changesRoles(row));
  }

  private long latestEpoch() {
    return Math.max(rows.local().epoch(), rows.remote().epoch());
  }

  public static String pausedMessage(String name) {
    return "the link is paused; run " + ShellCommand.of("skerry mirror resume %s", name);
  }

  private Step splitBrain() {
    return blocked(
        "both sides were promoted, accept writes and may diverge; run "
            + ShellCommand.of("skerry mirror delete %s", name)
            + ", which keeps all files, and then create a two-way link to merge them");
  }

  private Step noPrimary() {
    Side newer = timeOf(rows.remote()).isAfter(timeOf(rows.local())) ? Side.REMOTE : Side.LOCAL;
    return blocked(
        "neither side is writable; run "
            + ShellCommand.of("skerry mirror failover %s", name)
            + " at the cluster that should be the primary"
            + (timeOf(rows.remote()).equals(timeOf(rows.local()))
                ? ""
                : "; " + rows.name(newer) + " has the newer recovery point"));
  }

  private Step steady(Action action, Side side) {
    return new Step(rows.settings().paused() ? Action.PAUSED : action, side, rows.on(side), "");
  }

  /// Fails the pending role changes first.
  private Step blocked(String message) {
    return rows.find(row -> Requests.changesRoles(row) && row.role() != Role.PROMOTING)
        .map(side -> update(side, Requests.with(rows.on(side), Request.State.FAILED, message), ""))
        .orElseGet(() -> new Step(Action.BLOCKED, Side.LOCAL, rows.local(), message));
  }

  private Step note(Side side, String text) {
    return update(side, Requests.with(rows.on(side), Request.State.PENDING, text), "");
  }

  private Step assign(Side side, Role role, long epoch) {
    return update(
        side,
        rows.on(side).withRole(role, epoch),
        "%s is now the %s".formatted(rows.name(side), role.name().toLowerCase(Locale.ROOT)));
  }

  private static Step after(Action work, Step update) {
    return new Step(work, update.side(), update.changed(), update.message());
  }

  private static Step update(Side side, MirrorLink changed, String message) {
    return new Step(Action.UPDATE, side, changed, message);
  }
}
