package io.skerry.client.internal.layout;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Map;

/// Where the fragments of a chunk are.
///
/// @param shards data first
public record ShardLocations(ErasureScheme coding, List<LocatedChunk> shards) {
  public ShardLocations {
    shards = List.copyOf(shards);
  }

  /// The same with fresh grants, where there are any.
  ShardLocations with(Map<ChunkId, LocatedChunk> fresh) {
    return new ShardLocations(
        coding, shards.stream().map(it -> fresh.getOrDefault(it.chunk(), it)).toList());
  }
}
