package io.skerry.storage.store;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.nio.ByteBuffer;

/// Encodes the keys of the chunk index, big-endian: placement group and chunk ID.
final class ChunkKeys {
  static final int ROW_BYTES = 4 + ChunkId.BYTES;

  private ChunkKeys() {}

  static byte[] row(ChunkKey key) {
    return ByteBuffer.allocate(ROW_BYTES)
        .putInt(key.pg())
        .putLong(key.chunk().high())
        .putLong(key.chunk().low())
        .array();
  }

  /// Decodes the key of a chunk row.
  static ChunkKey of(byte[] row) {
    ByteBuffer bytes = ByteBuffer.wrap(row);
    return new ChunkKey(bytes.getInt(), new ChunkId(bytes.getLong(), bytes.getLong()));
  }
}
