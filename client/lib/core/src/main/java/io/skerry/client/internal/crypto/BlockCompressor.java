package io.skerry.client.internal.crypto;

import io.skerry.proto.types.Compression;

/// Compresses a file's blocks before encryption. After an incompressible block it skips
/// exponentially more blocks, so that already compressed data costs little CPU. Not thread-safe.
public final class BlockCompressor {
  public static final BlockCompressor NONE = new BlockCompressor(Compression.NONE.number());

  /// Smaller blocks are not worth compressing.
  private static final int MIN_BYTES = 512;

  /// A block must shrink by this fraction to justify decompressing it on every read.
  private static final int MIN_SAVING_DIVISOR = 8;

  private static final int MAX_SKIPPED_BLOCKS = 15;

  private final boolean enabled;
  private int backoffBlocks;
  private int blocksToSkip;

  /// @param compression the algorithm's wire value; unknown values disable compression
  public BlockCompressor(int compression) {
    this.enabled = Compression.ofNumber(compression).filter(Compression.ZSTD::equals).isPresent();
  }

  /// Compresses a block if that is worthwhile.
  ///
  /// @param target may be overwritten from `offset` to its end, regardless of the result
  /// @return the compressed length, or 0 if the block should be stored uncompressed
  public int compress(byte[] plain, int from, int count, byte[] target, int offset) {
    if (!enabled || count < MIN_BYTES || !Zstandard.isAvailable()) {
      return 0;
    }
    if (blocksToSkip > 0) {
      blocksToSkip--;
      return 0;
    }
    int bytes = Zstandard.compress(plain, from, count, target, offset);
    if (bytes > 0 && bytes <= count - count / MIN_SAVING_DIVISOR) {
      backoffBlocks = 0;
      return bytes;
    }
    backoffBlocks = Math.min(MAX_SKIPPED_BLOCKS, 2 * backoffBlocks + 1);
    blocksToSkip = backoffBlocks;
    return 0;
  }
}
