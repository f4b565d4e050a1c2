package io.skerry.metadata.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;

/// Compresses the parts of a backup before they are encrypted. Every backup contains all metadata,
/// so with small files it would otherwise outweigh the changed data.
final class PartCompression {
  private static final int BUFFER_BYTES = 64 << 10;

  private PartCompression() {}

  static byte[] compress(byte[] part) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(part);
      deflater.finish();
      while (!deflater.finished()) {
        compressed.write(buffer, 0, deflater.deflate(buffer));
      }
    }
    return compressed.toByteArray();
  }

  /// @param compressed an authenticated part
  static byte[] expand(byte[] compressed) throws IOException {
    try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      return in.readAllBytes();
    }
  }
}
