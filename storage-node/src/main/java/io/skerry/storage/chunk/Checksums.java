package io.skerry.storage.chunk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Computes the CRC-32C checksums of encrypted data.
public final class Checksums {
  private Checksums() {}

  /// Returns the checksum of the remaining bytes without changing the buffer's position.
  public static int of(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
