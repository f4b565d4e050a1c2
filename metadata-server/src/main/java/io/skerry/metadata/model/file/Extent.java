package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;

/// Maps a byte range of a file to a range of one chunk. A file's extents are sorted and never
/// overlap.
///
/// @param offset byte offset in the file
/// @param chunkOffset byte offset in the chunk's plaintext
public record Extent(
    int namespace, InodeId inode, long offset, ChunkId chunk, int chunkOffset, int length)
    implements Row {

  public static RowKey<Extent> key(int namespace, InodeId inode, long offset) {
    return new KeyBytes().inode(namespace, inode).int64(offset).key(Table.EXTENT);
  }

  /// Returns the range of a namespace's extents, ordered by inode and offset.
  public static RowRange<Extent> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.EXTENT);
  }

  /// Returns the range of a file's extents, ordered by offset.
  public static RowRange<Extent> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.EXTENT);
  }

  /// Returns the range of a file's extents that start at or after `offset`.
  public static RowRange<Extent> from(int namespace, InodeId inode, long offset) {
    return new RowRange<>(
        Table.EXTENT,
        new KeyBytes().inode(namespace, inode).build(),
        key(namespace, inode, offset).bytes());
  }

  @Override
  public RowKey<Extent> key() {
    return key(namespace, inode, offset);
  }

  /// Returns the end offset in the file, exclusive.
  public long end() {
    return offset + length;
  }

  /// Returns the part that maps the file range `[from, to)`, which must lie within this extent.
  public Extent slice(long from, long to) {
    int skipped = (int) (from - offset);
    return new Extent(namespace, inode, from, chunk, chunkOffset + skipped, (int) (to - from));
  }

  /// Returns a copy for another file and offset.
  public Extent movedTo(Inode file, long newOffset) {
    return new Extent(file.namespace(), file.id(), newOffset, chunk, chunkOffset, length);
  }
}
