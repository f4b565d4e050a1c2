package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;

/// Whether the group keeps a new chunk itself: its file is small enough, there is room, and the
/// bytes are what the writer says. Whether they can be opened only readers know.
public record InlineCheck(StateReader state, Namespace.Policy policy) {
  /// @param fileBytes size of the file with the chunk
  public void verify(NewChunk chunk, NewChunk.Inline inline, long fileBytes)
      throws RejectedException {
    int max = inline.room().maxFileBytes(state, policy);
    if (fileBytes > max) {
      throw new RejectedException(
          ErrorCode.NOT_INLINE,
          "A file of " + fileBytes + " bytes is not kept with the metadata, now up to " + max);
    }
    if (!possible(inline.encrypted().length, chunk.length())) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Chunk of " + chunk.length() + " bytes came as " + inline.encrypted().length + " sealed");
    }
    if (BlockLayout.checksum(inline.encrypted()) != inline.checksum()) {
      throw new RejectedException(
          ErrorCode.CHECKSUM_MISMATCH, "Chunk " + chunk.chunk() + " was damaged on its way");
    }
  }

  /// Only a single block may have been compressed: where several begin nothing says.
  private boolean possible(int encryptedBytes, int length) {
    return encryptedBytes == BlockLayout.encryptedBytes(length, policy.blockBytes())
        || (length <= policy.blockBytes() && BlockLayout.possible(encryptedBytes, length));
  }
}
