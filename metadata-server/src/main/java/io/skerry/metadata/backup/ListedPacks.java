package io.skerry.metadata.backup;

import io.skerry.metadata.model.store.Pack;
import io.skerry.store.ObjectStore;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Checks that packs exist without reading them. If they are checked in ID order, one page of the
/// store's listing serves many. Not thread-safe.
final class ListedPacks {
  private static final int PAGE_SIZE = 1_000;

  private final ObjectStore store;
  private final NavigableMap<String, Long> sizes = new TreeMap<>();

  ListedPacks(ObjectStore store) {
    this.store = store;
  }

  /// Returns whether the pack's object exists and has the right size.
  boolean contains(Pack pack) throws StoreException {
    String key = StoreKeys.pack(pack.id());
    if (sizes.floorKey(key) == null || sizes.ceilingKey(key) == null) {
      sizes.clear();
      String before = key.substring(0, key.length() - 1);
      store
          .list(StoreKeys.packs(), before, PAGE_SIZE)
          .forEach(it -> sizes.put(it.key(), it.size()));
    }
    return sizes.getOrDefault(key, -1L) == pack.content().bytes();
  }
}
