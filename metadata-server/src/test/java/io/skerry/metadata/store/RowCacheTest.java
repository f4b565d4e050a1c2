package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P2: a view sees each row as of its own index, whether the row comes from disk or from the cache.
final class RowCacheTest {
  private static final String UNKNOWN = "unknown";
  private static final String ABSENT = "absent";

  private static final int KEYS = 4;
  private static final int ENTRIES = 20_000;
  private static final int READERS = 3;

  private final RowCache cache = new RowCache();

  @TempDir private Path directory;

  @AfterEach
  void clear() {
    cache.clear();
  }

  private static RowKey<Counter> key(int number) {
    return Counter.key(Counter.Kind.INODES_LIVE, number);
  }

  private static Counter row(int number, long value) {
    return new Counter(Counter.Kind.INODES_LIVE, number, value);
  }

  private static byte[] stored(long index, Counter row) {
    return RowCodec.encodeStored(index, RowCodec.encode(row));
  }

  /// Returns the cached row as text, `ABSENT` for a negative entry, or `UNKNOWN` for a cache miss.
  private static String lookup(RowCache cache, int number, long view) {
    return cache
        .get(key(number), view)
        .map(cached -> cached.row().map(Row::toString).orElse(ABSENT))
        .orElse(UNKNOWN);
  }

  private RowCache.CachedRow readThrice(RowKey<?> key, byte @Nullable [] value, long view) {
    cache.decode(key, value, view);
    cache.decode(key, value, view);
    return cache.decode(key, value, view);
  }

  @Test
  void rowIsCachedOnThirdRead() {
    cache.decode(key(1), stored(5, row(1, 50)), 5);
    cache.decode(key(1), stored(5, row(1, 50)), 5);
    assertEquals(UNKNOWN, lookup(cache, 1, 5));
    cache.decode(key(1), stored(5, row(1, 50)), 5);
    assertEquals(row(1, 50).toString(), lookup(cache, 1, 5));
  }

  @Test
  void cachedRowIsHiddenFromOlderViews() {
    cache.beginWrite(5);
    assertEquals(Optional.of(row(1, 50)), readThrice(key(1), stored(5, row(1, 50)), 7).row());
    assertEquals(row(1, 50).toString(), lookup(cache, 1, 5));
    assertEquals(row(1, 50).toString(), lookup(cache, 1, 9));
    assertEquals(UNKNOWN, lookup(cache, 1, 4));
    assertEquals(UNKNOWN, lookup(new RowCache(), 1, 9));
  }

  @Test
  void readOlderThanLatestWriteIsNotCached() {
    cache.beginWrite(6);
    cache.remove(key(1));
    readThrice(key(1), stored(5, row(1, 50)), 5);
    assertEquals(UNKNOWN, lookup(cache, 1, 5));
    readThrice(key(2), null, 5);
    assertEquals(UNKNOWN, lookup(cache, 2, 5));
    readThrice(key(1), stored(6, row(1, 60)), 6);
    cache.beginWrite(7);
    cache.remove(key(1));
    assertEquals(UNKNOWN, lookup(cache, 1, 7));
  }

  @Test
  void writesUpdateOnlyCachedRows() {
    cache.beginWrite(5);
    readThrice(key(1), stored(4, row(1, 40)), 5);
    readThrice(key(2), null, 5);
    assertEquals(ABSENT, lookup(cache, 2, 6));
    cache.beginWrite(7);
    cache.put(key(1), stored(7, row(1, 70)));
    cache.put(key(2), stored(7, row(2, 70)));
    cache.put(key(3), stored(7, row(3, 70)));
    assertEquals(UNKNOWN, lookup(cache, 1, 6));
    assertEquals(UNKNOWN, lookup(cache, 2, 6));
    assertEquals(row(1, 70).toString(), lookup(cache, 1, 7));
    assertEquals(row(2, 70).toString(), lookup(cache, 2, 7));
    assertEquals(UNKNOWN, lookup(cache, 3, 7));
  }

  /// A concurrent reader repeatedly looks up the row that the next entry creates.
  @Test
  void insertRacingWithWriteLeavesNoStaleEntry() throws Exception {
    AtomicInteger appliedIndex = new AtomicInteger();
    int rows = 10 * ENTRIES;
    Thread reader =
        Thread.ofPlatform()
            .start(() -> {
              for (int view = 0; view < rows; view = appliedIndex.get()) {
                cache.decode(key(view + 1), null, view);
              }
            });
    int stale = 0;
    for (int index = 1; index <= rows; index++) {
      byte[] value = stored(index, row(index, index));
      cache.beginWrite(index);
      cache.put(key(index), value);
      appliedIndex.set(index);
      stale += index > 8 && lookup(cache, index - 8, index).equals(ABSENT) ? 1 : 0;
    }
    reader.join();
    assertEquals(0, stale);
  }

  /// One writer and several readers. Entry N sets a random row to the value N.
  @Test
  void viewsAreIsolatedFromConcurrentWrites() {
    long seed = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> writeWithConcurrentReaders(seed), "-Dseed=" + seed);
  }

  private void writeWithConcurrentReaders(long seed) throws Exception {
    GroupIdentity identity = new GroupIdentity("skerry-test", 1, 7);
    AtomicBoolean stop = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(READERS);
    try (MetadataStore store = MetadataStore.open(directory.resolve("a"), identity)) {
      List<Future<Long>> readers = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        readers.add(threads.submit(() -> read(store, stop)));
      }
      SplittableRandom random = new SplittableRandom(seed);
      int[] keys = new int[ENTRIES + 1];
      for (int index = 1; index <= ENTRIES; index++) {
        keys[index] = random.nextInt(KEYS);
        Counter changed = row(keys[index], index);
        store.commit(index, List.of(put(changed)));
      }
      stop.set(true);
      long reads = 0;
      for (Future<Long> reader : readers) {
        reads += reader.get();
      }
      assertTrue(reads > 0, "no reads completed");
    } finally {
      stop.set(true);
      threads.shutdownNow();
    }
  }

  /// Checks that in every view the highest row value equals the view's index and that reads are
  /// repeatable. Returns the number of views checked.
  private static long read(MetadataStore store, AtomicBoolean stop) {
    long reads = 0;
    while (!stop.get()) {
      try (StoreView view = store.view()) {
        long newest = 0;
        for (int number = 0; number < KEYS; number++) {
          long value = value(view, number);
          assertTrue(value <= view.index(), "row is newer than view " + view.index());
          assertEquals(value, value(view, number));
          newest = Math.max(newest, value);
        }
        assertEquals(view.index(), newest);
        reads++;
      }
    }
    return reads;
  }

  private static long value(StoreView view, int number) {
    return view.get(key(number)).map(Counter::value).orElse(0L);
  }

  private static EncodedChange put(Counter row) {
    return new EncodedChange(
        row.key().table(), row.key().bytes(), RowCodec.encode(row), /* delete= */ false);
  }
}
