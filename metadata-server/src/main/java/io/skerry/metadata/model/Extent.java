package io.skerry.metadata.model;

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
    return new RowKey<>(
        Table.EXTENT, new KeyBytes().int32(namespace).int64(inode.value()).int64(offset).build());
  }

  /// Returns the range of a namespace's extents, ordered by inode and offset.
  public static RowRange<Extent> of(int namespace) {
    return RowRange.all(Table.EXTENT, new KeyBytes().int32(namespace).build());
  }

  /// Returns the range of a file's extents, ordered by offset.
  public static RowRange<Extent> of(int namespace, InodeId inode) {
    return RowRange.all(Table.EXTENT, new KeyBytes().int32(namespace).int64(inode.value()).build());
  }

  /// Returns the range of a file's extents that start at or after `offset`.
  public static RowRange<Extent> from(int namespace, InodeId inode, long offset) {
    return new RowRange<>(
        Table.EXTENT,
        new KeyBytes().int32(namespace).int64(inode.value()).build(),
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
}
