package io.skerry.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.ChunkId;
import io.skerry.store.StoreKeys.BackupKey;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreKeysTest {
  @Test
  void keysRoundTripAndPacksSortLikeTheirIds() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      long low = random.nextLong() >>> random.nextInt(1, 64);
      long other = random.nextLong() >>> random.nextInt(1, 64);
      ChunkId id = new ChunkId(random.nextLong(), low);
      assertEquals(Optional.of(id), StoreKeys.parsePack(StoreKeys.pack(id)), "seed " + seed);
      assertEquals(
          low < other,
          StoreKeys.pack(id).compareTo(StoreKeys.pack(new ChunkId(id.high(), other))) < 0,
          "seed " + seed);
      BackupKey backup = new BackupKey(low >>> 4, other >>> 4);
      assertEquals(Optional.of(backup), StoreKeys.parseBackup(backup.manifest()), "seed " + seed);
    }
  }

  /// Garbage collection deletes only objects whose keys parse.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "owner", "packs/1-2", "packs/0000000000000001-0000000000000002.tmp",
            "old/packs/0000000000000001-0000000000000002",
        "backups/1-2/", "backups/1-2/a/b", "backups/1/manifest",
            "backups/1-9999999999999999999/manifest"
      })
  void otherKeysAreNeitherPacksNorBackups(String key) {
    assertEquals(Optional.empty(), StoreKeys.parsePack(key));
    assertEquals(Optional.empty(), StoreKeys.parseBackup(key));
  }
}
