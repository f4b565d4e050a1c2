package io.skerry.metadata.command.mirror;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.model.mirror.Handovers;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Updates a link and, if that makes its side the primary, records the handover (ADR 0053).
public record RecordHandover(long nowNanos, UpdateMirror update) implements ClientCommand {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss.SSS").withZone(ZoneOffset.UTC);

  public static Handovers handovers(StateReader state, int namespace) {
    return state.get(Handovers.key(namespace)).orElseGet(() -> Handovers.none(namespace));
  }

  /// Returns whether clients follow the primary of a link. They do not translate paths.
  public static boolean isFollowed(StateReader state, Mirror link) {
    return link.role() != Role.PEER
        && state
            .get(Namespace.key(link.namespace()))
            .filter(it -> it.name().equals(link.config().peer().namespace()))
            .isPresent();
  }

  @Override
  public CommandProperties properties() {
    return update.properties();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror before = update.access().find(state);
    Outcome outcome = update.execute(state);
    Mirror after = update.access().find(state);
    if (after.role() != Role.PRIMARY || !isFollowed(state, after)) {
      return outcome;
    }
    String self = state.clusterIdentity().cluster();
    Handovers known = handovers(state, after.namespace());
    // An administrator can force a former primary back, whatever its successor has written.
    boolean reclaimed =
        !update.access().caller().isMirror()
            && after.config().epoch() > before.config().epoch()
            && known.last().filter(it -> !it.to().equals(self)).isPresent();
    if (before.config().isReceiving() || reclaimed) {
      long at =
          Math.max(
              TimeUnit.NANOSECONDS.toMillis(nowNanos),
              known.last().map(it -> it.atMillis() + 1).orElse(0L));
      Optional<MirrorRecoveryPoint> point =
          before.role() == Role.PROMOTING ? keepRecoveryPoint(state, after, at) : Optional.empty();
      String from = after.config().peer().clusterId();
      state.put(
          known.with(List.of(new Handover(from, self, at, before.role() != Role.REPLICA, point))));
    }
    return outcome;
  }

  /// Takes an ordinary snapshot, which lets synchronized folders tell lost changes from new ones.
  private Optional<MirrorRecoveryPoint> keepRecoveryPoint(Overlay state, Mirror link, long at) {
    Name name = new Name("failover-" + TIME.format(Instant.ofEpochMilli(at)));
    Optional<MirrorRecoveryPoint> point = link.snapshots().recoveryPoint();
    if (point.isEmpty()
        || RestorePointLookup.snapshotByName(state, link.namespace(), name).isPresent()) {
      return Optional.empty();
    }
    String creator = update.access().caller().principal();
    var _ = RestorePoints.createSnapshot(state, link.namespace(), name, creator, nowNanos);
    return Optional.of(point.get().withSnapshot(name.toString()));
  }
}
