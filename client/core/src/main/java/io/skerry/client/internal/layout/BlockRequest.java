package io.skerry.client.internal.layout;

import io.skerry.proto.types.BlockLayout;
import java.util.List;

/// Blocks as storage nodes are asked for them.
///
/// @param members that may have them
/// @param firstBlock as these count: of a fragment, from its own first one on
/// @param blockBytes plaintext bytes of a block
public record BlockRequest(List<ChunkReplica> members, int firstBlock, int blocks, int blockBytes) {
  /// Bytes that an answer can have.
  public long encryptedBytes() {
    return (long) blocks * (blockBytes + BlockLayout.TAG_BYTES);
  }
}
