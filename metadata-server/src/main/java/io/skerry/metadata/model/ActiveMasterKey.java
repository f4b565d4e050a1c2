package io.skerry.metadata.model;

/// Which master key wraps everything in group 0. Absent until the first rotation.
///
/// @param version counts the rotations; the first key has version 1
/// @param name of the key, as the key store has it
public record ActiveMasterKey(int version, String name, long sinceMillis) implements Row {
  /// Of a cluster whose master key was never changed.
  public static final int FIRST = 1;

  public static RowKey<ActiveMasterKey> only() {
    return new RowKey<>(Table.MASTER_KEY, new byte[0]);
  }

  @Override
  public RowKey<ActiveMasterKey> key() {
    return only();
  }
}
