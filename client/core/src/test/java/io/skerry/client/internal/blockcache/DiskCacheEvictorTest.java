package io.skerry.client.internal.blockcache;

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
  private static final int BOUND = 1 << 20;
  private static final int FILE = 10_000;

  @TempDir private Path directory;

  private long total() throws IOException {
    try (var files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void whatWasReadTheLongestAgoGoesAndTheBoundHolds() throws IOException {
    Path foreign = Files.createFile(directory.resolve("notes.txt"));
    DiskCacheEvictor room = new DiskCacheEvictor(directory, ".blocks", BOUND, () -> 1L << 40);
    for (int i = 0; i < 300; i++) {
      room.reserve(FILE);
      Path file = Files.write(directory.resolve(i + ".blocks"), new byte[FILE]);
      boolean usedAgain = i == 0;
      Files.setLastModifiedTime(file, FileTime.fromMillis(usedAgain ? 1_000_000 : i));
      assertTrue(total() <= BOUND, () -> "too much is kept");
    }
    assertTrue(total() > BOUND / 2, "too little is kept");
    assertTrue(Files.exists(directory.resolve("0.blocks")));
    assertTrue(Files.exists(directory.resolve("299.blocks")));
    assertFalse(Files.exists(directory.resolve("1.blocks")));
    assertTrue(Files.exists(foreign));
  }

  @Test
  void roomIsGivenBackAndNothingWrittenWhileOthersFillTheDisk() throws IOException {
    AtomicLong spare = new AtomicLong(1L << 40);
    DiskCacheEvictor room = new DiskCacheEvictor(directory, ".blocks", BOUND, spare::get);
    for (int i = 0; i < 50; i++) {
      room.reserve(FILE);
      Files.write(directory.resolve(i + ".blocks"), new byte[FILE]);
    }
    spare.set(-BOUND); // more than all of it is missing
    int more = 0;
    while (writes(room)) {
      more++;
    }
    assertTrue(more <= BOUND / 16 / FILE, "it went on for " + more);
    assertEquals(0, total());
    assertFalse(writes(room));
    spare.set(1L << 40);
    assertTrue(writes(room));
  }

  private static boolean writes(DiskCacheEvictor room) {
    try {
      room.reserve(FILE);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
