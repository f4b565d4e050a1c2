package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StoreResources;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the chunk store on a disk that another process fills completely, including the reserve.
@Tag("e2e")
@Requires(Feature.ROOT)
class FullDiskStoreTest {
  private static final int DISK_MEBIBYTES = 160;
  private static final long RESERVE_BYTES = 64L << 20;
  private static final int BLOCK_BYTES = 64 * 1024;

  private static final int ATTEMPTS = 400;

  private static final int SMALL_BLOCKS = 2;
  private static final int LARGE_BLOCKS = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private SmallDisk disk;
  private Optional<DataDirectory> data = Optional.empty();

  @BeforeEach
  void open() throws Exception {
    disk = SmallDisk.mount(directory.resolve("disk"), DISK_MEBIBYTES);
    reopen();
  }

  @AfterEach
  void close() {
    data.ifPresent(DataDirectory::close);
    disk.close();
  }

  @Test
  void fullDiskLosesNoDataAndRecoversWhenSpaceIsFreed() throws Exception {
    List<ChunkKey> acknowledged = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      acknowledged.add(key(i));
      write(key(i), i % 2 == 0 ? SMALL_BLOCKS : LARGE_BLOCKS);
    }
    disk.fillUpTo(0);
    long refused = writeUntilRejected(1_000, LARGE_BLOCKS, acknowledged);
    assertStored(acknowledged);
    assertTrue(store().find(key(refused)).isEmpty(), "a rejected chunk must not be stored");
    refused = writeUntilRejected(2_000, SMALL_BLOCKS, acknowledged);
    assertStored(acknowledged);
    assertTrue(store().find(key(refused)).isEmpty(), "a rejected chunk must not be stored");
    assertTrue(store().failure().isEmpty(), "a full disk must not be marked as failed");

    disk.free();
    await().atMost(TIMEOUT).until(() -> !store().isOutOfSpace());
    write(key(500), SMALL_BLOCKS);
    write(key(501), LARGE_BLOCKS);
    acknowledged.add(key(500));
    acknowledged.add(key(501));
    assertStored(acknowledged);
    reopen();
    assertStored(acknowledged);
  }

  /// RocksDB deletes an SST file that it fails to finish.
  @Test
  void p1SegmentThatCannotBeSealedKeepsItsChunks() throws Exception {
    write(key(1), 5 * LARGE_BLOCKS);
    write(key(2), 5 * LARGE_BLOCKS);
    disk.fillUpTo(0);
    data.orElseThrow().close();
    disk.free();
    reopen();
    assertStored(List.of(key(1)));
  }

  @Test
  void storesLargeChunksWithoutDirectIo() throws Exception {
    close();
    data = Optional.empty();
    disk = SmallDisk.mountWithoutDirectWrites(directory.resolve("disk"));
    reopen();

    assertFalse(data.orElseThrow().tryDirectWrites());
    write(key(1), BlockLayout.LARGE_CHUNK_BYTES / BLOCK_BYTES);

    assertStored(List.of(key(1)));
  }

  @Test
  void ballastAllowsDeleteAndRestartOnFullDisk() throws Exception {
    checkFreeSpace();
    for (int i = 0; i < 8; i++) {
      write(key(i), LARGE_BLOCKS);
    }
    disk.fillUpTo(0);
    assertEquals(Optional.of(ErrorCode.NO_SPACE), tryWrite(key(100), LARGE_BLOCKS));
    // Each free-space check may release the ballast, after which RocksDB recovers automatically.
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          checkFreeSpace();
          return !store().isOutOfSpace();
        });
    long before = disk.usableBytes();
    store().setFull(true);
    for (int i = 1; i < 7; i += 2) {
      store().delete(key(i)).join();
    }
    // The remaining chunks share files with the deleted ones and must be relocated.
    await().atMost(TIMEOUT).until(() -> disk.usableBytes() > before + (5 << 20));

    disk.fillUpTo(0);
    reopenFull();
    assertStored(List.of(key(0), key(2), key(7)));
  }

  /// Writes chunks until one is rejected with `NO_SPACE`, and returns its counter.
  private long writeUntilRejected(long first, int blocks, List<ChunkKey> acknowledged) {
    for (long next = first; next < first + ATTEMPTS; next++) {
      Optional<ErrorCode> refusal = tryWrite(key(next), blocks);
      if (refusal.isPresent()) {
        assertEquals(Optional.of(ErrorCode.NO_SPACE), refusal);
        return next;
      }
      acknowledged.add(key(next));
    }
    throw new AssertionError("a full disk accepted " + ATTEMPTS + " chunks");
  }

  private void reopenFull() throws Exception {
    data.orElseThrow().close();
    disk.free();
    data =
        Optional.of(
            DataDirectory.open(
                disk.directory(), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL));
    checkFreeSpace();
    data.orElseThrow().close();
    disk.fillUpTo(0);
    assertEquals(0, disk.usableBytes());
    data =
        Optional.of(
            DataDirectory.open(
                disk.directory(), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL));
    assertTrue(disk.usableBytes() > 0, "the ballast was not released");
  }

  private void checkFreeSpace() throws Exception {
    var _ = data.orElseThrow().fileSystemStats(total -> RESERVE_BYTES);
  }

  private void reopen() throws Exception {
    data.ifPresent(DataDirectory::close);
    data =
        Optional.of(
            DataDirectory.open(
                disk.directory(), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL));
    assertEquals(supportsDirectIo(), data.orElseThrow().tryDirectWrites());
  }

  /// Returns whether the disk supports direct I/O, as tmpfs does since Linux 6.6.
  private boolean supportsDirectIo() throws Exception {
    String to = "of=" + disk.directory().resolve("lost+found/direct");
    return new ProcessBuilder("dd", "if=/dev/null", to, "oflag=direct").start().waitFor() == 0;
  }

  private RocksChunkStore store() {
    return data.orElseThrow().store();
  }

  private static ChunkKey key(long counter) {
    return new ChunkKey(9, ChunkId.of(77, 1, counter));
  }

  private Optional<ErrorCode> tryWrite(ChunkKey key, int blocks) {
    try {
      write(key, blocks);
      return Optional.empty();
    } catch (ChunkRefusedException e) {
      return Optional.of(e.code());
    } catch (CompletionException e) {
      if (e.getCause() instanceof ChunkRefusedException refused) {
        return Optional.of(refused.code());
      }
      throw e;
    }
  }

  private void write(ChunkKey key, int blocks) {
    try (ChunkWrite write = store().write(key, BLOCK_BYTES, 1)) {
      write.expectLength(blocks * BLOCK_BYTES);
      for (EncryptedBlock block : blocks(key, blocks)) {
        write.append(block);
      }
      var _ = write.commit(blocks * BLOCK_BYTES, 7).join();
    }
  }

  private void assertStored(List<ChunkKey> keys) {
    for (ChunkKey key : keys) {
      ChunkRecord record = store().find(key).orElseThrow();
      int blocks = record.length() / BLOCK_BYTES;
      List<EncryptedBlock> expected = blocks(key, blocks);
      var run = store().read(record, 0, blocks);
      for (int i = 0; i < blocks; i++) {
        assertEquals(expected.get(i).checksum(), run.checksums().get(i), key + " block " + i);
      }
    }
  }

  private static List<EncryptedBlock> blocks(ChunkKey key, int count) {
    Random random = new Random(key.chunk().low());
    List<EncryptedBlock> blocks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] encrypted = new byte[BLOCK_BYTES + BlockLayout.TAG_BYTES];
      random.nextBytes(encrypted);
      ByteBuffer bytes = ByteBuffer.wrap(encrypted);
      blocks.add(new EncryptedBlock(i, Checksums.of(bytes), bytes));
    }
    return blocks;
  }
}
