package io.skerry.client.internal.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.fake.FakeStorage.ReadFault;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.CapabilityProof;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A read is hedged to a second node when the first is unusually slow, within a budget.
final class HedgedReadTest {
  private static final String PATH = "/demo/file";

  @Test
  @Timeout(60)
  void hedgesAroundUnresponsiveNode() throws Exception {
    byte[] content = new byte[2_000_000];
    new Random(1).nextBytes(content);
    try (FakeCluster cluster = new FakeCluster()) {
      try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
        writer.write(content);
      }
      for (FakeStorage stalled : cluster.storages()) {
        stalled.setBehavior(Behavior.UNRESPONSIVE);
        try (FileReader reader = cluster.skerry().files().open(PATH)) {
          assertArrayEquals(content, reader.stream().readAllBytes());
        }
        stalled.setBehavior(Behavior.HEALTHY);
      }
      assertTrue(cluster.skerry().statistics().hedgedReads() > 0);
    }
  }

  @Test
  @Timeout(60)
  void waitsForSlowNodesWhenAllAreSuspect() throws Exception {
    byte[] content = new byte[10_000];
    try (FakeCluster cluster = new FakeCluster()) {
      try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
        writer.write(content);
      }
      for (FakeStorage storage : cluster.storages()) {
        storage.onRead(
            () -> storage.setBehavior(storage.reads() > 1 ? Behavior.SLOW : Behavior.CORRUPTING));
      }
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        assertArrayEquals(content, reader.stream().readAllBytes());
      }
    }
  }

  /// Returns a request for two blocks stored on three nodes. Only node 1 is at the client's site.
  private static BlockRequest nearestFirst(StorageFixture fixture) {
    ByteString block = ByteString.copyFrom(new byte[100]);
    List<ChunkReplica> members = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      fixture.storage(node).store(StorageFixture.CHUNK, List.of(block, block));
      members.add(fixture.member(node, node == 1 ? "a" : "b", /* up= */ true));
    }
    return new BlockRequest(members, 0, 2, block.size());
  }

  private static void readHedged(BlockRequest request, StorageNodeTracker nodes)
      throws InterruptedException {
    HedgedRead read = HedgedRead.start(request, nodes);
    read.finishWith(read.next(System.nanoTime()).orElseThrow());
  }

  @Test
  @Timeout(60)
  void hungReadIsHedgedOnceDespiteExhaustedBudget() throws Exception {
    try (StorageFixture fixture = new StorageFixture()) {
      HedgeBudget hedges = fixture.nodes().hedges();
      while (hedges.tryAcquire()) {
        // Exhaust the hedge budget.
      }
      long before = hedges.hedgedReads();
      fixture.storage(1).setBehavior(Behavior.UNRESPONSIVE);
      fixture.storage(2).setBehavior(Behavior.SLOW);
      fixture.storage(3).setBehavior(Behavior.SLOW);

      readHedged(nearestFirst(fixture), fixture.nodes());

      assertEquals(before + 1, hedges.hedgedReads());
    }
  }

  @Test
  @Timeout(60)
  void slowProxyIsPreferredAndNotHedged() throws Exception {
    try (StorageFixture fixture = new StorageFixture()) {
      BlockRequest direct = nearestFirst(fixture);
      List<ChunkReplica> members = new ArrayList<>(direct.members());
      members.replaceAll(member -> member.node() == 1 ? member : asProxy(member));
      fixture.storage(2).setBehavior(Behavior.SLOW);

      readHedged(new BlockRequest(members, 0, 2, direct.blockBytes()), fixture.nodes());

      assertEquals(1, fixture.storage(2).reads());
      assertEquals(0, fixture.storage(1).reads() + fixture.storage(3).reads());
    }
  }

  private static ChunkReplica asProxy(ChunkReplica it) {
    CapabilityProof proof = it.proof().toBuilder().setOrigin(ByteString.copyFromUtf8("x")).build();
    return new ChunkReplica(it.node(), it.name(), it.address(), it.site(), it.rack(), true, proof);
  }

  @Test
  void nodeServingOtherReadsIsNotConsideredHung() throws Exception {
    try (StorageFixture fixture = new StorageFixture()) {
      BlockRequest request = nearestFirst(fixture);
      ChunkReplica member = request.members().get(0);
      ReadAttempt stalled = new ReadAttempt(member, fixture.nodes(), request, new Object());
      long since = System.nanoTime();
      await().atMost(Duration.ofMinutes(1)).until(() -> stalled.isHung(since));

      fixture.nodes().recordRead(member, 1);

      assertFalse(stalled.isHung(since));
    }
  }

  @Test
  @Timeout(60)
  void responsiveHedgeLoserIsNotSuspect() throws Exception {
    try (StorageFixture fixture = new StorageFixture()) {
      BlockRequest all = nearestFirst(fixture);
      BlockRequest two = new BlockRequest(all.members().subList(0, 2), 0, 2, all.blockBytes());
      fixture.storage(1).setBehavior(Behavior.SLOW);
      fixture.storage(2).setReadFault(ReadFault.STALLS);

      for (int i = 0; i < 3; i++) {
        readHedged(two, fixture.nodes());
      }

      assertTrue(fixture.storage(2).reads() > 0);
      assertFalse(fixture.nodes().isSuspect(2));
    }
  }

  @Test
  @Timeout(60)
  void nodeStallingMidResponseBecomesSuspect() throws Exception {
    try (StorageFixture fixture = new StorageFixture()) {
      BlockRequest request = nearestFirst(fixture);
      fixture.storage(1).setReadFault(ReadFault.STALLS);

      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> {
            readHedged(request, fixture.nodes());
            return fixture.nodes().isSuspect(1);
          });
    }
  }

  @Test
  void budgetAllowsOneHedgePerTenReads() {
    HedgeBudget budget = new HedgeBudget();
    while (budget.tryAcquire()) {
      // Drain the initial allowance.
    }
    long before = budget.hedgedReads();
    for (int i = 0; i < 1_000; i++) {
      budget.recordRead();
      budget.tryAcquire();
    }
    assertEquals(100, budget.hedgedReads() - before);
  }

  @Test
  void hedgeDelayConvergesToP95() {
    LatencyTracker latencies = new LatencyTracker(() -> 0);
    Random random = new Random(7);
    int slow = 0;
    for (int i = 0; i < 30_000; i++) {
      long nanos = (long) (TimeUnit.MILLISECONDS.toNanos(60) * Math.exp(random.nextGaussian() / 2));
      if (i >= 10_000 && nanos > latencies.hedgeDelayNanos()) {
        slow++;
      }
      latencies.recordFirstByte(nanos);
    }
    assertEquals(0.05, slow / 20_000.0, 0.01);
  }

  @Test
  void latencyPenaltyExpires() {
    AtomicLong now = new AtomicLong();
    LatencyTracker latencies = new LatencyTracker(now::get);
    latencies.recordAbandoned(TimeUnit.MILLISECONDS.toNanos(500));
    assertFalse(latencies.latencyClass() == 0);
    now.addAndGet(TimeUnit.SECONDS.toNanos(11));
    assertEquals(0, latencies.latencyClass());
  }
}
