package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/// Fuzzes a storage node as an authenticated client. Every failed call must return a specific
/// error, leave no temporary files and leave the node usable. `-Dseed=` reproduces a run, and
/// `-Dcalls=` sets its length.
@Tag("e2e")
@Tag("long")
final class RandomStreamsTest {
  private static final int CALLS = Integer.getInteger("calls", 400);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());
  private static final int BLOCK = 4_096;

  private final Random random = new Random(SEED);
  private final Map<ErrorCode, Integer> rejections = new EnumMap<>(ErrorCode.class);
  private int succeeded;

  @Test
  void mutatedCallsSucceedOrReturnSpecificError(@TempDir Path directory, TestReporter reporter)
      throws Exception {
    TestCa ca = new TestCa("skerry-test");
    try (FakeMembershipService metadata = new FakeMembershipService(ca)) {
      TestNodeDirectory dir =
          TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(dir.config());
          TestChunkClient alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"))) {
        server.awaitReady();
        ChunkId existing = chunk(0);
        alice.write(
            capability(metadata.nodeId("s1"), existing, ChunkOperation.WRITE),
            TestChunk.random(0, 20 * BLOCK, BLOCK));
        assertDoesNotThrow(() -> fuzz(alice, metadata.nodeId("s1"), directory), "-Dseed=" + SEED);
        reporter.publishEntry(
            "seed " + SEED, succeeded + " calls succeeded, rejected: " + rejections);
      }
    }
  }

  private void fuzz(TestChunkClient alice, int node, Path directory) {
    for (int i = 1; i <= CALLS; i++) {
      call(alice, node, i);
    }
    assertTrue(
        succeeded > CALLS / 10 && rejections.size() > 2,
        () -> succeeded + " succeeded, rejected: " + rejections);
    // A failed call that kept its segment would make the next one open another.
    await().atMost(Duration.ofMinutes(1)).until(() -> openSegments(directory) < 8);
    assertStillServing(alice, node);
  }

  private void call(TestChunkClient alice, int node, int number) {
    ChunkId chunk = chunk(number);
    int length = random.nextInt(6) == 0 ? 0 : random.nextInt(20 * BLOCK);
    RandomStream stream =
        new RandomStream(
            random,
            capability(node, chunk, ChunkOperation.WRITE),
            capability(node, chunk(0), ChunkOperation.READ),
            TestChunk.random(number, length, BLOCK));
    String description = "call " + number + ": " + stream;
    Optional<Throwable> failure = stream.send(alice.channel());
    if (failure.isEmpty()) {
      succeeded++;
      return;
    }
    StatusRuntimeException error = (StatusRuntimeException) failure.get();
    Optional<ErrorDetail> detail = ErrorTrailer.detail(error);
    assertTrue(detail.isPresent(), () -> error + " for " + description);
    ErrorCode code = ErrorCode.ofNumber(detail.get().getCode());
    assertNotEquals(ErrorCode.INTERNAL, code, () -> error + " for " + description);
    rejections.merge(code, 1, Integer::sum);
  }

  /// Verifies that valid writes and reads still succeed.
  private void assertStillServing(TestChunkClient alice, int node) {
    for (int number = CALLS + 1; number < CALLS + 40; number++) {
      ChunkId chunk = chunk(number);
      TestChunk content = TestChunk.random(number, 100 * BLOCK, BLOCK);
      alice.write(capability(node, chunk, ChunkOperation.WRITE), content);
      assertEquals(
          content.blocks(), alice.read(capability(node, chunk, ChunkOperation.READ), 0, 0));
    }
  }

  private static ChunkId chunk(int number) {
    return ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, number + 1);
  }

  private static PresentedCapability capability(int node, ChunkId chunk, ChunkOperation operation) {
    long expiresAt = System.currentTimeMillis() + 60_000;
    return FakeMembershipService.sign(
        new Capability(
            chunk,
            4,
            2,
            operation,
            "user/alice",
            node,
            expiresAt,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private static long openSegments(Path directory) throws IOException {
    try (var files = Files.list(directory.resolve("data/open"))) {
      return files.count();
    }
  }
}
