package io.skerry.client.internal.layout;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Map;

/// The shards of an erasure-coded chunk.
///
/// @param shards data shards followed by parity shards
public record ShardLocations(ErasureScheme scheme, List<LocatedChunk> shards) {
  public ShardLocations {
    shards = List.copyOf(shards);
  }

  /// Returns a copy with the grants from `fresh`, where present.
  ShardLocations with(Map<ChunkId, LocatedChunk> fresh) {
    return new ShardLocations(
        scheme, shards.stream().map(it -> fresh.getOrDefault(it.chunk(), it)).toList());
  }
}
