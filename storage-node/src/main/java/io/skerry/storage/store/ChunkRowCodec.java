package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Encodes a row of the `chunks` column family: version, length, checksum, block size, epoch, write
/// time and location. New fields may only be appended.
final class ChunkRowCodec {
  private static final byte VERSION = 1;
  private static final int BYTES = 1 + 16 + 8 + 16;

  private ChunkRowCodec() {}

  static byte[] encode(StoredChunk stored) {
    ChunkRecord chunk = stored.chunk();
    return ByteBuffer.allocate(BYTES)
        .put(VERSION)
        .putInt(chunk.length())
        .putInt(chunk.checksum())
        .putInt(chunk.blockBytes())
        .putInt(chunk.epoch())
        .putLong(chunk.writtenAtMillis())
        .putLong(stored.location().segment())
        .putInt(stored.location().offset())
        .putInt(stored.location().bytes())
        .array();
  }

  /// Decodes a row, or returns empty if it is corrupt. Such a chunk is unreadable and counts as
  /// missing.
  static Optional<StoredChunk> tryDecode(byte[] rowKey, byte[] row) {
    try {
      return Optional.of(decode(ChunkKeys.of(rowKey), row));
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  /// @throws IllegalArgumentException if the row is truncated or has an unknown version
  static StoredChunk decode(ChunkKey key, byte[] row) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(row);
      byte version = bytes.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("unknown row version " + version + " of " + key);
      }
      int length = bytes.getInt();
      int checksum = bytes.getInt();
      int blockBytes = bytes.getInt();
      int epoch = bytes.getInt();
      long writtenAtMillis = bytes.getLong();
      return new StoredChunk(
          new ChunkRecord(key, length, checksum, blockBytes, epoch, writtenAtMillis),
          new Location(bytes.getLong(), bytes.getInt(), bytes.getInt()));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("row of " + key + " is truncated", e);
    }
  }
}
