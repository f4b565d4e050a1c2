package io.skerry.client.internal.crypto;

import io.skerry.proto.types.Compression;

/// Makes the blocks of one file smaller before they are sealed, where that pays. After a block that
/// did not shrink it lets some pass, more each time: films and archives cost next to nothing.
public final class BlockCompressor {
  public static final BlockCompressor NONE = new BlockCompressor(Compression.NONE.number());

  /// Of a file of a few lines there is nothing to save.
  private static final int MIN_BYTES = 512;

  /// What a block must save, as a part of its bytes: reading it costs more ever after.
  private static final int MIN_SAVED_PART = 8;

  private static final int MAX_PAUSE = 15;

  private final boolean wanted;
  private int pause;
  private int untried;

  /// @param compression as the metadata service names it; what this version does not know is none
  public BlockCompressor(int compression) {
    this.wanted = Compression.ofNumber(compression).filter(Compression.ZSTD::equals).isPresent();
  }

  /// Writes a smaller form of a block.
  ///
  /// @param target may be written to from the offset to its end, whatever comes of it
  /// @return bytes of that form; 0 when the block shall stay as it is
  public int compress(byte[] plain, int from, int count, byte[] target, int offset) {
    if (!wanted || count < MIN_BYTES || !Zstandard.available()) {
      return 0;
    }
    if (untried > 0) {
      untried--;
      return 0;
    }
    int bytes = Zstandard.compress(plain, from, count, target, offset);
    if (bytes > 0 && bytes <= count - count / MIN_SAVED_PART) {
      pause = 0;
      return bytes;
    }
    pause = Math.min(MAX_PAUSE, 2 * pause + 1);
    untried = pause;
    return 0;
  }
}
