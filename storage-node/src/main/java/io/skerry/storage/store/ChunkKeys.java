package io.skerry.storage.store;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.nio.ByteBuffer;

/// Encodes RocksDB keys, big-endian: placement group, chunk ID and, for blocks, the block number.
final class ChunkKeys {
  static final int ROW_BYTES = 4 + ChunkId.BYTES;
  static final int BLOCK_BYTES = ROW_BYTES + 4;

  private ChunkKeys() {}

  static byte[] row(ChunkKey key) {
    return put(ByteBuffer.allocate(ROW_BYTES), key).array();
  }

  /// Decodes the key of a chunk row.
  static ChunkKey of(byte[] row) {
    ByteBuffer bytes = ByteBuffer.wrap(row);
    return new ChunkKey(bytes.getInt(), new ChunkId(bytes.getLong(), bytes.getLong()));
  }

  static byte[] block(ChunkKey key, int block) {
    return put(ByteBuffer.allocate(BLOCK_BYTES), key).putInt(block).array();
  }

  /// Clears `target`, encodes the block's key into it and flips it.
  static ByteBuffer block(ByteBuffer target, ChunkKey key, int block) {
    return put(target.clear(), key).putInt(block).flip();
  }

  /// Returns an exclusive upper bound for the chunk's block keys.
  static byte[] blockUpperBound(ChunkKey key) {
    return block(key, -1);
  }

  private static ByteBuffer put(ByteBuffer target, ChunkKey key) {
    return target.putInt(key.pg()).putLong(key.chunk().high()).putLong(key.chunk().low());
  }
}
