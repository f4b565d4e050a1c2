package io.skerry.metadata.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// Tests that listing an emptied directory triggers compaction of its tombstones.
final class TombstoneCompactorTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      ints = {5 * TombstoneCompactor.MANY_TOMBSTONES, TombstoneCompactor.MANY_TOMBSTONES - 1})
  void listingsTriggerTombstoneCompaction(int deleted) throws RocksDBException {
    Database database = Database.open(directory, true);
    try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
      for (int i = 0; i < deleted; i++) {
        byte[] key = Dentry.key(1, InodeId.ROOT, new Name("f" + i)).bytes();
        database.rocks().delete(unlogged, StoreView.Keys.of(Table.DENTRY, key));
      }
      RowRange<Dentry> names = Dentry.of(1, InodeId.ROOT);
      byte[] from = StoreView.Keys.of(Table.DENTRY, names.prefix());
      byte[] end = StoreView.Keys.upperBound(from);
      assertEquals(deleted, database.tombstones().countTombstones(from, end, 0).tombstones());

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            assertTrue(database.retain());
            try (StoreView view = new StoreView(new SharedSnapshot(database, 0))) {
              assertEquals(List.of(), view.scan(names, 10));
            }
            return database.tombstones().countTombstones(from, end, 0).tombstones() == 0;
          });
    } finally {
      database.release();
    }
  }
}
