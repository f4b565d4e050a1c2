package io.skerry.storage.disks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.TestChunk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Adds, drains and replaces disks while the store is in use.
final class DiskChangesTest {
  private static final int BLOCK = 4_096;
  private static final int PG = 9;
  private static final int GROUP = 1;
  private static final int CHUNKS = 120;

  @TempDir private Path dir;
  private final AtomicBoolean paused = new AtomicBoolean();
  private long capacityBytes;
  private DiskSet disks;

  @BeforeEach
  void createNode() throws Exception {
    for (String name : List.of("conf", "a", "b", "c")) {
      Files.createDirectory(dir.resolve(name));
    }
    disks = open("a");
    IntStream.range(0, CHUNKS).parallel().forEach(i -> chunk(i).storeIn(disks.store(), key(i)));
  }

  @AfterEach
  void close() {
    disks.close();
  }

  private static ChunkKey key(int number) {
    return new ChunkKey(PG, ChunkId.of(77, GROUP, number + 1));
  }

  private static TestChunk chunk(int number) {
    return TestChunk.random(number, number % 40 == 0 ? 300_000 : 20_000, BLOCK);
  }

  private List<Path> paths(String... names) {
    return Stream.of(names).map(dir::resolve).toList();
  }

  private DiskSet open(String... names) throws Exception {
    Optional<Path> known = Optional.of(dir.resolve("conf/disks"));
    return DiskSet.open(
        new DiskSet.Spec(
            "c1", "s1", paths(names), capacityBytes, 1, 3_600, known, StoreResources.SMALL),
        Clock.systemUTC());
  }

  private void restart(String... names) throws Exception {
    disks.close();
    disks = open(names);
  }

  private void startMoves() {
    disks.startMoves(new DiskSet.Throttle(0, () -> false, paused::get));
  }

  private List<String> states() {
    return disks.statuses().stream()
        .map(it ->
            it.directory().getFileName()
                + (it.draining() ? " draining" : it.failure().map(_ -> " failed").orElse("")))
        .toList();
  }

  private DiskSet.Status status(String name) {
    return disks.statuses().stream().filter(it -> it.directory().endsWith(name)).findAny().get();
  }

  private void until(Callable<Boolean> condition) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          disks.closeFinished();
          return condition.call();
        });
  }

  private void untilStates(String... expected) {
    until(() -> states().equals(List.of(expected)));
  }

  private void assertReadable(int number) {
    TestChunk chunk = chunk(number);
    ChunkRecord found = disks.store().find(key(number)).orElseThrow();
    assertEquals(chunk.run(1, 2), disks.store().read(found, 1, 2));
    var task =
        new ReplicationTask(
            key(number), 1, chunk.length(), chunk.checksum(), chunk.digest(), List.of());
    assertTrue(disks.store().findVerified(task).isPresent());
  }

  private ChunkDigest total() {
    return disks.store().withInventory(it -> it.total(PG, GROUP));
  }

  private void assertStoredOnce() {
    IntStream.range(0, CHUNKS).forEach(this::assertReadable);
    until(() -> disks.store().withInventory(ChunkInventory::hasTotals));
    assertEquals(CHUNKS, total().count());
  }

  private void deleteTree(String name) throws IOException {
    try (Stream<Path> files = Files.walk(dir.resolve(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private static CompletableFuture<Void> repeat(AtomicBoolean stop, IntConsumer step) {
    return CompletableFuture.runAsync(
        () -> IntStream.iterate(0, _ -> !stop.get(), i -> i + 1).forEach(step),
        Thread.ofPlatform()::start);
  }

  /// Writes a chunk in another placement group and deletes an earlier one.
  private void writeAndDelete(int number, Set<ChunkKey> stored) {
    ChunkKey key = new ChunkKey(PG + 1, key(number).chunk());
    stored.add(chunk(1).storeIn(disks.store(), key).key());
    ChunkKey old = new ChunkKey(PG + 1, key(Math.max(0, number - 20)).chunk());
    try {
      disks.store().delete(old).join();
      stored.remove(old);
    } catch (ChunkRefusedException e) {
      assertEquals(ErrorCode.BUSY, e.code());
    }
  }

  @Test
  void p6MovesAreInvisibleToReadsWritesDeletionsAndDigests() throws Exception {
    ChunkDigest expected = total();
    AtomicBoolean stop = new AtomicBoolean();
    Set<ChunkKey> stored = ConcurrentHashMap.newKeySet();
    List<CompletableFuture<Void>> load =
        List.of(
            repeat(stop, i -> assertReadable(i % CHUNKS)),
            repeat(stop, _ -> assertEquals(expected, total())),
            repeat(stop, i -> writeAndDelete(i, stored)));
    try {
      startMoves();
      disks.configure(paths("a", "b", "c"));
      until(() -> disks.statuses().stream().allMatch(it -> it.chunks() > CHUNKS / 5));
      disks.configure(paths("b", "c"));
      untilStates("b", "c");
    } finally {
      stop.set(true);
    }
    load.forEach(CompletableFuture::join);

    restart("b", "c");
    assertEquals(List.of("b", "c"), states());
    assertStoredOnce();
    stored.forEach(key -> assertTrue(disks.store().find(key).isPresent()));
    assertEquals(CHUNKS + stored.size(), status("b").chunks() + status("c").chunks());
  }

  @Test
  void spreadingWaitsWhilePausedAndResumesAfterRestart() throws Exception {
    paused.set(true);
    startMoves();
    disks.configure(paths("a", "b"));
    await()
        .atMost(Duration.ofMinutes(1))
        .during(Duration.ofMillis(300))
        .until(() -> status("b").chunks() == 0);

    paused.set(false);
    restart("a", "b");
    startMoves();
    until(() -> status("b").chunks() > CHUNKS / 4 && status("a").outgoingChunks() == 0);
    assertStoredOnce();
  }

  @Test
  void diskRemovedWhileStoppedIsDrainedUnlessListedAgain() throws Exception {
    disks.raise(7);
    restart("b");
    assertEquals(List.of("a draining", "b"), states());
    assertEquals(CHUNKS, status("a").outgoingChunks());
    disks.configure(paths("a", "b"));
    assertEquals(List.of("a", "b"), states());

    disks.configure(paths("b"));
    restart("b");
    startMoves();
    untilStates("b");
    restart("b");
    assertStoredOnce();
    assertEquals(7, disks.newest());
  }

  @Test
  void diskRemovedAndUnmountedIsReportedUntilItReturns() throws Exception {
    disks.close();
    Files.move(dir.resolve("a"), dir.resolve("away"));
    disks = open("b");
    restart("b");
    assertTrue(disks.failedDisks().getFirst().contains("removed from dataDir but not drained"));

    Files.move(dir.resolve("away"), dir.resolve("a"));
    disks.configure(paths("b"));
    assertEquals(List.of("a draining", "b"), states());
    assertStoredOnce();
  }

  @Test
  void diskUnmountedDuringItsDrainIsDrainedWhenItReturns() throws Exception {
    disks.configure(paths("b"));
    Files.move(dir.resolve("a"), dir.resolve("away"));
    untilStates("a failed", "b");
    Files.move(dir.resolve("away"), dir.resolve("a"));

    until(() -> {
      disks.configure(paths("b"));
      return states().equals(List.of("a draining", "b"));
    });

    assertStoredOnce();
  }

  @Test
  void otherPathOfSameDiskIsNeitherOpenedTwiceNorDrained() throws Exception {
    Files.createSymbolicLink(dir.resolve("link"), dir.resolve("a"));
    disks.configure(paths("link", "typo"));
    assertEquals(List.of("a", "link failed", "typo failed"), states());
    assertFalse(Files.exists(dir.resolve("typo")));

    restart("link");
    assertEquals(List.of("link"), states());
    assertStoredOnce();
  }

  @Test
  void drainWaitsForSpace() throws Exception {
    capacityBytes = 2 << 20;
    restart("b");
    startMoves();
    until(() -> status("b").chunks() > 0 && status("b").space().freeBytes() < 200_000);
    assertEquals(List.of("a draining", "b"), states());
    assertStoredOnce();

    disks.configure(paths("b", "c"));
    untilStates("b", "c");
    assertStoredOnce();
  }

  @Test
  void p6CorruptChunkStaysAndIsReportedUntilItIsReplaced() throws Exception {
    disks.close();
    try (Stream<Path> files = Files.list(dir.resolve("a/chunks"))) {
      Path table = files.max(Comparator.comparingLong(it -> it.toFile().length())).orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.write(table, bytes);
    }
    disks = open("b");
    CompletableFuture<ChunkKey> reported = new CompletableFuture<>();
    disks.directories().getFirst().store().setSuspectListener(reported::complete);
    startMoves();
    until(() -> reported.isDone() && status("a").chunks() == 1);
    assertEquals(List.of("a draining", "b"), states());

    restart("b");
    ChunkKey corrupt = reported.join();
    disks.store().delete(corrupt).join();
    untilStates("b");
    assertEquals(CHUNKS - 1, total().count());
  }

  @Test
  void p6MoveThatStopsHalfwayLeavesOneCopy() throws Exception {
    disks.configure(paths("a", "b"));
    var store = (MultiDiskStore) disks.store();
    try (ChunkMover mover = new ChunkMover(store, store.disks().getFirst())) {
      mover.copy(key(0), store.disks().getLast());
      until(() -> store.isDuplicated(key(0)));
      assertEquals(CHUNKS, total().count());
      var busy = assertThrows(ChunkRefusedException.class, () -> store.delete(key(0)).join());
      assertEquals(ErrorCode.BUSY, busy.code());
    }
    until(() -> !store.isDuplicated(key(0)));
    assertStoredOnce();
  }

  @Test
  void deletedChunkCannotBeWrittenToNewDisk() {
    disks.store().delete(key(1)).join();
    disks.configure(paths("b"));
    assertThrows(ChunkRefusedException.class, () -> chunk(1).storeIn(disks.store(), key(1)));
  }

  @Test
  void failedDiskIsClosedAndReplaced() throws Exception {
    disks.configure(paths("a", "b"));
    deleteTree("b");
    untilStates("a", "b failed");

    Files.createDirectory(dir.resolve("b"));
    until(() -> {
      disks.configure(paths("a", "b"));
      return states().equals(List.of("a", "b"));
    });
    startMoves();
    until(() -> status("b").chunks() > CHUNKS / 4);
    assertStoredOnce();
  }
}
