package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/// Runs the background activities for one placement group of 2,000 chunks on RocksDB, and checks
/// that their cost does not depend on the other rows. `testkit/checks/background-reads` runs it at
/// full size.
final class BackgroundReadsTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void rowsReadDoNotGrowWithUnrelatedRows(@TempDir Path directory) throws RocksDBException {
    int few = Integer.getInteger("fewChunks", 4_000);
    int many = Integer.getInteger("manyChunks", 16_000);
    Map<String, RowCounter.Cost> small = run(directory, few);
    Map<String, RowCounter.Cost> large = run(directory, many);

    String format = "%-48s %,12d %,12d %,12d %,12d%n";
    System.out.printf("%-48s %25s %25s%n", "", "Rows read", "Tombstones skipped");
    System.out.printf(format, "Chunk rows", few, many, few, many);
    small.forEach((activity, cost) -> {
      RowCounter.Cost scaled = Objects.requireNonNull(large.get(activity));
      System.out.printf(
          format, activity, cost.rows(), scaled.rows(), cost.tombstones(), scaled.tombstones());
      assertEquals(cost.rows(), scaled.rows(), activity);
      // The exact number depends on when RocksDB compacts.
      assertTrue(scaled.tombstones() <= scaled.rows(), activity);
    });
  }

  private static Map<String, RowCounter.Cost> run(Path directory, int chunks)
      throws RocksDBException {
    try (MetadataStore store =
            MetadataStore.open(directory.resolve("rows-" + chunks), RepairScenario.IDENTITY);
        RowCounter counter = new RowCounter(store, directory.resolve("scratch"))) {
      return new RepairScenario(store, counter).run(chunks);
    }
  }
}
