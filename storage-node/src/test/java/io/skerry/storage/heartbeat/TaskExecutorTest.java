package io.skerry.storage.heartbeat;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.ChunkFetcher;
import io.skerry.storage.transfer.PeerChannels;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a full disk and the rate limit restrict fetches.
final class TaskExecutorTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void fullDiskIsNotReportedAsFetchFailure(@TempDir Path dir) throws Exception {
    DiskSet.Spec spec = new DiskSet.Spec("c1", "s1", List.of(dir), 0, 1, 60, false);
    TrafficCounters counters = new TrafficCounters();
    CorruptReplicas corrupt = new CorruptReplicas(System::nanoTime);
    StalledStreamMonitor stalls = new StalledStreamMonitor(Duration.ofMinutes(1), System::nanoTime);
    try (DiskSet disks = DiskSet.open(spec, Clock.systemUTC());
        PeerChannels peers = new PeerChannels(new TestCa("c1").issue(Role.STORAGE, "s1"), "peers");
        TaskExecutor executor =
            new TaskExecutor(
                disks.store(),
                new ChunkFetcher(disks.store(), peers, counters, corrupt, stalls),
                Optional::empty,
                () -> new DiskSpace(1, 0),
                counters,
                corrupt,
                new TaskExecutor.FetchLimits(0, 1))) {
      TaskResults results = new TaskResults();
      ChunkKey key = new ChunkKey(1, ChunkId.of(1, 1, 1));
      executor.fetch(new ReplicationTask(key, 1, 9, 0, CiphertextDigest.NONE, List.of()), results);
      await().until(() -> executor.queued() == 0);
      assertEquals(0, results.size());
    }
  }

  @Test
  void rateLimitIsSharedAndAllowsNoBurst() {
    FetchRateLimiter limiter = new FetchRateLimiter(1_000);
    long now = System.nanoTime();
    assertEquals(2 * SECOND, limiter.reserveNanos(2_000, now));
    assertEquals(2 * SECOND, limiter.reserveNanos(1_000, now + SECOND));
    assertEquals(SECOND, limiter.reserveNanos(1_000, now + 60 * SECOND));
  }
}
