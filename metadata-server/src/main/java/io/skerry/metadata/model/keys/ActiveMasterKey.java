package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;

/// Identifies the master key that wraps the root group's secrets. Absent until the first rotation.
///
/// @param version starts at 1 and increases with each rotation
/// @param name the key's name in the key store
public record ActiveMasterKey(int version, String name, long sinceMillis) implements Row {
  /// The version of a master key that has never been rotated.
  public static final int INITIAL_VERSION = 1;

  public static RowKey<ActiveMasterKey> singletonKey() {
    return new RowKey<>(Table.MASTER_KEY, new byte[0]);
  }

  @Override
  public RowKey<ActiveMasterKey> key() {
    return singletonKey();
  }
}
