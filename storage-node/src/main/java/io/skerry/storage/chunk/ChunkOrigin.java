package io.skerry.storage.chunk;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.List;

/// A chunk that this node does not store, and the places from which it can be read.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param blockBytes plaintext size of every block except the last
/// @param packs its copies in external stores, best first
/// @param replicas its replicas at other sites, best first
public record ChunkOrigin(
    ChunkId chunk,
    int length,
    int checksum,
    int blockBytes,
    List<PackRange> packs,
    List<ReplicationTask.Source> replicas) {
  /// Maximum plaintext size of one request to an origin.
  private static final int REQUEST_BYTES = 4 << 20;

  public ChunkOrigin {
    packs = List.copyOf(packs);
    replicas = List.copyOf(replicas);
  }

  public int blocks() {
    return BlockLayout.blocks(length, blockBytes);
  }

  /// Returns the maximum number of blocks to request at once.
  public int blocksPerRequest() {
    return REQUEST_BYTES / blockBytes;
  }
}
