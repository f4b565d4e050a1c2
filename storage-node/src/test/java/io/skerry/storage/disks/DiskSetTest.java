package io.skerry.storage.disks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.TestChunk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DiskSetTest {
  private static final int BLOCK = 4_096;
  private static final int PG = 9;
  private static final int GROUP = 1;

  @TempDir private Path dir;

  private static ChunkKey key(int number) {
    return new ChunkKey(PG, ChunkId.of(77, GROUP, number));
  }

  private static TestChunk chunk(int number) {
    return TestChunk.random(number, 100 + number, BLOCK);
  }

  private DiskSet.Spec spec(long capacityBytes, String... names) {
    return new DiskSet.Spec(
        "c1",
        "s1",
        Stream.of(names).map(dir::resolve).toList(),
        capacityBytes,
        1,
        Integer.MAX_VALUE,
        Optional.empty(),
        StoreResources.SMALL);
  }

  private DiskSet open(String... names) throws Exception {
    return open(spec(0, names));
  }

  private static DiskSet open(DiskSet.Spec spec) throws Exception {
    for (Path directory : spec.directories()) {
      Files.createDirectories(directory);
    }
    DiskSet disks = DiskSet.open(spec, Clock.systemUTC());
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> disks.store().withInventory(ChunkInventory::hasTotals));
    return disks;
  }

  private static void store(DiskSet disks, int from, int to) {
    IntStream.range(from, to).forEach(i -> chunk(i).storeIn(disks.store(), key(i)));
  }

  private static List<Integer> counts(DiskSet disks) {
    return disks.directories().stream()
        .map(data -> data.store().keysAfter(ChunkKey.BEFORE_ALL, Integer.MAX_VALUE).size())
        .toList();
  }

  private static void assertContainsExactly(DiskSet disks, int from, int to) {
    ChunkDigest expected = ChunkDigest.EMPTY;
    for (int i = from; i < to; i++) {
      ChunkRecord found = disks.store().find(key(i)).orElseThrow();
      assertEquals(chunk(i).run(0, 1), disks.store().read(found, 0, 1));
      expected = expected.plus(found.digest());
    }
    assertEquals(expected, disks.store().withInventory(inventory -> inventory.total(PG, GROUP)));
  }

  private static void assertConflict(DiskSet disks, ChunkKey key) {
    assertEquals(
        ErrorCode.CHUNK_CONFLICT,
        assertThrows(ChunkRefusedException.class, () -> disks.store().write(key, BLOCK, 1)).code());
  }

  @Test
  void chunksAreSpreadAcrossDisksAndListedInKeyOrder() throws Exception {
    try (DiskSet disks = open("a", "b", "c")) {
      store(disks, 1, 301);
      assertContainsExactly(disks, 1, 301);
      assertTrue(counts(disks).stream().allMatch(count -> count > 40), counts(disks).toString());
      List<ChunkKey> listed = new ArrayList<>();
      Optional<ChunkId> next = Optional.of(key(5).chunk());
      while (next.isPresent()) {
        ChunkId from = next.get();
        ChunkInventory.Page page =
            disks
                .store()
                .withInventory(inventory -> inventory.range(PG, GROUP, from, key(290).chunk(), 7));
        assertTrue(page.chunks().size() <= 7);
        page.chunks().forEach(chunk -> listed.add(chunk.key()));
        next = page.until();
      }
      assertEquals(IntStream.range(5, 290).mapToObj(DiskSetTest::key).toList(), listed);
    }
  }

  @Test
  void placementIsProportionalToCapacity() throws Exception {
    try (DiskSet disks = open("a", "b")) {
      Disk small = new Disk(disks.directories().get(0), spec(1L << 30));
      Disk large = new Disk(disks.directories().get(1), spec(3L << 30));
      long onLargeDisk =
          IntStream.range(0, 100_000)
              .filter(i -> large.score(key(i)) < small.score(key(i)))
              .count();
      assertEquals(0.75, onLargeDisk / 100_000.0, 0.01);
    }
  }

  @Test
  void existingChunksAreFoundAfterAddingDisk() throws Exception {
    try (DiskSet one = open("a")) {
      store(one, 1, 40);
    }
    try (DiskSet two = open("b", "a")) {
      assertContainsExactly(two, 1, 40);
      for (int i = 1; i < 40; i++) {
        assertConflict(two, key(i));
        two.store().delete(key(i)).join();
        assertConflict(two, key(i));
      }
      assertEquals(List.of(0, 0), counts(two));
    }
  }

  @Test
  void concurrentWritesConflictAcrossDisks() throws Exception {
    try (DiskSet disks = open("a", "b")) {
      for (DataDirectory data : disks.directories()) {
        try (var _ = data.store().write(key(1), BLOCK, 1)) {
          assertConflict(disks, key(1));
        }
      }
    }
  }

  @Test
  void fullDiskIsSkipped() throws Exception {
    try (DiskSet one = open("a")) {
      TestChunk.random(1, 9 << 20, BLOCK).storeIn(one.store(), key(100));
    }
    try (DiskSet two = open(spec(8 << 20, "a", "b"))) {
      store(two, 1, 41);
      assertEquals(List.of(1, 40), counts(two));
      assertEquals(16 << 20, two.space().capacityBytes());
    }
  }

  /// Uses more keys than the duplicate scan handles in one batch.
  @Test
  void duplicatesAreRemovedWhenDiskReturns() throws Exception {
    try (DiskSet offline = open("a");
        DiskSet other = open("b")) {
      store(offline, 1, 1_100);
      store(other, 1_000, 1_150);
    }
    try (DiskSet both = open("a", "b")) {
      assertContainsExactly(both, 1, 1_150);
    }
  }

  /// P6: duplicate removal must not delete the only intact replica.
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void duplicateRemovalKeepsIntactReplica(String corruptDisk) throws Exception {
    TestChunk large = TestChunk.random(1, 1 << 20, BLOCK);
    try (DiskSet one = open("a");
        DiskSet other = open("b")) {
      large.storeIn(one.store(), key(1));
      large.storeIn(other.store(), key(1));
    }
    try (Stream<Path> files = Files.list(dir.resolve(corruptDisk).resolve("chunks"))) {
      Path table = files.max(Comparator.comparingLong(it -> it.toFile().length())).orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.write(table, bytes);
    }
    try (DiskSet both = open("a", "b")) {
      assertEquals(corruptDisk.equals("a") ? List.of(0, 1) : List.of(1, 0), counts(both));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void p6OnlyCommittedDigestDecidesBetweenDifferingDuplicates(String goodDisk) throws Exception {
    TestChunk good = chunk(1);
    for (String name : List.of("a", "b")) {
      try (DiskSet disk = open(name)) {
        (name.equals(goodDisk) ? good : good.forged()).storeIn(disk.store(), key(1));
      }
    }
    try (DiskSet both = open("a", "b")) {
      assertEquals(List.of(1, 1), counts(both));
      var task =
          new ReplicationTask(key(1), 1, good.length(), good.checksum(), good.digest(), List.of());
      assertTrue(both.store().findVerified(task).isPresent());
      assertContainsExactly(both, 1, 2);
    }
  }

  @Test
  void startupReportsFailedDisksAndFailsIfNoneIsUsable() throws Exception {
    try (DiskSet disks = open("broken", "good")) {
      disks.raise(5);
    }
    Files.delete(dir.resolve("broken/chunks/CURRENT"));
    try (DiskSet disks = DiskSet.open(spec(0, "broken", "unmounted", "good"), Clock.systemUTC())) {
      assertEquals(5, disks.newest());
      assertTrue(disks.failedDisks().get(0).contains("broken is missing its chunk store"));
      assertTrue(disks.failedDisks().get(1).contains("unmounted does not exist"));
      assertEquals(
          List.of("broken false", "good true", "unmounted false"),
          disks.statuses().stream()
              .map(it -> it.directory().getFileName() + " " + it.failure().isEmpty())
              .toList());
      assertFalse(Files.exists(dir.resolve("unmounted")));
      store(disks, 1, 10);
    }
    assertThrows(
        StartRefusedException.class,
        () -> DiskSet.open(spec(0, "broken", "unmounted"), Clock.systemUTC()));
  }

  @Test
  void incompatibleDiskFailsStartupBeforeAnyDiskIsModified() throws Exception {
    Path disk = Files.createDirectory(dir.resolve("b"));
    for (int version : new int[] {4, 6}) {
      String identity =
          "skerry-storage-identity-v" + version + "\ncluster: c1\nnode: s1\nincarnation: 7\n";
      Path file = Files.writeString(disk.resolve("identity"), identity);
      var error = assertThrows(StartRefusedException.class, () -> open("a", "b"));
      assertEquals(FormatLevel.incompatibleData("data directory " + disk), error.getMessage());
      assertEquals(RefusalCode.FORMAT_INCOMPATIBLE, error.code());
      assertEquals(identity, Files.readString(file));
      try (Stream<Path> all = Files.walk(dir)) {
        assertEquals(List.of(dir, dir.resolve("a"), disk, file), all.sorted().toList());
      }
    }
  }
}
