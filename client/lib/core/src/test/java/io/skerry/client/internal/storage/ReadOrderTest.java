package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage.Behavior;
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

/// Tests replica preference for a client in rack r1 of site a.
@Timeout(60)
final class ReadOrderTest {
  private static final ChunkReplica SAME_RACK = member(1, "a", "r1");
  private static final ChunkReplica SAME_RACK_2 = member(2, "a", "r1");
  private static final ChunkReplica OTHER_RACK = member(3, "a", "r2");
  private static final ChunkReplica REMOTE = member(4, "b", "r1");
  private static final ChunkReplica REMOTE_2 = member(5, "b", "r2");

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

  private Set<ChunkReplica> firstChoices(ChunkReplica... members) {
    return Stream.generate(() -> nodes.readOrder(List.of(members)).get(0))
        .limit(100)
        .collect(Collectors.toSet());
  }

  @Test
  void prefersLocalRackUnlessSlowOrSuspect() {
    assertEquals(
        Set.of(SAME_RACK, SAME_RACK_2), firstChoices(SAME_RACK, SAME_RACK_2, OTHER_RACK, REMOTE));
    assertEquals(Set.of(REMOTE, REMOTE_2), firstChoices(REMOTE, REMOTE_2));

    nodes.recordFirstByte(SAME_RACK, Duration.ofMillis(5).toNanos());
    nodes.recordFirstByte(SAME_RACK_2, Duration.ofMillis(9).toNanos());
    assertEquals(Set.of(SAME_RACK), firstChoices(SAME_RACK, OTHER_RACK, REMOTE));
    assertEquals(Set.of(OTHER_RACK), firstChoices(SAME_RACK_2, OTHER_RACK, REMOTE));

    nodes.markSuspect(SAME_RACK);
    assertEquals(Set.of(OTHER_RACK), firstChoices(SAME_RACK, OTHER_RACK, REMOTE));
  }

  @Test
  void slowUplinkCarriesAChunkOncePerSite() {
    List<ChunkReplica> members = List.of(SAME_RACK, OTHER_RACK, REMOTE, REMOTE_2);
    assertEquals(3, nodes.routes(members).size());
    nodes.uplink().record(List.of(true, true, true));
    assertEquals(2, nodes.routes(members).size());
  }

  @Test
  void configuredRackIsTriedFirstThenHedged() throws Exception {
    CreateOptions allReplicas = CreateOptions.defaults().waitingForAllReplicas();
    try (FileWriter writer = cluster.skerry().files().create("/demo/file", allReplicas)) {
      writer.write(new byte[10]);
    }
    for (int node = 1; node <= 3; node++) {
      ClientConfig config = cluster.config().withSite("a/r" + node);
      assertEquals("a", config.site());
      cluster.storages().get(node - 1).setBehavior(Behavior.UNRESPONSIVE);
      try (Skerry skerry = Skerry.connect(config);
          FileReader reader = skerry.files().open("/demo/file")) {
        assertEquals(10, reader.read(0, new byte[10], 0, 10));
        assertTrue(skerry.statistics().hedgedReads() > 0);
      }
      cluster.storages().get(node - 1).setBehavior(Behavior.HEALTHY);
    }
  }
}
