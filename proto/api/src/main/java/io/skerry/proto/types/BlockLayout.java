package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Defines how a chunk is split into blocks and encrypted. All blocks have the same plaintext
/// length, except that the last may be shorter. An encrypted block is its ciphertext followed by a
/// 16-byte AES-GCM tag. A ciphertext shorter than the plaintext indicates compression. Lengths are
/// in bytes. Thread-safe.
public final class BlockLayout {
  public static final int TAG_BYTES = 16;
  public static final int DEFAULT_BLOCK_BYTES = 64 * 1024;
  public static final int MAX_CHUNK_BYTES = 64 * 1024 * 1024;

  /// The smallest chunk for which a storage node may keep a separate file.
  public static final int LARGE_CHUNK_BYTES = 12 * 1024 * 1024;

  public static final int MIN_BLOCK_BYTES = 4 * 1024;
  public static final int MAX_BLOCK_BYTES = 1024 * 1024;

  private static final byte FORMAT = 1;
  private static final byte FORMAT_COMPRESSED = 2;

  private BlockLayout() {}

  /// Returns the number of blocks in a chunk of this plaintext length; 0 for an empty chunk.
  public static int blocks(int length, int blockBytes) {
    return (int) (((long) length + blockBytes - 1) / blockBytes);
  }

  /// Returns the plaintext length of the block with the zero-based index `block`.
  public static int plainBytes(int length, int blockBytes, int block) {
    return (int) Math.min(blockBytes, length - (long) block * blockBytes);
  }

  /// Returns whether an encrypted length, including the tag, is valid for the plaintext length.
  public static boolean isValidEncryptedLength(int encryptedBytes, int plainBytes) {
    return encryptedBytes > TAG_BYTES && encryptedBytes - TAG_BYTES <= plainBytes;
  }

  /// Returns the encrypted size of an uncompressed chunk of this plaintext length.
  public static long encryptedBytes(int length, int blockBytes) {
    return length + (long) blocks(length, blockBytes) * TAG_BYTES;
  }

  /// Returns the CRC-32C of an encrypted block.
  public static int checksum(byte[] encrypted) {
    return checksum(encrypted, 0, encrypted.length);
  }

  /// Like [#checksum(byte[])], for a block within a larger array.
  public static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /// Returns the input for deriving a chunk key: the format byte, the chunk ID and the salt.
  public static byte[] chunkContext(ChunkId chunk, ChunkSalt salt) {
    return ByteBuffer.allocate(1 + ChunkId.BYTES + ChunkSalt.BYTES)
        .put(FORMAT)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .putLong(salt.high())
        .putLong(salt.low())
        .array();
  }

  /// Returns a block's AES-GCM associated data: format, chunk ID and block index.
  public static byte[] associatedData(ChunkId chunk, int block) {
    return associatedData(FORMAT, chunk, block);
  }

  /// Returns the associated data of a block that was compressed before encryption.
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

  /// Returns a block's 12-byte nonce, which is its index. Each chunk has its own key, so a nonce is
  /// never reused with the same key.
  public static byte[] nonce(int block) {
    return ByteBuffer.allocate(12).putInt(8, block).array();
  }
}
