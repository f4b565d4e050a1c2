package io.skerry.testkit.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectStores;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract for `file:` stores, and what is particular to them.
class DirectoryStoreTest extends ObjectStoreContract {
  @TempDir Path dir;

  @Override
  ObjectStore store() {
    return open("");
  }

  private ObjectStore open(String cluster) {
    return ObjectStores.open(
        StoreDescriptor.ofUrl("file:" + dir, "", ""), cluster, Optional.empty());
  }

  @Test
  void aMissingRootIsAnOutageAndIsNotCreated() {
    ObjectStore unmounted = open("cluster");

    assertFails(Kind.UNAVAILABLE, () -> unmounted.put("packs/a", DATA, 1, false));
    assertFails(Kind.UNAVAILABLE, () -> unmounted.put("packs/a", DATA, 1, true));
    assertFails(Kind.UNAVAILABLE, () -> unmounted.get("packs/a"));
    assertFails(Kind.UNAVAILABLE, () -> unmounted.stat("packs/a"));
    assertFails(Kind.UNAVAILABLE, () -> unmounted.list("packs/", "", 1));
    assertFails(Kind.UNAVAILABLE, () -> unmounted.delete("packs/a"));
    assertFalse(Files.exists(dir.resolve("cluster")));
  }

  @Test
  void deletionRemovesEmptyDirectoriesAndTheFileOfACrashedWrite() throws IOException {
    Path crashed = Files.createFile(dir.resolve(".packs-a.12ab.tmp"));
    put("backups/1-1/a");
    assertEquals(1, store().list("", "", 10).size());

    store().delete("packs/a");
    store().delete("backups/1-1/a");

    assertFalse(Files.exists(crashed));
    assertFalse(Files.exists(dir.resolve("backups/1-1")));
  }
}
