package io.skerry.metadata.model;

/// The cluster's ID, incarnation and number of data groups. A single row in the root group.
///
/// @param formatLevel the format level that every server must support
/// @param orphanPolicy how to treat unreferenced chunks of older incarnations
public record ClusterIdentity(
    String cluster, long incarnation, int formatLevel, int dataGroups, Older older) implements Row {
  /// How to treat chunks written after the backup from which the cluster was restored. The numbers
  /// are persisted.
  public enum Older {
    /// The cluster was never restored.
    NONE(0),
    /// Retain the chunks, because another backup may reference them.
    KEPT(1),
    /// An administrator has finalized the restore, so the chunks may be deleted.
    MAY_GO(2);

    private final int number;

    Older(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static Older ofNumber(int number) {
      for (Older older : values()) {
        if (older.number == number) {
          return older;
        }
      }
      throw new IllegalArgumentException("unknown orphan chunk policy " + number);
    }
  }

  /// Creates the identity of a cluster that was never restored.
  public ClusterIdentity(String cluster, long incarnation, int formatLevel, int dataGroups) {
    this(cluster, incarnation, formatLevel, dataGroups, Older.NONE);
  }

  public ClusterIdentity with(Older changed) {
    return new ClusterIdentity(cluster, incarnation, formatLevel, dataGroups, changed);
  }

  public ClusterIdentity withFormatLevel(int raised) {
    return new ClusterIdentity(cluster, incarnation, raised, dataGroups, older);
  }

  public static RowKey<ClusterIdentity> only() {
    return new RowKey<>(Table.CLUSTER, new byte[0]);
  }

  @Override
  public RowKey<ClusterIdentity> key() {
    return only();
  }
}
