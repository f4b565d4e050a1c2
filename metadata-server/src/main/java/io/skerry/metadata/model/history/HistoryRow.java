package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.Arrays;
import java.util.Optional;

/// The value of a row before its first change after a restore point. At generation `g`, a key has
/// the value of its first history row at or after `g`, or else its live value.
///
/// History rows sort like their original keys, then by generation. A zero byte ends the original
/// key, which preserves the order because names contain no zero bytes.
///
/// @param original a key in a table that has history
/// @param value empty if the row did not exist
public record HistoryRow(RowKey<?> original, long generation, Optional<Row> value) implements Row {
  /// Returns the namespace of a key in a table that has history.
  public static int namespaceOf(RowKey<?> original) {
    return namespaceOf(original.bytes());
  }

  /// Like [#namespaceOf(RowKey)], for the bytes of a key or of a prefix.
  public static int namespaceOf(byte[] original) {
    return (int) KeyBytes.read(original, 0, Integer.BYTES);
  }

  /// Returns the inode that owns a key in a table that has history; for a dentry, the directory.
  public static long inodeOf(RowKey<?> original) {
    return inodeOf(original.bytes());
  }

  /// Like [#inodeOf(RowKey)], for the bytes of a key or of a prefix that includes the inode.
  public static long inodeOf(byte[] original) {
    return KeyBytes.read(original, Integer.BYTES, Long.BYTES);
  }

  /// Returns a copy of such a key or prefix for another inode.
  public static byte[] withInode(byte[] original, long inode) {
    byte[] changed = original.clone();
    System.arraycopy(new KeyBytes().int64(inode).build(), 0, changed, Integer.BYTES, Long.BYTES);
    return changed;
  }

  public static RowKey<HistoryRow> key(RowKey<?> original, long generation) {
    return prefix(original.table(), original.bytes()).int8(0).int64(generation).key(Table.HISTORY);
  }

  /// Returns the range of a key's history rows at or after a generation, oldest first.
  public static RowRange<HistoryRow> from(RowKey<?> original, long generation) {
    byte[] from = key(original, generation).bytes();
    return new RowRange<>(Table.HISTORY, Arrays.copyOf(from, from.length - Long.BYTES), from);
  }

  /// Returns a range with the history rows of all keys in `originals`. It may start with those of
  /// the key just before.
  public static RowRange<HistoryRow> of(RowRange<?> originals) {
    return new RowRange<>(
        Table.HISTORY,
        prefix(originals.table(), originals.prefix()).build(),
        prefix(originals.table(), originals.from()).build());
  }

  private static KeyBytes prefix(Table table, byte[] original) {
    return new KeyBytes(original.length + 2 + Long.BYTES).int8(table.number()).raw(original);
  }

  @Override
  public RowKey<HistoryRow> key() {
    return key(original, generation);
  }

  public int namespace() {
    return namespaceOf(original);
  }

  public HistoryIndex indexRow() {
    return new HistoryIndex(original, generation);
  }
}
