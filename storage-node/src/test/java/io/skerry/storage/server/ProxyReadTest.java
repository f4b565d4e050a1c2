package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkOriginInfo;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.proto.wire.PackMessages;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import io.skerry.storage.testing.TestPacks;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Reads and fetches of chunks that a node does not store. Node s1 has a cache directory.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProxyReadTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final TestChunk LARGE = TestChunk.compressed(1, 150 * BLOCK + 9, BLOCK);
  private static final TestChunk SMALL = TestChunk.random(2, 3 * BLOCK + 9, BLOCK);
  private static final String STORE_BYTES = "skerry_storage_store_read_bytes_total";

  private final AtomicLong counter = new AtomicLong(1);
  private final List<TestNodeDirectory> nodes = new ArrayList<>();
  private final List<StorageServer> servers = new ArrayList<>();
  private final List<TestChunkClient> clients = new ArrayList<>();
  private TestCa ca;
  private FakeMembershipService metadata;
  private TestPacks packs;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ca = new TestCa("skerry-test");
    metadata = new FakeMembershipService(ca);
    packs = new TestPacks(directory.resolve("store"), ca.cluster());
    metadata.addStore(packs.info());
    for (String name : List.of("s1", "s2")) {
      TestNodeDirectory node =
          TestNodeDirectory.create(directory.resolve(name), ca, name, List.of(metadata.address()));
      if (name.equals("s1")) {
        Files.writeString(node.config(), "cache: {directory: cache}\n", StandardOpenOption.APPEND);
      }
      nodes.add(node);
      servers.add(StorageServer.start(node.config()));
      servers.getLast().awaitReady();
      clients.add(new TestChunkClient(node, ca.issue(Role.USER, "alice")));
    }
  }

  @AfterAll
  void stop() {
    clients.forEach(TestChunkClient::close);
    servers.forEach(StorageServer::close);
    metadata.close();
  }

  private ChunkId newChunk() {
    return ChunkId.of(
        FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, counter.getAndIncrement());
  }

  private static ChunkOriginInfo.Builder origin(TestChunk chunk) {
    return ChunkOriginInfo.newBuilder()
        .setLength(chunk.length())
        .setChecksum(chunk.checksum())
        .setBlockBytes(chunk.blockBytes());
  }

  private static ChunkOriginInfo.Builder origin(TestChunk chunk, PackRange range) {
    return origin(chunk).addPacks(PackMessages.toProto(range));
  }

  /// Returns an origin that lets s1 read a replica on s2.
  private ChunkOriginInfo.Builder remote(ChunkId id, TestChunk chunk, String address) {
    PresentedCapability read = sign("s2", id, ChunkOperation.READ, "storage/s1", ByteString.EMPTY);
    int node = read.capability().node();
    return origin(chunk)
        .addNodes(NodeAddress.newBuilder().setNode(node).setName("s2").setAddress(address))
        .setReplicas(
            ChunkGrant.newBuilder()
                .setChunk(ChunkMessages.chunk(id))
                .setPg(PG)
                .setEpoch(1)
                .setOperation(ChunkOperation.READ.number())
                .setPrincipal("storage/s1")
                .setExpiresAtMillis(read.capability().expiresAtMillis())
                .addMembers(
                    MemberMac.newBuilder()
                        .setNode(node)
                        .setKeyVersion(read.keyVersion())
                        .setMac(ByteString.copyFrom(read.mac()))));
  }

  private PresentedCapability sign(
      String node, ChunkId id, ChunkOperation operation, String principal, ByteString origin) {
    long expiresAt = System.currentTimeMillis() + 300_000;
    return FakeMembershipService.sign(
        new Capability(
            id,
            PG,
            1,
            operation,
            principal,
            metadata.nodeId(node),
            expiresAt,
            origin,
            Capability.Terms.NONE));
  }

  private PresentedCapability proxied(String node, ChunkId id, ChunkOriginInfo.Builder origin) {
    return sign(node, id, ChunkOperation.READ, "user/alice", origin.build().toByteString());
  }

  private Iterator<ReadFrame> send(ReadRequest.Builder request) {
    return ChunkServiceGrpc.newBlockingStub(clients.getFirst().channel()).read(request.build());
  }

  private static ReadRequest.Builder request(PresentedCapability capability) {
    return ReadRequest.newBuilder().setCapability(ChunkMessages.proof(capability));
  }

  private double metric(String name) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + servers.getFirst().statusPort() + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private static String assertFails(ErrorCode code, Executable call) {
    ErrorDetail detail =
        ErrorTrailer.detail(assertThrows(StatusRuntimeException.class, call)).orElseThrow();
    assertEquals(code, ErrorCode.ofNumber(detail.getCode()), detail.getMessage());
    return detail.getMessage();
  }

  private void awaitReport(PackRange range) {
    var pack = ChunkMessages.chunk(range.pack());
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            metadata.reports().stream().anyMatch(it -> it.getSuspectPacksList().contains(pack)));
  }

  @Test
  void nodeWithoutCacheServesAnyRangeOfAPack() throws Exception {
    ChunkId id = newChunk();
    PresentedCapability read = proxied("s2", id, origin(LARGE, packs.put(id, LARGE)));

    assertEquals(LARGE.blocks().subList(7, 10), clients.get(1).read(read, 7, 3));
    assertEquals(LARGE.blocks().subList(150, 151), clients.get(1).read(read, 150, 1));
    assertEquals(LARGE.blocks(), clients.get(1).read(read, 0, 0));
  }

  @Test
  void concurrentReadersFetchEachByteOnceAndCacheSurvivesRestart() throws Exception {
    ChunkId id = newChunk();
    PackRange range = packs.put(id, LARGE);
    PresentedCapability read = proxied("s1", id, origin(LARGE, range));
    double before = metric(STORE_BYTES);

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> readers = new ArrayList<>();
      for (int step = 5; step < 65; step += 6) {
        int blocks = step;
        readers.add(threads.submit(() -> assertReadsInSteps(read, blocks)));
      }
      for (Future<?> reader : readers) {
        reader.get();
      }
    }

    assertEquals(range.length(), metric(STORE_BYTES) - before, 0.01 * range.length());
    Files.delete(packs.file(range));
    clients.getFirst().close();
    servers.getFirst().close();
    servers.set(0, StorageServer.start(nodes.getFirst().config()));
    servers.getFirst().awaitReady();
    clients.set(0, new TestChunkClient(nodes.getFirst(), ca.issue(Role.USER, "alice")));
    assertReadsInSteps(read, 16);
  }

  private void assertReadsInSteps(PresentedCapability read, int step) {
    for (int first = 0; first < LARGE.blocks().size(); first += step) {
      int end = Math.min(first + step, LARGE.blocks().size());
      assertEquals(
          LARGE.blocks().subList(first, end), clients.getFirst().read(read, first, end - first));
    }
  }

  @Test
  void corruptionReportEvictsTheChunk() throws Exception {
    ChunkId id = newChunk();
    PresentedCapability read = proxied("s1", id, origin(SMALL, packs.put(id, SMALL.forged())));
    assertEquals(SMALL.forged().blocks(), clients.getFirst().read(read, 0, 0));
    PackRange range = packs.put(id, SMALL);

    assertFalse(send(request(read).setSuspect(true)).hasNext());

    assertEquals(SMALL.blocks(), clients.getFirst().read(read, 0, 0));
    awaitReport(range);
  }

  @Test
  void damagedPackIsNamedAndReportedButNotCached() throws Exception {
    ChunkId id = newChunk();
    PackRange range = packs.put(id, SMALL);
    PresentedCapability read = proxied("s1", id, origin(SMALL, range));
    Executable call = () -> clients.getFirst().read(read, 0, 0);
    byte[] bytes = Files.readAllBytes(packs.file(range));
    bytes[range.end() - 1] ^= 1;

    Files.write(packs.file(range), bytes);
    String corrupt = assertFails(ErrorCode.ORIGIN_UNAVAILABLE, call);
    Files.delete(packs.file(range));
    String missing = assertFails(ErrorCode.ORIGIN_UNAVAILABLE, call);

    assertTrue(corrupt.contains("store cold") && corrupt.contains("is corrupt"), corrupt);
    assertTrue(missing.contains("store cold") && missing.contains("is missing"), missing);
    awaitReport(range);
    assertEquals(range, packs.put(id, SMALL));
    assertEquals(SMALL.blocks(), clients.getFirst().read(read, 0, 0));
  }

  @Test
  void p5ReaderCannotChangeTheOrigin() throws Exception {
    ChunkId id = newChunk();
    ReadRequest.Builder request = request(proxied("s1", id, origin(SMALL)));
    request
        .getCapabilityBuilder()
        .setOrigin(origin(SMALL, packs.put(id, SMALL)).build().toByteString());

    assertFails(ErrorCode.CAPABILITY_REFUSED, () -> send(request).next());
  }

  @Test
  void cachesTheReplicaOfAnotherNode() throws Exception {
    for (TestChunk chunk : List.of(LARGE, SMALL)) {
      ChunkId id = newChunk();
      var _ =
          clients
              .get(1)
              .write(sign("s2", id, ChunkOperation.WRITE, "user/alice", ByteString.EMPTY), chunk);

      for (String address : List.of(nodes.get(1).address(), "unreachable")) {
        PresentedCapability read = proxied("s1", id, remote(id, chunk, address));
        assertEquals(chunk.blocks(), clients.getFirst().read(read, 0, 0));
      }
    }
  }

  @Test
  void sendsEmptyFramesWhileTheOriginStalls() throws Exception {
    ChunkId id = newChunk();
    Iterator<ReadFrame> frames;
    try (ServerSocket stalled = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + stalled.getLocalPort();
      frames = send(request(proxied("s1", id, remote(id, SMALL, address))));

      assertEquals(ReadFrame.getDefaultInstance(), frames.next());
    }
    assertFails(ErrorCode.ORIGIN_UNAVAILABLE, () -> frames.forEachRemaining(_ -> {}));
  }

  @Test
  void p6FetchFromStoreAcceptsOnlyTheCommittedData() throws Exception {
    ChunkId id = newChunk();
    PackRange range = packs.put(id, LARGE.forged());
    PresentedCapability local = sign("s2", id, ChunkOperation.READ, "user/alice", ByteString.EMPTY);
    metadata.assignFetch(
        "s2",
        FetchTask.newBuilder()
            .setChunk(ChunkMessages.chunk(id))
            .setPg(PG)
            .setEpoch(1)
            .setLength(LARGE.length())
            .setChecksum(LARGE.checksum())
            .setCiphertextDigest(ByteString.copyFrom(LARGE.digest().toBytes()))
            .setOrigin(origin(LARGE, range))
            .build());
    awaitReport(range);
    assertFails(ErrorCode.CHUNK_NOT_FOUND, () -> clients.get(1).read(local, 0, 0));

    assertEquals(range, packs.put(id, LARGE));

    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> metadata.reports().stream().anyMatch(it -> it.getFetchedCount() > 0));
    assertEquals(LARGE.blocks(), clients.get(1).read(local, 0, 0));
  }
}
