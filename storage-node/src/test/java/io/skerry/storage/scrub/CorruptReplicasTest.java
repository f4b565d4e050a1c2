package io.skerry.storage.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CorruptReplicasTest {
  private static final int MAX_ENTRIES = 4_096;

  private final AtomicLong nanos = new AtomicLong();
  private final CorruptReplicas corrupt = new CorruptReplicas(nanos::get);

  private static ChunkKey key(int counter) {
    return new ChunkKey(1, ChunkId.of(77, 1, counter));
  }

  @Test
  void reportRepeatsUntilReplicaIsRemoved() {
    assertTrue(corrupt.add(key(1)));
    assertFalse(corrupt.add(key(1)));
    assertEquals(List.of(key(1)), corrupt.dueReports(1, 10), "due until reported");
    assertEquals(List.of(key(1)), corrupt.dueReports(1, 10));
    corrupt.markReported(List.of(key(1)));
    assertEquals(List.of(), corrupt.dueReports(1, 10));
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertEquals(List.of(key(1)), corrupt.dueReports(1, 10), "due again while the replica exists");
    corrupt.remove(key(1));
    assertEquals(List.of(), corrupt.dueReports(1, 10));
  }

  @Test
  void sizeIsBoundedAndOnlyReportedEntriesAreEvicted() {
    for (int i = 0; i < MAX_ENTRIES; i++) {
      assertTrue(corrupt.ensureCapacity());
      assertTrue(corrupt.add(key(i)));
    }
    assertFalse(corrupt.ensureCapacity());
    assertFalse(corrupt.add(key(MAX_ENTRIES)));
    corrupt.markReported(corrupt.dueReports(1, 2));
    assertTrue(corrupt.add(key(MAX_ENTRIES)), "the oldest entry was reported and can be evicted");
    assertEquals(MAX_ENTRIES, corrupt.size());
    assertFalse(corrupt.isKnownCorrupt(key(0)));
    assertTrue(corrupt.isKnownCorrupt(key(1)));
  }

  @Test
  void corruptionIsRecheckedAfterExpiry() {
    corrupt.add(key(1));
    assertTrue(corrupt.isKnownCorrupt(key(1)));
    assertEquals(Optional.empty(), corrupt.nextToRecheck());
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    assertFalse(corrupt.isKnownCorrupt(key(1)), "the read error may have been transient");
    assertEquals(Optional.of(key(1)), corrupt.nextToRecheck());
    assertFalse(corrupt.add(key(1)));
    assertTrue(corrupt.isKnownCorrupt(key(1)));
  }
}
