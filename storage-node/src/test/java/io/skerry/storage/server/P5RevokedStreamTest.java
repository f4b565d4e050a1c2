package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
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
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: a revocation also ends what its user has begun, and so does expiry what he reads.
final class P5RevokedStreamTest {
  private static final int BLOCK = 64 * 1024;

  @Test
  void streamsThatAreUnderWayEnd(@TempDir Path directory) throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    SealedChunk chunk = SealedChunk.random(1, 400 * BLOCK, BLOCK);
    try (MembershipDouble metadata = new MembershipDouble(authority)) {
      NodeFolder dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(StorageConfig.read(dir.config()));
          ChunkCaller alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"))) {
        server.awaitReady();
        alice.write(capability(metadata, 1, ChunkOperation.WRITE), chunk);
        PresentedCapability read = capability(metadata, 1, ChunkOperation.READ);
        ChunkCaller.OpenWrite writing =
            alice.begin(capability(metadata, 2, ChunkOperation.WRITE), chunk);
        Iterator<ReadFrame> reading =
            ChunkServiceGrpc.newBlockingStub(alice.channel())
                .read(ReadRequest.newBuilder().setCapability(ChunkMessages.proof(read)).build());
        reading.next();

        metadata.revoke("alice");
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> assertRevoked(() -> alice.read(read, 0, 1)));

        assertRevoked(() -> reading.forEachRemaining(frame -> {}));
        assertRevoked(
            () -> ChunkCaller.await(writing.send(chunk).end(chunk.length(), chunk.checksum())));
      }
    }
  }

  @Test
  void aUsersReadEndsWithItsCapabilityButForARangeOfTheLibrary(@TempDir Path directory)
      throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    try (MembershipDouble metadata = new MembershipDouble(authority)) {
      NodeFolder dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(StorageConfig.read(dir.config()));
          ChunkCaller alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"));
          ChunkCaller worker = new ChunkCaller(dir, authority.issue(Role.WORKER, "w1"))) {
        server.awaitReady();
        alice.write(
            capability(metadata, 1, ChunkOperation.WRITE),
            SealedChunk.random(1, 400 * BLOCK, BLOCK));
        worker.read(toRead(metadata, "worker/w1", 120_000), 0, 1); // connects
        Iterator<ReadFrame> copy = begun(worker, toRead(metadata, "worker/w1", 8_000), 400);
        PresentedCapability read = toRead(metadata, "user/alice", 8_000);
        Iterator<ReadFrame> range = begun(alice, read, 16);
        Iterator<ReadFrame> whole = begun(alice, read, 400);

        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () -> assertRefused(ErrorCode.CAPABILITY_REFUSED, () -> alice.read(read, 0, 1)));

        assertRefused(ErrorCode.CAPABILITY_REFUSED, () -> whole.forEachRemaining(frame -> {}));
        range.forEachRemaining(frame -> {});
        copy.forEachRemaining(frame -> {});
      }
    }
  }

  @Test
  void aWriteOutlastsItsCapabilityByAnHour(@TempDir Path directory) throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    SealedChunk chunk = SealedChunk.random(1, 8 * BLOCK, BLOCK);
    try (MembershipDouble metadata = new MembershipDouble(authority)) {
      NodeFolder dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(StorageConfig.read(dir.config()));
          ChunkCaller alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"))) {
        server.awaitReady();
        var slow = alice.begin(capability(metadata, 2, ChunkOperation.WRITE), chunk);
        var endless = alice.begin(capability(metadata, 3, ChunkOperation.WRITE), chunk);
        alice.write(capability(metadata, 1, ChunkOperation.WRITE), chunk); // after those have begun

        letPass(metadata, Duration.ofMinutes(55));
        ChunkCaller.await(slow.send(chunk).end(chunk.length(), chunk.checksum()));
        letPass(metadata, Duration.ofMinutes(65));
        assertRefused(
            ErrorCode.CAPABILITY_REFUSED,
            () -> ChunkCaller.await(endless.send(chunk).end(chunk.length(), chunk.checksum())));
      }
    }
  }

  private static void letPass(MembershipDouble metadata, Duration sinceStart) {
    metadata.ahead(sinceStart);
    int beats = metadata.beats().size();
    await().atMost(Duration.ofMinutes(1)).until(() -> metadata.beats().size() >= beats + 2);
  }

  private static Iterator<ReadFrame> begun(
      ChunkCaller caller, PresentedCapability read, int blocks) {
    ReadRequest request =
        ReadRequest.newBuilder().setCapability(ChunkMessages.proof(read)).setBlocks(blocks).build();
    Iterator<ReadFrame> frames = ChunkServiceGrpc.newBlockingStub(caller.channel()).read(request);
    frames.next();
    return frames;
  }

  private static PresentedCapability toRead(
      MembershipDouble metadata, String principal, long millis) {
    ChunkId chunk = ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, 1);
    long until = System.currentTimeMillis() + millis;
    return MembershipDouble.sign(
        new Capability(chunk, 1, 1, ChunkOperation.READ, principal, metadata.nodeId("s1"), until));
  }

  private static PresentedCapability capability(
      MembershipDouble metadata, long number, ChunkOperation operation) {
    ChunkId chunk = ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, number);
    long until = System.currentTimeMillis() + 120_000;
    return MembershipDouble.sign(
        new Capability(chunk, 1, 1, operation, "user/alice", metadata.nodeId("s1"), until));
  }

  private static void assertRevoked(Executable step) {
    assertRefused(ErrorCode.UNAUTHENTICATED, step);
  }

  private static void assertRefused(ErrorCode expected, Executable step) {
    StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, step);
    int code = ErrorTrailer.detail(refusal).orElseThrow(() -> refusal).getCode();
    assertEquals(expected, ErrorCode.ofNumber(code));
  }
}
