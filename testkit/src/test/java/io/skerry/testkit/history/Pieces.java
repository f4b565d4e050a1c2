package io.skerry.testkit.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/// Bytes that say what they are: their length, a checksum of the rest, a number, and noise.
final class Pieces {
  /// Stands for bytes that are no whole piece. Nobody writes it, so no order explains it.
  static final long TORN = -1;

  static final int MIN_BYTES = 16;
  private static final int CHECKSUM_AT = 4;
  private static final int NUMBER_AT = 8;

  private Pieces() {}

  static byte[] of(long number, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(number).nextBytes(bytes);
    ByteBuffer piece = ByteBuffer.wrap(bytes).putInt(0, length).putLong(NUMBER_AT, number);
    piece.putInt(CHECKSUM_AT, checksum(piece, length));
    return bytes;
  }

  /// The numbers of the pieces that a content consists of, as far as they are whole.
  static List<Long> in(byte[] content) {
    List<Long> numbers = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(content);
    while (rest.hasRemaining()) {
      int length = rest.remaining() < MIN_BYTES ? 0 : rest.getInt(0);
      if (length < MIN_BYTES
          || length > rest.remaining()
          || rest.getInt(CHECKSUM_AT) != checksum(rest, length)) {
        numbers.add(TORN);
        break;
      }
      numbers.add(rest.getLong(NUMBER_AT));
      rest = rest.slice(length, rest.remaining() - length);
    }
    return numbers;
  }

  private static int checksum(ByteBuffer piece, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(piece.slice(NUMBER_AT, length - NUMBER_AT));
    return (int) checksum.getValue();
  }
}
