package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.DelegationStart;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Fuzzes the streaming RPCs (delegations and multiplexed calls), as [RandomCallsTest] does the
/// unary ones. `-Dseed=` reproduces a run; `-Dcalls=` sets its length.
@Tag("e2e")
@Tag("long")
@Isolated("measures the memory of the process")
final class RandomStreamsTest {
  private static final int STREAMS = Integer.getInteger("calls", 300);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());
  private static final long TIMEOUT_SECONDS = 30;
  private static final int MAX_TRIES = 30;

  /// Ten times the number of streams that almost always gives sufficient coverage.
  private static final int MAX_STREAMS = 10 * STREAMS;

  /// Errors after which the session may be unusable: a rejected stream left its lease active, a
  /// request had a huge number, or the session expired.
  private static final Set<ErrorCode> SESSION_ERRORS =
      Set.of(ErrorCode.BUSY, ErrorCode.DUPLICATE, ErrorCode.SESSION_LOST);

  private static final OpenSessionRequest OPEN =
      OpenSessionRequest.newBuilder().setNamespace("demo").setDelegations(true).build();

  private final Random random = new Random(SEED);
  private final RandomMessages messages = new RandomMessages(random);
  private final Deque<Channel> channels = new ArrayDeque<>();
  private final MemoryLeakDetector memory = new MemoryLeakDetector(128 << 10);
  private long session;
  private boolean needsNewSession;
  private long requestNumber;
  private final Map<ErrorCode, Integer> errorCounts = new EnumMap<>(ErrorCode.class);
  private int succeeded;
  private int leases;

  /// Number of calls to nonexistent methods.
  private int unknown;

  /// Collects the responses of a stream until it closes.
  private static final class ResponseCollector<R> implements StreamObserver<R> {
    private final ConcurrentLinkedQueue<R> all = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @Override
    public void onNext(R response) {
      all.add(response);
    }

    @Override
    public void onError(Throwable failure) {
      end.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      end.complete(null);
    }

    /// @throws StatusRuntimeException if the stream failed
    List<R> await() {
      try {
        end.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof StatusRuntimeException refusal) {
          throw refusal;
        }
        throw new AssertionError("timed out waiting for the stream to close", e);
      }
      return List.copyOf(all);
    }
  }

  @Test
  void randomStreamsSucceedOrFailWithSpecificError(@TempDir Path directory, TestReporter reporter)
      throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      prepare(servers);
      assertDoesNotThrow(() -> streams(servers), "-Dseed=" + SEED);
      reporter.publishEntry("seed " + SEED, summary());
    }
  }

  /// A client sends millions of calls on one stream, so neither successful nor failed calls may be
  /// retained.
  @Test
  void completedCallsAreNotRetained(@TempDir Path directory) throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      prepare(servers);
      StatRequest statRequest =
          StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
      Call stat =
          Call.newBuilder()
              .setMethod(NamespaceServiceGrpc.getStatMethod().getFullMethodName())
              .setTimeoutMillis(20_000)
              .setRequest(statRequest.toByteString())
              .build();
      CallBatch batch = CallBatch.newBuilder().addAllCalls(Collections.nCopies(500, stat)).build();
      var stream =
          CallServiceGrpc.newBlockingV2Stub(channels.getFirst())
              .withDeadlineAfter(5, TimeUnit.MINUTES)
              .multiplex();
      memory.recordBaseline();

      for (int i = 0; i < 300; i++) {
        stream.write(batch);
        for (int left = batch.getCallsCount(); left > 0; ) {
          left -= Objects.requireNonNull(stream.read()).getRepliesCount();
        }
      }

      memory.assertNoGrowth();
      stream.halfClose();
    }
  }

  private void prepare(LocalServers servers) throws Exception {
    servers.startAll();
    long root = open(servers, OpenSessionRequest.getDefaultInstance());
    CreateNamespaceRequest create =
        CreateNamespaceRequest.newBuilder()
            .setDefaultRole(NamespaceRole.WRITER.number())
            .putAllSettings(NamespaceUpdates.NO_HISTORY.texts())
            .setId(id(root))
            .setName("demo")
            .build();
    servers.onLeader(
        servers.admin(),
        channel -> ClusterServiceGrpc.newBlockingStub(channel).createNamespace(create));
    session = open(servers, OPEN);
    messages.addToPool(session);
    SslContext tls = TlsContexts.client(servers.admin());
    for (InitSpec.Server server : servers.specs()) {
      channels.addLast(servers.channel(server.port(), tls));
    }
  }

  private void streams(LocalServers servers) throws Exception {
    for (int i = 0; i < STREAMS; i++) {
      if (i == STREAMS / 2) {
        memory.recordBaseline();
      }
      stream();
    }
    memory.assertNoGrowth();
    for (int i = STREAMS; !hasEnoughCoverage(); i++) {
      assertTrue(i < MAX_STREAMS, () -> "only " + summary());
      stream();
    }
    StatRequest statRequest =
        StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
    servers.onLeader(
        servers.admin(),
        channel -> NamespaceServiceGrpc.newBlockingStub(channel).stat(statRequest));
  }

  /// Returns whether enough streams of both kinds got past the initial validation.
  private boolean hasEnoughCoverage() {
    return succeeded > STREAMS / 30
        && leases > STREAMS / 10
        && errorCounts.size() > 3
        && unknown > 0;
  }

  private String summary() {
    return "%d calls succeeded, %d unknown, %d leases, rejected: %s"
        .formatted(succeeded, unknown, leases, errorCounts);
  }

  /// Runs one random stream, trying the last known leader first.
  private void stream() {
    long streamSeed = random.nextLong();
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      random.setSeed(streamSeed); // makes the run independent of which server is leader
      try {
        stream(channels.getFirst());
        return;
      } catch (StatusRuntimeException e) {
        if (LocalServers.code(e) != ErrorCode.NOT_LEADER) {
          recordError(LocalServers.code(e), e);
          return;
        }
        channels.addLast(channels.removeFirst());
      }
    }
  }

  private void stream(Channel channel) {
    if (needsNewSession) {
      session = open(channel, OPEN);
      needsNewSession = false;
    }
    if (random.nextBoolean()) {
      calls(channel);
    } else {
      delegations(channel);
    }
  }

  private void recordError(ErrorCode code, Object detail) {
    errorCounts.merge(code, 1, Integer::sum);
    needsNewSession |= SESSION_ERRORS.contains(code);
    assertNotEquals(ErrorCode.INTERNAL, code, detail::toString);
  }

  private static long open(LocalServers servers, OpenSessionRequest request) throws Exception {
    return servers.onLeader(servers.admin(), channel -> open(channel, request));
  }

  private static long open(Channel channel, OpenSessionRequest request) {
    return SessionServiceGrpc.newBlockingStub(channel).openSession(request).getSession();
  }

  private RequestId id(long sessionId) {
    requestNumber++;
    return RequestId.newBuilder()
        .setSession(sessionId)
        .setNumber(requestNumber)
        .setAcknowledgedBelow(requestNumber)
        .build();
  }

  private void delegations(Channel channel) {
    ResponseCollector<DelegateReply> responses = new ResponseCollector<>();
    StreamObserver<DelegateRequest> stream =
        SessionServiceGrpc.newStub(channel).delegate(responses);
    if (random.nextInt(4) > 0) {
      DelegationStart begin =
          DelegationStart.newBuilder().setNamespace("demo").setSession(session).build();
      stream.onNext(DelegateRequest.newBuilder().setStart(begin).build());
    }
    for (int i = random.nextInt(5); i > 0; i--) {
      stream.onNext(random(DelegateRequest.getDefaultInstance()));
    }
    stream.onCompleted();
    try {
      var _ = responses.await();
    } finally {
      leases += (int) responses.all.stream().filter(DelegateReply::hasStarted).count();
    }
  }

  private void calls(Channel channel) {
    ResponseCollector<CallReplyBatch> responses = new ResponseCollector<>();
    StreamObserver<CallBatch> stream = CallServiceGrpc.newStub(channel).multiplex(responses);
    int sent = 0;
    for (int i = random.nextInt(4); i > 0; i--) {
      CallBatch.Builder batch = CallBatch.newBuilder();
      for (int j = random.nextInt(6); j > 0; j--) {
        batch.addCalls(call().setCallId(++sent));
      }
      stream.onNext(batch.build());
    }
    stream.onCompleted();
    List<CallReply> all = new ArrayList<>();
    responses.await().forEach(batch -> all.addAll(batch.getRepliesList()));
    assertEquals(sent, all.size());
    for (CallReply response : all) {
      ErrorCode code = ErrorCode.ofNumber(response.getError().getCode());
      if (response.getStatus() == 0) {
        succeeded++;
      } else if (response.getStatus() == Status.Code.UNIMPLEMENTED.value()) {
        unknown++;
      } else if (code == ErrorCode.NOT_LEADER) {
        throw ErrorTrailer.exception(code, "not the leader");
      } else {
        recordError(code, response);
      }
    }
  }

  /// Returns a random call, usually to an existing method with a request of the correct type.
  private Call.Builder call() {
    List<MethodDescriptor<?, ?>> methods =
        List.copyOf(NamespaceServiceGrpc.getServiceDescriptor().getMethods());
    MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
    ByteString request = ByteString.copyFromUtf8("nonsense");
    if (random.nextInt(10) > 0
        && method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
      Message any = messages.generate(schema.getMethodDescriptor().getInputType(), id(session));
      request = memory.pad(any).toByteString();
    }
    return Call.newBuilder()
        .setMethod(random.nextInt(10) == 0 ? "no/such" : method.getFullMethodName())
        .setTimeoutMillis(random.nextInt(10) == 0 ? -1 : 20_000)
        .setRequest(request);
  }

  @SuppressWarnings("unchecked") // the parser returns the prototype's type
  private <M extends Message> M random(M prototype) {
    try {
      Message any = messages.generate(prototype.getDescriptorForType(), id(session));
      return (M) prototype.getParserForType().parseFrom(memory.pad(any).toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
