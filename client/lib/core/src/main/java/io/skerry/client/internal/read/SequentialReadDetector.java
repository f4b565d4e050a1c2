package io.skerry.client.internal.read;

/// Detects positional reads that form a sequential scan, so that they bypass the block cache as
/// streams do.
final class SequentialReadDetector {
  private static final int MAX_RANDOM_BYTES = 256 << 10;

  private long start;
  private long end;

  /// Records a read.
  ///
  /// @return whether it counts as random: the contiguous run that it ends is still short
  synchronized boolean recordAndCheckRandom(long position, int length) {
    if (position != end) {
      start = position;
    }
    end = position + length;
    return end - start <= MAX_RANDOM_BYTES;
  }
}
