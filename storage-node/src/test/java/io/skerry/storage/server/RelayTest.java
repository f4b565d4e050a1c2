package io.skerry.storage.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.testing.ChunkCaller;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.NodeFolder;
import io.skerry.storage.testing.SealedChunk;
import io.skerry.storage.testing.TestAuthority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes behind real TLS, of which the first passes on what a writer sends once.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RelayTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final SealedChunk CHUNK = SealedChunk.random(1, 90 * BLOCK + 9, BLOCK);

  private final AtomicLong counter = new AtomicLong(1);
  private final List<NodeFolder> nodes = new ArrayList<>();
  private final List<StorageServer> servers = new ArrayList<>();
  private final List<ChunkCaller> callers = new ArrayList<>();
  private TestAuthority authority;
  private MembershipDouble metadata;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    authority = new TestAuthority("skerry-test");
    metadata = new MembershipDouble(authority);
    for (String name : List.of("s1", "s2", "s3")) {
      NodeFolder node =
          NodeFolder.create(directory.resolve(name), authority, name, List.of(metadata.address()));
      nodes.add(node);
      servers.add(StorageServer.start(StorageConfig.read(node.config())));
      callers.add(new ChunkCaller(node, authority.issue(Role.USER, "alice")));
    }
    for (StorageServer server : servers) {
      server.awaitReady();
    }
  }

  @AfterAll
  void stop() {
    callers.forEach(ChunkCaller::close);
    servers.forEach(StorageServer::close);
    metadata.close();
  }

  private ChunkId newChunk() {
    return ChunkId.of(
        MembershipDouble.INCARNATION, MembershipDouble.GROUP, counter.getAndIncrement());
  }

  private PresentedCapability permit(String node, ChunkId chunk, ChunkOperation operation) {
    long until = System.currentTimeMillis() + 60_000;
    return MembershipDouble.sign(
        new Capability(chunk, PG, 2, operation, "user/alice", metadata.nodeId(node), until));
  }

  private RelayTarget target(NodeFolder node, PresentedCapability capability) {
    return RelayTarget.newBuilder()
        .setCapability(ChunkMessages.proof(capability))
        .setNode(metadata.nodeId(node.name()))
        .setName(node.name())
        .setAddress("127.0.0.1:" + node.port())
        .build();
  }

  private RelayTarget target(NodeFolder node, ChunkId chunk) {
    return target(node, permit(node.name(), chunk, ChunkOperation.WRITE));
  }

  /// What became of the chunk at each node.
  private Map<Integer, RelayReply> relay(ChunkId chunk, List<RelayTarget> onward) {
    Map<Integer, RelayReply> responses = new TreeMap<>();
    for (RelayReply response :
        callers.get(0).relay(permit("s1", chunk, ChunkOperation.WRITE), onward, CHUNK)) {
      responses.put(response.getNode(), response);
    }
    return responses;
  }

  private void assertHolds(int index, ChunkId chunk) {
    PresentedCapability read = permit(nodes.get(index).name(), chunk, ChunkOperation.READ);
    assertEquals(CHUNK.blocks(), callers.get(index).read(read, 0, 0));
  }

  @Test
  void everyMemberGetsWhatIsSentOnceAndSignsForIt() {
    ChunkId chunk = newChunk();
    Map<Integer, RelayReply> responses =
        relay(chunk, List.of(target(nodes.get(1), chunk), target(nodes.get(2), chunk)));
    assertEquals(3, responses.size());
    for (int i = 0; i < 3; i++) {
      int node = metadata.nodeId(nodes.get(i).name());
      RelayReply response = of(responses, node);
      assertTrue(response.hasReceipt(), responses.toString());
      assertEquals(node, response.getReceipt().getNode());
      assertEquals(CHUNK.checksum(), response.getReceipt().getChecksum());
      assertHolds(i, chunk);
    }
  }

  @Test
  void whoCannotBeReachedOrRefusesKeepsNobodyWaiting() {
    ChunkId chunk = newChunk();
    RelayTarget nobody =
        target(nodes.get(1), chunk).toBuilder().setAddress("127.0.0.1:1").setNode(90).build();
    RelayTarget nowhere = nobody.toBuilder().setAddress("no address").setNode(91).build();
    RelayTarget noPort =
        nobody.toBuilder().setAddress("localhost:" + Integer.MAX_VALUE).setNode(92).build();
    PresentedCapability ofAnother = permit("s3", chunk, ChunkOperation.WRITE);
    Map<Integer, RelayReply> responses =
        relay(chunk, List.of(nobody, nowhere, noPort, target(nodes.get(1), ofAnother)));
    assertEquals(5, responses.size());
    assertTrue(of(responses, metadata.nodeId("s1")).hasReceipt(), responses.toString());
    assertHolds(0, chunk);
    assertEquals(ErrorCode.UNAVAILABLE, failure(responses, 90));
    assertEquals(ErrorCode.INVALID_ARGUMENT, failure(responses, 91));
    assertEquals(ErrorCode.INVALID_ARGUMENT, failure(responses, 92));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure(responses, metadata.nodeId("s2")));
  }

  private static ErrorCode failure(Map<Integer, RelayReply> responses, int node) {
    return ErrorCode.ofNumber(of(responses, node).getFailure().getCode());
  }

  private static RelayReply of(Map<Integer, RelayReply> responses, int node) {
    return responses.getOrDefault(node, RelayReply.getDefaultInstance());
  }

  @Test
  void nothingIsPassedOnForThoseWhoMayNotWriteHere() {
    ChunkId chunk = newChunk();
    List<RelayTarget> onward = List.of(target(nodes.get(1), chunk));
    PresentedCapability readOnly = permit("s1", chunk, ChunkOperation.READ);
    assertRefused(ErrorCode.CAPABILITY_REFUSED, readOnly, onward);
    List<RelayTarget> ofAnotherChunk = List.of(target(nodes.get(1), newChunk()));
    PresentedCapability right = permit("s1", chunk, ChunkOperation.WRITE);
    assertRefused(ErrorCode.INVALID_ARGUMENT, right, ofAnotherChunk);
    PresentedCapability read = permit("s2", chunk, ChunkOperation.READ);
    assertThrows(StatusRuntimeException.class, () -> callers.get(1).read(read, 0, 0));
  }

  private void assertRefused(
      ErrorCode code, PresentedCapability capability, List<RelayTarget> onward) {
    StatusRuntimeException refusal =
        assertThrows(
            StatusRuntimeException.class, () -> callers.get(0).relay(capability, onward, CHUNK));
    assertEquals(
        code, ErrorCode.ofNumber(ErrorTrailer.detail(refusal).orElseThrow().getCode()), "" + code);
  }
}
