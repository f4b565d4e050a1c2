package io.skerry.storage.store;

import static io.skerry.storage.store.TestStore.key;
import static java.util.stream.IntStream.range;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests recovery from writes that a power failure left incomplete.
final class TornLogTest {
  private TestStore disk;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    disk = new TestStore(directory);
  }

  @AfterEach
  void close() {
    disk.close();
  }

  @Test
  void tornLastRecordDoesNotAffectEarlierOnes() throws Exception {
    disk.write(range(0, 2));
    TestStore.flip(disk.log(), Files.size(disk.log()) - 10);
    disk.crash();
    assertTrue(disk.store().find(key(1)).isEmpty());
    disk.write(range(1, 2));
    disk.restart();
    disk.assertStored(range(0, 2));
    disk.awaitSizeInChunks(2);
  }

  @Test
  void p1OpenSegmentWithTornTailIsRecovered() throws Exception {
    disk.write(range(0, 4));
    Files.write(disk.file(0), new byte[3 * TestStore.LENGTH], StandardOpenOption.APPEND);
    disk.crash();
    disk.assertStored(range(0, 4));
    disk.awaitSizeInChunks(4);
    disk.assertStored(range(0, 4));
  }

  @Test
  void interruptedIngestionLeavesOneCopy() throws Exception {
    disk.write(range(0, 4));
    disk.restart();
    Files.copy(disk.file(0), disk.store().segments().unsealedFile(disk.location(0).segment()));
    disk.restart();
    disk.awaitSizeInChunks(4);
    disk.assertStored(range(0, 4));
  }

  @Test
  void segmentWhoseRowsWereLostIsDeleted() throws Exception {
    disk.write(range(0, 3));
    disk.restart();
    disk.write(range(3, 13));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> disk.store().segments().isSealed(disk.location(3).segment()));
    TestStore.flip(disk.log(), 40);
    disk.crash();
    disk.awaitSizeInChunks(3);
    disk.assertStored(range(0, 3));
  }
}
