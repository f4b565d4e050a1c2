package io.skerry.metadata.maintenance.erasure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that chunks are scheduled for erasure coding once old enough, on one worker at a time.
class ErasureCodingSchedulerTest {
  private static final int LENGTH = 1 << 20;
  private static final long CREATED = 1_000_000_000;
  private static final long AGE = 60_000;
  private static final ChunkId FIRST = ChunkId.of(1, 1, 1);
  private static final ChunkId SECOND = ChunkId.of(1, 1, 2);

  private final MemoryStore store = new MemoryStore();
  private final ErasureCodingScheduler scheduler = new ErasureCodingScheduler();
  private int index;

  private void put(Change change) {
    store.commitIndexed(++index, List.of(change));
  }

  private void setErasureRule(Optional<Namespace.ErasureRule> rule) {
    Namespace.Policy policy = new Namespace.Policy(3, 2, 65_536, 16 << 20);
    put(
        new Change.Put(
            new Namespace(1, "demo", 0, 0, 0, 1, policy, new byte[] {1}, 1).withErasureRule(rule)));
  }

  private void write(ChunkId id, int length) {
    put(
        new Change.Put(
            new Chunk(
                id, 1, 3, 1, 1, length, 7, length, CREATED, Optional.empty(), Optional.empty())));
  }

  private Optional<ChunkId> take(long nowMillis) {
    return scheduler.take(store, nowMillis).map(due -> due.chunk().id());
  }

  @Test
  void oldChunksAreLeasedToOneWorkerAtATime() {
    write(FIRST, LENGTH);
    write(SECOND, LENGTH);
    write(ChunkId.of(1, 1, 3), LENGTH - 1); // too small
    setErasureRule(Optional.empty());
    assertFalse(scheduler.hasWork(store, CREATED + AGE));

    setErasureRule(Optional.of(new Namespace.ErasureRule(new ErasureScheme(4, 2), AGE / 1_000)));
    assertFalse(scheduler.hasWork(store, CREATED + AGE - 1));
    long now = CREATED + 2 * AGE;
    assertTrue(scheduler.hasWork(store, now), "previously ineligible chunks are found immediately");
    assertEquals(Optional.of(FIRST), take(now));
    assertEquals(Optional.of(SECOND), take(now));
    assertEquals(Optional.empty(), take(now));
    assertEquals(Optional.empty(), take(now + AGE), "both chunks are leased");
    assertEquals(Optional.of(FIRST), take(now + 4 * AGE), "the worker's lease expired");
  }

  @Test
  void lackOfNodesDefersAllAffectedChunks() {
    write(FIRST, LENGTH);
    write(SECOND, LENGTH);
    setErasureRule(Optional.of(new Namespace.ErasureRule(new ErasureScheme(6, 3), AGE / 1_000)));
    long now = CREATED + 2 * AGE;

    scheduler.deferForLackOfSpace(scheduler.take(store, now).orElseThrow(), now);

    assertEquals(Optional.empty(), take(now + 2_000));
    assertEquals(Optional.of(FIRST), take(now + AGE));
  }

  @Test
  void fullSiteDoesNotBlockOtherNamespaces() {
    write(FIRST, LENGTH);
    setErasureRule(Optional.of(new Namespace.ErasureRule(new ErasureScheme(6, 3), AGE / 1_000)));
    long now = CREATED + 2 * AGE;
    ErasureCodingScheduler.Candidate due = scheduler.take(store, now).orElseThrow();
    Namespace constrained = due.namespace().withSites(SiteReplicas.parse("a=3"), 2);

    scheduler.deferForLackOfSpace(
        new ErasureCodingScheduler.Candidate(due.chunk(), constrained, due.rule()), now);

    write(SECOND, LENGTH);
    assertEquals(Optional.of(SECOND), take(now));
  }
}
