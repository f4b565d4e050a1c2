package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.Fillers;
import io.skerry.storage.testing.ChunkCaller;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.NodeFolder;
import io.skerry.storage.testing.NodeProcess;
import io.skerry.storage.testing.SealedChunk;
import io.skerry.storage.testing.SyncTrace;
import io.skerry.storage.testing.TestAuthority;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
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

/// The node as a process of its own with a small heap, ended by signals.
@Tag("e2e")
final class SigkillDurabilityTest {
  private static final int BLOCK = 64 * 1024;
  private static final int[] LENGTHS = {100, 70_000, 240_000, 500_000, 3_000_000};

  @TempDir private Path directory;
  private final AtomicLong counter = new AtomicLong(1);
  private TestAuthority authority;
  private MembershipDouble metadata;
  private NodeFolder dir;
  private ChunkCaller alice;

  @BeforeEach
  void start() throws Exception {
    authority = new TestAuthority("skerry-test");
    metadata = new MembershipDouble(authority);
    dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
    alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"));
  }

  @AfterEach
  void stop() {
    alice.close();
    metadata.close();
  }

  /// P1: every chunk for which there is a receipt is there, whole, after SIGKILL in the midst of
  /// writes.
  @Test
  void p1_acknowledgedChunksSurviveSigkill() throws Exception {
    Map<ChunkId, Integer> acknowledged = new ConcurrentHashMap<>();
    for (int round = 0; round < 2; round++) {
      try (NodeProcess node = NodeProcess.ready(dir);
          ChunkCaller caller = new ChunkCaller(dir, authority.issue(Role.USER, "alice"));
          ExecutorService threads = Executors.newFixedThreadPool(6)) {
        AtomicBoolean ending = new AtomicBoolean();
        int enough = acknowledged.size() + 60;
        List<CompletableFuture<Void>> writers =
            IntStream.range(0, 6)
                .mapToObj(i -> (Runnable) () -> writeUntil(ending, caller, acknowledged))
                .map(writer -> CompletableFuture.runAsync(writer, threads))
                .toList();
        await()
            .atMost(Duration.ofSeconds(60))
            .until(
                () ->
                    acknowledged.size() >= enough
                        || writers.stream().anyMatch(CompletableFuture::isDone));
        ending.set(true);
        node.kill();
        writers.forEach(CompletableFuture::join);
        assertTrue(acknowledged.size() >= enough);
      }
    }
    try (NodeProcess node = NodeProcess.ready(dir)) {
      acknowledged.forEach(
          (id, length) ->
              assertEquals(
                  content(id, length).blocks(),
                  alice.read(capability(id, ChunkOperation.READ), 0, 0)));
      assertEquals(0, leftovers());
      assertEquals(0, node.stop());
    }
  }

  @Test
  void p1_aFullFamilyIsFollowedByAnother() throws Exception {
    try (DataDirectory data = openData()) {
      new Fillers().fill(data.store(), Fillers.FAMILY);
    }
    ChunkId id;
    try (NodeProcess node = NodeProcess.ready(dir)) {
      id = write(500_000);
      node.kill();
    }
    try (DataDirectory data = openData()) {
      ChunkRecord chunk = data.store().find(new ChunkKey(4, id)).orElseThrow();
      assertEquals(1, chunk.family().orElseThrow());
      ChunkVerification.verify(data.store(), chunk);
    }
  }

  private DataDirectory openData() throws Exception {
    return DataDirectory.open(directory.resolve("data"), "skerry-test", "s1", Clock.systemUTC());
  }

  /// P1: the table of a large chunk, its name, the manifest and then the row; the log for a small
  /// one.
  @Test
  void p1_everythingOfAChunkIsSyncedBeforeItsReceipt() throws Exception {
    try (NodeProcess node = NodeProcess.ready(dir);
        SyncTrace trace = SyncTrace.of(node.pid(), directory)) {
      assertSynced(trace, 3_000_000, ".*\\.sst .*chunks .*MANIFEST-.*\\.log.*");
      assertSynced(trace, 100, ".*\\.log.*");
    }
  }

  private void assertSynced(SyncTrace trace, int length, String names) throws IOException {
    int before = trace.synced().size();
    write(length);
    String synced = trace.synced().stream().skip(before).collect(Collectors.joining(" "));
    assertTrue(synced.matches(names), synced);
  }

  private ChunkId write(int length) {
    ChunkId id = ChunkId.of(MembershipDouble.INCARNATION, 1, counter.getAndIncrement());
    alice.write(capability(id, ChunkOperation.WRITE), content(id, length));
    return id;
  }

  @Test
  void manyStreamsFitIntoASmallHeap() throws Exception {
    SealedChunk chunk = SealedChunk.random(1, 2 << 20, BLOCK);
    AtomicLong busy = new AtomicLong();
    MutualTls user = authority.issue(Role.USER, "alice");
    try (NodeProcess node = NodeProcess.ready(dir);
        ChunkCaller second = new ChunkCaller(dir, user);
        ChunkCaller third = new ChunkCaller(dir, user);
        ExecutorService threads = Executors.newFixedThreadPool(32)) {
      List<ChunkCaller> callers = List.of(alice, second, third);
      List<CompletableFuture<Void>> done =
          IntStream.range(0, 64)
              .mapToObj(
                  i ->
                      CompletableFuture.runAsync(
                          () -> writeAndRead(callers.get(i % 3), chunk, busy), threads))
              .toList();
      done.forEach(CompletableFuture::join);
      assertTrue(node.alive());
      assertEquals(0, node.stop());
    }
  }

  private void writeAndRead(ChunkCaller caller, SealedChunk chunk, AtomicLong busy) {
    ChunkId id = ChunkId.of(MembershipDouble.INCARNATION, 1, counter.getAndIncrement());
    persist(() -> caller.write(capability(id, ChunkOperation.WRITE), chunk).getLength(), busy);
    int blocks = persist(() -> caller.read(capability(id, ChunkOperation.READ), 0, 0).size(), busy);
    assertEquals(chunk.blocks().size(), blocks);
  }

  /// Repeats while the node is busy, as a client does.
  private static int persist(IntSupplier call, AtomicLong busy) {
    for (int attempt = 0; attempt < 200; attempt++) {
      try {
        return call.getAsInt();
      } catch (StatusRuntimeException e) {
        assertBusy(e);
        busy.incrementAndGet();
      }
    }
    throw new IllegalStateException("the node stays busy");
  }

  private static void assertBusy(StatusRuntimeException refusal) {
    int code = ErrorTrailer.detail(refusal).orElseThrow(() -> refusal).getCode();
    assertEquals(ErrorCode.BUSY, ErrorCode.ofNumber(code), refusal.toString());
  }

  @Test
  void aRefusedStartIsOneLineAndExitCodeOne() throws Exception {
    Files.writeString(dir.config(), Files.readString(dir.config()).replace("node: s1", "node: s9"));
    try (NodeProcess node = NodeProcess.start(dir)) {
      assertEquals(1, node.exitCode());
      List<String> lines = node.errors();
      assertEquals(1, lines.size(), lines::toString);
      assertTrue(lines.getFirst().startsWith("skerry storage: certificate "), lines::getFirst);
    }
  }

  /// Until the node is killed, which is announced beforehand.
  private void writeUntil(
      AtomicBoolean ending, ChunkCaller caller, Map<ChunkId, Integer> acknowledged) {
    while (true) {
      long number = counter.getAndIncrement();
      ChunkId id = ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, number);
      int length = LENGTHS[(int) (number % LENGTHS.length)];
      try {
        caller.write(capability(id, ChunkOperation.WRITE), content(id, length));
        acknowledged.put(id, length);
      } catch (StatusRuntimeException e) {
        if (ending.get()) {
          return; // the node is gone: nothing was promised
        }
        assertBusy(e);
      }
    }
  }

  private static SealedChunk content(ChunkId id, int length) {
    return SealedChunk.random(id.low(), length, BLOCK);
  }

  private PresentedCapability capability(ChunkId chunk, ChunkOperation operation) {
    return MembershipDouble.sign(
        new Capability(
            chunk,
            4,
            1,
            operation,
            "user/alice",
            metadata.nodeId("s1"),
            System.currentTimeMillis() + 120_000));
  }

  private long leftovers() throws IOException {
    try (var files = Files.list(directory.resolve("data/ingest"))) {
      return files.count();
    }
  }
}
