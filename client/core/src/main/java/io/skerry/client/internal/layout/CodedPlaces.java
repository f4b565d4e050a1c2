package io.skerry.client.internal.layout;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.Coding;
import java.util.List;
import java.util.Map;

/// Where the fragments of a chunk are.
///
/// @param fragments data first
public record CodedPlaces(Coding coding, List<PlacedChunk> fragments) {
  public CodedPlaces {
    fragments = List.copyOf(fragments);
  }

  /// The same with fresh grants, where there are any.
  CodedPlaces with(Map<ChunkId, PlacedChunk> fresh) {
    return new CodedPlaces(
        coding, fragments.stream().map(it -> fresh.getOrDefault(it.chunk(), it)).toList());
  }
}
