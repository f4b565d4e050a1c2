package io.skerry.storage.store;

import java.nio.ByteBuffer;

/// The layout of a segment: an uncompressed RocksDB block-based table with one entry per data
/// block. An empty entry, the separator, starts the file and follows each chunk.

final class SegmentFormat {
  static final int KEY_BYTES = 8 + 4 + 4;

  /// An entry starts with the lengths of the shared and unshared parts of its key.
  static final int KEY_LENGTH_BYTES = 2;

  /// RocksDB appends a sequence number and a type to each key.
  static final int INTERNAL_KEY_BYTES = KEY_BYTES + 8;

  /// One restart point, their count, the compression type and a checksum.
  static final int TRAILER_BYTES = 4 + 4 + 1 + 4;

  static final int SEPARATOR_BYTES = entryBytes(0);

  private SegmentFormat() {}

  /// @param offset the chunk's position in the file
  static byte[] key(long segment, int offset, int block) {
    return ByteBuffer.allocate(KEY_BYTES).putLong(segment).putInt(offset).putInt(block).array();
  }

  /// Returns the space that an entry with a value of this size occupies in the file.
  static int entryBytes(int valueBytes) {
    int varintBytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(valueBytes | 1), 7);
    return KEY_LENGTH_BYTES + varintBytes + INTERNAL_KEY_BYTES + valueBytes + TRAILER_BYTES;
  }
}
