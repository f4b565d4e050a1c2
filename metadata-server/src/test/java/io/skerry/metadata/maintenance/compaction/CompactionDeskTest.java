package io.skerry.metadata.maintenance.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Fragmented;
import io.skerry.metadata.rules.extent.Stretch;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Workers get areas one after the other, each for a while, and no area hides another.
final class CompactionDeskTest {
  private static final long NOW = 1_000_000_000;
  private static final int MANY = 5_000;

  private final MemoryStore store = new MemoryStore();
  private final CompactionDesk desk = new CompactionDesk();

  private Fragmented area(int inode, int pieces, long grownMillis) {
    Fragmented area = new Fragmented(1, new InodeId(inode), 0, pieces, grownMillis);
    store.commit(store.appliedIndex() + 1, List.of(new Change.Put(area)));
    return area;
  }

  @Test
  void eachAreaIsOneWorkersUntilItsLeaseEnds() {
    Fragmented first = area(1, 100, 0);
    Fragmented second = area(2, 100, 0);

    assertEquals(Optional.of(first), desk.take(store, NOW));
    assertEquals(Optional.of(second), desk.take(store, NOW));
    assertFalse(desk.waiting(store, NOW));
    assertEquals(Optional.empty(), desk.take(store, NOW));
    desk.finished(second.key(), false, NOW);
    assertEquals(Optional.of(second), desk.take(store, NOW));
    assertTrue(desk.waiting(store, NOW + CompactionDesk.LEASE.toMillis()));
    assertEquals(Optional.of(first), desk.take(store, NOW + CompactionDesk.LEASE.toMillis()));
  }

  @Test
  void whereSomebodyWritesNobodyWorksUntilItIsWorthIt() {
    area(1, 100, NOW - 100);
    assertFalse(desk.waiting(store, NOW));
    assertTrue(desk.waiting(store, NOW + 10_000));
    Fragmented busy = area(2, MANY, NOW - 100);
    assertEquals(Optional.of(busy), desk.take(store, NOW));
  }

  @Test
  void stepsGetSmallerWhereSomebodyComesInBetween() {
    Fragmented area = area(1, MANY, 0);
    List<Extent> extents =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new Extent(1, area.inode(), i, new ChunkId(1, i), 0, 1))
            .toList();
    Stretch whole = new Stretch(extents);
    long now = NOW;
    for (int expected : new int[] {1_000, 512, 256, 128, 64, 32, 32}) {
      assertEquals(Optional.of(area), desk.take(store, now));
      assertEquals(expected, desk.part(area, whole).extents().size());
      desk.finished(area.key(), /* changed= */ true, now);
      assertFalse(desk.waiting(store, now));
      now += 1_000;
    }
    assertEquals(Optional.of(area), desk.take(store, now));
    desk.finished(area.key(), /* changed= */ false, now);
    assertEquals(64, desk.part(area, whole).extents().size());
  }

  @Test
  void moreAreasThanOneLookSeesAreAllReached() {
    for (int i = 1; i <= 2 * MANY; i++) {
      area(i, 100, i == 2 * MANY ? 0 : NOW);
    }
    Optional<Fragmented> found = Optional.empty();
    for (int look = 0; look < 3 && found.isEmpty(); look++) {
      found = desk.take(store, NOW);
    }
    assertEquals(new InodeId(2 * MANY), found.orElseThrow().inode());
  }

  @Test
  void filesThatKeepComingHideNoOlder() {
    Fragmented old = area(1, 100, 0);
    int turns = 0;
    for (int inode = 2; inode < 200; inode++) {
      area(inode, 100, 0);
      if (desk.take(store, NOW).equals(Optional.of(old))) {
        desk.finished(old.key(), /* changed= */ false, NOW);
        turns++;
      }
    }
    assertTrue(turns > 1);
  }

  @Test
  void manyAreasThatAreNeverDoneAllGetTheirTurn() {
    Set<Fragmented> waiting = new HashSet<>();
    IntStream.rangeClosed(1, 300).forEach(inode -> waiting.add(area(inode, 100, 0)));
    for (int turn = 0; turn < 900; turn++) {
      Fragmented area = desk.take(store, NOW).orElseThrow();
      desk.finished(area.key(), /* changed= */ false, NOW);
      waiting.remove(area);
    }
    assertEquals(Set.of(), waiting);
  }
}
