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
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.ChunkFetcher;
import io.skerry.storage.transfer.PackReader;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.store.StoreRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a full disk and the rate limit restrict fetches, and the results of read-backs.
final class TaskExecutorTest {

  private final TaskResults results = new TaskResults();
  @TempDir private Path dir;

  private void onFullDisk(Consumer<TaskExecutor> test) throws Exception {
    DiskSet.Spec spec =
        new DiskSet.Spec(
            "c1", "s1", List.of(dir), 0, 1, 60, Optional.empty(), StoreResources.SMALL);
    TrafficCounters counters = new TrafficCounters();
    CorruptReplicas corrupt = new CorruptReplicas(System::nanoTime);
    StalledStreamMonitor stalls = new StalledStreamMonitor(Duration.ofMinutes(1), System::nanoTime);
    PackReader packs = new PackReader(new StoreRegistry("c1", Role.STORAGE, Optional.empty()));
    try (DiskSet disks = DiskSet.open(spec, Clock.systemUTC());
        PeerChannels peers =
            new PeerChannels(new TestCa("c1").issue(Role.STORAGE, "s1"), "peers", 1);
        TaskExecutor executor =
            new TaskExecutor(
                disks.store(),
                new ChunkFetcher(
                    disks.store(), new ChunkFetcher.Links(peers, stalls, packs), counters, corrupt),
                Optional::empty,
                () -> new DiskSpace(1, 0),
                counters,
                corrupt,
                new TaskExecutor.FetchLimits(0, 1))) {
      test.accept(executor);
    }
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(1, ChunkId.of(1, 1, counter));
  }

  @Test
  void fullDiskIsNotReportedAsFetchFailure() throws Exception {
    onFullDisk(executor -> {
      executor.fetch(
          new ReplicationTask(key(1), 1, 9, 0, CiphertextDigest.NONE, List.of()), results);
      await().atMost(Duration.ofMinutes(1)).until(() -> executor.queued() == 0);
      assertEquals(0, results.size());
    });
  }

  @Test
  void p6ReadBackReportsForgedAndMissingReplicas() throws Exception {
    TestChunk chunk = TestChunk.random(1, 10_000, 4_096);
    onFullDisk(executor -> {
      chunk.storeIn(executor.store(), key(1));
      chunk.forged().storeIn(executor.store(), key(2));
      for (int i = 1; i <= 3; i++) {
        executor.readBack(
            new ReplicationTask(
                key(i), 1, chunk.length(), chunk.checksum(), chunk.digest(), List.of()),
            results);
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> executor.queued() == 0);
      assertEquals(
          List.of(true, false, false),
          results.nextBatch().values().stream()
              .map(TaskResults.ReadBack.class::isInstance)
              .toList());
      assertEquals(List.of(key(2), key(3)), executor.corruptReplicas().dueReports(1, 9));
    });
  }
}
