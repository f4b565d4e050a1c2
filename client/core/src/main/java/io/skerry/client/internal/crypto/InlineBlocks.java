package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.BlockLayout;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The sealed blocks of a chunk that the metadata service keeps itself, one behind the other. Who
/// opens a file gets them with the answer. Only one that is alone may have been compressed.
public final class InlineBlocks {
  private final byte[] encrypted;

  public InlineBlocks(ByteString encrypted) {
    this.encrypted = encrypted.toByteArray();
  }

  /// The plaintext of some blocks; empty when a single one is not what was sealed.
  ///
  /// @param chunkLength bytes of plaintext of the whole chunk
  /// @param last the first block that is not wanted
  public Optional<byte[]> open(
      ChunkCipher cipher, int chunkLength, int blockBytes, int first, int last)
      throws UnreadableBlockException {
    int from = Math.multiplyExact(first, blockBytes + BlockLayout.TAG_BYTES);
    int end = (int) Math.min(chunkLength, (long) last * blockBytes);
    PlaintextBlocks plain = new PlaintextBlocks(cipher, new byte[end - first * blockBytes], 0);
    for (int block = first; block < last; block++) {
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
