package io.skerry.client.internal.crypto;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;

/// Decrypts consecutive blocks into an array, decompressing them if necessary.
public final class PlaintextBlocks {
  private final ChunkCipher cipher;
  private final byte[] bytes;
  private byte[] frame = {};
  private int position;

  /// @param bytes the destination, large enough for all blocks
  /// @param from offset of the first block in `bytes`
  public PlaintextBlocks(ChunkCipher cipher, byte[] bytes, int from) {
    this.cipher = cipher;
    this.bytes = bytes;
    this.position = from;
  }

  /// Decrypts the next block. A wrong length from a storage node also fails authentication.
  ///
  /// @param plainBytes the block's plaintext length according to the metadata
  /// @return false if authentication fails
  public boolean add(int block, ByteBuffer encrypted, int plainBytes)
      throws UnreadableBlockException {
    if (!BlockLayout.isValidEncryptedLength(encrypted.remaining(), plainBytes)) {
      return false;
    }
    boolean compressed = encrypted.remaining() - BlockLayout.TAG_BYTES < plainBytes;
    boolean decrypted =
        compressed
            ? decryptAndDecompress(block, encrypted, plainBytes)
            : cipher.decrypt(block, encrypted, bytes, position);
    if (decrypted) {
      position += plainBytes;
    }
    return decrypted;
  }

  private boolean decryptAndDecompress(int block, ByteBuffer encrypted, int plainBytes)
      throws UnreadableBlockException {
    if (frame.length < plainBytes) {
      frame = new byte[plainBytes];
    }
    if (!cipher.decryptCompressed(block, encrypted, frame)) {
      return false;
    }
    if (!Zstandard.isAvailable()) {
      throw new UnreadableBlockException(
          ErrorCode.NOT_SUPPORTED,
          "the data is compressed, but the Zstandard native library cannot be loaded"
              + " (com.github.luben:zstd-jni must support this platform, and the temporary"
              + " directory must not be mounted noexec)");
    }
    int frameBytes = encrypted.remaining() - BlockLayout.TAG_BYTES;
    if (!Zstandard.decompress(frame, frameBytes, bytes, position, plainBytes)) {
      throw new UnreadableBlockException(
          ErrorCode.CHECKSUM_MISMATCH,
          "block "
              + block
              + " of a chunk does not decompress to "
              + plainBytes
              + " bytes because its writer stored invalid data; write the file again");
    }
    return true;
  }

  public byte[] bytes() {
    return bytes;
  }
}
