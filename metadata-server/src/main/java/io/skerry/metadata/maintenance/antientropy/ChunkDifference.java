package io.skerry.metadata.maintenance.antientropy;

import io.skerry.proto.types.ChunkId;
import java.util.List;

/// The differences between a node's chunks and the metadata of one placement group.
///
/// @param missing chunks that the node lacks or stores with a different digest
/// @param unexpected chunks that are unreferenced or that the node should have deleted
public record ChunkDifference(int pg, List<ChunkId> missing, List<ChunkId> unexpected) {
  public ChunkDifference {
    missing = List.copyOf(missing);
    unexpected = List.copyOf(unexpected);
  }
}
