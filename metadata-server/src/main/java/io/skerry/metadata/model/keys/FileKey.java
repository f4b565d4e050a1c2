package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// A file's encryption key, wrapped by a version of the namespace key (AES-KW). The row exists
/// while the file or any chunk references it.
///
/// @param chunks number of committed chunks encrypted with this key
/// @param previous the key that re-encryption replaced while the file was open, and under which its
///   writers may still commit; 0 if none. It counts as used by the file.
public record FileKey(
    int namespace, long id, WrappedKey wrapped, long chunks, boolean usedByFile, long previous)
    implements Row {
  public FileKey(int namespace, long id, WrappedKey wrapped, long chunks, boolean usedByFile) {
    this(namespace, id, wrapped, chunks, usedByFile, 0);
  }

  public static RowKey<FileKey> key(int namespace, long id) {
    return new KeyBytes().int32(namespace).int64(id).key(Table.FILE_KEY);
  }

  @Override
  public RowKey<FileKey> key() {
    return key(namespace, id);
  }

  public static RowRange<FileKey> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.FILE_KEY);
  }

  public FileKey withReferences(long changedChunks, boolean stillUsedByFile) {
    return new FileKey(namespace, id, wrapped, changedChunks, stillUsedByFile, previous);
  }

  public FileKey withWrapped(WrappedKey rewrapped) {
    return new FileKey(namespace, id, rewrapped, chunks, usedByFile, previous);
  }

  public FileKey withPrevious(long changed) {
    return new FileKey(namespace, id, wrapped, chunks, usedByFile, changed);
  }

  @Override
  public String toString() {
    return "FileKey[" + namespace + "/" + id + ", chunks " + chunks + "]";
  }
}
