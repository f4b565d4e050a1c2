package io.skerry.metadata.model;

/// What the cluster is: its id and incarnation, and how many data groups it has. One row in group
/// 0.
///
/// @param formatLevel what every server must support
/// @param older what becomes of chunks of older incarnations that no row knows
public record ClusterIdentity(
    String cluster, long incarnation, int formatLevel, int dataGroups, Older older) implements Row {
  /// What becomes of chunks that were written after the backup from which the cluster was restored.
  /// Numbers are stored.
  public enum Older {
    /// The cluster was never restored.
    NONE(0),
    /// They are kept: another backup may know them.
    KEPT(1),
    /// An administrator has said that they may be deleted.
    MAY_GO(2);

    private final int number;

    Older(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if it has no such number
    public static Older ofNumber(int number) {
      for (Older older : values()) {
        if (older.number == number) {
          return older;
        }
      }
      throw new IllegalArgumentException("fate of older chunks " + number);
    }
  }

  /// A cluster that was never restored.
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
