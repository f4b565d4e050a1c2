package io.skerry.proto.types;

import java.util.Optional;

/// How a chunk is cut into fragments so that it outlives the loss of some: its sealed blocks, in
/// order, lie in `data` fragments that are about equally long, and `parity` more hold sums of them.
/// Each fragment is stored as a chunk of its own. A block at the same place of every fragment
/// belongs to one row of the code ({@link StripeRow}).
///
/// @param data fragments that suffice to read the chunk
/// @param parity fragments that may be lost
public record ErasureScheme(int data, int parity) {
  /// A chunk with fewer bytes stays in copies: its rows would cost more than they save.
  public static final int MIN_CHUNK_BYTES = 1 << 20;

  private static final String PREFIX = "rs-";

  /// Fragments that a chunk has at most.
  public static final int MAX_SHARDS = 32;

  public ErasureScheme {
    if (data < 2 || parity < 1 || data + parity > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "no coding has %d fragments of data and %d of parity".formatted(data, parity));
    }
  }

  /// What people write, `rs-4-2` for example.
  public static Optional<ErasureScheme> parse(String text) {
    String[] parts = text.split("-", -1);
    try {
      return parts.length == 3 && text.startsWith(PREFIX)
          ? Optional.of(new ErasureScheme(Integer.parseInt(parts[1]), Integer.parseInt(parts[2])))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// All fragments of a chunk.
  public int shards() {
    return data + parity;
  }

  /// Whether a chunk can be cut like this: every fragment gets a block.
  public boolean suits(int chunkBytes, int blockBytes) {
    return chunkBytes >= MIN_CHUNK_BYTES
        && BlockLayout.blocks(chunkBytes, blockBytes) >= data
        && shardBlockBytes(blockBytes) <= BlockLayout.MAX_BLOCK_BYTES;
  }

  /// The first block of the chunk that lies in a data fragment; the one behind the last fragment
  /// has the number of all blocks.
  public int firstBlock(int blocks, int shard) {
    return shard * (blocks / data) + Math.min(shard, blocks % data);
  }

  /// Blocks in a fragment. Those of parity are as long as the longest of data.
  public int blocksIn(int blocks, int shard) {
    return shard < data
        ? firstBlock(blocks, shard + 1) - firstBlock(blocks, shard)
        : firstBlock(blocks, 1);
  }

  /// The data fragment that has a block of the chunk.
  public int shardOf(int blocks, int block) {
    int longer = blocks % data;
    int bytes = blocks / data;
    int inLonger = longer * (bytes + 1);
    return block < inLonger ? block / (bytes + 1) : longer + (block - inLonger) / bytes;
  }

  /// Plaintext bytes of a block, as storage nodes are told for fragments: a sum has the lengths of
  /// its blocks, too.
  public static int shardBlockBytes(int blockBytes) {
    return blockBytes + StripeRow.LENGTH_BYTES;
  }

  /// Plaintext bytes of a fragment, as storage nodes are told.
  public int shardBytes(int blocks, int blockBytes, int shard) {
    return blocksIn(blocks, shard) * shardBlockBytes(blockBytes);
  }

  @Override
  public String toString() {
    return PREFIX + data + "-" + parity;
  }
}
