package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.EncryptedBlock;
import java.nio.ByteBuffer;

/// Encodes the RocksDB value of a block: version, encrypted length, CRC-32C of the encrypted bytes,
/// and the encrypted bytes.
final class BlockValue {
  static final int HEADER_BYTES = 1 + 4 + 4;
  private static final byte VERSION = 1;

  private BlockValue() {}

  /// Clears `target`, encodes the block into it and flips it.
  static ByteBuffer encode(ByteBuffer target, EncryptedBlock block) {
    return target
        .clear()
        .put(VERSION)
        .putInt(block.bytes().remaining())
        .putInt(block.checksum())
        .put(block.bytes().duplicate())
        .flip();
  }

  /// Reads the header, leaving the buffer positioned at the encrypted bytes.
  ///
  /// @return the stored checksum
  /// @throws IllegalArgumentException if the value is not a valid block of this plaintext length
  static int readHeader(ByteBuffer value, int plainBytes) {
    int encryptedBytes = value.remaining() - HEADER_BYTES;
    if (!BlockLayout.isValidEncryptedLength(encryptedBytes, plainBytes)
        || value.get() != VERSION
        || value.getInt() != encryptedBytes) {
      throw new IllegalArgumentException("invalid value for a block of " + plainBytes + " bytes");
    }
    return value.getInt();
  }
}
