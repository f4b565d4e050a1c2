package io.skerry.client.internal.read;

/// How far one reader's reads by position have followed each other: who goes through a file in this
/// way is a stream, too.
final class SequentialReadDetector {
  private static final int MAX_SCATTERED_BYTES = 256 << 10;

  private long start;
  private long end;

  /// Takes note of a read.
  ///
  /// @return whether it is short, together with those that it follows
  synchronized boolean scattered(long position, int length) {
    if (position != end) {
      start = position;
    }
    end = position + length;
    return end - start <= MAX_SCATTERED_BYTES;
  }
}
