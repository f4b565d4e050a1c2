package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// How a chunk's bytes are cut and sealed: blocks of equal plaintext length, the last one shorter,
/// each with a 16-byte AES-GCM tag behind its ciphertext. A block whose ciphertext is shorter than
/// its plaintext was compressed.
public final class BlockLayout {
  public static final int TAG_BYTES = 16;
  public static final int BLOCK_BYTES_DEFAULT = 64 * 1024;
  public static final int MAX_CHUNK_BYTES = 64 * 1024 * 1024;
  public static final int MIN_BLOCK_BYTES = 4 * 1024;
  public static final int MAX_BLOCK_BYTES = 1024 * 1024;

  private static final byte FORMAT = 1;
  private static final byte FORMAT_COMPRESSED = 2;

  private BlockLayout() {}

  /// Blocks of a chunk of this plaintext length; an empty chunk has none.
  public static int blocks(int length, int blockBytes) {
    return (int) (((long) length + blockBytes - 1) / blockBytes);
  }

  /// Plaintext bytes of one block.
  public static int plainBytes(int length, int blockBytes, int block) {
    return (int) Math.min(blockBytes, length - (long) block * blockBytes);
  }

  /// Whether a block of this plaintext length can have so many sealed bytes.
  public static boolean possible(int encryptedBytes, int plainBytes) {
    return encryptedBytes > TAG_BYTES && encryptedBytes - TAG_BYTES <= plainBytes;
  }

  /// Bytes of all blocks of a chunk of this plaintext length, sealed but not compressed.
  public static long encryptedBytes(int length, int blockBytes) {
    return length + (long) blocks(length, blockBytes) * TAG_BYTES;
  }

  /// CRC-32C, by which sealed blocks are checked everywhere.
  public static int checksum(byte[] encrypted) {
    CRC32C crc = new CRC32C();
    crc.update(encrypted);
    return (int) crc.getValue();
  }

  /// Format byte and chunk id: what a chunk key is derived from.
  public static byte[] chunkContext(ChunkId chunk) {
    return ByteBuffer.allocate(1 + ChunkId.BYTES)
        .put(FORMAT)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .array();
  }

  /// Associated data of one block: format, chunk id, block number.
  public static byte[] associatedData(ChunkId chunk, int block) {
    return associatedData(FORMAT, chunk, block);
  }

  /// The same of a block that was compressed before it was sealed.
  public static byte[] associatedDataOfCompressed(ChunkId chunk, int block) {
    return associatedData(FORMAT_COMPRESSED, chunk, block);
  }

  private static byte[] associatedData(byte format, ChunkId chunk, int block) {
    return ByteBuffer.allocate(1 + ChunkId.BYTES + 4)
        .put(format)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .putInt(block)
        .array();
  }

  /// The 12-byte nonce of one block: its number. Every chunk has its own key, so none repeats.
  public static byte[] nonce(int block) {
    return ByteBuffer.allocate(12).putInt(8, block).array();
  }
}
