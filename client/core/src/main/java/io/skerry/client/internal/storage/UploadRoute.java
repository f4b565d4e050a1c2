package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.ChunkReplica;
import java.util.List;

/// How a chunk gets to some of its members: it is sent to the first one, which passes it on to the
/// others.
record UploadRoute(ChunkReplica first, List<ChunkReplica> onward) {
  UploadRoute {
    onward = List.copyOf(onward);
  }

  static UploadRoute to(ChunkReplica member) {
    return new UploadRoute(member, List.of());
  }
}
