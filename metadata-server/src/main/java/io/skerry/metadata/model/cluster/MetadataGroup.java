package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.Collection;
import java.util.List;

/// The configuration of a data group that is dedicated to one namespace or has had a custom voter
/// set (ADR 0005). Stored in the root group; other data groups have no row.
///
/// @param initialVoters addresses of its first voters, which never change; empty if the group has
///   existed since the start of the cluster's incarnation
/// @param voters names of the desired voters, all other servers being learners; empty to follow the
///   root group
public record MetadataGroup(int number, List<String> initialVoters, List<String> voters)
    implements Row {
  public static final int MAX_NUMBER = 256;

  public MetadataGroup {
    initialVoters = List.copyOf(initialVoters);
    voters = List.copyOf(voters);
  }

  public static MetadataGroup withDefaults(int number) {
    return new MetadataGroup(number, List.of(), List.of());
  }

  /// Returns the highest metadata group number in the cluster. Numbers are contiguous.
  public static int highestNumber(ClusterIdentity cluster, Collection<MetadataGroup> rows) {
    return rows.stream().map(MetadataGroup::number).reduce(cluster.dataGroups(), Math::max);
  }

  public static RowKey<MetadataGroup> key(int number) {
    return new KeyBytes().int32(number).key(Table.METADATA_GROUP);
  }

  public static RowRange<MetadataGroup> all() {
    return RowRange.all(Table.METADATA_GROUP);
  }

  @Override
  public RowKey<MetadataGroup> key() {
    return key(number);
  }

  /// Returns whether the server should be a voter in this group.
  public boolean isVoter(Peer peer) {
    return voters.isEmpty() ? peer.isVoter() : voters.contains(peer.name());
  }

  /// Returns whether the server should be a learner in this group.
  public boolean isLearner(Peer peer) {
    return peer.isActive() && !isVoter(peer);
  }
}
