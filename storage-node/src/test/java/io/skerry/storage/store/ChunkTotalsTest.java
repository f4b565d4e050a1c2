package io.skerry.storage.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.testing.TestChunk;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the store's running totals match its rows during writes and deletes and after
/// reopening.
@Timeout(120)
final class ChunkTotalsTest {
  private static final int BLOCK = 4 * 1024;
  private static final int CHUNKS = 60;
  private static final int GROUPS = 2;
  private static final int PLACEMENT_GROUPS = 3;
  private static final ChunkId FIRST = new ChunkId(0, 0);
  private static final ChunkId LAST = new ChunkId(-1, -1);

  @TempDir private Path dir;

  private DataDirectory open() throws Exception {
    return DataDirectory.open(
        dir.resolve("data"), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL);
  }

  @Test
  void totalsMatchRows(TestReporter reporter) {
    long seed = Long.getLong("seed", new Random().nextLong());
    reporter.publishEntry("seed", Long.toString(seed));
    assertDoesNotThrow(() -> mutateAndVerify(new Random(seed)), "-Dseed=" + seed);
  }

  private void mutateAndVerify(Random random) throws Exception {
    List<ChunkKey> keys = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      try (DataDirectory data = open()) {
        for (int i = 0; i < CHUNKS; i++) {
          mutate(data.store(), random, keys, round * CHUNKS + i);
          assertTotalsMatch(data.store());
        }
        assertEquals(contentBytes(data.store()), data.store().logicalBytes());
      }
    }
  }

  /// Writes a small or bulk chunk, or deletes a chunk that may already have been deleted.
  private static void mutate(
      RocksChunkStore store, Random random, List<ChunkKey> keys, int counter) {
    if (!keys.isEmpty() && random.nextInt(3) == 0) {
      ChunkKey key = keys.get(random.nextInt(keys.size()));
      var _ = store.delete(key).join();
      if (random.nextBoolean()) {
        keys.remove(key);
      }
      return;
    }
    ChunkId id = ChunkId.of(77 + random.nextInt(2), 1 + random.nextInt(GROUPS), counter);
    ChunkKey key = new ChunkKey(1 + random.nextInt(PLACEMENT_GROUPS), id);
    int blocks = random.nextInt(8) == 0 ? 100 : 1 + random.nextInt(3);
    TestChunk.random(counter, blocks * BLOCK, BLOCK).storeIn(store, key);
    keys.add(key);
  }

  private static void assertTotalsMatch(RocksChunkStore store) {
    boolean _ =
        store.withInventory(inventory -> {
          for (int pg = 1; pg <= PLACEMENT_GROUPS; pg++) {
            for (int group = 1; group <= GROUPS; group++) {
              assertEquals(sum(inventory, pg, group), inventory.total(pg, group));
            }
          }
          return true;
        });
  }

  private static long contentBytes(RocksChunkStore store) {
    return store.keysAfter(new ChunkKey(0, FIRST), Integer.MAX_VALUE).stream()
        .mapToLong(key -> store.find(key).orElseThrow().length())
        .sum();
  }

  private static ChunkDigest sum(ChunkInventory inventory, int pg, int group) {
    return inventory.range(pg, group, FIRST, LAST, Integer.MAX_VALUE).chunks().stream()
        .map(ChunkRecord::digest)
        .reduce(ChunkDigest.EMPTY, ChunkDigest::plus);
  }

  @Test
  void rangeScanPaginates() throws Exception {
    try (DataDirectory data = open()) {
      for (int group = 1; group <= 3; group++) {
        for (int counter = 1; counter <= 5; counter++) {
          ChunkKey key = new ChunkKey(9, ChunkId.of(77, group, counter));
          TestChunk.random(counter, BLOCK, BLOCK).storeIn(data.store(), key);
        }
      }
      List<ChunkId> seen = new ArrayList<>();
      Optional<ChunkId> from = Optional.of(FIRST);
      int pages = 0;
      while (from.isPresent()) {
        ChunkId begin = from.get();
        ChunkInventory.Page page =
            data.store().withInventory(inventory -> inventory.range(9, 2, begin, LAST, 2));
        page.chunks().forEach(chunk -> seen.add(chunk.key().chunk()));
        from = page.until();
        assertTrue(++pages < 20, "pagination must terminate");
      }
      assertEquals(5, seen.size());
      assertTrue(seen.stream().allMatch(chunk -> chunk.group() == 2), seen.toString());
    }
  }
}
