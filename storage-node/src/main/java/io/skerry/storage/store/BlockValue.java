package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.EncryptedBlock;
import java.nio.ByteBuffer;

/// The value of a block: version, sealed length, CRC-32C of the sealed bytes, sealed bytes.
final class BlockValue {
  static final int HEADER_BYTES = 1 + 4 + 4;
  private static final byte VERSION = 1;

  private BlockValue() {}

  static byte[] encode(EncryptedBlock block) {
    byte[] value = new byte[HEADER_BYTES + block.bytes().remaining()];
    put(ByteBuffer.wrap(value), block);
    return value;
  }

  /// The same into a buffer, which is cleared before and flipped after.
  static ByteBuffer encode(ByteBuffer target, EncryptedBlock block) {
    return put(target.clear(), block).flip();
  }

  private static ByteBuffer put(ByteBuffer target, EncryptedBlock block) {
    return target
        .put(VERSION)
        .putInt(block.bytes().remaining())
        .putInt(block.checksum())
        .put(block.bytes().duplicate());
  }

  /// Reads the header; the buffer stands on the sealed bytes afterwards.
  ///
  /// @return the checksum that was written
  /// @throws IllegalArgumentException if the bytes are no block of this plaintext length
  static int checksum(ByteBuffer value, int plainBytes) {
    int encryptedBytes = value.remaining() - HEADER_BYTES;
    if (!BlockLayout.possible(encryptedBytes, plainBytes)
        || value.get() != VERSION
        || value.getInt() != encryptedBytes) {
      throw new IllegalArgumentException("no sealed block of " + plainBytes + " bytes");
    }
    return value.getInt();
  }
}
