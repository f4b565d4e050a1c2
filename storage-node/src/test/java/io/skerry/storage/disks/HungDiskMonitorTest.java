package io.skerry.storage.disks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests which disks are marked as failed when I/O hangs. The test drives the monitor's checks.
@Timeout(120)
class HungDiskMonitorTest {
  private static final int TIMEOUT = 6;

  @TempDir Path dir;
  private final List<Disk> disks = new ArrayList<>();
  private final CompletableFuture<Boolean> unblock = new CompletableFuture<>();
  private final HungDiskMonitor monitor = new HungDiskMonitor(() -> disks, TIMEOUT);

  @BeforeEach
  void open() throws StartRefusedException {
    DiskSet.Spec spec =
        new DiskSet.Spec(
            "c1", "s1", List.of(), 0, 1, TIMEOUT, Optional.empty(), StoreResources.SMALL);
    for (String name : List.of("a", "b")) {
      disks.add(
          new Disk(
              DataDirectory.open(
                  dir.resolve(name), "c1", "s1", Clock.systemUTC(), StoreResources.SMALL),
              spec));
      disks.getLast().store().isolate(2);
    }
  }

  @AfterEach
  void close() {
    unblock.complete(true);
    disks.forEach(disk -> disk.data().close());
  }

  private CompletableFuture<Boolean> hang(Disk disk) {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> caller =
        CompletableFuture.supplyAsync(
            () -> disk.store().calls().call(() -> started.complete(true) && unblock.join()),
            Thread.ofPlatform()::start);
    assertTrue(started.join());
    return caller;
  }

  @Test
  void singleHungDiskFailsAndUnblocksCallers() {
    Disk bad = disks.getFirst();
    CompletableFuture<Boolean> caller = hang(bad);
    IntStream.range(0, TIMEOUT).forEach(round -> monitor.check());
    assertFalse(bad.hasFailed());

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          monitor.check();
          return bad.hasFailed();
        });

    assertInstanceOf(
        ChunkRefusedException.class,
        assertThrows(CompletionException.class, caller::join).getCause());
    assertThrows(ChunkRefusedException.class, () -> bad.store().find(ChunkKey.BEFORE_ALL));
    assertFalse(disks.getLast().hasFailed());
  }

  @Test
  void noDiskFailsIfAllHang() {
    List<CompletableFuture<Boolean>> callers = disks.stream().map(this::hang).toList();

    IntStream.range(0, 100 * TIMEOUT).forEach(round -> monitor.check());
    unblock.complete(true);

    callers.forEach(caller -> assertTrue(caller.join()));
    assertFalse(disks.stream().anyMatch(Disk::hasFailed));
  }
}
