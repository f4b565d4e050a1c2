package io.skerry.client.internal.crypto;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;

/// The plaintext of blocks that follow each other, as they are opened and, if their writer has
/// compressed them, decompressed.
public final class PlaintextBlocks {
  private final ChunkCipher cipher;
  private final byte[] bytes;
  private byte[] frame = {};
  private int at;

  /// @param bytes has room for all blocks that will come
  /// @param from where the first one goes
  public PlaintextBlocks(ChunkCipher cipher, byte[] bytes, int from) {
    this.cipher = cipher;
    this.bytes = bytes;
    this.at = from;
  }

  /// Opens the next block. A storage node that lies about its length is found out: ciphertext of
  /// another length is not what was sealed.
  ///
  /// @param plainBytes that the block has, as the metadata service says
  /// @return false when it is not what was sealed
  public boolean add(int block, ByteBuffer encrypted, int plainBytes)
      throws UnreadableBlockException {
    if (!BlockLayout.possible(encrypted.remaining(), plainBytes)) {
      return false;
    }
    boolean compressed = encrypted.remaining() - BlockLayout.TAG_BYTES < plainBytes;
    boolean opened =
        compressed
            ? decompressed(block, encrypted, plainBytes)
            : cipher.open(block, encrypted, bytes, at);
    if (opened) {
      at += plainBytes;
    }
    return opened;
  }

  private boolean decompressed(int block, ByteBuffer encrypted, int plainBytes)
      throws UnreadableBlockException {
    if (frame.length < plainBytes) {
      frame = new byte[plainBytes];
    }
    if (!cipher.openCompressed(block, encrypted, frame)) {
      return false;
    }
    if (!Zstandard.available()) {
      throw new UnreadableBlockException(
          ErrorCode.NOT_SUPPORTED,
          "is stored compressed, and Zstandard's native library cannot be loaded here"
              + " (com.github.luben:zstd-jni has it for most machines, and needs a temporary"
              + " directory from which programs may be run)");
    }
    int frameBytes = encrypted.remaining() - BlockLayout.TAG_BYTES;
    if (!Zstandard.decompress(frame, frameBytes, bytes, at, plainBytes)) {
      throw new UnreadableBlockException(
          ErrorCode.CHECKSUM_MISMATCH,
          "the program that wrote block "
              + block
              + " of a chunk stored something else than "
              + plainBytes
              + " compressed bytes; write the file again");
    }
    return true;
  }

  public byte[] bytes() {
    return bytes;
  }
}
