package io.skerry.metadata.model;

import java.util.Arrays;

/// A former version of a namespace's key. Group 0 keeps it until every file key is wrapped anew; of
/// a destroyed one the row stays, so that nobody waits for it.
///
/// @param version of the namespace's key that this is
/// @param wrapped by the master key; empty: destroyed
@SuppressWarnings("ArrayRecordComponent") // handed over, not changed; compared by content
public record RetiredKey(int namespace, int version, byte[] wrapped) implements Row {
  public static RowKey<RetiredKey> key(int namespace, int version) {
    return new RowKey<>(Table.FORMER_KEY, new KeyBytes().int32(namespace).int32(version).done());
  }

  public static RowRange<RetiredKey> all() {
    return RowRange.all(Table.FORMER_KEY, new byte[0]);
  }

  /// Oldest first.
  public static RowRange<RetiredKey> of(int namespace) {
    return RowRange.all(Table.FORMER_KEY, new KeyBytes().int32(namespace).done());
  }

  public boolean destroyed() {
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
    return "FormerKey[" + namespace + ", version " + version + (destroyed() ? ", destroyed]" : "]");
  }
}
