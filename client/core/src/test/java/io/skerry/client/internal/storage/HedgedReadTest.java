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
import io.skerry.client.fake.FakeStorage.Mood;
import io.skerry.client.fake.FakeStorage.Trick;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A second node is asked when the first is slower than it mostly is, and not for much more.
final class HedgedReadTest {
  private static final String PATH = "/demo/file";

  @Test
  @Timeout(60)
  void aSilentNodeIsNotWaitedFor() throws Exception {
    byte[] content = new byte[2_000_000];
    new Random(1).nextBytes(content);
    try (FakeCluster cluster = new FakeCluster()) {
      try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
        writer.write(content);
      }
      for (FakeStorage silent : cluster.storages()) {
        silent.mood(Mood.SILENT);
        try (FileReader reader = cluster.skerry().files().open(PATH)) {
          assertArrayEquals(content, reader.stream().readAllBytes());
        }
        silent.mood(Mood.WELL);
      }
      assertTrue(cluster.skerry().statistics().hedgedReads() > 0);
    }
  }

  @Test
  @Timeout(60)
  void whenAllNodesAreSuspectSlowOnesAreWaitedFor() throws Exception {
    byte[] content = new byte[10_000];
    try (FakeCluster cluster = new FakeCluster()) {
      try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
        writer.write(content);
      }
      cluster.storages().forEach(storage -> storage.mood(Mood.LYING));
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        FutureTask<byte[]> read = new FutureTask<>(() -> reader.stream().readAllBytes());
        new Thread(read).start();
        await().until(() -> cluster.storages().stream().allMatch(storage -> storage.reads() > 1));
        cluster.storages().forEach(storage -> storage.mood(Mood.SLOW));
        assertArrayEquals(content, read.get());
      }
    }
  }

  /// Two blocks on three nodes, of which only the first is at the client's site.
  private static BlockRequest nearestFirst(DirectNodes direct) {
    ByteString block = ByteString.copyFrom(new byte[100]);
    List<ChunkReplica> members = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      direct.storage(node).keep(DirectNodes.CHUNK, List.of(block, block));
      members.add(direct.member(node, node == 1 ? "a" : "b", /* up= */ true));
    }
    return new BlockRequest(members, 0, 2, block.size());
  }

  private static void race(BlockRequest request, StorageNodeTracker nodes)
      throws InterruptedException {
    HedgedRead race = HedgedRead.start(request, nodes);
    race.finishWith(race.next(System.nanoTime()).orElseThrow());
  }

  @Test
  @Timeout(60)
  void aLongSilenceGetsOneRivalThoughTheBudgetIsSpent() throws Exception {
    try (DirectNodes direct = new DirectNodes()) {
      HedgeBudget hedges = direct.nodes().hedges();
      while (hedges.tryAcquire()) {
        // As many readers would.
      }
      long before = hedges.hedgedReads();
      direct.storage(1).mood(Mood.SILENT);
      direct.storage(2).mood(Mood.SLOW);
      direct.storage(3).mood(Mood.SLOW);

      race(nearestFirst(direct), direct.nodes());

      assertEquals(before + 1, hedges.hedgedReads());
    }
  }

  @Test
  void aNodeThatSendsFramesOfOtherReadsDoesNotHang() throws Exception {
    try (DirectNodes direct = new DirectNodes()) {
      BlockRequest request = nearestFirst(direct);
      ChunkReplica member = request.members().get(0);
      ReadAttempt silent = new ReadAttempt(member, direct.nodes(), request, new Object());
      long since = System.nanoTime();
      await().until(() -> silent.isHung(since));

      direct.nodes().recordRead(member, 1);

      assertFalse(silent.isHung(since));
    }
  }

  @Test
  @Timeout(60)
  void aRivalThatWasAskedLaterAndAnswersIsNoSuspect() throws Exception {
    try (DirectNodes direct = new DirectNodes()) {
      BlockRequest all = nearestFirst(direct);
      BlockRequest two = new BlockRequest(all.members().subList(0, 2), 0, 2, all.blockBytes());
      direct.storage(1).mood(Mood.SLOW);
      direct.storage(2).trick(Trick.WITHHOLDS);

      for (int i = 0; i < 3; i++) {
        race(two, direct.nodes());
      }

      assertTrue(direct.storage(2).reads() > 0);
      assertFalse(direct.nodes().isSuspect(2));
    }
  }

  @Test
  @Timeout(60)
  void aNodeThatBeginsItsAnswersAndNeverEndsThemBecomesSuspect() throws Exception {
    try (DirectNodes direct = new DirectNodes()) {
      BlockRequest request = nearestFirst(direct);
      direct.storage(1).trick(Trick.WITHHOLDS);

      await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                race(request, direct.nodes());
                return direct.nodes().isSuspect(1);
              });
    }
  }

  @Test
  void oneReadInTenMayGoToASecondNode() {
    HedgeBudget budget = new HedgeBudget();
    while (budget.tryAcquire()) {
      // Until all that was there at the beginning is spent.
    }
    long before = budget.hedgedReads();
    for (int i = 0; i < 1_000; i++) {
      budget.recordRead();
      budget.tryAcquire();
    }
    assertEquals(100, budget.hedgedReads() - before);
  }

  @Test
  void oneAnswerInTwentyIsSlow() {
    LatencyTracker times = new LatencyTracker(() -> 0);
    Random random = new Random(7);
    int slow = 0;
    for (int i = 0; i < 30_000; i++) {
      long nanos = (long) (TimeUnit.MILLISECONDS.toNanos(60) * Math.exp(random.nextGaussian() / 2));
      if (i >= 10_000 && nanos > times.hedgeDelayNanos()) {
        slow++;
      }
      times.recordFirstByte(nanos);
    }
    assertEquals(0.05, slow / 20_000.0, 0.01);
  }

  @Test
  void aNodeThatWasSlowIsTriedAgain() {
    AtomicLong now = new AtomicLong();
    LatencyTracker times = new LatencyTracker(now::get);
    times.recordAbandoned(TimeUnit.MILLISECONDS.toNanos(500));
    assertFalse(times.latencyClass() == 0);
    now.addAndGet(TimeUnit.SECONDS.toNanos(11));
    assertEquals(0, times.latencyClass());
  }
}
