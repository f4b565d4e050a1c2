package io.skerry.storage.store;

/// The memory and threads of one disk's database.
///
/// @param cacheBytes size of the index cache; open segment files use at most as much again
/// @param backgroundThreads concurrent flushes and compactions of the index
public record StoreResources(long cacheBytes, int backgroundThreads) {
  /// Suits a small machine, and tools that open a store briefly.
  public static final StoreResources SMALL = new StoreResources(32 << 20, 2);
}
