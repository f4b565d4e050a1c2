package io.skerry.metadata.maintenance.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.rules.extent.CompactionRange;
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

/// Tests that each compaction candidate is leased to one worker at a time and that none is starved.
final class CompactionSchedulerTest {
  private static final long NOW = 1_000_000_000;
  private static final int MANY = 5_000;

  private final MemoryStore store = new MemoryStore();
  private final CompactionScheduler scheduler = new CompactionScheduler();

  private CompactionCandidate addCandidate(int inode, int addedExtents, long lastAddedMillis) {
    CompactionCandidate candidate =
        new CompactionCandidate(1, new InodeId(inode), 0, addedExtents, lastAddedMillis);
    store.commit(store.appliedIndex() + 1, List.of(new Change.Put(candidate)));
    return candidate;
  }

  @Test
  void candidateIsExclusiveUntilLeaseExpires() {
    CompactionCandidate first = addCandidate(1, 100, 0);
    CompactionCandidate second = addCandidate(2, 100, 0);

    assertEquals(Optional.of(first), scheduler.take(store, NOW));
    assertEquals(Optional.of(second), scheduler.take(store, NOW));
    assertFalse(scheduler.hasWork(store, NOW));
    assertEquals(Optional.empty(), scheduler.take(store, NOW));
    scheduler.release(second.key(), false, NOW);
    assertEquals(Optional.of(second), scheduler.take(store, NOW));
    assertTrue(scheduler.hasWork(store, NOW + CompactionScheduler.LEASE.toMillis()));
    assertEquals(
        Optional.of(first), scheduler.take(store, NOW + CompactionScheduler.LEASE.toMillis()));
  }

  @Test
  void recentlyWrittenRangeWaitsUnlessHeavilyFragmented() {
    addCandidate(1, 100, NOW - 100);
    assertFalse(scheduler.hasWork(store, NOW));
    assertTrue(scheduler.hasWork(store, NOW + 10_000));
    CompactionCandidate busy = addCandidate(2, MANY, NOW - 100);
    assertEquals(Optional.of(busy), scheduler.take(store, NOW));
  }

  @Test
  void taskSizeShrinksAfterConflicts() {
    CompactionCandidate candidate = addCandidate(1, MANY, 0);
    List<Extent> extents =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new Extent(1, candidate.inode(), i, new ChunkId(1, i), 0, 1))
            .toList();
    CompactionRange whole = new CompactionRange(extents);
    long now = NOW;
    for (int expected : new int[] {1_000, 512, 256, 128, 64, 32, 32}) {
      assertEquals(Optional.of(candidate), scheduler.take(store, now));
      assertEquals(expected, scheduler.selectSubrange(candidate, whole).extents().size());
      scheduler.release(candidate.key(), /* changed= */ true, now);
      assertFalse(scheduler.hasWork(store, now));
      now += 1_000;
    }
    assertEquals(Optional.of(candidate), scheduler.take(store, now));
    scheduler.release(candidate.key(), /* changed= */ false, now);
    assertEquals(64, scheduler.selectSubrange(candidate, whole).extents().size());
  }

  @Test
  void candidatesBeyondScanLimitAreReached() {
    for (int i = 1; i <= 2 * MANY; i++) {
      addCandidate(i, 100, i == 2 * MANY ? 0 : NOW);
    }
    Optional<CompactionCandidate> found = Optional.empty();
    for (int scan = 0; scan < 3 && found.isEmpty(); scan++) {
      found = scheduler.take(store, NOW);
    }
    assertEquals(new InodeId(2 * MANY), found.orElseThrow().inode());
  }

  @Test
  void newCandidatesDoNotStarveOlderOnes() {
    CompactionCandidate old = addCandidate(1, 100, 0);
    int turns = 0;
    for (int inode = 2; inode < 200; inode++) {
      addCandidate(inode, 100, 0);
      if (scheduler.take(store, NOW).equals(Optional.of(old))) {
        scheduler.release(old.key(), /* changed= */ false, NOW);
        turns++;
      }
    }
    assertTrue(turns > 1);
  }

  @Test
  void unfinishedCandidatesAreAllScheduled() {
    Set<CompactionCandidate> waiting = new HashSet<>();
    IntStream.rangeClosed(1, 300).forEach(inode -> waiting.add(addCandidate(inode, 100, 0)));
    for (int turn = 0; turn < 900; turn++) {
      CompactionCandidate candidate = scheduler.take(store, NOW).orElseThrow();
      scheduler.release(candidate.key(), /* changed= */ false, NOW);
      waiting.remove(candidate);
    }
    assertEquals(Set.of(), waiting);
  }
}
