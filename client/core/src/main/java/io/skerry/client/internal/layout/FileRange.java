package io.skerry.client.internal.layout;

import io.skerry.client.internal.layout.ExtentPage.PlacedExtent;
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
public record FileRange(long position, int length, Optional<PlacedExtent> extent) {
  /// Maximum range length; large enough to keep a connection busy.
  public static final int MAX_BYTES = 1 << 20;

  /// Returns the range to fetch at a position.
  ///
  /// @param requested maximum length in bytes, at least 1
  public static FileRange plan(ExtentPage page, long position, long wanted) {
    int most = (int) Math.min(wanted, MAX_BYTES);
    Optional<PlacedExtent> extent = page.at(position);
    if (extent.isEmpty()) {
      return new FileRange(
          position, (int) Math.min(most, page.holeEnd(position) - position), extent);
    }
    PlacedExtent run = extent.get();
    int inChunk = inChunk(run, position);
    // Align subsequent ranges to blocks, so that no block is fetched twice.
    int toMark = MAX_BYTES - inChunk % run.blockBytes();
    long left = Math.min(run.offset() + run.length(), shardEnd(run, position)) - position;
    return new FileRange(position, (int) Math.min(Math.min(most, toMark), left), extent);
  }

  /// Shortens this range to the last block boundary within `bytes`, keeping at least one block.
  public FileRange blocksWithin(int bytes) {
    if (extent.isEmpty()) {
      return this;
    }
    long blocks = Math.max(1, (skip() + (long) bytes) / run().blockBytes());
    return new FileRange(
        position, (int) Math.min(length, blocks * run().blockBytes() - skip()), extent);
  }

  /// Returns this range and the following ones that a single request can fetch. They must be in the
  /// same extent of a replicated chunk and share no block.
  ///
  /// @param max maximum number of ranges
  /// @param limit file offset at which to stop
  public List<FileRange> withFollowing(int most, long limit) {
    List<FileRange> ranges = new ArrayList<>(List.of(this));
    if (extent.isEmpty()
        || run().placed().inline().isPresent()
        || run().placed().coded().isPresent()) {
      return ranges;
    }
    long end = Math.min(limit, run().offset() + run().length());
    long at = position + length;
    while (ranges.size() < most && at < end && inChunk(run(), at) % run().blockBytes() == 0) {
      int bytes = (int) Math.min(MAX_BYTES, end - at);
      ranges.add(new FileRange(at, bytes, extent));
      at += bytes;
    }
    return ranges;
  }

  private static int inChunk(PlacedExtent run, long position) {
    return run.chunkOffset() + (int) (position - run.offset());
  }

  /// Returns the file offset at which the shard containing `position` ends, or the chunk if it is
  /// replicated.
  static long shardEnd(PlacedExtent run, long position) {
    int blocks = blocksOf(run);
    int end =
        run.placed()
            .coded()
            .map(ShardLocations::coding)
            .map(
                coding -> {
                  int shard = coding.shardOf(blocks, inChunk(run, position) / run.blockBytes());
                  return coding.firstBlock(blocks, shard + 1);
                })
            .orElse(blocks);
    return run.offset() - run.chunkOffset() + (long) end * run.blockBytes();
  }

  private static int blocksOf(PlacedExtent run) {
    return BlockLayout.blocks(run.chunkLength(), run.blockBytes());
  }

  /// Returns the number of blocks in the whole chunk.
  public int chunkBlocks() {
    return blocksOf(run());
  }

  /// Returns the index of the shard that contains this range. The chunk must be erasure-coded.
  public int shard() {
    return run().placed().coded().orElseThrow().coding().shardOf(chunkBlocks(), firstBlock());
  }

  /// Returns the storage node request for this range.
  public BlockRequest request() {
    PlacedExtent run = run();
    if (run.placed().coded().isEmpty()) {
      return new BlockRequest(run.placed().members(), firstBlock(), blocks(), run.blockBytes());
    }
    ShardLocations places = run.placed().coded().get();
    return new BlockRequest(
        places.shards().get(shard()).members(),
        firstBlock() - places.coding().firstBlock(chunkBlocks(), shard()),
        blocks(),
        ErasureScheme.shardBlockBytes(run.blockBytes()));
  }

  public int firstBlock() {
    return start() / run().blockBytes();
  }

  public int blocks() {
    return (start() + length - 1) / run().blockBytes() - firstBlock() + 1;
  }

  /// Returns the number of bytes in the first block that precede the range.
  public int skip() {
    return start() % run().blockBytes();
  }

  public PlacedExtent run() {
    return extent.orElseThrow();
  }

  private int start() {
    return inChunk(run(), position);
  }
}
