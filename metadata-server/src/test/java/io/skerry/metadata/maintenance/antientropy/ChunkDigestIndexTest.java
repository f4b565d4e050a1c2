package io.skerry.metadata.maintenance.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests the tracking of unsettled chunks, which a node may or may not store at a given time.
class ChunkDigestIndexTest {
  private static final int PG = 7;
  private static final int MAX_ROWS = 10_000;

  private final MemoryStore store = new MemoryStore();
  private final ChunkDigestIndex index = new ChunkDigestIndex();

  private static ChunkId chunk(long counter) {
    return ChunkId.of(1, 1, counter);
  }

  private static Garbage garbage(long counter, Integer... nodes) {
    return new Garbage(chunk(counter), PG, 0, List.of(nodes));
  }

  private List<ChunkId> unsettled(int node, long from, long to, int max) {
    return index.unsettled(PG, node, chunk(from), chunk(to), max);
  }

  @Test
  void garbageIsUnsettledOnlyOnNodesThatStillStoreIt() {
    store.commit(1, List.of(new Change.Put(garbage(1, 3, 4)), new Change.Put(garbage(2, 3, 4))));
    assertTrue(index.step(store, store, List.of(), MAX_ROWS));
    assertEquals(List.of(chunk(1), chunk(2)), unsettled(3, 0, 10, 10));
    MemoryStore before = new MemoryStore();
    before.commit(1, List.of(new Change.Put(garbage(1, 3, 4)), new Change.Put(garbage(2, 3, 4))));
    store.commit(2, List.of(new Change.Put(garbage(1, 4))));
    assertTrue(index.step(before, store, List.of(garbage(1, 4).key()), MAX_ROWS));
    assertEquals(List.of(chunk(2)), unsettled(3, 0, 10, 10));
    assertEquals(List.of(chunk(1), chunk(2)), unsettled(4, 0, 10, 10));
    assertEquals(1, index.unsettled(PG, 3));
    assertEquals(2, index.unsettled(PG, 4));
    assertEquals(0, index.unsettled(PG, 5));
  }

  @Test
  void returnsLowestUnsettledIdsInRange() {
    store.commit(
        1,
        LongStream.range(0, 5_000)
            .<Change>mapToObj(counter -> new Change.Put(garbage(counter, 3)))
            .toList());
    while (!index.isIndexed()) {
      assertTrue(index.step(store, store, List.of(), MAX_ROWS));
    }
    assertEquals(5_000, index.unsettled(PG, 3));
    assertEquals(List.of(chunk(40), chunk(41), chunk(42)), unsettled(3, 40, 5_000, 3));
    assertEquals(List.of(chunk(40), chunk(41)), unsettled(3, 40, 42, 3));
  }
}
