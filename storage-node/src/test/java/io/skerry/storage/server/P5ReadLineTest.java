package io.skerry.storage.server;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// P5: of reads that follow each other in one call, each needs its own permission.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class P5ReadLineTest {
  private static final int BLOCK = 64 * 1024;
  private static final int BLOCKS = 80;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final TestAuthority authority = new TestAuthority("skerry-test");
  private final SealedChunk chunk = SealedChunk.random(1, BLOCKS * BLOCK, BLOCK);
  private MembershipDouble metadata;
  private NodeFolder folder;
  private StorageServer server;
  private ChunkCaller alice;

  P5ReadLineTest() throws Exception {}

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    metadata = new MembershipDouble(authority);
    folder = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
    server = StorageServer.start(StorageConfig.read(folder.config()));
    alice = new ChunkCaller(folder, authority.issue(Role.USER, "alice"));
    server.awaitReady();
    alice.write(capability("alice", ChunkOperation.WRITE, 120_000), chunk);
  }

  @AfterAll
  void stop() throws Exception {
    alice.close();
    server.close();
    metadata.close();
  }

  private PresentedCapability capability(String user, ChunkOperation operation, long millis) {
    ChunkId id = ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, 1);
    long until = System.currentTimeMillis() + millis;
    return MembershipDouble.sign(
        new Capability(id, 1, 1, operation, "user/" + user, metadata.nodeId("s1"), until));
  }

  private PresentedCapability toRead(String user) {
    return capability(user, ChunkOperation.READ, 120_000);
  }

  private ByteString blocks(int first, int count) {
    return ByteString.copyFrom(chunk.run(first, count).payload());
  }

  /// A node may end a line whose next request is a second late, as on a machine that stalls.
  private static void onSomeLine(ThrowingRunnable story) {
    await().pollInSameThread().pollDelay(Duration.ZERO).atMost(PATIENCE).untilAsserted(story);
  }

  @Test
  void readsAreAnsweredInOrderAlsoIfTheyAreLongerThanTheWindow() {
    ByteString expected = blocks(7, 1).concat(blocks(0, BLOCKS)).concat(blocks(3, 5));
    onSomeLine(
        () -> {
          Line line = new Line(alice).ask(toRead("alice"), 7, 1).ask(toRead("alice"), 0, BLOCKS);
          line.ask(toRead("alice"), 3, 5).requests.onCompleted();
          assertEquals(expected, line.end.get());
        });
  }

  @Test
  void aGoodCapabilityOpensNoLineForBadOnes() {
    assertRefusedAmidGoodOnes(toRead("bob"));
    assertRefusedAmidGoodOnes(capability("alice", ChunkOperation.WRITE, 120_000));
    assertRefusedAmidGoodOnes(capability("alice", ChunkOperation.READ, -120_000));
  }

  private void assertRefusedAmidGoodOnes(PresentedCapability bad) {
    onSomeLine(
        () -> {
          Line line = new Line(alice).ask(toRead("alice"), 0, 1).ask(bad, 1, 1);
          assertEquals(ErrorCode.CAPABILITY_REFUSED, line.ask(toRead("alice"), 2, 1).refusal());
          assertEquals(blocks(0, 1), line.came);
        });
  }

  @Test
  void aRevocationEndsALineThatIsInUse() throws Exception {
    try (ChunkCaller carol = new ChunkCaller(folder, authority.issue(Role.USER, "carol"))) {
      onSomeLine(
          () -> {
            Line line = new Line(carol);
            line.next =
                () -> {
                  metadata.revoke("carol");
                  line.next = () -> line.ask(toRead("carol"), 0, 1);
                  line.next.run();
                };
            assertEquals(ErrorCode.UNAUTHENTICATED, line.ask(toRead("carol"), 0, 1).refusal());
          });
    }
  }

  @Test
  void aLineThatIsInUseEndsWithItsCertificate() {
    onSomeLine(
        () -> {
          Instant until = Instant.now().plusSeconds(3).truncatedTo(ChronoUnit.SECONDS);
          try (var dave = new ChunkCaller(folder, authority.issue(Role.USER, "dave", until))) {
            Line line = new Line(dave);
            AtomicInteger askedLate = new AtomicInteger();
            line.next =
                () -> {
                  if (Instant.now().isAfter(until) && askedLate.incrementAndGet() > 1) {
                    line.requests.onCompleted();
                  } else {
                    line.ask(toRead("dave"), 0, 1);
                  }
                };
            assertDoesNotThrow(() -> line.ask(toRead("dave"), 0, 1).end.get());
            assertTrue(Instant.now().isAfter(until), "it has ended early");
            assertTrue(askedLate.get() <= 1, "a late request was answered");
          }
        });
  }

  @Test
  void linesThatRestAreEnded() {
    onSomeLine(
        () -> {
          Line unused = new Line(alice);
          assertEquals(blocks(0, 1), new Line(alice).ask(toRead("alice"), 0, 1).end.get());
          assertEquals(ByteString.EMPTY, unused.end.get());
        });
  }

  @Test
  void linesGiveTheirPlacesBackHoweverTheyEnd() {
    for (int i = 0; i < 140; i++) { // more than there are places
      onSomeLine(
          () -> {
            Line ended = new Line(alice).ask(toRead("alice"), 0, 1).ask(toRead("alice"), 1, 1);
            ended.requests.onCompleted();
            assertEquals(blocks(0, 2), ended.end.get());

            Line cancelled = new Line(alice);
            cancelled.next = () -> cancelled.requests.onError(new IllegalStateException());
            assertThrows(ExecutionException.class, cancelled.ask(toRead("alice"), 0, 1).end::get);
          });
      assertRefusedAmidGoodOnes(toRead("bob"));
    }
  }

  private static final class Line implements StreamObserver<ReadFrame> {
    private final CompletableFuture<ByteString> end = new CompletableFuture<>();
    private final StreamObserver<ReadRequest> requests;
    private volatile ByteString came = ByteString.EMPTY;

    /// What is done after each frame.
    private volatile Runnable next = () -> {};

    Line(ChunkCaller caller) {
      requests = ChunkServiceGrpc.newStub(caller.channel()).reads(this);
    }

    synchronized Line ask(PresentedCapability capability, int firstBlock, int blocks) {
      requests.onNext(
          ReadRequest.newBuilder()
              .setCapability(ChunkMessages.proof(capability))
              .setFirstBlock(firstBlock)
              .setBlocks(blocks)
              .build());
      return this;
    }

    ErrorCode refusal() {
      Throwable why = requireNonNull(assertThrows(ExecutionException.class, end::get).getCause());
      return ErrorCode.ofNumber(ErrorTrailer.detail(why).orElseThrow().getCode());
    }

    @Override
    public synchronized void onNext(ReadFrame frame) {
      if (came.size() < 2 * BLOCKS * BLOCK) { // a line may go on until it is refused
        came = came.concat(frame.getBlocks().getPayload());
      }
      next.run();
    }

    @Override
    public void onError(Throwable failure) {
      end.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      end.complete(came);
    }
  }
}
