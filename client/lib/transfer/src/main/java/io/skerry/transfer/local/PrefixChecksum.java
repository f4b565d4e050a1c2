package io.skerry.transfer.local;

import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import java.io.IOException;
import java.util.zip.CRC32C;

/// A checksum of the complete blocks at the start of a file. Blocks of zeros contribute nothing, so
/// the value does not depend on where holes are, and large holes cost no time.
final class PrefixChecksum {
  private static final int BLOCK_BYTES = 1 << 20;
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];
  private static final long ZERO_BLOCK = crcOfZeros();

  private final CRC32C block = new CRC32C();
  private long position;
  private long value;

  private static long crcOfZeros() {
    CRC32C crc = new CRC32C();
    crc.update(ZEROS);
    return crc.getValue();
  }

  /// Reads the first `length` bytes of a file, which counts as padded with zeros.
  static PrefixChecksum of(Entry file, long length) throws IOException {
    PrefixChecksum checksum = new PrefixChecksum();
    byte[] buffer = new byte[BLOCK_BYTES];
    try (Content content = file.open()) {
      int count;
      do {
        checksum.skip(Math.min(length, content.nextData(checksum.position)) - checksum.position);
        count =
            content.read(
                checksum.position, buffer, (int) Math.min(BLOCK_BYTES, length - checksum.position));
        checksum.update(buffer, count);
      } while (count > 0);
    }
    checksum.skip(length - checksum.position);
    return checksum;
  }

  void update(byte[] data, int length) {
    for (int offset = 0; offset < length; ) {
      int count = (int) Math.min(length - offset, BLOCK_BYTES - position % BLOCK_BYTES);
      block.update(data, offset, count);
      offset += count;
      position += count;
      if (position % BLOCK_BYTES == 0) {
        value += (block.getValue() ^ ZERO_BLOCK) * (position / BLOCK_BYTES);
        block.reset();
      }
    }
  }

  void skip(long length) {
    long end = position + length;
    update(ZEROS, (int) Math.min(length, BLOCK_BYTES - position % BLOCK_BYTES));
    position = Math.max(position, end - end % BLOCK_BYTES);
    update(ZEROS, (int) (end - position));
  }

  /// Returns the number of bytes that [#value] covers.
  long length() {
    return position - position % BLOCK_BYTES;
  }

  String value() {
    return Long.toHexString(value);
  }
}
