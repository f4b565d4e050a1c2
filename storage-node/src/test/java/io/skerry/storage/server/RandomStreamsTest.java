package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.testing.ChunkCaller;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.NodeFolder;
import io.skerry.storage.testing.SealedChunk;
import io.skerry.storage.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/// Whatever somebody with a certificate sends to a storage node, he gets an answer that says what
/// was wrong; the node keeps nothing of it and goes on. `-Dseed=` repeats a run, `-Dcalls=`
/// prolongs it.
final class RandomStreamsTest {
  private static final int CALLS = Integer.getInteger("calls", 400);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());
  private static final int BLOCK = 4_096;

  private final Random random = new Random(SEED);
  private final Map<ErrorCode, Integer> refusals = new EnumMap<>(ErrorCode.class);
  private int done;

  @Test
  void everyStreamGetsAnAnswerThatSaysWhatWasWrong(@TempDir Path directory, TestReporter reporter)
      throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    try (MembershipDouble metadata = new MembershipDouble(authority)) {
      NodeFolder dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
      try (StorageServer server = StorageServer.start(StorageConfig.read(dir.config()));
          ChunkCaller alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"))) {
        server.awaitReady();
        ChunkId known = chunk(0);
        alice.write(
            permit(metadata.nodeId("s1"), known, ChunkOperation.WRITE),
            SealedChunk.random(0, 20 * BLOCK, BLOCK));
        assertDoesNotThrow(() -> calls(alice, metadata.nodeId("s1"), directory), "-Dseed=" + SEED);
        reporter.publishEntry("seed " + SEED, done + " calls succeeded, refused: " + refusals);
      }
    }
  }

  private void calls(ChunkCaller alice, int node, Path directory) {
    for (int i = 1; i <= CALLS; i++) {
      call(alice, node, i);
    }
    assertTrue(
        done > CALLS / 10 && refusals.size() > 2, () -> done + " done, refused: " + refusals);
    await().atMost(Duration.ofSeconds(20)).until(() -> leftovers(directory) == 0);
    lookAround(alice, node);
  }

  private void call(ChunkCaller alice, int node, int number) {
    ChunkId chunk = chunk(number);
    int length = random.nextInt(6) == 0 ? 0 : random.nextInt(20 * BLOCK);
    RandomStream stream =
        new RandomStream(
            random,
            permit(node, chunk, ChunkOperation.WRITE),
            permit(node, chunk(0), ChunkOperation.READ),
            SealedChunk.random(number, length, BLOCK));
    String what = "call " + number + ": " + stream;
    Optional<Throwable> failure = stream.send(alice.channel());
    if (failure.isEmpty()) {
      done++;
      return;
    }
    StatusRuntimeException refused = (StatusRuntimeException) failure.get();
    Optional<ErrorDetail> detail = ErrorTrailer.detail(refused);
    assertTrue(detail.isPresent(), () -> refused + " to " + what);
    ErrorCode code = ErrorCode.ofNumber(detail.get().getCode());
    assertNotEquals(ErrorCode.INTERNAL, code, () -> refused + " to " + what);
    refusals.merge(code, 1, Integer::sum);
  }

  /// Whether the node still takes and gives what is right.
  private void lookAround(ChunkCaller alice, int node) {
    for (int number = CALLS + 1; number < CALLS + 40; number++) {
      ChunkId chunk = chunk(number);
      SealedChunk content = SealedChunk.random(number, 100 * BLOCK, BLOCK);
      alice.write(permit(node, chunk, ChunkOperation.WRITE), content);
      assertEquals(content.blocks(), alice.read(permit(node, chunk, ChunkOperation.READ), 0, 0));
    }
  }

  private static ChunkId chunk(int number) {
    return ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, number + 1);
  }

  private static PresentedCapability permit(int node, ChunkId chunk, ChunkOperation operation) {
    long until = System.currentTimeMillis() + 60_000;
    return MembershipDouble.sign(new Capability(chunk, 4, 2, operation, "user/alice", node, until));
  }

  private static long leftovers(Path directory) throws IOException {
    try (var files = Files.list(directory.resolve("data/ingest"))) {
      return files.count();
    }
  }
}
