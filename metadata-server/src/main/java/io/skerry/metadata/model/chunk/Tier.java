package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import java.util.List;

/// The places that hold a chunk.
///
/// @param local whether storage nodes hold replicas or shards of it, or are fetching them
/// @param stores IDs of the external stores that hold an intact copy, in ascending order
public record Tier(boolean local, List<Integer> stores) {
  public Tier {
    stores = List.copyOf(stores);
  }

  /// Returns whether every copy is damaged and no storage node holds the chunk.
  public boolean isLost() {
    return !local && stores.isEmpty();
  }

  /// Returns whether the chunk is not in this store but can be copied there.
  public boolean canBeCopiedTo(int store) {
    return !stores.contains(store) && !isLost();
  }

  KeyBytes key(int namespace) {
    KeyBytes key = new KeyBytes().int32(namespace).int8(local ? 1 : 0).int8(stores.size());
    stores.forEach(key::int32);
    return key;
  }
}
