package io.skerry.client.internal.layout;

import io.skerry.client.internal.layout.ExtentPage.PlacedExtent;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A run of file bytes that is fetched at once: whole blocks of one chunk, or a hole.
///
/// @param position in the file
/// @param length wanted bytes
/// @param extent empty for a hole
public record FileRange(long position, int length, Optional<PlacedExtent> extent) {
  /// Bytes in flight for one range; frames of about this size keep connections busy.
  public static final int MAX_BYTES = 1 << 20;

  /// The range at this position.
  ///
  /// @param wanted bytes, at least 1
  public static FileRange plan(ExtentPage page, long position, long wanted) {
    int most = (int) Math.min(wanted, MAX_BYTES);
    Optional<PlacedExtent> extent = page.at(position);
    if (extent.isEmpty()) {
      return new FileRange(
          position, (int) Math.min(most, page.holeEnd(position) - position), extent);
    }
    PlacedExtent run = extent.get();
    int inChunk = inChunk(run, position);
    // Ranges after the first begin and end at blocks, so that no block is fetched twice.
    int toMark = MAX_BYTES - inChunk % run.blockBytes();
    long left = Math.min(run.offset() + run.length(), shardEnd(run, position)) - position;
    return new FileRange(position, (int) Math.min(Math.min(most, toMark), left), extent);
  }

  /// The same cut behind the last block that ends within so many bytes, or else behind its first.
  public FileRange blocksWithin(int bytes) {
    if (extent.isEmpty()) {
      return this;
    }
    long blocks = Math.max(1, (skip() + (long) bytes) / run().blockBytes());
    return new FileRange(
        position, (int) Math.min(length, blocks * run().blockBytes() - skip()), extent);
  }

  /// This range and those behind it that one call can fetch with it: of the same extent, from whole
  /// copies, and with no block in common.
  ///
  /// @param most ranges in all
  /// @param limit position in the file that none goes beyond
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

  /// Where the fragment ends, as a position in the file, that has this byte of a chunk; where the
  /// chunk does if it lies in copies.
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

  /// Blocks of the whole chunk.
  public int chunkBlocks() {
    return blocksOf(run());
  }

  /// The fragment that has the range, of a chunk that lies in fragments.
  public int shard() {
    return run().placed().coded().orElseThrow().coding().shardOf(chunkBlocks(), firstBlock());
  }

  /// How the blocks are to be had of storage nodes.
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

  /// Bytes of the first block that lie before the range.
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
