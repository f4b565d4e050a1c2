package io.skerry.storage.store;

import static io.skerry.storage.store.TestStore.key;
import static java.util.stream.IntStream.range;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a bit flip in a shared segment affects at most one chunk.
final class FlippedBytesTest {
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
  void p6CorruptChunkIsKeptAndReportedWhileOthersAreRelocated() throws Exception {
    disk.write(range(0, 20));
    disk.restart();
    Set<ChunkKey> suspects = ConcurrentHashMap.newKeySet();
    disk.store().setSuspectListener(suspects::add);
    Path file = disk.file(5);
    TestStore.flip(file, disk.location(5).offset() + 100);
    disk.delete(IntStream.concat(range(0, 5), range(15, 20)));
    disk.store().reclaimer().reclaimNow();

    assertEquals(Set.of(key(5)), suspects);
    var error = assertThrows(ChunkRefusedException.class, () -> disk.assertStored(range(5, 6)));
    assertEquals(ErrorCode.CHECKSUM_MISMATCH, error.code());
    ChunkRecord corrupt = disk.store().find(key(5)).orElseThrow();
    assertEquals(TestStore.content(5).run(1, 4), disk.store().read(corrupt, 1, 4));

    disk.delete(range(5, 6));
    disk.awaitSizeInChunks(9);
    disk.assertStored(range(6, 15));
    assertEquals(Optional.empty(), disk.store().failure());
  }

  @ParameterizedTest
  @ValueSource(strings = {"index", "footer"})
  void corruptFileStructureLosesNoChunk(String part) throws Exception {
    disk.write(range(0, 10));
    disk.restart();
    Path file = disk.file(0);
    long position = part.equals("index") ? disk.location(9).end() + 50 : Files.size(file) - 2;
    disk.close();
    TestStore.flip(file, position);
    disk.restart();
    disk.assertStored(range(0, 10));
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(file));
    disk.write(range(10, 20));
    disk.assertStored(range(0, 20));
  }

  @Test
  void deletingCorruptRowCorrectsTotals() {
    disk.write(IntStream.of(0, 7));
    var _ =
        disk.store()
            .database()
            .write(it -> {
              it.db().put(it.chunks(), ChunkKeys.row(key(0)), new byte[] {9});
              return true;
            });
    disk.delete(range(0, 1));
    assertEquals(
        disk.store().find(key(7)).orElseThrow().digest(),
        disk.store().withInventory(it -> it.total(0, 1)));
    assertEquals(TestStore.LENGTH, disk.store().logicalBytes());
  }

  @Test
  void p6EvictedChunksAreReadFromDisk() throws Exception {
    disk.write(range(0, 1));
    assertEvicts();
    disk.restart();
    assertEvicts();
  }

  private void assertEvicts() throws IOException {
    Path path = disk.file(0);
    var _ = Files.readAllBytes(path);
    disk.store().evictFromCache(disk.store().find(key(0)).orElseThrow());
    boolean evictable = OS.LINUX.isCurrentOs() && !Files.getFileStore(path).type().equals("tmpfs");
    try (FileChannel file = FileChannel.open(path);
        Arena arena = Arena.ofConfined()) {
      assertFalse(
          evictable && file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena).isLoaded());
    }
  }
}
