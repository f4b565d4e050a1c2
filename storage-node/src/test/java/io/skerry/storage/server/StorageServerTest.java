package io.skerry.storage.server;

import static io.skerry.storage.testing.TestChunkClient.message;
import static io.skerry.storage.testing.TestChunkClient.request;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.PutResult;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests a complete storage node through its client API over TLS.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StorageServerTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final int EPOCH = 2;

  private final AtomicLong counter = new AtomicLong(1);
  private TestCa ca;
  private FakeMembershipService metadata;
  private TestNodeDirectory dir;
  private StorageServer server;
  private TestChunkClient alice;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ca = new TestCa("skerry-test");
    metadata = new FakeMembershipService(ca);
    dir = TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
    server = StorageServer.start(dir.config());
    server.awaitReady();
    alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"));
  }

  @AfterAll
  void stop() {
    alice.close();
    server.close();
    metadata.close();
    assertTrue(
        metadata.heartbeats().getLast().getStopping(), "the node must send a final heartbeat");
  }

  private ChunkId newChunk() {
    return ChunkId.of(
        FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, counter.getAndIncrement());
  }

  private Capability capability(ChunkId chunk, ChunkOperation operation) {
    return new Capability(
        chunk,
        PG,
        EPOCH,
        operation,
        "user/alice",
        metadata.nodeId("s1"),
        System.currentTimeMillis() + 60_000,
        ByteString.EMPTY,
        Capability.Terms.NONE);
  }

  private PresentedCapability write(ChunkId chunk) {
    return FakeMembershipService.sign(capability(chunk, ChunkOperation.WRITE));
  }

  private PresentedCapability read(ChunkId chunk) {
    return FakeMembershipService.sign(capability(chunk, ChunkOperation.READ));
  }

  private static void assertRejected(ErrorCode code, Executable step) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, step);
    ErrorDetail detail = ErrorTrailer.detail(error).orElseThrow(() -> error);
    assertEquals(code, ErrorCode.ofNumber(detail.getCode()), detail.getMessage());
  }

  @Test
  void chunksAreWrittenAndReadInRanges() {
    TestChunk chunk = TestChunk.random(1, 50 * BLOCK + 9, BLOCK);
    ChunkId id = newChunk();
    alice.write(write(id), chunk);
    assertEquals(chunk.blocks(), alice.read(read(id), 0, 0));
    assertEquals(chunk.blocks().subList(17, 40), alice.read(read(id), 17, 23));
    assertEquals(chunk.blocks().subList(50, 51), alice.read(read(id), 50, 0));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.read(read(id), 50, 2));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.read(read(id), -1, 1));
  }

  @Test
  void anEmptyChunkIsWrittenAndRead() {
    ChunkId id = newChunk();
    alice.write(write(id), TestChunk.random(1, 0, BLOCK));
    assertEquals(List.of(), alice.read(read(id), 0, 0));
  }

  @Test
  void receiptSignatureCoversStoredChunk() {
    TestChunk chunk = TestChunk.random(2, 1000, BLOCK);
    ChunkId id = newChunk();
    Receipt receipt = alice.write(write(id), chunk);
    int node = metadata.nodeId("s1");
    ChunkReceipt expected =
        new ChunkReceipt(
            FakeMembershipService.INCARNATION, PG, EPOCH, node, id, 1000, chunk.checksum());
    assertTrue(
        Macs.verify(
            FakeMembershipService.receiptKey(node),
            expected.canonicalBytes(),
            receipt.getMac().toByteArray()));
    assertEquals(FakeMembershipService.KEY_VERSION, receipt.getKeyVersion());
  }

  @Test
  void putBehavesLikeStreamingWrite() {
    TestChunk chunk = TestChunk.random(21, 3 * BLOCK + 9, BLOCK);
    ChunkId id = newChunk();
    Receipt receipt = alice.put(write(id), chunk);
    assertEquals(chunk.checksum(), receipt.getChecksum());
    assertEquals(chunk.blocks(), alice.read(read(id), 0, 0));
    assertEquals(receipt, alice.put(write(id), chunk), "a repeated put gets the same receipt");
    assertEquals(receipt, alice.write(write(id), chunk));
    assertRejected(
        ErrorCode.CHUNK_CONFLICT,
        () -> alice.put(write(id), TestChunk.random(22, 3 * BLOCK + 9, BLOCK)));
    assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> alice.put(read(newChunk()), chunk));
  }

  @Test
  void chunksOfOnePutShareTwoSyncs() throws Exception {
    TestChunk chunk = TestChunk.random(24, 32 << 10, BLOCK);
    List<PutRequest> batch =
        Stream.generate(() -> request(write(newChunk()), chunk)).limit(128).toList();
    double before = syncs();

    assertEquals(128, alice.put(batch).stream().filter(PutResult::hasReceipt).count());
    assertEquals(2, syncs() - before, "one for the segment and one for the index");
  }

  private double syncs() throws Exception {
    return get("/metrics")
        .lines()
        .filter(line -> line.startsWith("skerry_storage_disk_sync_duration_seconds_count"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  void p5_eachChunkOfAPutSucceedsOrFailsAlone() {
    TestChunk chunk = TestChunk.random(25, 3 * BLOCK, BLOCK);
    ChunkId stored = newChunk();
    alice.put(write(stored), chunk);
    ChunkId split = newChunk();
    ChunkId rejected = newChunk();
    PutRequest whole = request(write(split), chunk);
    PutRequest.Builder corrupt = request(write(rejected), chunk).toBuilder();
    corrupt.getBlocksBuilder().setChecksums(1, 1);
    long expiry = System.currentTimeMillis() + 60_000;
    var bobs =
        new Capability(
            rejected,
            PG,
            EPOCH,
            ChunkOperation.WRITE,
            "user/bob",
            metadata.nodeId("s1"),
            expiry,
            ByteString.EMPTY,
            Capability.Terms.NONE);

    List<PutResult> results =
        alice.put(
            List.of(
                corrupt.build(),
                whole.toBuilder().setBlocks(message(chunk.run(0, 2))).clearEnd().build(),
                whole.toBuilder().setBlocks(message(chunk.run(2, 1))).clearHeader().build(),
                whole,
                request(FakeMembershipService.sign(bobs), chunk),
                request(write(rejected), chunk).toBuilder().clearEnd().build(),
                request(write(stored), chunk),
                request(write(stored), TestChunk.random(26, 3 * BLOCK, BLOCK)),
                request(write(newChunk()), chunk)));

    assertEquals(
        "CHECKSUM_MISMATCH ok CHUNK_CONFLICT CAPABILITY_REFUSED INVALID_ARGUMENT ok CHUNK_CONFLICT"
            + " ok",
        results.stream()
            .map(
                it -> it.hasReceipt() ? "ok" : ErrorCode.ofNumber(it.getFailure().getCode()).name())
            .collect(Collectors.joining(" ")));
    assertEquals(chunk.blocks(), alice.read(read(split), 0, 0));
    assertRejected(ErrorCode.CHUNK_NOT_FOUND, () -> alice.read(read(rejected), 0, 0));
  }

  @Test
  void oversizedPutStoresNothing() {
    ChunkId id = newChunk();
    PutRequest large = request(write(id), TestChunk.random(27, 16 * BLOCK, BLOCK));
    PutRequest tiny = request(write(id), TestChunk.random(27, 1, BLOCK));

    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.put(Collections.nCopies(6, large)));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.put(Collections.nCopies(257, tiny)));
    List<ByteBuffer> shortBlocks = Collections.nCopies(1_025, ByteBuffer.allocate(17));
    PutRequest fragmented = request(write(id), new TestChunk(1_025 << 12, 1 << 12, shortBlocks));
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.put(List.of(fragmented, fragmented)));
    assertRejected(ErrorCode.CHUNK_NOT_FOUND, () -> alice.read(read(id), 0, 0));
  }

  @Test
  void corruptPutStoresNothing() {
    TestChunk chunk = TestChunk.random(23, 1000, BLOCK);
    ChunkId id = newChunk();
    PutRequest good =
        PutRequest.newBuilder()
            .setHeader(WriteHeader.newBuilder().setBlockBytes(BLOCK))
            .setBlocks(TestChunkClient.message(chunk.run(0, 1)))
            .setEnd(WriteEnd.newBuilder().setLength(1000).setChecksum(chunk.checksum()))
            .build();
    PutRequest.Builder flipped = good.toBuilder();
    flipped.getBlocksBuilder().setChecksums(0, 1);
    assertRejected(ErrorCode.CHECKSUM_MISMATCH, () -> alice.put(write(id), flipped.build()));
    PutRequest.Builder other = good.toBuilder();
    other.getEndBuilder().setChecksum(1);
    assertRejected(ErrorCode.CHECKSUM_MISMATCH, () -> alice.put(write(id), other.build()));
    PutRequest.Builder longer = good.toBuilder();
    longer.getEndBuilder().setLength(1001);
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.put(write(id), longer.build()));
    PutRequest empty = good.toBuilder().clearBlocks().build();
    assertRejected(ErrorCode.INVALID_ARGUMENT, () -> alice.put(write(id), empty));
    assertRejected(ErrorCode.CHUNK_NOT_FOUND, () -> alice.read(read(id), 0, 0));
    assertEquals(chunk.checksum(), alice.put(write(id), good).getChecksum());
  }

  /// P5: a request needs a signed, unexpired capability for this operation, node and principal.
  @Test
  void p5_invalidCapabilitiesAreRejected() throws Exception {
    TestChunk chunk = TestChunk.random(3, 1000, BLOCK);
    ChunkId id = newChunk();
    alice.write(write(id), chunk);
    Capability good = capability(id, ChunkOperation.READ);
    int node = good.node();
    long expired = System.currentTimeMillis() - 1;
    List<PresentedCapability> invalid =
        List.of(
            write(id),
            withCorruptMac(FakeMembershipService.sign(good)),
            signedRead(id, "user/alice", node, expired),
            signedRead(id, "user/bob", node, good.expiresAtMillis()),
            signedRead(id, "user/alice", 99, good.expiresAtMillis()),
            new PresentedCapability(good, 44, FakeMembershipService.sign(good).mac()));
    for (PresentedCapability capability : invalid) {
      assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> alice.read(capability, 0, 0));
    }
    try (TestChunkClient bob = new TestChunkClient(dir, ca.issue(Role.USER, "bob"))) {
      assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> bob.read(read(id), 0, 0));
      assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> bob.write(write(newChunk()), chunk));
    }
    assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> alice.write(read(newChunk()), chunk));
  }

  private static PresentedCapability signedRead(
      ChunkId id, String principal, int node, long expiresAtMillis) {
    return FakeMembershipService.sign(
        new Capability(
            id,
            PG,
            EPOCH,
            ChunkOperation.READ,
            principal,
            node,
            expiresAtMillis,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private static PresentedCapability withCorruptMac(PresentedCapability capability) {
    byte[] mac = capability.mac();
    mac[5] ^= 1;
    return new PresentedCapability(capability.capability(), capability.keyVersion(), mac);
  }

  @Test
  void p5_certificatesOfOtherClustersAndRolesAreRefused() throws Exception {
    TestCa otherCa = new TestCa("skerry-test");
    ChunkId id = newChunk();
    try (TestChunkClient caller = new TestChunkClient(dir, otherCa.issue(Role.USER, "alice"))) {
      assertThrows(StatusRuntimeException.class, () -> caller.read(read(id), 0, 0));
    }
    try (TestChunkClient metadataServer = new TestChunkClient(dir, ca.issue(Role.METADATA, "m1"))) {
      assertRejected(ErrorCode.ROLE_REFUSED, () -> metadataServer.read(read(id), 0, 0));
    }
  }

  @Test
  void chunksOfAnOlderIncarnationAreNotWritten() {
    ChunkId old = ChunkId.of(FakeMembershipService.INCARNATION - 1, FakeMembershipService.GROUP, 1);
    assertRejected(
        ErrorCode.CAPABILITY_REFUSED,
        () -> alice.write(write(old), TestChunk.random(4, 10, BLOCK)));
  }

  @Test
  void writeIsIdempotentAndDifferentDataConflicts() {
    for (int length : new int[] {1000, 20 * BLOCK}) {
      TestChunk chunk = TestChunk.random(5, length, BLOCK);
      ChunkId id = newChunk();
      Receipt first = alice.write(write(id), chunk);
      assertEquals(first, alice.write(write(id), chunk));
      TestChunk other = TestChunk.random(6, length, BLOCK);
      assertRejected(ErrorCode.CHUNK_CONFLICT, () -> alice.write(write(id), other));
      assertEquals(chunk.blocks(), alice.read(read(id), 0, 0));
    }
  }

  @Test
  void writeWithChecksumMismatchStoresNothing() {
    TestChunk chunk = TestChunk.random(7, 10 * BLOCK, BLOCK);
    ChunkId id = newChunk();
    var run = chunk.run(0, 5);
    ByteBuffer payload = run.payload();
    payload.put(1000, (byte) (payload.get(1000) ^ 1));
    var corrupt = alice.begin(write(id), chunk).send(TestChunkClient.message(run));
    assertRejected(ErrorCode.CHECKSUM_MISMATCH, () -> TestChunkClient.await(corrupt.receipt()));
    var whole = alice.begin(write(id), chunk).send(chunk);
    assertRejected(
        ErrorCode.CHECKSUM_MISMATCH,
        () -> TestChunkClient.await(whole.end(chunk.length(), chunk.checksum() + 1)));
    assertRejected(ErrorCode.CHUNK_NOT_FOUND, () -> alice.read(read(id), 0, 0));
    alice.write(write(id), chunk);
  }

  @Test
  void concurrentWriteOfSameChunkConflicts() {
    TestChunk chunk = TestChunk.random(8, 10 * BLOCK, BLOCK);
    ChunkId id = newChunk();
    var first = alice.begin(write(id), chunk).send(TestChunkClient.message(chunk.run(0, 5)));
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertTrue(metric("skerry_storage_writes_active") >= 1));
    assertRejected(ErrorCode.CHUNK_CONFLICT, () -> alice.write(write(id), chunk));
    first.cancel();
    await()
        .atMost(Duration.ofSeconds(25)) // below the 30 s after which a stalled stream is aborted
        .ignoreExceptions()
        .until(() -> alice.write(write(id), chunk).getLength() == chunk.length());
  }

  @Test
  void concurrentStreamsSucceed() {
    TestChunk chunk = TestChunk.random(9, 64 * BLOCK, BLOCK);
    List<ChunkId> ids = IntStream.range(0, 24).mapToObj(i -> newChunk()).toList();
    List<CompletableFuture<Void>> writers =
        ids.stream()
            .map(id ->
                CompletableFuture.runAsync(() -> {
                  alice.write(write(id), chunk);
                  assertEquals(chunk.blocks(), alice.read(read(id), 0, 0));
                }))
            .toList();
    writers.forEach(CompletableFuture::join);
  }

  @Test
  void p5_incompleteRequestsAreLimitedPerUser(@TempDir Path directory) throws Exception {
    try (FakeMembershipService leader = new FakeMembershipService(ca)) {
      TestNodeDirectory small =
          TestNodeDirectory.create(directory, ca, "s2", List.of(leader.address()));
      Files.writeString(small.config(), "limits.memory: 32MiB\n", StandardOpenOption.APPEND);
      try (StorageServer node = StorageServer.start(small.config());
          TestChunkClient second = new TestChunkClient(small, ca.issue(Role.USER, "alice"))) {
        node.awaitReady();
        Callable<Boolean> isRefused =
            () ->
                errorMessage(() -> second.put(write(newChunk()), PutRequest.getDefaultInstance()))
                    .contains("alice has reached this server's limit on memory");
        try (TestChunkClient first = new TestChunkClient(small, ca.issue(Role.USER, "alice"))) {
          IntStream.range(0, 28).forEach(call -> first.startIncompleteRead());
          await().atMost(Duration.ofMinutes(1)).until(isRefused);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !isRefused.call());
        try (TestChunkClient first = new TestChunkClient(small, ca.issue(Role.USER, "alice"))) {
          assertOpenPutsAreCharged(first, isRefused);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !isRefused.call());
      }
    }
  }

  private void assertOpenPutsAreCharged(TestChunkClient sender, Callable<Boolean> isRefused)
      throws Exception {
    PutRequest large = request(write(newChunk()), TestChunk.random(28, 14 * BLOCK, BLOCK));
    for (int call = 0; call < 7; call++) {
      var put = sender.channel().newCall(ChunkServiceGrpc.getPutMethod(), CallOptions.DEFAULT);
      put.start(new ClientCall.Listener<>() {}, new Metadata());
      Collections.nCopies(4, large).forEach(put::sendMessage);
    }
    await().atMost(Duration.ofMinutes(1)).until(isRefused);
  }

  @Test
  void rejectsOversizedNonBlockFields() {
    CapabilityProof padded = CapabilityProof.newBuilder().setPrincipal("x".repeat(20_000)).build();
    var stub = ChunkServiceGrpc.newBlockingStub(alice.channel());
    ReadRequest read = ReadRequest.newBuilder().setCapability(padded).build();
    PutRequest put =
        PutRequest.newBuilder().setHeader(WriteHeader.newBuilder().setCapability(padded)).build();

    assertTrue(errorMessage(() -> stub.read(read).next()).contains("too large"));
    assertTrue(
        errorMessage(() -> alice.put(List.of(put)))
            .contains("bytes of non-block fields exceed the limit"));
  }

  private static String errorMessage(Executable step) {
    return String.valueOf(assertThrows(StatusRuntimeException.class, step).getMessage());
  }

  @Test
  void healthAndMetricsAreServed() throws Exception {
    String health = get("/health");
    assertTrue(health.contains("\"status\":\"ok\""), health);
    assertTrue(health.contains("\"node\":\"s1\""), health);
    assertNotEquals(0, metric("skerry_storage_disk_free_bytes"));
    assertFalse(get("/metrics").contains("thirty-two"));
  }

  private String get(String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + server.statusPort() + path);
      return client
          .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  private double metric(String name) throws Exception {
    return get("/metrics")
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }
}
