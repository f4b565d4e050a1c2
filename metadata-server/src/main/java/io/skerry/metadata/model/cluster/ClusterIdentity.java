package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;

/// The cluster's ID, incarnation and number of data groups. A single row in the root group.
///
/// @param formatLevel the format level that every server must support
/// @param orphanPolicy how to treat unreferenced chunks of older incarnations
public record ClusterIdentity(
    String cluster, long incarnation, int formatLevel, int dataGroups, OrphanPolicy orphanPolicy)
    implements Row {
  /// How to treat chunks written after the backup from which the cluster was restored. The numbers
  /// are persisted.
  public enum OrphanPolicy {
    /// The cluster was never restored.
    NONE(0),
    /// Retain the chunks, because another backup may reference them.
    RETAIN(1),
    /// An administrator has finalized the restore, so the chunks may be deleted.
    DELETE(2);

    private final int number;

    OrphanPolicy(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static OrphanPolicy ofNumber(int number) {
      return EnumNumbers.find(values(), OrphanPolicy::number, number, "orphan chunk policy");
    }
  }

  /// Creates the identity of a cluster that was never restored.
  public ClusterIdentity(String cluster, long incarnation, int formatLevel, int dataGroups) {
    this(cluster, incarnation, formatLevel, dataGroups, OrphanPolicy.NONE);
  }

  public ClusterIdentity withOrphanPolicy(OrphanPolicy changed) {
    return new ClusterIdentity(cluster, incarnation, formatLevel, dataGroups, changed);
  }

  public ClusterIdentity withFormatLevel(int raised) {
    return new ClusterIdentity(cluster, incarnation, raised, dataGroups, orphanPolicy);
  }

  public static RowKey<ClusterIdentity> singletonKey() {
    return new RowKey<>(Table.CLUSTER, new byte[0]);
  }

  @Override
  public RowKey<ClusterIdentity> key() {
    return singletonKey();
  }
}
