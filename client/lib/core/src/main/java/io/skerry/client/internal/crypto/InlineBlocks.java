package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.BlockLayout;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The concatenated encrypted blocks of an inline chunk, which the metadata service stores and
/// returns on open. Only single-block chunks may be compressed.
public final class InlineBlocks {
  private final byte[] encrypted;

  public InlineBlocks(ByteString encrypted) {
    this.encrypted = encrypted.toByteArray();
  }

  /// Decrypts a range of blocks. Returns empty if any block fails authentication.
  ///
  /// @param chunkLength plaintext length of the whole chunk
  /// @param endBlock end of the block range, exclusive
  public Optional<byte[]> decrypt(
      ChunkCipher cipher, int chunkLength, int blockBytes, int firstBlock, int endBlock)
      throws UnreadableBlockException {
    int from = Math.multiplyExact(firstBlock, blockBytes + BlockLayout.TAG_BYTES);
    int end = (int) Math.min(chunkLength, (long) endBlock * blockBytes);
    PlaintextBlocks plain = new PlaintextBlocks(cipher, new byte[end - firstBlock * blockBytes], 0);
    for (int block = firstBlock; block < endBlock; block++) {
      int bytes = BlockLayout.plainBytes(chunkLength, blockBytes, block);
      int size = chunkLength <= blockBytes ? encrypted.length : bytes + BlockLayout.TAG_BYTES;
      if (from + size > encrypted.length
          || !plain.add(block, ByteBuffer.wrap(encrypted, from, size), bytes)) {
        return Optional.empty();
      }
      from += size;
    }
    return Optional.of(plain.bytes());
  }
}
