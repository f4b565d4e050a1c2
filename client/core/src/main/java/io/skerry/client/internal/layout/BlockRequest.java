package io.skerry.client.internal.layout;

import io.skerry.proto.types.SealedLayout;
import java.util.List;

/// Blocks as storage nodes are asked for them.
///
/// @param members that may have them
/// @param firstBlock as these count: of a fragment, from its own first one on
/// @param blockBytes plaintext bytes of a block
public record BlockRequest(List<ChunkMember> members, int firstBlock, int blocks, int blockBytes) {
  /// Bytes that an answer can have.
  public long sealedBytes() {
    return (long) blocks * (blockBytes + SealedLayout.TAG_BYTES);
  }
}
