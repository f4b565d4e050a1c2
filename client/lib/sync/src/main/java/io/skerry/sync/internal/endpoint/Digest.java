package io.skerry.sync.internal.endpoint;

import io.skerry.client.spi.Ciphers;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// A 256-bit identifier of content, usually a SHA-256 hash, as four big-endian words.
public record Digest(long first, long second, long third, long fourth) {
  /// The length of [#toBytes].
  public static final int BYTES = 32;

  /// Returns the SHA-256 hash of `bytes`.
  public static Digest of(byte[] bytes) {
    return read(ByteBuffer.wrap(Ciphers.sha256(bytes.length).digest(bytes)));
  }

  /// Consumes [#BYTES] bytes of a buffer.
  public static Digest read(ByteBuffer buffer) {
    return new Digest(buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getLong());
  }

  /// Returns the encoding that [#read] accepts.
  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES)
        .putLong(first)
        .putLong(second)
        .putLong(third)
        .putLong(fourth)
        .array();
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(toBytes());
  }
}
