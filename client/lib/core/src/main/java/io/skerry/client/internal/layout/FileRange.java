package io.skerry.client.internal.layout;

import io.skerry.client.internal.layout.ExtentPage.LocatedExtent;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A file range that is fetched as a unit: blocks of one chunk, or a hole.
///
/// @param position byte offset in the file
/// @param length requested length in bytes
/// @param extent empty for a hole
public record FileRange(long position, int length, Optional<LocatedExtent> extent) {
  /// Maximum range length; large enough to keep a connection busy.
  public static final int MAX_BYTES = 1 << 20;

  /// Returns the range to fetch at a position.
  ///
  /// @param requested maximum length in bytes, at least 1
  public static FileRange plan(ExtentPage page, long position, long requested) {
    int max = (int) Math.min(requested, MAX_BYTES);
    Optional<LocatedExtent> extent = page.extentAt(position);
    if (extent.isEmpty()) {
      return new FileRange(
          position, (int) Math.min(max, page.holeEnd(position) - position), extent);
    }
    LocatedExtent dataExtent = extent.get();
    int chunkOffset = chunkOffset(dataExtent, position);
    // Align subsequent ranges to blocks, so that no block is fetched twice.
    int toBoundary = MAX_BYTES - chunkOffset % dataExtent.blockBytes();
    long remaining =
        Math.min(dataExtent.offset() + dataExtent.length(), shardEnd(dataExtent, position))
            - position;
    return new FileRange(position, (int) Math.min(Math.min(max, toBoundary), remaining), extent);
  }

  /// Shortens this range to the last block boundary within `bytes`, keeping at least one block.
  public FileRange blocksWithin(int bytes) {
    if (extent.isEmpty()) {
      return this;
    }
    long blocks = Math.max(1, (skip() + (long) bytes) / dataExtent().blockBytes());
    return new FileRange(
        position, (int) Math.min(length, blocks * dataExtent().blockBytes() - skip()), extent);
  }

  /// Returns this range and the following ones that a single request can fetch. They must be in the
  /// same extent of a replicated chunk and share no block.
  ///
  /// @param max maximum number of ranges
  /// @param limit file offset at which to stop
  public List<FileRange> withFollowing(int max, long limit) {
    List<FileRange> ranges = new ArrayList<>(List.of(this));
    if (extent.isEmpty()
        || dataExtent().located().inline().isPresent()
        || dataExtent().located().erasureCoded().isPresent()) {
      return ranges;
    }
    long end = Math.min(limit, dataExtent().offset() + dataExtent().length());
    long next = position + length;
    while (ranges.size() < max
        && next < end
        && chunkOffset(dataExtent(), next) % dataExtent().blockBytes() == 0) {
      int bytes = (int) Math.min(MAX_BYTES, end - next);
      ranges.add(new FileRange(next, bytes, extent));
      next += bytes;
    }
    return ranges;
  }

  private static int chunkOffset(LocatedExtent dataExtent, long position) {
    return dataExtent.chunkOffset() + (int) (position - dataExtent.offset());
  }

  /// Returns the file offset at which the shard containing `position` ends, or the chunk if it is
  /// replicated.
  static long shardEnd(LocatedExtent dataExtent, long position) {
    int blocks = blocksOf(dataExtent);
    int end =
        dataExtent
            .located()
            .erasureCoded()
            .map(ShardLocations::scheme)
            .map(scheme -> {
              int shard =
                  scheme.shardOf(
                      blocks, chunkOffset(dataExtent, position) / dataExtent.blockBytes());
              return scheme.firstBlock(blocks, shard + 1);
            })
            .orElse(blocks);
    return dataExtent.offset() - dataExtent.chunkOffset() + (long) end * dataExtent.blockBytes();
  }

  private static int blocksOf(LocatedExtent dataExtent) {
    return BlockLayout.blocks(dataExtent.chunkLength(), dataExtent.blockBytes());
  }

  /// Returns the number of blocks in the whole chunk.
  public int chunkBlocks() {
    return blocksOf(dataExtent());
  }

  /// Returns the index of the shard that contains this range. The chunk must be erasure-coded.
  public int shard() {
    return dataExtent()
        .located()
        .erasureCoded()
        .orElseThrow()
        .scheme()
        .shardOf(chunkBlocks(), firstBlock());
  }

  /// Returns the storage node request for this range.
  public BlockRequest request() {
    LocatedExtent dataExtent = dataExtent();
    if (dataExtent.located().erasureCoded().isEmpty()) {
      return new BlockRequest(
          dataExtent.located().members(), firstBlock(), blocks(), dataExtent.blockBytes());
    }
    ShardLocations locations = dataExtent.located().erasureCoded().get();
    return new BlockRequest(
        locations.shards().get(shard()).members(),
        firstBlock() - locations.scheme().firstBlock(chunkBlocks(), shard()),
        blocks(),
        ErasureScheme.shardBlockBytes(dataExtent.blockBytes()));
  }

  public int firstBlock() {
    return start() / dataExtent().blockBytes();
  }

  public int blocks() {
    return (start() + length - 1) / dataExtent().blockBytes() - firstBlock() + 1;
  }

  /// Returns the number of bytes in the first block that precede the range.
  public int skip() {
    return start() % dataExtent().blockBytes();
  }

  public LocatedExtent dataExtent() {
    return extent.orElseThrow();
  }

  private int start() {
    return chunkOffset(dataExtent(), position);
  }
}
