package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.daemon.config.TlsFiles;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RejectedSource;
import io.skerry.proto.rpc.Telemetry;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.IncarnationStore;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.heartbeat.DiskReport;
import io.skerry.storage.heartbeat.StorageMembership;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.security.MutualTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a storage node against a fake metadata leader: leases, tasks and startup failures.
final class MembershipTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final long expiresAtMillis = System.currentTimeMillis() + 600_000;
  private TestCa ca;
  private FakeMembershipService metadata;

  @BeforeEach
  void start() throws Exception {
    ca = new TestCa("skerry-test");
    metadata = closeAfterTest(new FakeMembershipService(ca));
  }

  @AfterEach
  void stop() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  private <R extends AutoCloseable> R closeAfterTest(R resource) {
    resources.push(resource);
    return resource;
  }

  private TestNodeDirectory dir(String name) throws Exception {
    return TestNodeDirectory.create(directory.resolve(name), ca, name, List.of(metadata.address()));
  }

  private StorageServer startNode(TestNodeDirectory dir) throws Exception {
    StorageServer server = closeAfterTest(StorageServer.start(dir.config()));
    server.awaitReady();
    return server;
  }

  private TestChunkClient alice(TestNodeDirectory dir) throws Exception {
    return closeAfterTest(new TestChunkClient(dir, ca.issue(Role.USER, "alice")));
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, counter);
  }

  private PresentedCapability capability(
      String node, ChunkId chunk, ChunkOperation operation, String principal) {
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            PG,
            1,
            operation,
            principal,
            metadata.nodeId(node),
            expiresAtMillis,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private PresentedCapability aliceCapability(
      String node, ChunkId chunk, ChunkOperation operation) {
    return capability(node, chunk, operation, "user/alice");
  }

  private static Optional<ErrorCode> errorOf(Runnable call) {
    try {
      call.run();
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return ErrorTrailer.detail(e).map(detail -> ErrorCode.ofNumber(detail.getCode()));
    }
  }

  @Test
  void nodeConnectsToFollowersBeforeItNeedsThem() throws Exception {
    ServerSocket follower =
        closeAfterTest(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    follower.setSoTimeout((int) TIMEOUT.toMillis());
    List<String> servers = List.of(metadata.address(), "127.0.0.1:" + follower.getLocalPort());
    startNode(TestNodeDirectory.create(directory.resolve("s1"), ca, "s1", servers));

    assertTrue(closeAfterTest(follower.accept()).isConnected());
  }

  @Test
  void nodeStopsServingAtHalfLeaseAndResumesAfterRenewal() throws Exception {
    metadata.setLeaseMillis(4_000);
    TestNodeDirectory s1 = dir("s1");
    startNode(s1);
    TestChunkClient alice = alice(s1);
    TestChunk content = TestChunk.random(1, 1000, BLOCK);
    Runnable write =
        () -> alice.write(aliceCapability("s1", chunk(1), ChunkOperation.WRITE), content);
    await()
        .atMost(TIMEOUT)
        .until(() -> errorOf(write).isEmpty()); // a stall can end the short lease
    PresentedCapability read = aliceCapability("s1", chunk(1), ChunkOperation.READ);

    metadata.rejectHeartbeats(ErrorCode.UNAVAILABLE);
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(3).toNanos();
    Runnable probe = () -> alice.read(read, 0, 0);
    await()
        .atMost(TIMEOUT)
        .until(() -> System.nanoTime() > deadlineNanos || errorOf(probe).isPresent());
    assertEquals(of(ErrorCode.NOT_SERVING), errorOf(probe));
    assertEquals(
        of(ErrorCode.NOT_SERVING),
        errorOf(() -> alice.write(aliceCapability("s1", chunk(2), ChunkOperation.WRITE), content)));

    metadata.acceptHeartbeats();
    await().atMost(TIMEOUT).until(() -> errorOf(probe).isEmpty());
  }

  private static Optional<ErrorCode> of(ErrorCode code) {
    return Optional.of(code);
  }

  /// Otherwise the node would remain in its placement groups while unable to serve reads or writes.
  @Test
  void diskFailureSendsFinalHeartbeat() throws Exception {
    AtomicBoolean failed = new AtomicBoolean();
    MutualTls tls = ca.issue(Role.STORAGE, "s1");
    Path dir = Files.createDirectories(directory.resolve("s1"));
    IncarnationStore incarnations =
        closeAfterTest(
            DataDirectory.open(
                dir.resolve("data"), "skerry-test", "s1", Clock.systemUTC(), StoreResources.SMALL));
    PeerChannels channels = closeAfterTest(new PeerChannels(tls, "leaders", 1));
    HeartbeatClient heartbeats =
        closeAfterTest(
            new HeartbeatClient(
                new HeartbeatSource(
                    new NodeProfile("skerry-test", Role.STORAGE, "s1", "a", "r1", "127.0.0.1:1"),
                    new CertificateRenewal(tls, new TlsFiles(dir, dir, dir), Clock.systemUTC()),
                    Clock.systemUTC()),
                new PersistedServerList(List.of(metadata.address()), dir),
                channels::metadataChannel,
                new StorageMembership(
                    channels,
                    incarnations,
                    () ->
                        new DiskReport(
                            new DiskSpace(1, 1), 0, List.of(), "", Telemetry.getDefaultInstance()),
                    failed::get,
                    new StoreRegistry("skerry-test", Role.STORAGE, Optional.empty()))));
    heartbeats.start();
    assertTimeoutPreemptively(TIMEOUT, heartbeats::awaitRegistration);
    failed.set(true);
    assertTimeoutPreemptively(TIMEOUT, heartbeats::awaitFailure);
    assertTrue(metadata.heartbeats().getLast().getStopping());
    int heartbeatCount = metadata.heartbeats().size();
    await()
        .during(Duration.ofMillis(1_500))
        .atMost(TIMEOUT)
        .until(() -> metadata.heartbeats().size() == heartbeatCount);
  }

  @Test
  void followsRedirectToLeader() throws Exception {
    FakeMembershipService follower = closeAfterTest(new FakeMembershipService(ca));
    follower.redirectTo(metadata.address());
    TestNodeDirectory s1 =
        TestNodeDirectory.create(directory.resolve("s1"), ca, "s1", List.of(follower.address()));
    startNode(s1);
    assertEquals("s1", metadata.heartbeats().getFirst().getName());
  }

  @Test
  void deleteTaskIsExecutedAndReported() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    startNode(s1);
    TestChunkClient alice = alice(s1);
    alice.write(
        aliceCapability("s1", chunk(1), ChunkOperation.WRITE),
        TestChunk.random(1, 30 * BLOCK, BLOCK));
    metadata.assignDelete(
        "s1", ChunkRef.newBuilder().setChunk(ChunkMessages.chunk(chunk(1))).setPg(PG).build());
    await()
        .atMost(TIMEOUT)
        .until(() ->
            metadata.reports().stream()
                .flatMap(r -> r.getDeletedList().stream())
                .anyMatch(it -> it.getChunk().equals(ChunkMessages.chunk(chunk(1)))));
    assertEquals(
        of(ErrorCode.CHUNK_NOT_FOUND),
        errorOf(() -> alice.read(aliceCapability("s1", chunk(1), ChunkOperation.READ), 0, 0)));
  }

  @Test
  void fetchTaskReplicatesChunkAndReportsReceipt() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    TestNodeDirectory s2 = dir("s2");
    startNode(s1);
    startNode(s2);
    for (int length : new int[] {0, 1000, 50 * BLOCK + 3}) {
      TestChunk content = TestChunk.random(1, length, BLOCK);
      ChunkId id = chunk(100 + length);
      alice(s1).write(aliceCapability("s1", id, ChunkOperation.WRITE), content);
      metadata.assignFetch("s2", fetch(id, content, s1));
      await().atMost(TIMEOUT).until(() -> receipt(id).isPresent());
      assertSigned(receipt(id).orElseThrow(), id, content);
      assertEquals(
          content.blocks(), alice(s2).read(aliceCapability("s2", id, ChunkOperation.READ), 0, 0));
    }
  }

  @Test
  void fetchReplacesReplicaThatDiffersFromCommittedChunk() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    TestNodeDirectory s2 = dir("s2");
    startNode(s1);
    startNode(s2);
    TestChunk content = TestChunk.random(1, 1000, BLOCK);
    alice(s1).write(aliceCapability("s1", chunk(1), ChunkOperation.WRITE), content);
    alice(s2)
        .write(
            aliceCapability("s2", chunk(1), ChunkOperation.WRITE), TestChunk.random(2, 999, BLOCK));
    metadata.assignFetch("s2", fetch(chunk(1), content, s1));
    await().atMost(TIMEOUT).until(() -> receipt(chunk(1)).isPresent());
    assertEquals(
        content.blocks(),
        alice(s2).read(aliceCapability("s2", chunk(1), ChunkOperation.READ), 0, 0));
  }

  @Test
  void fetchWithChecksumMismatchIsReportedAsFailed() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    TestNodeDirectory s2 = dir("s2");
    startNode(s1);
    startNode(s2);
    TestChunk content = TestChunk.random(1, 1000, BLOCK);
    alice(s1).write(aliceCapability("s1", chunk(1), ChunkOperation.WRITE), content);
    TestChunk other = TestChunk.random(2, 1000, BLOCK);
    metadata.assignFetch("s2", fetch(chunk(1), other, s1));
    await()
        .atMost(TIMEOUT)
        .until(() -> metadata.reports().stream().anyMatch(r -> r.getFailedCount() > 0));
    assertEquals(of(ErrorCode.CHUNK_NOT_FOUND), errorOf(() -> readAsAlice(s2, chunk(1))));
  }

  @Test
  void p6FetchAcceptsOnlyCommittedDigest() throws Exception {
    List<TestNodeDirectory> nodes = List.of(dir("s1"), dir("s2"), dir("s3"));
    for (TestNodeDirectory node : nodes) {
      startNode(node);
    }
    TestChunkClient target = alice(nodes.get(1));
    TestChunk good = TestChunk.compressed(1, 20 * BLOCK + 900, BLOCK);
    List<TestChunk> forgeries =
        List.of(good.forged(), new TestChunk(good.length(), BLOCK + 1, good.blocks()));
    for (int i = 0; i < 4; i++) {
      ChunkId id = chunk(1 + i);
      TestChunk forged = forgeries.get(i % 2);
      alice(nodes.get(0)).write(aliceCapability("s1", id, ChunkOperation.WRITE), forged);
      alice(nodes.get(2)).write(aliceCapability("s3", id, ChunkOperation.WRITE), good);
      if (i >= 2) {
        target.write(aliceCapability("s2", id, ChunkOperation.WRITE), forged);
      }

      metadata.assignFetch("s2", fetch(id, good, nodes.get(0), nodes.get(2)));

      await().atMost(TIMEOUT).until(() -> receipt(id).isPresent());
      assertEquals(List.of(metadata.nodeId("s1")), rejectedSources(id));
      assertEquals(
          good.blocks(), target.read(aliceCapability("s2", id, ChunkOperation.READ), 0, 0));
    }
  }

  @Test
  void p6WrongCommittedDigestDeletesNothing() throws Exception {
    TestChunk content = TestChunk.random(1, 1000, BLOCK);
    List<TestNodeDirectory> nodes = List.of(dir("s1"), dir("s2"));
    for (TestNodeDirectory node : nodes) {
      startNode(node);
      alice(node).write(aliceCapability(node.name(), chunk(1), ChunkOperation.WRITE), content);
    }

    metadata.assignFetch("s2", fetch(chunk(1), content.forged(), nodes.get(0)));

    await().atMost(TIMEOUT).until(() -> !rejectedSources(chunk(1)).isEmpty());
    assertEquals(Optional.empty(), receipt(chunk(1)));
    assertEquals(
        content.blocks(),
        alice(nodes.get(1)).read(aliceCapability("s2", chunk(1), ChunkOperation.READ), 0, 0));
  }

  private List<Integer> rejectedSources(ChunkId id) {
    return metadata.reports().stream()
        .flatMap(report -> report.getRejectedList().stream())
        .filter(it -> it.getReplica().getChunk().equals(ChunkMessages.chunk(id)))
        .map(RejectedSource::getNode)
        .distinct()
        .toList();
  }

  private void readAsAlice(TestNodeDirectory dir, ChunkId id) {
    try {
      alice(dir).read(aliceCapability(dir.name(), id, ChunkOperation.READ), 0, 0);
    } catch (StatusRuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private FetchTask fetch(
      ChunkId id, TestChunk content, TestNodeDirectory first, TestNodeDirectory second) {
    return fetch(id, content, first).toBuilder().mergeFrom(fetch(id, content, second)).build();
  }

  private FetchTask fetch(ChunkId id, TestChunk content, TestNodeDirectory source) {
    PresentedCapability grant = capability(source.name(), id, ChunkOperation.READ, "storage/s2");
    int node = metadata.nodeId(source.name());
    return FetchTask.newBuilder()
        .setChunk(ChunkMessages.chunk(id))
        .setPg(PG)
        .setEpoch(1)
        .setLength(content.length())
        .setChecksum(content.checksum())
        .setCiphertextDigest(ByteString.copyFrom(content.digest().toBytes()))
        .setSource(
            ChunkGrant.newBuilder()
                .setChunk(ChunkMessages.chunk(id))
                .setPg(PG)
                .setEpoch(1)
                .setOperation(ChunkOperation.READ.number())
                .setPrincipal("storage/s2")
                .setExpiresAtMillis(grant.capability().expiresAtMillis())
                .addMembers(
                    MemberMac.newBuilder()
                        .setNode(node)
                        .setKeyVersion(grant.keyVersion())
                        .setMac(ByteString.copyFrom(grant.mac()))))
        .addNodes(
            NodeAddress.newBuilder()
                .setNode(node)
                .setName(source.name())
                .setAddress(source.address())
                .setUp(true))
        .build();
  }

  private Optional<Receipt> receipt(ChunkId id) {
    return metadata.reports().stream()
        .flatMap(report -> report.getFetchedList().stream())
        .filter(receipt -> receipt.getChunk().equals(ChunkMessages.chunk(id)))
        .findFirst();
  }

  private void assertSigned(Receipt receipt, ChunkId id, TestChunk content) {
    int node = metadata.nodeId("s2");
    ChunkReceipt expected =
        new ChunkReceipt(
            FakeMembershipService.INCARNATION,
            PG,
            1,
            node,
            id,
            content.length(),
            content.checksum());
    assertTrue(
        Macs.verify(
            FakeMembershipService.receiptKey(node),
            expected.canonicalBytes(),
            receipt.getMac().toByteArray()));
  }

  @Test
  void ignoresLeaderOfOlderIncarnation() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    metadata.setLeaseMillis(2_000);
    startNode(s1);
    TestChunkClient alice = alice(s1);
    metadata.setIncarnation(FakeMembershipService.INCARNATION - 1);
    PresentedCapability read = aliceCapability("s1", chunk(1), ChunkOperation.READ);
    await()
        .atMost(TIMEOUT)
        .until(() -> errorOf(() -> alice.read(read, 0, 0)).equals(of(ErrorCode.NOT_SERVING)));
  }

  @Test
  void permanentRejectionFailsStartup() throws Exception {
    metadata.rejectHeartbeats(ErrorCode.CLOCK_SKEW);
    StorageServer server = closeAfterTest(StorageServer.start(dir("s1").config()));
    StartRefusedException error = assertThrows(StartRefusedException.class, server::awaitReady);
    assertEquals("the cluster rejected this node: injected failure", error.getMessage());
    assertEquals(RefusalCode.CLOCK_REJECTED, error.code());
    assertEquals(Subject.storageNode("s1"), error.subject());
  }

  @Test
  void portInUseFailsStartup() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    try (ServerSocket occupied = new ServerSocket()) {
      occupied.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), s1.port()));
      assertStartRefused("cannot listen on 127.0.0.1:" + s1.port(), s1);
    }
  }

  @Test
  void invalidCertificateFailsStartup() throws Exception {
    List<String> servers = List.of(metadata.address());
    Path dir = directory.resolve("x");
    assertStartRefused(
        "expired at",
        TestNodeDirectory.create(
            dir, ca, ca.issue(Role.STORAGE, "s1", Instant.now().minusSeconds(60)), "s1", servers));
    assertStartRefused(
        "identifies skerry://skerry-test/user/s1, expected skerry://skerry-test/storage/s1",
        TestNodeDirectory.create(dir, ca, ca.issue(Role.USER, "s1"), "s1", servers));
    assertStartRefused(
        "identifies skerry://skerry-test/storage/s2, expected skerry://skerry-test/storage/s1",
        TestNodeDirectory.create(dir, ca, ca.issue(Role.STORAGE, "s2"), "s1", servers));
  }

  @Test
  void dataOfAnotherClusterFailsStartup() throws Exception {
    TestNodeDirectory s1 = dir("s1");
    startNode(s1).close();
    TestCa other = new TestCa("skerry-other");
    TestNodeDirectory again =
        TestNodeDirectory.create(s1.directory(), other, "s1", List.of("127.0.0.1:1"));
    assertStartRefused("belongs to node s1 of cluster skerry-test", again);
  }

  private static void assertStartRefused(String expected, TestNodeDirectory dir) {
    StartRefusedException error =
        assertThrows(StartRefusedException.class, () -> StorageServer.start(dir.config()));
    String message = String.valueOf(error.getMessage());
    assertTrue(message.contains(expected), message);
    assertEquals(1, message.lines().count(), message);
  }

  @Test
  void newerFormatLevelFailsStartup() throws Exception {
    metadata.setFormatLevel(FormatLevel.NEWEST + 1);
    StorageServer server = closeAfterTest(StorageServer.start(dir("s1").config()));
    StartRefusedException error = assertThrows(StartRefusedException.class, server::awaitReady);
    assertTrue(error.toString().contains("install a newer version"), error::toString);
  }
}
