package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.model.store.Pack;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Work on one pack, for a worker.
public sealed interface PackJob {
  int store();

  /// Writes chunks of one namespace to a new pack.
  record Write(int store, int namespace, List<ChunkId> chunks) implements PackJob {
    public Write {
      chunks = List.copyOf(chunks);
    }
  }

  /// Compares a pack's size and tag with the recorded ones, so that its due chunks can be evicted.
  record Check(Pack pack) implements PackJob {
    @Override
    public int store() {
      return pack.store();
    }
  }

  /// Reads a pack and replaces its corrupt entries.
  record Repair(Pack pack) implements PackJob {
    @Override
    public int store() {
      return pack.store();
    }
  }
}
