package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/// Encodes a row of the `chunks` column family: version, flags, length, checksum, block size,
/// epoch, write time and bulk family. New fields may only be appended.
final class ChunkRowCodec {
  private static final byte VERSION = 1;
  private static final int COMPLETE = 1;
  private static final int BULK = 2;
  private static final int BYTES = 2 + 16 + 8 + 4;

  private ChunkRowCodec() {}

  static byte[] encode(ChunkRecord chunk) {
    return ByteBuffer.allocate(BYTES)
        .put(VERSION)
        .put((byte) (COMPLETE | (chunk.isBulk() ? BULK : 0)))
        .putInt(chunk.length())
        .putInt(chunk.checksum())
        .putInt(chunk.blockBytes())
        .putInt(chunk.epoch())
        .putLong(chunk.writtenAtMillis())
        .putInt(chunk.family().orElse(0))
        .array();
  }

  /// Decodes a row, or returns empty if it is corrupt. Such a chunk is unreadable and counts as
  /// missing.
  static Optional<ChunkRecord> tryDecode(byte[] rowKey, byte[] row) {
    try {
      return Optional.of(decode(ChunkKeys.of(rowKey), row));
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  /// @throws IllegalArgumentException if the row is truncated or has an unknown version
  static ChunkRecord decode(ChunkKey key, byte[] row) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(row);
      byte version = bytes.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("unknown row version " + version + " of " + key);
      }
      byte flags = bytes.get();
      int length = bytes.getInt();
      int checksum = bytes.getInt();
      int blockBytes = bytes.getInt();
      int epoch = bytes.getInt();
      long writtenAtMillis = bytes.getLong();
      int number = bytes.getInt();
      OptionalInt family = (flags & BULK) == 0 ? OptionalInt.empty() : OptionalInt.of(number);
      return new ChunkRecord(key, length, checksum, blockBytes, epoch, family, writtenAtMillis);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("row of " + key + " is truncated", e);
    }
  }
}
