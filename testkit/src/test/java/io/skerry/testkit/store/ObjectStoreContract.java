package io.skerry.testkit.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreException;
import io.skerry.store.StoreException.Kind;
import io.skerry.testkit.support.Contents;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The behavior that every kind of store must have.
abstract class ObjectStoreContract {
  static final byte[] DATA = Contents.of(1, 300_000);

  /// Returns an empty store, the same one throughout a test.
  abstract ObjectStore store();

  final String put(String key) throws StoreException {
    return store().put(key, DATA, DATA.length, false).tag();
  }

  static StoreException assertFails(Kind kind, Executable request) {
    StoreException failure = assertThrows(StoreException.class, request);
    assertEquals(kind, failure.kind(), failure.getMessage());
    assertTrue(failure.getMessage().startsWith("store "), failure.getMessage());
    return failure;
  }

  @Test
  void readsObjectsAndRanges() throws StoreException {
    String tag = store().put("packs/a", DATA, 200_000, false).tag();

    assertArrayEquals(Arrays.copyOf(DATA, 200_000), store().get("packs/a"));
    assertArrayEquals(Arrays.copyOfRange(DATA, 7, 200_000), store().get("packs/a", 7, 199_993));
    assertEquals(Optional.of(new ObjectSummary("packs/a", 200_000, tag)), store().stat("packs/a"));
  }

  @Test
  void distinguishesMissingFromTruncatedObjects() throws StoreException {
    put("packs/a");

    assertEquals(Optional.empty(), store().stat("packs/b"));
    assertFails(Kind.NOT_FOUND, () -> store().get("packs/b"));
    assertFails(Kind.NOT_FOUND, () -> store().get("packs/b", 0, 1));
    assertFails(Kind.TRUNCATED, () -> store().get("packs/a", DATA.length - 1, 2));
    assertFails(Kind.TRUNCATED, () -> store().get("packs/a", DATA.length + 1, 2));
  }

  @Test
  void aWriteCanBeRetriedButReplacesAnObjectOnlyOnRequest() throws StoreException {
    String tag = put("packs/a");
    byte[] other = Contents.of(2, DATA.length);

    assertEquals(tag, put("packs/a"));
    assertFails(Kind.EXISTS, () -> store().put("packs/a", other, other.length, false));
    assertArrayEquals(DATA, store().get("packs/a"));
    assertNotEquals(tag, store().put("packs/a", other, other.length, true).tag());
    assertArrayEquals(other, store().get("packs/a"));
  }

  @Test
  void listsPagesInKeyOrder() throws StoreException {
    List<String> keys =
        List.of("backups/1-1/a", "backups/1-1/b", "backups/1-10/a", "backups/1-2/a", "owner");
    for (String key : keys.reversed()) {
      store().put(key, DATA, 3, false);
    }

    assertEquals(keys, keys("", "", 10));
    assertEquals(keys.subList(0, 3), keys("backups/", "", 3));
    assertEquals(keys.subList(1, 4), keys("backups/", keys.getFirst(), 10));
    assertEquals(keys.subList(0, 2), keys("backups/1-1/", "", 10));
    assertEquals(List.of(), keys("packs/", "", 10));
    assertEquals(3, store().list("owner", "", 1).getFirst().size());
  }

  @Test
  void deletionIsIdempotent() throws StoreException {
    put("backups/1-1/a");

    store().delete("backups/1-1/a");
    store().delete("backups/1-1/a");

    assertEquals(List.of(), keys("", "", 10));
    put("backups/1-1/a");
  }

  private List<String> keys(String prefix, String afterKey, int limit) throws StoreException {
    return store().list(prefix, afterKey, limit).stream().map(ObjectSummary::key).toList();
  }
}
