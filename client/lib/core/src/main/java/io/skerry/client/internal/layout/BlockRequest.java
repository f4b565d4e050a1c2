package io.skerry.client.internal.layout;

import io.skerry.proto.types.BlockLayout;
import java.util.List;

/// A block range to request from storage nodes.
///
/// @param members the nodes that may have the blocks
/// @param firstBlock index within the chunk or, if erasure-coded, within the shard
/// @param blockBytes plaintext bytes per block
public record BlockRequest(List<ChunkReplica> members, int firstBlock, int blocks, int blockBytes) {
  /// Returns the maximum size of the returned blocks.
  public long encryptedBytes() {
    return (long) blocks * (blockBytes + BlockLayout.TAG_BYTES);
  }
}
