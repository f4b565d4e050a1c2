package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.NodeProcess;
import io.skerry.storage.testing.SyncTrace;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the node in a separate process with a small heap and terminates it with signals.
@Tag("e2e")
@Tag("long")
final class SigkillDurabilityTest {
  private static final int BLOCK = 64 * 1024;
  private static final int[] LENGTHS = {100, 70_000, 240_000, 500_000, 3_000_000};

  @TempDir private Path directory;
  private final AtomicLong counter = new AtomicLong(1);
  private TestCa ca;
  private FakeMembershipService metadata;
  private TestNodeDirectory dir;
  private TestChunkClient alice;

  @BeforeEach
  void start() throws Exception {
    ca = new TestCa("skerry-test");
    metadata = new FakeMembershipService(ca);
    dir = TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
    alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"));
  }

  @AfterEach
  void stop() {
    alice.close();
    metadata.close();
  }

  /// P1: every chunk with a receipt is intact after a SIGKILL during writes.
  @Test
  void p1_acknowledgedChunksSurviveSigkill() throws Exception {
    Map<ChunkId, Integer> acknowledged = new ConcurrentHashMap<>();
    for (int round = 0; round < 2; round++) {
      try (NodeProcess node = NodeProcess.startAndAwaitReady(dir);
          TestChunkClient client = new TestChunkClient(dir, ca.issue(Role.USER, "alice"));
          ExecutorService threads = Executors.newFixedThreadPool(6)) {
        AtomicBoolean killing = new AtomicBoolean();
        int target = acknowledged.size() + 60;
        List<CompletableFuture<Void>> writers =
            IntStream.range(0, 6)
                .mapToObj(i -> (Runnable) () -> writeUntil(killing, client, acknowledged))
                .map(writer -> CompletableFuture.runAsync(writer, threads))
                .toList();
        await()
            .atMost(Duration.ofSeconds(60))
            .until(() ->
                acknowledged.size() >= target
                    || writers.stream().anyMatch(CompletableFuture::isDone));
        killing.set(true);
        node.kill();
        writers.forEach(CompletableFuture::join);
        assertTrue(acknowledged.size() >= target);
      }
    }
    try (NodeProcess node = NodeProcess.startAndAwaitReady(dir)) {
      acknowledged.forEach((id, length) ->
          assertEquals(
              content(id, length).blocks(), alice.read(capability(id, ChunkOperation.READ), 0, 0)));
      assertEquals(0, node.stop());
    }
  }

  /// P1: a chunk syncs its segment, the directory if the segment is new, and then the WAL.
  @Test
  void p1_chunkIsSyncedBeforeReceipt() throws Exception {
    try (NodeProcess node = NodeProcess.startAndAwaitReady(dir);
        SyncTrace trace = SyncTrace.attach(node.pid(), directory)) {
      assertSynced(trace, 3_000_000, ".*\\.sst open .*\\.log.*");
      assertSynced(trace, 100, ".*\\.sst .*\\.log.*");
    }
  }

  private void assertSynced(SyncTrace trace, int length, String pattern) throws IOException {
    int before = trace.synced().size();
    write(length);
    String synced = trace.synced().stream().skip(before).collect(Collectors.joining(" "));
    assertTrue(synced.matches(pattern), synced);
  }

  private ChunkId write(int length) {
    ChunkId id = ChunkId.of(FakeMembershipService.INCARNATION, 1, counter.getAndIncrement());
    alice.write(capability(id, ChunkOperation.WRITE), content(id, length));
    return id;
  }

  @Test
  void manyStreamsFitIntoASmallHeap() throws Exception {
    TestChunk chunk = TestChunk.random(1, 2 << 20, BLOCK);
    AtomicLong busy = new AtomicLong();
    MutualTls user = ca.issue(Role.USER, "alice");
    try (NodeProcess node = NodeProcess.startAndAwaitReady(dir);
        TestChunkClient second = new TestChunkClient(dir, user);
        TestChunkClient third = new TestChunkClient(dir, user);
        ExecutorService threads = Executors.newFixedThreadPool(32)) {
      List<TestChunkClient> clients = List.of(alice, second, third);
      List<CompletableFuture<Void>> done =
          IntStream.range(0, 64)
              .mapToObj(i ->
                  CompletableFuture.runAsync(
                      () -> writeAndRead(clients.get(i % 3), chunk, busy), threads))
              .toList();
      done.forEach(CompletableFuture::join);
      assertTrue(node.isAlive());
      assertEquals(0, node.stop());
    }
  }

  private void writeAndRead(TestChunkClient client, TestChunk chunk, AtomicLong busy) {
    ChunkId id = ChunkId.of(FakeMembershipService.INCARNATION, 1, counter.getAndIncrement());
    retryWhileBusy(
        () -> client.write(capability(id, ChunkOperation.WRITE), chunk).getLength(), busy);
    int blocks =
        retryWhileBusy(() -> client.read(capability(id, ChunkOperation.READ), 0, 0).size(), busy);
    assertEquals(chunk.blocks().size(), blocks);
  }

  /// Retries while the node returns BUSY, as a client does.
  private static int retryWhileBusy(IntSupplier call, AtomicLong busy) {
    for (int attempt = 0; attempt < 200; attempt++) {
      try {
        return call.getAsInt();
      } catch (StatusRuntimeException e) {
        assertBusy(e);
        busy.incrementAndGet();
      }
    }
    throw new IllegalStateException("the node is still busy after all retries");
  }

  private static void assertBusy(StatusRuntimeException error) {
    int code = ErrorTrailer.detail(error).orElseThrow(() -> error).getCode();
    assertEquals(ErrorCode.BUSY, ErrorCode.ofNumber(code), error.toString());
  }

  @Test
  void startupFailurePrintsOneLineAndExitsWithOne() throws Exception {
    Files.writeString(dir.config(), Files.readString(dir.config()).replace("node: s1", "node: s9"));
    try (NodeProcess node = NodeProcess.start(dir)) {
      assertEquals(1, node.exitCode());
      List<String> lines = node.errors();
      assertEquals(1, lines.size(), lines::toString);
      assertTrue(lines.getFirst().startsWith("skerry storage: certificate "), lines::getFirst);
    }
  }

  /// Writes chunks until the node is killed. The test sets `killing` before it sends the signal.
  private void writeUntil(
      AtomicBoolean killing, TestChunkClient client, Map<ChunkId, Integer> acknowledged) {
    while (true) {
      long number = counter.getAndIncrement();
      ChunkId id =
          ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, number);
      int length = LENGTHS[(int) (number % LENGTHS.length)];
      try {
        client.write(capability(id, ChunkOperation.WRITE), content(id, length));
        acknowledged.put(id, length);
      } catch (StatusRuntimeException e) {
        if (killing.get()) {
          return; // the node was killed before acknowledging this write
        }
        assertBusy(e);
      }
    }
  }

  private static TestChunk content(ChunkId id, int length) {
    return TestChunk.random(id.low(), length, BLOCK);
  }

  private PresentedCapability capability(ChunkId chunk, ChunkOperation operation) {
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            4,
            1,
            operation,
            "user/alice",
            metadata.nodeId("s1"),
            System.currentTimeMillis() + 120_000,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }
}
