package io.skerry.storage.store;

import static io.skerry.storage.store.TestStore.BLOCK;
import static io.skerry.storage.store.TestStore.key;
import static java.util.stream.IntStream.range;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that space returns without further writes. A segment holds ten chunks.
final class SpaceReclaimerTest {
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
  void emptySegmentsAreDeletedWhetherOpenOrSealed() {
    disk.write(range(0, 25));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> disk.store().segments().isSealed(disk.location(0).segment()));
    List<Path> files = List.of(disk.file(0), disk.file(24));
    disk.delete(range(0, 25));
    disk.awaitSizeInChunks(0);
    await().atMost(Duration.ofMinutes(1)).until(() -> files.stream().noneMatch(Files::exists));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> disk.store().database().readIndex(Ledger::lastSegment) == 0);
  }

  @Test
  void segmentDroppedDuringReadsLeavesNoFile() throws Exception {
    disk.store().database().setMaxFilesPerFamily(100);
    disk.write(range(0, 90));
    disk.restart();
    for (int first = 10; first < 90; first += 10) {
      Path file = disk.file(first);
      long segment = disk.location(first).segment();
      Runnable readUntilDropped =
          () -> {
            while (disk.store().segments().file(segment).isPresent()) {
              range(0, 100).forEach(_ -> disk.read(0));
            }
          };
      try (ExecutorService readers = Executors.newCachedThreadPool()) {
        range(0, 4).forEach(_ -> readers.execute(readUntilDropped));
        disk.delete(range(first, first + 10));
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(file));
    }
  }

  @Test
  void partialDeletionIsReclaimedAfterRestart() throws Exception {
    disk.write(range(0, 36));
    disk.store().reclaimer().close();
    disk.delete(range(0, 18).map(i -> 2 * i));
    disk.restart();
    disk.awaitSizeInChunks(18);
    assertEquals(18, disk.store().chunks());
    disk.assertStored(range(0, 18).map(i -> 2 * i + 1));
  }

  @Test
  void littleGarbageIsRewrittenOnlyOnFullDisk() throws Exception {
    disk.write(range(0, 30));
    disk.restart();
    Location untouched = disk.location(0);
    Location mostlyLive = disk.location(11);
    disk.delete(IntStream.of(10, 20, 21, 22));
    disk.store().reclaimer().reclaimNow();
    disk.awaitSizeInChunks(27);
    assertEquals(mostlyLive, disk.location(11));

    disk.store().setFull(true);
    disk.awaitSizeInChunks(26);
    assertEquals(untouched, disk.location(0));
    disk.assertStored(range(11, 20));
  }

  @Test
  void relocationDoesNotResurrectChunkDeletedInSameBatch() {
    disk.write(range(0, 1));
    StoredChunk stored = disk.store().reader().locate(key(0)).orElseThrow();
    Location copy = new Location(stored.location().segment(), stored.location().end(), 100);
    CommitLoop.Change both =
        update -> {
          update.remove(key(0));
          update.move(stored, copy);
        };
    disk.store().commits().submit(both).join();
    assertEquals(Optional.empty(), disk.store().find(key(0)));
  }

  @Test
  void readsWritesAndDeletesSucceedDuringRelocation() {
    disk.store().setMaxBufferedBytes(BLOCK);
    disk.write(range(0, 5));
    CompletableFuture<Void> relocations =
        CompletableFuture.runAsync(
            () -> {
              for (int round = 0; round < 20; round++) {
                disk.store().segments().retire(disk.location(0).segment());
                disk.store().reclaimer().reclaimNow();
              }
            },
            Thread.ofPlatform()::start);
    for (int next = 5; !relocations.isDone(); next++) {
      disk.write(IntStream.of(next));
      disk.assertStored(IntStream.of(0, 1, 2, 3, 4, next));
      disk.delete(IntStream.of(next));
    }
    relocations.join();
    disk.delete(range(0, 5));
    disk.awaitSizeInChunks(0);
  }
}
