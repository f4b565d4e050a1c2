package io.skerry.testkit.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/// Self-verifying test records: a length, a checksum of the remainder, an ID and random padding.
final class ChecksummedRecords {
  /// ID reported for an incomplete or corrupt record. It is never written, so any history that
  /// contains it is not linearizable.
  static final long TORN = -1;

  static final int MIN_BYTES = 16;
  private static final int CHECKSUM_OFFSET = 4;
  private static final int ID_OFFSET = 8;

  private ChecksummedRecords() {}

  static byte[] of(long id, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(id).nextBytes(bytes);
    ByteBuffer buffer = ByteBuffer.wrap(bytes).putInt(0, length).putLong(ID_OFFSET, id);
    buffer.putInt(CHECKSUM_OFFSET, checksum(buffer, length));
    return bytes;
  }

  /// Returns the IDs of the records in `content`, ending with [#TORN] at the first invalid one.
  static List<Long> parseIds(byte[] content) {
    List<Long> ids = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(content);
    while (rest.hasRemaining()) {
      int length = rest.remaining() < MIN_BYTES ? 0 : rest.getInt(0);
      if (length < MIN_BYTES
          || length > rest.remaining()
          || rest.getInt(CHECKSUM_OFFSET) != checksum(rest, length)) {
        ids.add(TORN);
        break;
      }
      ids.add(rest.getLong(ID_OFFSET));
      rest = rest.slice(length, rest.remaining() - length);
    }
    return ids;
  }

  private static int checksum(ByteBuffer buffer, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(buffer.slice(ID_OFFSET, length - ID_OFFSET));
    return (int) checksum.getValue();
  }
}
