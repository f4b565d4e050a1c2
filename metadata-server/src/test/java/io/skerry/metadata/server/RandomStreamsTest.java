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
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// The same as RandomCallsTest for what lives on streams: delegations, and calls that share one.
/// `-Dseed=` repeats a run, `-Dcalls=` prolongs it.
@Isolated("measures the memory of the process")
final class RandomStreamsTest {
  private static final int STREAMS = Integer.getInteger("calls", 300);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());
  private static final long SECONDS = 30;
  private static final int MAX_TRIES = 30;

  /// Ten times what nearly always brings enough.
  private static final int MAX_STREAMS = 10 * STREAMS;

  /// The session may get nothing else for a while: a stream that was refused has left its lease
  /// behind, a request had a huge number, or the session has run out.
  private static final Set<ErrorCode> SPOILING =
      Set.of(ErrorCode.BUSY, ErrorCode.DUPLICATE, ErrorCode.SESSION_LOST);

  private static final OpenSessionRequest OPEN =
      OpenSessionRequest.newBuilder().setNamespace("demo").setDelegations(true).build();

  private final Random random = new Random(SEED);
  private final RandomMessages messages = new RandomMessages(random);
  private final Deque<Channel> channels = new ArrayDeque<>();
  private final HeldMemory memory = new HeldMemory(128 << 10);
  private long session;
  private boolean spoiled;
  private long number;
  private final Map<ErrorCode, Integer> refusals = new EnumMap<>(ErrorCode.class);
  private int done;
  private int leases;

  /// Calls of methods that there are none of.
  private int unknown;

  /// What comes back on a stream until it ends.
  private static final class Answers<R> implements StreamObserver<R> {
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

    /// @throws StatusRuntimeException the stream's own failure
    List<R> await() {
      try {
        end.orTimeout(SECONDS, TimeUnit.SECONDS).join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof StatusRuntimeException refusal) {
          throw refusal;
        }
        throw new AssertionError("a stream has no end", e);
      }
      return List.copyOf(all);
    }
  }

  @Test
  void everyStreamIsAnsweredWithWhatWasWrong(@TempDir Path directory, TestReporter reporter)
      throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      prepare(servers);
      assertDoesNotThrow(() -> streams(servers), "-Dseed=" + SEED);
      reporter.publishEntry("seed " + SEED, tally());
    }
  }

  /// A client makes millions of them on one stream. Whether they are done or refused is the same.
  @Test
  void nothingIsKeptOfCallsThatAreAnswered(@TempDir Path directory) throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      prepare(servers);
      StatRequest look =
          StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
      Call stat =
          Call.newBuilder()
              .setMethod(NamespaceServiceGrpc.getStatMethod().getFullMethodName())
              .setTimeoutMillis(20_000)
              .setRequest(look.toByteString())
              .build();
      CallBatch batch = CallBatch.newBuilder().addAllCalls(Collections.nCopies(500, stat)).build();
      var stream =
          CallServiceGrpc.newBlockingV2Stub(channels.getFirst())
              .withDeadlineAfter(5, TimeUnit.MINUTES)
              .multiplex();
      memory.mark();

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
            .setId(id(root))
            .setNamespace(NamespaceInfo.newBuilder().setName("demo"))
            .build();
    servers.onLeader(
        servers.admin(),
        channel -> ClusterServiceGrpc.newBlockingStub(channel).createNamespace(create));
    session = open(servers, OPEN);
    messages.know(session);
    SslContext tls = servers.admin().clientContext();
    for (InitSpec.Server server : servers.specs()) {
      channels.addLast(servers.channel(server.port(), tls));
    }
  }

  private void streams(LocalServers servers) throws Exception {
    for (int i = 0; i < STREAMS; i++) {
      if (i == STREAMS / 2) {
        memory.mark();
      }
      stream();
    }
    memory.assertNoGrowth();
    for (int i = STREAMS; !enough(); i++) {
      assertTrue(i < MAX_STREAMS, () -> "only " + tally());
      stream();
    }
    StatRequest look =
        StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
    servers.onLeader(
        servers.admin(), channel -> NamespaceServiceGrpc.newBlockingStub(channel).stat(look));
  }

  /// Whether streams of both kinds have come behind the first checks.
  private boolean enough() {
    return done > STREAMS / 30 && leases > STREAMS / 10 && refusals.size() > 3 && unknown > 0;
  }

  private String tally() {
    return "%d calls done, %d unknown, %d leases, refused: %s"
        .formatted(done, unknown, leases, refusals);
  }

  /// The leader is asked first once he is known.
  private void stream() {
    long choices = random.nextLong();
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      random.setSeed(choices); // the same run whoever leads
      try {
        stream(channels.getFirst());
        return;
      } catch (StatusRuntimeException e) {
        if (LocalServers.code(e) != ErrorCode.NOT_LEADER) {
          refuse(LocalServers.code(e), e);
          return;
        }
        channels.addLast(channels.removeFirst());
      }
    }
  }

  private void stream(Channel channel) {
    if (spoiled) {
      session = open(channel, OPEN);
      spoiled = false;
    }
    if (random.nextBoolean()) {
      calls(channel);
    } else {
      delegations(channel);
    }
  }

  private void refuse(ErrorCode code, Object what) {
    refusals.merge(code, 1, Integer::sum);
    spoiled |= SPOILING.contains(code);
    assertNotEquals(ErrorCode.INTERNAL, code, what::toString);
  }

  private static long open(LocalServers servers, OpenSessionRequest request) throws Exception {
    return servers.onLeader(servers.admin(), channel -> open(channel, request));
  }

  private static long open(Channel channel, OpenSessionRequest request) {
    return SessionServiceGrpc.newBlockingStub(channel).openSession(request).getSession();
  }

  private RequestId id(long of) {
    number++;
    return RequestId.newBuilder()
        .setSession(of)
        .setNumber(number)
        .setAcknowledgedBelow(number)
        .build();
  }

  private void delegations(Channel channel) {
    Answers<DelegateReply> responses = new Answers<>();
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
    Answers<CallReplyBatch> responses = new Answers<>();
    StreamObserver<CallBatch> stream = CallServiceGrpc.newStub(channel).multiplex(responses);
    int asked = 0;
    for (int i = random.nextInt(4); i > 0; i--) {
      CallBatch.Builder batch = CallBatch.newBuilder();
      for (int j = random.nextInt(6); j > 0; j--) {
        batch.addCalls(call().setCallId(++asked));
      }
      stream.onNext(batch.build());
    }
    stream.onCompleted();
    List<CallReply> all = new ArrayList<>();
    responses.await().forEach(batch -> all.addAll(batch.getRepliesList()));
    assertEquals(asked, all.size());
    for (CallReply response : all) {
      ErrorCode code = ErrorCode.ofNumber(response.getError().getCode());
      if (response.getStatus() == 0) {
        done++;
      } else if (response.getStatus() == Status.Code.UNIMPLEMENTED.value()) {
        unknown++;
      } else if (code == ErrorCode.NOT_LEADER) {
        throw ErrorTrailer.exception(code, "ask another one");
      } else {
        refuse(code, response);
      }
    }
  }

  /// Mostly a method that there is, with a request of its type.
  private Call.Builder call() {
    List<MethodDescriptor<?, ?>> methods =
        List.copyOf(NamespaceServiceGrpc.getServiceDescriptor().getMethods());
    MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
    ByteString request = ByteString.copyFromUtf8("nonsense");
    if (random.nextInt(10) > 0
        && method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
      Message any = messages.of(schema.getMethodDescriptor().getInputType(), id(session));
      request = memory.weighted(any).toByteString();
    }
    return Call.newBuilder()
        .setMethod(random.nextInt(10) == 0 ? "no/such" : method.getFullMethodName())
        .setTimeoutMillis(random.nextInt(10) == 0 ? -1 : 20_000)
        .setRequest(request);
  }

  @SuppressWarnings("unchecked") // a parser makes what it is asked of
  private <M extends Message> M random(M kind) {
    try {
      Message any = messages.of(kind.getDescriptorForType(), id(session));
      return (M) kind.getParserForType().parseFrom(memory.weighted(any).toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
