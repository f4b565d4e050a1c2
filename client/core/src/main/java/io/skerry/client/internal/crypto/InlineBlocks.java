package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.SealedLayout;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The sealed blocks of a chunk that the metadata service keeps itself, one behind the other. Who
/// opens a file gets them with the answer. Only one that is alone may have been compressed.
public final class InlineBlocks {
  private final byte[] sealed;

  public InlineBlocks(ByteString sealed) {
    this.sealed = sealed.toByteArray();
  }

  /// The plaintext of some blocks; empty when a single one is not what was sealed.
  ///
  /// @param chunkLength bytes of plaintext of the whole chunk
  /// @param last the first block that is not wanted
  public Optional<byte[]> open(
      ChunkCipher cipher, int chunkLength, int blockBytes, int first, int last)
      throws UnreadableBlockException {
    int from = Math.multiplyExact(first, blockBytes + SealedLayout.TAG_BYTES);
    int end = (int) Math.min(chunkLength, (long) last * blockBytes);
    PlainBlocks plain = new PlainBlocks(cipher, new byte[end - first * blockBytes], 0);
    for (int block = first; block < last; block++) {
      int bytes = SealedLayout.plainBytes(chunkLength, blockBytes, block);
      int size = chunkLength <= blockBytes ? sealed.length : bytes + SealedLayout.TAG_BYTES;
      if (from + size > sealed.length
          || !plain.add(block, ByteBuffer.wrap(sealed, from, size), bytes)) {
        return Optional.empty();
      }
      from += size;
    }
    return Optional.of(plain.bytes());
  }
}
