package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage.Mood;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.CapabilityProof;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Which member a client in rack r1 of site a asks first.
@Timeout(60)
final class ReadOrderTest {
  private static final ChunkReplica BESIDE = member(1, "a", "r1");
  private static final ChunkReplica ABOVE = member(2, "a", "r1");
  private static final ChunkReplica OTHER_RACK = member(3, "a", "r2");
  private static final ChunkReplica FAR = member(4, "b", "r1");
  private static final ChunkReplica FAR_TOO = member(5, "b", "r2");

  private final FakeCluster cluster = new FakeCluster();
  private final ChannelPool channels = new ChannelPool(cluster.config().tls());
  private final StorageNodeTracker nodes = new StorageNodeTracker(channels, "a", "r1");

  ReadOrderTest() throws Exception {}

  @AfterEach
  void stop() {
    channels.close();
    cluster.close();
  }

  private static ChunkReplica member(int node, String site, String rack) {
    CapabilityProof none = CapabilityProof.getDefaultInstance();
    return new ChunkReplica(node, "s" + node, "", site, rack, /* up= */ true, none);
  }

  private Set<ChunkReplica> firstOf(ChunkReplica... members) {
    return Stream.generate(() -> nodes.readOrder(List.of(members)).get(0))
        .limit(100)
        .collect(Collectors.toSet());
  }

  @Test
  void theOwnRackSharesTheReadsUntilItIsMuchSlowerOrFails() {
    assertEquals(Set.of(BESIDE, ABOVE), firstOf(BESIDE, ABOVE, OTHER_RACK, FAR));
    assertEquals(Set.of(FAR, FAR_TOO), firstOf(FAR, FAR_TOO));

    nodes.recordFirstByte(BESIDE, Duration.ofMillis(5).toNanos());
    nodes.recordFirstByte(ABOVE, Duration.ofMillis(9).toNanos());
    assertEquals(Set.of(BESIDE), firstOf(BESIDE, OTHER_RACK, FAR));
    assertEquals(Set.of(OTHER_RACK), firstOf(ABOVE, OTHER_RACK, FAR));

    nodes.markSuspect(BESIDE);
    assertEquals(Set.of(OTHER_RACK), firstOf(BESIDE, OTHER_RACK, FAR));
  }

  @Test
  void theRackThatIsNamedWithTheSiteIsAskedFirstAndNotWaitedFor() throws Exception {
    CreateOptions everywhere = CreateOptions.defaults().waitingForAllReplicas();
    try (FileWriter writer = cluster.skerry().files().create("/demo/file", everywhere)) {
      writer.write(new byte[10]);
    }
    for (int node = 1; node <= 3; node++) {
      ClientConfig config = cluster.config().withSite("a/r" + node);
      assertEquals("a", config.site());
      cluster.storages().get(node - 1).mood(Mood.SILENT);
      try (Skerry skerry = Skerry.connect(config);
          FileReader reader = skerry.files().open("/demo/file")) {
        assertEquals(10, reader.read(0, new byte[10], 0, 10));
        assertTrue(skerry.statistics().hedgedReads() > 0);
      }
      cluster.storages().get(node - 1).mood(Mood.WELL);
    }
  }
}
