package io.skerry.metadata.rules.chunk;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;

/// Validates a new inline chunk: file size limit, capacity, length and checksum. Only readers can
/// verify that it decrypts.
public record InlineCheck(StateReader state, Namespace.Policy policy) {
  /// @param fileBytes the file size including this chunk
  public void verify(NewChunk chunk, NewChunk.Inline inline, long fileBytes)
      throws RejectedException {
    int max = inline.capacity().maxFileBytes(state, policy);
    if (fileBytes > max) {
      throw new RejectedException(
          ErrorCode.NOT_INLINE,
          "A file of " + fileBytes + " bytes cannot be stored inline; the current limit is " + max);
    }
    if (!isValidLength(inline.encrypted().length, chunk.length())) {
      throw invalid(
          "Chunk of "
              + chunk.length()
              + " bytes has an invalid encrypted length of "
              + inline.encrypted().length
              + " bytes");
    }
    if (BlockLayout.checksum(inline.encrypted()) != inline.checksum()) {
      throw new RejectedException(
          ErrorCode.CHECKSUM_MISMATCH, "Chunk " + chunk.chunk() + " was corrupted in transit");
    }
  }

  /// Only a single-block chunk may be compressed, because block boundaries are not stored.
  private boolean isValidLength(int encryptedBytes, int length) {
    return encryptedBytes == BlockLayout.encryptedBytes(length, policy.blockBytes())
        || (length <= policy.blockBytes()
            && BlockLayout.isValidEncryptedLength(encryptedBytes, length));
  }
}
