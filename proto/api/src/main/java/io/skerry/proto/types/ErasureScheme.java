package io.skerry.proto.types;

import java.util.Optional;

/// Defines how a chunk is erasure-coded. Its encrypted blocks are split, in order, into `data`
/// shards of nearly equal length, from which `parity` more shards are computed. Each shard is
/// stored as a separate chunk. The blocks at the same index in all shards form a {@link StripeRow}.
/// Immutable.
///
/// @param data number of shards needed to read the chunk; at least 2
/// @param parity number of shard losses tolerated; at least 1
public record ErasureScheme(int data, int parity) {
  /// Smaller chunks stay replicated, because the extra metadata would outweigh the savings.
  public static final int MIN_CHUNK_BYTES = 1 << 20;

  private static final String PREFIX = "rs-";

  /// Maximum of `data + parity`.
  public static final int MAX_SHARDS = 32;

  public ErasureScheme {
    if (data < 2 || parity < 1 || data + parity > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "invalid erasure scheme: %d data and %d parity shards".formatted(data, parity));
    }
  }

  /// Parses a scheme such as `rs-4-2`. Returns empty if the text is malformed or out of range.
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

  /// Returns the total number of shards.
  public int shards() {
    return data + parity;
  }

  /// Returns whether a chunk is large enough to encode, with at least one block per data shard, and
  /// whether the shard block size is within the limit.
  public boolean canEncode(int chunkBytes, int blockBytes) {
    return chunkBytes >= MIN_CHUNK_BYTES
        && BlockLayout.blocks(chunkBytes, blockBytes) >= data
        && shardBlockBytes(blockBytes) <= BlockLayout.MAX_BLOCK_BYTES;
  }

  /// Returns the index of the first chunk block in a data shard. For `shard == data`, returns
  /// `blocks`, the chunk's block count.
  public int firstBlock(int blocks, int shard) {
    return shard * (blocks / data) + Math.min(shard, blocks % data);
  }

  /// Returns the number of blocks in a shard. Parity shards are as long as the longest data shard.
  public int blocksIn(int blocks, int shard) {
    return shard < data
        ? firstBlock(blocks, shard + 1) - firstBlock(blocks, shard)
        : firstBlock(blocks, 1);
  }

  /// Returns the index of the data shard that contains a chunk block.
  public int shardOf(int blocks, int block) {
    int longShards = blocks % data;
    int blocksPerShard = blocks / data;
    int blocksInLongShards = longShards * (blocksPerShard + 1);
    return block < blocksInLongShards
        ? block / (blocksPerShard + 1)
        : longShards + (block - blocksInLongShards) / blocksPerShard;
  }

  /// Returns the nominal block size declared to storage nodes for shards. It includes the length
  /// prefix that parity blocks encode.
  public static int shardBlockBytes(int blockBytes) {
    return blockBytes + StripeRow.LENGTH_BYTES;
  }

  /// Returns the nominal plaintext length of a shard, as declared to storage nodes.
  public int shardBytes(int blocks, int blockBytes, int shard) {
    return blocksIn(blocks, shard) * shardBlockBytes(blockBytes);
  }

  @Override
  public String toString() {
    return PREFIX + data + "-" + parity;
  }
}
