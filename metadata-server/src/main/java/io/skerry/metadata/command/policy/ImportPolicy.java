package io.skerry.metadata.command.policy;

import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_DAILY;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.AccessExchange.Baseline;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Applies the policy of a mirror link's other side in the root group. Outcome: the namespace ID.
///
/// @param link this side
/// @param received with this cluster's IDs; becomes this side's baseline
/// @param seenByPeer see [MirroredPolicy.Merge]; unused at a replica
public record ImportPolicy(Mirror link, Baseline received, MirroredPolicy seenByPeer)
    implements Command {
  /// Above the limits of one side, because a two-way link merges two.
  private static final int MAX_ENTRIES = 4 * Share.MAX_PER_NAMESPACE;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    changes(state).forEach(state::put);
    MapVersions.bump(state);
    return Outcome.done((long) link.namespace());
  }

  /// Returns the rows that the command would change.
  public List<Row> changes(StateReader state) throws RejectedException {
    Roles roles = received.policy().roles();
    if (roles.defaultRole() == NamespaceRole.OWNER
        || roles.users().size()
                + roles.groups().size()
                + roles.shares().size()
                + roles.audience().size()
            > MAX_ENTRIES) {
      throw RejectedException.invalid("The other side of the mirror has sent invalid roles");
    }
    Namespace row = state.require(Namespace.key(link.namespace()), ErrorCode.STALE);
    AccessExchange exchange =
        AccessExchange.orEmpty(
            state.get(AccessExchange.key(row.id(), link.id())), row.id(), link.id());
    var merge =
        new MirroredPolicy.Merge(
            StoredSettings.mirrored(row),
            exchange.baseline().policy(),
            received.policy(),
            seenByPeer);
    Baseline baseline = received;
    Namespace next;
    if (link.role() != MirrorConfig.Role.REPLICA) {
      next = with(row, link.role() == MirrorConfig.Role.PEER ? merge.twoWay() : merge.failback());
    } else {
      boolean copied = link.snapshots().recoveryPoint().isPresent();
      // The initial copy passes through the primary's old snapshots, with their old permissions.
      Roles closed =
          Roles.OPEN.withDefaultRole(NamespaceRole.NONE).withAudience(Collections.emptySet());
      if (!copied) {
        baseline = new Baseline(new MirroredPolicy(0, 0, closed, received.policy().settings()), 0);
      }
      // A new replica's schedule is its own. A former primary's has moved to the new one, so it
      // continues only as many daily snapshots as a new namespace takes.
      int daily = Math.min(row.history().daily(), NamespaceSettings.EMPTY.get(SNAPSHOTS_DAILY));
      HistoryPolicy own =
          row.replicaSchedule()
              .orElse(copied ? new HistoryPolicy(0, daily, 0, 0, 0) : row.history());
      next = withOwnSchedule(with(row, baseline.policy()), own);
    }
    return Stream.<Row>of(next, exchange.withBaseline(baseline))
        .filter(it -> state.get(it.key()).filter(it::equals).isEmpty())
        .toList();
  }

  /// Returns a replica's row with its own schedule, which no other may shorten.
  static Namespace withOwnSchedule(Namespace row, HistoryPolicy own) {
    HistoryPolicy carried = row.history();
    return row.withReplicaSchedule(new HistoryPolicy(own.hourly(), own.daily(), own.weekly(), 0, 0))
        .withHistory(
            new HistoryPolicy(
                Math.max(own.hourly(), carried.hourly()),
                Math.max(own.daily(), carried.daily()),
                Math.max(own.weekly(), carried.weekly()),
                carried.maxBytes(),
                carried.maxRows()));
  }

  private static Namespace with(Namespace row, MirroredPolicy wanted) {
    return StoredSettings.writeMirrored(
        row.withOwner(wanted.uid(), wanted.gid()).withRoles(wanted.roles()), wanted.settings());
  }
}
