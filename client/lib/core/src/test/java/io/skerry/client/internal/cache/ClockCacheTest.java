package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.skerry.proto.rpc.FileRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// P2: removing an invalidation key evicts every entry that depends on it, and a key is released
/// only when no entry does. Checked against a map model.
final class ClockCacheTest {
  private static final int REQUESTS = 15;
  private static final int INVALIDATION_KEYS = 20;

  @Test
  void entriesAndInvalidationKeysMatchModel() {
    SplittableRandom random = new SplittableRandom(1);
    ClockCache cache = new ClockCache(1 << 20);
    Map<Message, List<Long>> model = new HashMap<>();
    for (int step = 0; step < 5_000; step++) {
      Set<Long> before = invalidationKeys(model);
      Message request = colliding(random.nextInt(REQUESTS), random.nextInt(2));
      long invalidationKey = random.nextLong(INVALIDATION_KEYS);
      switch (random.nextInt(4)) {
        case 0 -> {
          cache.removeAll(invalidationKey);
          model.values().removeIf(dependencies -> dependencies.contains(invalidationKey));
        }
        case 1 -> {
          cache.get(SELF.key(request)).ifPresent(cache::remove);
          model.remove(request);
        }
        default -> {
          List<Long> dependencies = random.longs(3, 0, INVALIDATION_KEYS).boxed().toList();
          cache.put(
              SELF.key(request), request, dependencies, new ClockCache.Validity(1, step, 0, 0));
          model.put(request, dependencies);
        }
      }
      Map<Message, List<Long>> actual = new HashMap<>();
      cache.all().forEach(entry -> actual.put(entry.response(), entry.invalidationKeys()));
      assertEquals(model, actual, "step " + step);
      assertEquals(model.containsKey(request), cache.get(SELF.key(request)).isPresent());
      before.removeAll(invalidationKeys(model));
      assertEquals(before, cache.invalidationKeys().takeUnused().keySet(), "step " + step);
    }
  }

  @Test
  void bucketSizeIsBounded() {
    ClockCache cache = new ClockCache(1 << 20);
    for (int number = 0; number <= ClockCache.MAX_BUCKET_SIZE; number++) {
      Message request = colliding(number, 0);
      cache.put(
          SELF.key(request), request, List.of((long) number), new ClockCache.Validity(1, 1, 0, 0));
    }
    assertEquals(
        ClockCache.MAX_BUCKET_SIZE, cache.entriesIn(CacheKeys.fileHash(colliding(0, 0))).size());
    assertTrue(cache.get(SELF.key(colliding(0, 0))).isEmpty());
    assertEquals(Set.of(0L), cache.invalidationKeys().takeUnused().keySet());
  }

  @Test
  void sharedInvalidationKeysAreChargedOnce() {
    ClockCache shared = new ClockCache(1 << 20);
    ClockCache disjoint = new ClockCache(1 << 20);
    for (long number = 0; number < 5_000; number++) {
      Message request = FileRef.newBuilder().setBase(number).build();
      ClockCache.Validity validity = new ClockCache.Validity(1, 1, 0, 0);
      shared.put(SELF.key(request), request, LongStream.range(0, 10).boxed().toList(), validity);
      List<Long> uniqueKeys = LongStream.range(10 * number, 10 * number + 10).boxed().toList();
      disjoint.put(SELF.key(request), request, uniqueKeys, validity);
      assertTrue(Math.max(shared.bytes(), disjoint.bytes()) <= 1 << 20);
    }
    assertTrue(shared.all().size() > 3 * disjoint.all().size() / 2);
  }

  /// Returns a request whose file hash collides with all others that have the same `base`.
  private static Message colliding(int number, long base) {
    String name = Integer.toBinaryString(256 + number).replace("0", "Aa").replace("1", "BB");
    return FileRef.newBuilder().setBase(base).addNames(name).build();
  }

  private static Set<Long> invalidationKeys(Map<Message, List<Long>> model) {
    Set<Long> keys = new HashSet<>();
    model.values().forEach(keys::addAll);
    return keys;
  }
}
