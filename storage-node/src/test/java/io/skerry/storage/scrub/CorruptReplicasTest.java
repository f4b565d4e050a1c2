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
  private static final int MAX_KEPT = 4_096;

  private final AtomicLong nanos = new AtomicLong();
  private final CorruptReplicas damaged = new CorruptReplicas(nanos::get);

  private static ChunkKey key(int counter) {
    return new ChunkKey(1, ChunkId.of(77, 1, counter));
  }

  @Test
  void aReportIsRepeatedUntilTheCopyIsGone() {
    assertTrue(damaged.add(key(1)));
    assertFalse(damaged.add(key(1)));
    assertEquals(List.of(key(1)), damaged.dueReports(1, 10), "until somebody has taken it");
    assertEquals(List.of(key(1)), damaged.dueReports(1, 10));
    damaged.markReported(List.of(key(1)));
    assertEquals(List.of(), damaged.dueReports(1, 10));
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertEquals(List.of(key(1)), damaged.dueReports(1, 10), "it is still here");
    damaged.remove(key(1));
    assertEquals(List.of(), damaged.dueReports(1, 10));
  }

  @Test
  void aDiskFullOfDamageTakesNoMoreMemoryAndLosesNoReport() {
    for (int i = 0; i < MAX_KEPT; i++) {
      assertTrue(damaged.ensureCapacity());
      assertTrue(damaged.add(key(i)));
    }
    assertFalse(damaged.ensureCapacity());
    assertFalse(damaged.add(key(MAX_KEPT)));
    damaged.markReported(damaged.dueReports(1, 2));
    assertTrue(damaged.add(key(MAX_KEPT)), "a leader knows of the oldest");
    assertEquals(MAX_KEPT, damaged.size());
    assertFalse(damaged.isKnownCorrupt(key(0)));
    assertTrue(damaged.isKnownCorrupt(key(1)));
  }

  @Test
  void damageIsBelievedForAWhile() {
    damaged.add(key(1));
    assertTrue(damaged.isKnownCorrupt(key(1)));
    assertEquals(Optional.empty(), damaged.nextToRecheck());
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    assertFalse(damaged.isKnownCorrupt(key(1)), "it may have been the reading");
    assertEquals(Optional.of(key(1)), damaged.nextToRecheck());
    assertFalse(damaged.add(key(1)));
    assertTrue(damaged.isKnownCorrupt(key(1)));
  }
}
