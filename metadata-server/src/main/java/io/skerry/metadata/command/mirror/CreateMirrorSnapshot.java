package io.skerry.metadata.command.mirror;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.MirrorRecoveryPoint;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/// Takes a snapshot for a link and releases its others, except for `retained` and the recovery
/// point. Outcome: see [#result].
public record CreateMirrorSnapshot(long nowNanos, MirrorAccess access, List<String> retained)
    implements ClientCommand.Administration {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss.SSS").withZone(ZoneOffset.UTC);

  public CreateMirrorSnapshot {
    retained = List.copyOf(retained);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Mirror link = access.requireHeld(state);
    long generation = state.lastUsed(Counter.Kind.GENERATION, link.namespace()) + 1;
    long sequence = state.counter(Counter.Kind.FEED, link.namespace());
    Outcome.Done outcome = new Outcome.Done(List.of(nowNanos, sequence, generation), List.of());
    LinkSnapshots snapshots = new LinkSnapshots(state, link);
    snapshots.create(name(link, outcome), nowNanos);
    snapshots.retain(link.snapshots().recoveryPoint(), retained);
    return outcome;
  }

  private static String name(Mirror link, Outcome.Done outcome) {
    String time = TIME.format(Instant.EPOCH.plusNanos(outcome.ids().getFirst()));
    return Mirror.SNAPSHOT_PREFIX + link.name() + '-' + time + '-' + outcome.ids().getLast();
  }

  /// Returns the snapshot that an outcome describes.
  public static MirrorRecoveryPoint result(Mirror link, Outcome.Done outcome, ClusterIdentity own) {
    return new MirrorRecoveryPoint(
        name(link, outcome),
        Instant.EPOCH.plusNanos(outcome.ids().getFirst()),
        new MirrorRecoveryPoint.FeedPosition(
            own.cluster(), own.incarnation(), outcome.ids().get(1)));
  }
}
