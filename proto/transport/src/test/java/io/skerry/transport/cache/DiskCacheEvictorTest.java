package io.skerry.transport.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCacheEvictorTest {
  private static final int CAPACITY = 1 << 20;
  private static final int FILE_BYTES = 10_000;

  @TempDir private Path directory;

  private long totalBytes() throws IOException {
    try (var files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void evictsLeastRecentlyUsedToStayWithinCapacity() throws IOException {
    Path foreign = Files.createFile(directory.resolve("notes.txt"));
    DiskCacheEvictor evictor = new DiskCacheEvictor(directory, ".blocks", CAPACITY, () -> 1L << 40);
    for (int i = 0; i < 300; i++) {
      evictor.reserve(FILE_BYTES);
      Path file = Files.write(directory.resolve(i + ".blocks"), new byte[FILE_BYTES]);
      boolean usedAgain = i == 0;
      Files.setLastModifiedTime(file, FileTime.fromMillis(usedAgain ? 1_000_000 : i));
      assertTrue(totalBytes() <= CAPACITY, () -> "the cache exceeds its capacity");
    }
    assertTrue(totalBytes() > CAPACITY / 2, "too much was evicted");
    assertTrue(Files.exists(directory.resolve("0.blocks")));
    assertTrue(Files.exists(directory.resolve("299.blocks")));
    assertFalse(Files.exists(directory.resolve("1.blocks")));
    assertTrue(Files.exists(foreign));
  }

  @Test
  void evictsAndRejectsWritesWhileDiskIsFull() throws IOException {
    AtomicLong freeSpace = new AtomicLong(1L << 40);
    DiskCacheEvictor evictor = new DiskCacheEvictor(directory, ".blocks", CAPACITY, freeSpace::get);
    for (int i = 0; i < 50; i++) {
      evictor.reserve(FILE_BYTES);
      Files.write(directory.resolve(i + ".blocks"), new byte[FILE_BYTES]);
    }
    freeSpace.set(-CAPACITY); // the shortfall exceeds the cache size
    int accepted = 0;
    while (tryReserve(evictor)) {
      accepted++;
    }
    assertTrue(
        accepted <= CAPACITY / 16 / FILE_BYTES, "writes accepted on a full disk: " + accepted);
    assertEquals(0, totalBytes());
    assertFalse(tryReserve(evictor));
    freeSpace.set(1L << 40);
    assertTrue(tryReserve(evictor));
  }

  private static boolean tryReserve(DiskCacheEvictor evictor) {
    try {
      evictor.reserve(FILE_BYTES);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
