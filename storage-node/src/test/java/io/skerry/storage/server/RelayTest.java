package io.skerry.storage.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.RenewReceiptRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests write forwarding with three nodes over TLS. The client sends a chunk to the first node,
/// which forwards it to the others.
@Tag("e2e")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RelayTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final TestChunk CHUNK = TestChunk.random(1, 90 * BLOCK + 9, BLOCK);

  private final AtomicLong counter = new AtomicLong(1);
  private final List<TestNodeDirectory> nodes = new ArrayList<>();
  private final List<StorageServer> servers = new ArrayList<>();
  private final List<TestChunkClient> clients = new ArrayList<>();
  private TestCa ca;
  private FakeMembershipService metadata;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ca = new TestCa("skerry-test");
    metadata = new FakeMembershipService(ca);
    for (String name : List.of("s1", "s2", "s3")) {
      TestNodeDirectory node =
          TestNodeDirectory.create(directory.resolve(name), ca, name, List.of(metadata.address()));
      nodes.add(node);
      servers.add(StorageServer.start(node.config()));
      clients.add(new TestChunkClient(node, ca.issue(Role.USER, "alice")));
    }
    for (StorageServer server : servers) {
      server.awaitReady();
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

  private PresentedCapability capability(String node, ChunkId chunk, ChunkOperation operation) {
    long expiresAt = System.currentTimeMillis() + 60_000;
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            PG,
            2,
            operation,
            "user/alice",
            metadata.nodeId(node),
            expiresAt,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private RelayTarget target(TestNodeDirectory node, PresentedCapability capability) {
    return RelayTarget.newBuilder()
        .setCapability(ChunkMessages.proof(capability))
        .setNode(metadata.nodeId(node.name()))
        .setName(node.name())
        .setAddress("127.0.0.1:" + node.port())
        .build();
  }

  private RelayTarget target(TestNodeDirectory node, ChunkId chunk) {
    return target(node, capability(node.name(), chunk, ChunkOperation.WRITE));
  }

  /// Writes the chunk through s1 and returns the responses by node ID.
  private Map<Integer, RelayReply> relay(ChunkId chunk, List<RelayTarget> targets) {
    Map<Integer, RelayReply> responses = new TreeMap<>();
    for (RelayReply response :
        clients.get(0).relay(capability("s1", chunk, ChunkOperation.WRITE), targets, CHUNK)) {
      responses.put(response.getNode(), response);
    }
    return responses;
  }

  private void assertStored(int index, ChunkId chunk) {
    PresentedCapability read = capability(nodes.get(index).name(), chunk, ChunkOperation.READ);
    assertEquals(CHUNK.blocks(), clients.get(index).read(read, 0, 0));
  }

  @Test
  void everyTargetStoresChunkAndReturnsReceipt() {
    ChunkId chunk = newChunk();
    Map<Integer, RelayReply> responses =
        relay(chunk, List.of(target(nodes.get(1), chunk), target(nodes.get(2), chunk)));
    assertEquals(3, responses.size());
    for (int i = 0; i < 3; i++) {
      int node = metadata.nodeId(nodes.get(i).name());
      RelayReply response = responseOf(responses, node);
      assertTrue(response.hasReceipt(), responses.toString());
      assertEquals(node, response.getReceipt().getNode());
      assertEquals(CHUNK.checksum(), response.getReceipt().getChecksum());
      assertEquals(
          i == 0 ? ByteString.EMPTY : ByteString.copyFrom(CHUNK.digest().toBytes()),
          response.getReceipt().getCiphertextDigest());
      assertStored(i, chunk);
    }
  }

  @Test
  void renewedReceiptUsesTheAlgorithmOfTheOldDigest() {
    ChunkId chunk = newChunk();
    assertEquals(2, relay(chunk, List.of(target(nodes.get(1), chunk))).size());
    ByteString digest = ByteString.copyFrom(CHUNK.digest().toBytes());
    var request =
        RenewReceiptRequest.newBuilder()
            .setCapability(target(nodes.get(1), chunk).getCapability())
            .setCiphertextDigest(digest);
    var node = ChunkServiceGrpc.newBlockingStub(clients.get(1).channel());
    assertEquals(digest, node.renewReceipt(request.build()).getCiphertextDigest());
  }

  @Test
  void p6ForgedWriteGetsNoReceiptForWritersData() throws Exception {
    TestChunk written = TestChunk.random(2, BLOCK + 9, BLOCK);
    TestChunk forged = written.forged();
    try (var relay = new TestChunkClient(nodes.get(1), ca.issue(Role.STORAGE, "s1"))) {
      for (boolean streamed : new boolean[] {true, false}) {
        PresentedCapability write = capability("s2", newChunk(), ChunkOperation.WRITE);
        for (int attempt = 0; attempt < 2; attempt++) {
          Receipt receipt = streamed ? relay.write(write, forged) : relay.put(write, forged);
          assertEquals(written.checksum(), receipt.getChecksum());
          assertEquals(
              ByteString.copyFrom(forged.digest().toBytes()), receipt.getCiphertextDigest());
        }
        for (TestChunkClient sender : List.of(relay, clients.get(1))) {
          assertThrows(StatusRuntimeException.class, () -> sender.write(write, written));
          assertThrows(StatusRuntimeException.class, () -> sender.put(write, written));
        }
      }
    }
  }

  @Test
  void failedTargetsDoNotBlockWrite() {
    ChunkId chunk = newChunk();
    RelayTarget unreachable =
        target(nodes.get(1), chunk).toBuilder().setAddress("127.0.0.1:1").setNode(90).build();
    RelayTarget invalidAddress =
        unreachable.toBuilder().setAddress("no address").setNode(91).build();
    RelayTarget invalidPort =
        unreachable.toBuilder().setAddress("localhost:" + Integer.MAX_VALUE).setNode(92).build();
    PresentedCapability forOtherNode = capability("s3", chunk, ChunkOperation.WRITE);
    Map<Integer, RelayReply> responses =
        relay(
            chunk,
            List.of(unreachable, invalidAddress, invalidPort, target(nodes.get(1), forOtherNode)));
    assertEquals(5, responses.size());
    assertTrue(responseOf(responses, metadata.nodeId("s1")).hasReceipt(), responses.toString());
    assertStored(0, chunk);
    assertEquals(ErrorCode.UNAVAILABLE, failure(responses, 90));
    assertEquals(ErrorCode.INVALID_ARGUMENT, failure(responses, 91));
    assertEquals(ErrorCode.INVALID_ARGUMENT, failure(responses, 92));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure(responses, metadata.nodeId("s2")));
  }

  private static ErrorCode failure(Map<Integer, RelayReply> responses, int node) {
    return ErrorCode.ofNumber(responseOf(responses, node).getFailure().getCode());
  }

  private static RelayReply responseOf(Map<Integer, RelayReply> responses, int node) {
    return responses.getOrDefault(node, RelayReply.getDefaultInstance());
  }

  @Test
  void unauthorizedWriteIsNotForwarded() {
    ChunkId chunk = newChunk();
    List<RelayTarget> targets = List.of(target(nodes.get(1), chunk));
    PresentedCapability readOnly = capability("s1", chunk, ChunkOperation.READ);
    assertRejected(ErrorCode.CAPABILITY_REFUSED, readOnly, targets);
    List<RelayTarget> forOtherChunk = List.of(target(nodes.get(1), newChunk()));
    PresentedCapability valid = capability("s1", chunk, ChunkOperation.WRITE);
    assertRejected(ErrorCode.INVALID_ARGUMENT, valid, forOtherChunk);
    PresentedCapability read = capability("s2", chunk, ChunkOperation.READ);
    assertThrows(StatusRuntimeException.class, () -> clients.get(1).read(read, 0, 0));
  }

  private void assertRejected(
      ErrorCode code, PresentedCapability capability, List<RelayTarget> targets) {
    StatusRuntimeException error =
        assertThrows(
            StatusRuntimeException.class, () -> clients.get(0).relay(capability, targets, CHUNK));
    assertEquals(
        code, ErrorCode.ofNumber(ErrorTrailer.detail(error).orElseThrow().getCode()), "" + code);
  }
}
