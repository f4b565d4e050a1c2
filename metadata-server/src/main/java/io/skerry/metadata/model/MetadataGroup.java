package io.skerry.metadata.model;

import java.util.Collection;
import java.util.List;

/// What is special about a data group: it was made for one namespace, or has had voters of its own
/// (ADR 0074). In group 0; other data groups have no such row.
///
/// @param founders addresses of its first voters, the same for ever; none if it is as old as the
///   cluster's incarnation
/// @param voters names of the servers that shall vote, while all others learn; none: as in group 0
public record MetadataGroup(int number, List<String> founders, List<String> voters) implements Row {
  /// No group has a higher number.
  public static final int MAX_NUMBER = 256;

  public MetadataGroup {
    founders = List.copyOf(founders);
    voters = List.copyOf(voters);
  }

  /// One that nothing is special about.
  public static MetadataGroup usual(int number) {
    return new MetadataGroup(number, List.of(), List.of());
  }

  /// The highest number that a group of the cluster has; all below it are there, too.
  public static int last(ClusterIdentity cluster, Collection<MetadataGroup> rows) {
    return rows.stream().map(MetadataGroup::number).reduce(cluster.dataGroups(), Math::max);
  }

  public static RowKey<MetadataGroup> key(int number) {
    return new RowKey<>(Table.METADATA_GROUP, new KeyBytes().int32(number).done());
  }

  public static RowRange<MetadataGroup> all() {
    return RowRange.all(Table.METADATA_GROUP, new byte[0]);
  }

  @Override
  public RowKey<MetadataGroup> key() {
    return key(number);
  }

  /// Whether a server shall vote here.
  public boolean votes(Peer peer) {
    return voters.isEmpty() ? peer.votes() : voters.contains(peer.name());
  }

  /// Whether it shall follow without a vote.
  public boolean learns(Peer peer) {
    return peer.wanted() && !votes(peer);
  }
}
