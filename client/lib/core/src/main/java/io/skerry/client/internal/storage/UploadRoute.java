package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.ChunkReplica;
import java.util.List;

/// An upload stream to `first`, which forwards the chunk to the replicas in `forwardTo`.
record UploadRoute(ChunkReplica first, List<ChunkReplica> forwardTo) {
  UploadRoute {
    forwardTo = List.copyOf(forwardTo);
  }

  static UploadRoute to(ChunkReplica member) {
    return new UploadRoute(member, List.of());
  }
}
