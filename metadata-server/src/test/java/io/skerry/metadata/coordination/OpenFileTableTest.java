package io.skerry.metadata.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenFileTableTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final InodeId FILE = new InodeId(5);
  private static final ChunkId CHUNK = ChunkId.of(1, 1, 9);

  private long now = Long.MAX_VALUE - 5; // overflows during the test
  private final OpenFileTable table = new OpenFileTable(TTL, () -> now, Long.MAX_VALUE);

  private void advanceSeconds(long seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void leaseExpiresUnlessRenewed() {
    assertFalse(table.isLeased(1, FILE));
    table.recordOpen(1, FILE, 77);
    advanceSeconds(9);
    assertTrue(table.isLeased(1, FILE));
    table.recordOpen(1, FILE, 77);
    advanceSeconds(9);
    assertTrue(table.isLeased(1, FILE));
    assertFalse(table.isLeased(2, FILE));
    assertFalse(table.isLeased(1, new InodeId(6)));

    advanceSeconds(1);
    assertFalse(table.isLeased(1, FILE));
  }

  @Test
  void earlierCloseDoesNotEndLaterOpen() {
    table.recordOpen(1, FILE, 77);
    table.renew(1, FILE, 77);
    table.closed(1, FILE, 77);
    assertFalse(table.isLeased(1, FILE));
    table.recordOpen(1, FILE, 77);
    table.recordOpen(1, FILE, 77);
    table.closed(1, FILE, 77);
    assertTrue(table.isLeased(1, FILE));
    advanceSeconds(10);
    assertFalse(table.isLeased(1, FILE));
  }

  @Test
  void secondOpenMarksFileSharedButRetriedCreateDoesNot() {
    table.recordCreate(1, FILE, 78);
    table.recordCreate(1, FILE, 77);
    table.recordCreate(1, FILE, 77);
    assertFalse(table.isShared(1, FILE));
    table.recordOpen(1, FILE, 78);
    assertTrue(table.isShared(1, FILE));
  }

  @Test
  void fileIsLeasedUntilLastSessionClosesIt() {
    table.recordOpen(1, FILE, 77);
    table.recordOpen(1, FILE, 78);
    table.closed(1, FILE, 79);
    table.closed(1, FILE, 77);
    assertTrue(table.isLeased(1, FILE));

    table.closed(1, FILE, 78);
    assertFalse(table.isLeased(1, FILE));
    table.closed(1, FILE, 78);
  }

  @Test
  void eachSessionCountsTowardsLimitUntilItsLeaseExpires() {
    int files = OpenFileTable.MAX_FILES / 4;
    for (long session = 1; session <= 4; session++) {
      for (int i = 0; i < files; i++) {
        table.recordOpen(1, new InodeId(1_000 + i), session);
      }
      advanceSeconds(1);
    }
    table.recordOpen(1, new InodeId(1_000), 5);
    assertTrue(table.isInGracePeriod());

    advanceSeconds(5);
    for (int i = 0; i < files; i++) {
      table.recordOpen(1, new InodeId(1_000 + i), 4);
    }
    advanceSeconds(5);
    table.sweep(_ -> false);
    table.recordOpen(1, FILE, 5);

    assertFalse(table.isInGracePeriod());
    assertTrue(table.isLeased(1, new InodeId(1_000)));
  }

  @Test
  void smallHeapLowersTheLimit() {
    OpenFileTable small = new OpenFileTable(TTL, () -> now, 1 << 20);
    for (int i = 0; i < 1_000; i++) {
      small.recordOpen(1, new InodeId(1_000 + i), 77);
    }
    assertTrue(small.isInGracePeriod());
  }

  @Test
  void chunkLeasesExpire() {
    assertFalse(table.isChunkLeased(CHUNK));
    table.renewChunks(List.of(CHUNK));
    advanceSeconds(9);
    assertTrue(table.isChunkLeased(CHUNK));
    table.sweep(_ -> false);
    assertTrue(table.isChunkLeased(CHUNK));

    advanceSeconds(1);
    assertFalse(table.isChunkLeased(CHUNK));
    table.sweep(_ -> false);
    assertFalse(table.isChunkLeased(CHUNK));
  }

  @Test
  void newLeaderTreatsEverythingAsLeasedDuringGracePeriod() {
    table.recordOpen(1, FILE, 77);
    table.onLeaderStart(/* hasSessions= */ true);
    InodeId other = new InodeId(6);
    assertTrue(table.isInGracePeriod() && table.isLeased(1, other) && table.isChunkLeased(CHUNK));
    advanceSeconds(5);
    table.recordOpen(1, FILE, 77);

    advanceSeconds(5);
    assertFalse(table.isInGracePeriod() || table.isLeased(1, other) || table.isChunkLeased(CHUNK));
    assertTrue(table.isLeased(1, FILE));
  }

  @Test
  void gracePeriodIsSkippedWithoutSessions() {
    table.recordOpen(1, FILE, 77);
    table.onLeaderStart(/* hasSessions= */ false);

    assertFalse(table.isInGracePeriod() || table.isLeased(1, FILE));
  }

  @Test
  void overflowStartsGracePeriod() {
    for (int i = 0; i < OpenFileTable.MAX_FILES; i++) {
      table.recordOpen(1, new InodeId(1_000 + i), 77);
    }
    assertFalse(table.isLeased(1, FILE));

    table.recordOpen(1, FILE, 77);
    assertTrue(table.isInGracePeriod() && table.isLeased(2, FILE));

    advanceSeconds(10);
    table.sweep(_ -> false);
    assertFalse(table.isInGracePeriod());
    table.recordOpen(1, FILE, 77);
    assertTrue(table.isLeased(1, FILE));
    assertEquals(TTL.toMillis(), table.ttlMillis());
  }
}
