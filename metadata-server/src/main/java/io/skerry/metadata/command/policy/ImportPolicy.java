package io.skerry.metadata.command.policy;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.mirror.PeerPolicy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Applies the policy of a mirror link's other side in the root group. Outcome: the namespace ID.
///
/// @param link this side
/// @param policy with this cluster's IDs
/// @param seenByPeer see [MirroredPolicy.Merge]; unused for a one-way link
public record ImportPolicy(
    long nowMillis, Mirror link, MirroredPolicy policy, MirroredPolicy seenByPeer)
    implements Command {
  /// Above the limits of one side, because a two-way link merges two.
  private static final int MAX_ENTRIES = 4 * SetShare.MAX_SHARES;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    changes(state).forEach(state::put);
    MapVersions.bump(state);
    return Outcome.done((long) link.namespace());
  }

  /// Returns the rows that the command would change.
  public List<Row> changes(StateReader state) throws RejectedException {
    Roles roles = policy.roles();
    if (roles.defaultRole() == NamespaceRole.OWNER
        || roles.users().size()
                + roles.groups().size()
                + roles.shares().size()
                + roles.audience().size()
            > MAX_ENTRIES) {
      throw RejectedException.invalid("The other side of the mirror has sent invalid roles");
    }
    Namespace row = state.require(Namespace.key(link.namespace()), ErrorCode.STALE);
    List<Row> rows = new ArrayList<>();
    if (link.role() == MirrorConfig.Role.PEER) {
      var received = new PeerPolicy(row.id(), link.id(), policy);
      MirroredPolicy seen = PeerPolicy.orInitial(state.get(received.key()));
      var merge = new MirroredPolicy.Merge(StoredSettings.mirrored(row), seen, policy, seenByPeer);
      rows.add(received);
      rows.add(with(row, merge.result()));
    } else {
      rows.add(atReplica(row));
    }
    return rows.stream().filter(it -> state.get(it.key()).filter(it::equals).isEmpty()).toList();
  }

  private Namespace atReplica(Namespace row) {
    boolean copied = link.snapshots().recoveryPoint().isPresent();
    // The schedule that a former primary still has is the link's, but a new replica's is its own.
    HistoryPolicy own = row.replicaSchedule().orElse(copied ? HistoryPolicy.NONE : row.history());
    // The initial copy passes through the primary's old snapshots, with their old permissions.
    Roles closed =
        Roles.OPEN.withDefaultRole(NamespaceRole.NONE).withAudience(Collections.emptySet());
    Namespace next =
        with(row, copied ? policy : new MirroredPolicy(0, 0, closed, policy.settings()));
    return withOwnSchedule(next, own);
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

  /// A share that is gone remains as an ended one, for the ACL entries in this side's trash.
  private Namespace with(Namespace row, MirroredPolicy wanted) {
    long expired = nowMillis - TimeUnit.SECONDS.toMillis(row.trashSeconds());
    List<Share> ended =
        row.roles().shares().stream()
            .filter(it -> wanted.roles().share(it.directory(), it.grantee()).isEmpty())
            .map(it -> it.hasEnded() ? it : it.removed(nowMillis))
            .filter(it -> it.endedMillis() >= expired)
            .toList();
    List<Share> shares =
        Stream.concat(
                ended.stream().skip(Math.max(0, ended.size() - SetShare.MAX_SHARES)),
                wanted.roles().shares().stream())
            .toList();
    return StoredSettings.writeMirrored(
        row.withOwner(wanted.uid(), wanted.gid()).withRoles(wanted.roles().withShares(shares)),
        wanted.settings());
  }
}
