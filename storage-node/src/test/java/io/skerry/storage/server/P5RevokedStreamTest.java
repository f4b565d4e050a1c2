package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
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
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: revocation aborts a user's open streams, and capability expiry aborts long reads.
@Tag("e2e")
final class P5RevokedStreamTest {
  private static final int BLOCK = 64 * 1024;

  @Test
  void revocationAbortsOpenStreams(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa("skerry-test");
    TestChunk chunk = TestChunk.random(1, 400 * BLOCK, BLOCK);
    try (FakeMembershipService metadata = new FakeMembershipService(ca)) {
      TestNodeDirectory dir =
          TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(dir.config());
          TestChunkClient alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"))) {
        server.awaitReady();
        alice.write(capability(metadata, 1, ChunkOperation.WRITE), chunk);
        PresentedCapability read = capability(metadata, 1, ChunkOperation.READ);
        TestChunkClient.OpenWrite writing =
            alice.begin(capability(metadata, 2, ChunkOperation.WRITE), chunk);
        Iterator<ReadFrame> reading =
            ChunkServiceGrpc.newBlockingStub(alice.channel())
                .read(ReadRequest.newBuilder().setCapability(ChunkMessages.proof(read)).build());
        reading.next();

        PutRequest put =
            TestChunkClient.request(
                capability(metadata, 3, ChunkOperation.WRITE), TestChunk.random(2, BLOCK, BLOCK));
        Runnable revoke =
            () -> {
              alice.read(read, 0, 1); // ensures that the put has reached the node
              metadata.revoke("alice");
              await()
                  .atMost(Duration.ofMinutes(1))
                  .untilAsserted(() -> assertRevoked(() -> alice.read(read, 0, 1)));
            };

        assertRevoked(() -> alice.put(List.of(put), revoke));
        assertRevoked(() -> reading.forEachRemaining(frame -> {}));
        assertRevoked(
            () -> TestChunkClient.await(writing.send(chunk).end(chunk.length(), chunk.checksum())));

        ManagedChannel idle = alice.channel();
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> idle.getState(false) != ConnectivityState.READY);
        assertRevoked(() -> alice.read(read, 0, 1));
      }
    }
  }

  @Test
  void expiryAbortsLongUserReadsButNotShortOrWorkerReads(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa("skerry-test");
    try (FakeMembershipService metadata = new FakeMembershipService(ca)) {
      TestNodeDirectory dir =
          TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(dir.config());
          TestChunkClient alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"));
          TestChunkClient worker = new TestChunkClient(dir, ca.issue(Role.WORKER, "w1"))) {
        server.awaitReady();
        alice.write(
            capability(metadata, 1, ChunkOperation.WRITE), TestChunk.random(1, 400 * BLOCK, BLOCK));
        Iterator<ReadFrame> workerRead =
            startRead(worker, readCapability(metadata, "worker/w1"), 400);
        PresentedCapability read = readCapability(metadata, "user/alice");
        Iterator<ReadFrame> range = startRead(alice, read, 16);
        Iterator<ReadFrame> whole = startRead(alice, read, 400);

        advanceClock(metadata, Duration.ofMinutes(3));
        assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> alice.read(read, 0, 1));

        assertRejected(ErrorCode.CAPABILITY_REFUSED, () -> whole.forEachRemaining(frame -> {}));
        range.forEachRemaining(frame -> {});
        workerRead.forEachRemaining(frame -> {});
      }
    }
  }

  @Test
  void writeMayOutliveCapabilityByOneHour(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa("skerry-test");
    TestChunk chunk = TestChunk.random(1, 8 * BLOCK, BLOCK);
    try (FakeMembershipService metadata = new FakeMembershipService(ca)) {
      TestNodeDirectory dir =
          TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(dir.config());
          TestChunkClient alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"))) {
        server.awaitReady();
        var slow = alice.begin(capability(metadata, 2, ChunkOperation.WRITE), chunk);
        var overdue = alice.begin(capability(metadata, 3, ChunkOperation.WRITE), chunk);
        // Ensures that both streams have reached the node.
        alice.write(capability(metadata, 1, ChunkOperation.WRITE), chunk);

        advanceClock(metadata, Duration.ofMinutes(55));
        TestChunkClient.await(slow.send(chunk).end(chunk.length(), chunk.checksum()));
        advanceClock(metadata, Duration.ofMinutes(65));
        assertRejected(
            ErrorCode.CAPABILITY_REFUSED,
            () -> TestChunkClient.await(overdue.send(chunk).end(chunk.length(), chunk.checksum())));
      }
    }
  }

  private static void advanceClock(FakeMembershipService metadata, Duration sinceStart) {
    metadata.setClockOffset(sinceStart);
    int heartbeatCount = metadata.heartbeats().size();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> metadata.heartbeats().size() >= heartbeatCount + 2);
  }

  private static Iterator<ReadFrame> startRead(
      TestChunkClient caller, PresentedCapability read, int blocks) {
    ReadRequest request =
        ReadRequest.newBuilder().setCapability(ChunkMessages.proof(read)).setBlocks(blocks).build();
    Iterator<ReadFrame> frames = ChunkServiceGrpc.newBlockingStub(caller.channel()).read(request);
    frames.next();
    return frames;
  }

  private static PresentedCapability readCapability(
      FakeMembershipService metadata, String principal) {
    ChunkId chunk = ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, 1);
    long expiresAt = System.currentTimeMillis() + 120_000;
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            1,
            1,
            ChunkOperation.READ,
            principal,
            metadata.nodeId("s1"),
            expiresAt,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private static PresentedCapability capability(
      FakeMembershipService metadata, long number, ChunkOperation operation) {
    ChunkId chunk =
        ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, number);
    long expiresAt = System.currentTimeMillis() + 120_000;
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            1,
            1,
            operation,
            "user/alice",
            metadata.nodeId("s1"),
            expiresAt,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private static void assertRevoked(Executable step) {
    assertRejected(ErrorCode.UNAUTHENTICATED, step);
  }

  private static void assertRejected(ErrorCode expected, Executable step) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, step);
    int code = ErrorTrailer.detail(error).orElseThrow(() -> error).getCode();
    assertEquals(expected, ErrorCode.ofNumber(code));
  }
}
