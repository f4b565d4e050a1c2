package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.store.StoreRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChunkFetcherTest {
  private static final ChunkKey KEY = new ChunkKey(4, ChunkId.of(77, 1, 1));

  @TempDir private Path dir;

  /// Simulates a source with a hung disk, whose process still responds to pings.
  @Test
  void failsOverFromStalledSource() throws Exception {
    try (ServerSocket stalled = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        DataDirectory data =
            DataDirectory.open(dir, "c1", "s1", Clock.systemUTC(), StoreResources.SMALL);
        PeerChannels peers =
            new PeerChannels(new TestCa("c1").issue(Role.STORAGE, "s1"), "peers", 1)) {
      StalledStreamMonitor stalls =
          new StalledStreamMonitor(Duration.ofMillis(200), System::nanoTime);
      stalls.start(timer);
      ChunkFetcher fetcher =
          new ChunkFetcher(
              data.store(),
              new ChunkFetcher.Links(
                  peers,
                  stalls,
                  new PackReader(new StoreRegistry("c1", Role.STORAGE, Optional.empty()))),
              new TrafficCounters(),
              new CorruptReplicas(System::nanoTime));
      String address = "127.0.0.1:" + stalled.getLocalPort();
      ReplicationTask task =
          new ReplicationTask(
              KEY,
              1,
              5,
              5,
              CiphertextDigest.NONE,
              List.of(source("s2", address), source("s3", "x")));
      String reason =
          String.valueOf(
              assertTimeoutPreemptively(
                      Duration.ofMinutes(2),
                      () ->
                          assertThrows(
                              ChunkRefusedException.class, () -> fetcher.fetch(task, _ -> {})))
                  .getMessage());
      assertTrue(
          reason.contains("s2: the source has stalled") && reason.contains("is not host:port"),
          reason);

      String next =
          String.valueOf(
              assertThrows(ChunkRefusedException.class, () -> fetcher.fetch(task, _ -> {}))
                  .getMessage());
      assertTrue(next.contains("[s3: "), "the stalled source must be tried last: " + next);
    }
  }

  private static ReplicationTask.Source source(String name, String address) {
    return new ReplicationTask.Source(
        name,
        address,
        FakeMembershipService.sign(
            new Capability(
                KEY.chunk(),
                KEY.pg(),
                1,
                ChunkOperation.READ,
                "storage/s1",
                2,
                0,
                ByteString.EMPTY,
                Capability.Terms.NONE)));
  }
}
