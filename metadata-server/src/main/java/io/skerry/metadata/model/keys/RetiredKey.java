package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.Arrays;

/// A previous version of a namespace key. The root group stores it until all file keys are
/// rewrapped. The row of a destroyed key remains, so that readers do not wait for it to appear.
///
/// @param wrapped the key, wrapped by the master key; empty if destroyed
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
public record RetiredKey(int namespace, int version, byte[] wrapped) implements Row {
  public static RowKey<RetiredKey> key(int namespace, int version) {
    return new KeyBytes().int32(namespace).int32(version).key(Table.RETIRED_KEY);
  }

  public static RowRange<RetiredKey> all() {
    return RowRange.all(Table.RETIRED_KEY);
  }

  /// Returns the range of a namespace's retired keys, oldest first.
  public static RowRange<RetiredKey> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.RETIRED_KEY);
  }

  public boolean isDestroyed() {
    return wrapped.length == 0;
  }

  @Override
  public RowKey<RetiredKey> key() {
    return key(namespace, version);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RetiredKey k
        && namespace == k.namespace
        && version == k.version
        && Arrays.equals(wrapped, k.wrapped);
  }

  @Override
  public int hashCode() {
    return 31 * namespace + version;
  }

  @Override
  public String toString() {
    return "RetiredKey["
        + namespace
        + ", version "
        + version
        + (isDestroyed() ? ", destroyed]" : "]");
  }
}
