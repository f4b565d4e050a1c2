package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: what the library would never send harms nobody but its sender.
@ExtendWith(SharedCluster.class)
class P5HandMadeClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<MethodDescriptor<?, ?>> SILENT =
      List.of(
          NamespaceServiceGrpc.getStatMethod(),
          CallServiceGrpc.getMultiplexMethod(),
          SessionServiceGrpc.getDelegateMethod());
  private static final int CONNECTIONS = 4;
  private static final int LARGE_CALLS = 8;
  private static final int CALLS_OF_A_CONNECTION = 1_024;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final LocalCluster cluster;

  P5HandMadeClientTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private ManagedChannel channel(MutualTls tls, String server) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(server)
            .sslContext(tls.clientContext())
            .overrideAuthority(ServerNames.ofRole(Role.METADATA))
            .directExecutor()
            .build();
    channels.add(channel);
    return channel;
  }

  private SessionServiceGrpc.SessionServiceBlockingStub sessions(MutualTls tls, String server)
      throws IOException {
    return SessionServiceGrpc.newBlockingStub(channel(tls, server))
        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private MutualTls byToken(String user, TokenScope scope) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      String token = admin.cluster().createAccessToken(user, "", Duration.ofHours(1), scope).text();
      return ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT)).tls();
    }
  }

  private MutualTls newUser(String name) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createUser(name, 0, List.of());
    }
    return byToken(name, TokenScope.FULL);
  }

  /// The address of who leads the group of /demo.
  private String leader() {
    int number = Integer.parseInt(cluster.awaitLeader(1).substring("m".length()));
    return cluster.metadataServers().get(number - 1);
  }

  @Test
  void callsThatNeverSayWhatTheyWantLeavePlacesToOthers() throws IOException {
    MutualTls greedy = newUser("greedy");
    String leader = leader();
    AtomicInteger refused = new AtomicInteger();
    for (int i = 0; i < CONNECTIONS; i++) {
      ManagedChannel channel = channel(greedy, leader);
      for (int call = 0; call < CALLS_OF_A_CONNECTION; call++) {
        var _ =
            begin(
                channel,
                NamespaceServiceGrpc.getStatMethod(),
                end -> refused.addAndGet(code(end).equals(Optional.of(ErrorCode.BUSY)) ? 1 : 0));
      }
    }

    await().atMost(TIMEOUT).until(() -> refused.get() >= CALLS_OF_A_CONNECTION);

    try (Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/beside-the-greedy", 0755);
    }
  }

  @Test
  void whoIsRevokedKeepsNoPlaceAndGetsNone() throws Exception {
    ManagedChannel channel = channel(newUser("thief"), leader());
    Queue<StatusRuntimeException> ends = beginSilent(channel);
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().revokeUser("thief");
    }

    assertAllEnd(Status.Code.UNAVAILABLE, ends);
    assertAllEnd(Status.Code.UNAUTHENTICATED, beginSilent(channel));
  }

  @Test
  void silentCallsEndWithTheirCertificate() throws Exception {
    String leader = leader();
    try (Skerry alice = cluster.connect("alice")) {
      String token = alice.cluster().createAccessToken("", "", Duration.ofSeconds(15)).text();
      MutualTls tls = ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT)).tls();

      assertAllEnd(Status.Code.UNAVAILABLE, beginSilent(channel(tls, leader)));
    }
  }

  /// @return how they end
  private static Queue<StatusRuntimeException> beginSilent(ManagedChannel channel) {
    Queue<StatusRuntimeException> ends = new ConcurrentLinkedQueue<>();
    SILENT.forEach(method -> begin(channel, method, ends::add));
    assertAnswered(channel, padded(0)); // so they have arrived
    return ends;
  }

  private static void assertAllEnd(Status.Code expected, Queue<StatusRuntimeException> ends) {
    await().atMost(TIMEOUT).until(() -> ends.size() == SILENT.size());
    ends.forEach(end -> assertEquals(expected, end.getStatus().getCode(), end::toString));
  }

  /// Sends the headers of a call and nothing else; gRPC does that for streams only.
  private static <Q, R> ClientCall<Q, R> begin(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Consumer<StatusRuntimeException> end) {
    ClientCall<Q, R> call =
        channel.newCall(
            method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
            CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.accept(status.asRuntimeException(trailers));
          }
        },
        new Metadata());
    return call;
  }

  private static ListRequest padded(int mebibytes) {
    return ListRequest.newBuilder().setAfter("x".repeat(mebibytes << 20)).build();
  }

  @Test
  void largeRequestsThatNeverEndTakeOnlyTheirUsersShareOfMemory() throws IOException {
    String leader = leader();
    ManagedChannel channel = channel(newUser("bulky"), leader);
    ListRequest large = padded(4);
    AtomicReference<Status.Code> last = new AtomicReference<>();
    Semaphore ended = new Semaphore(0);
    for (int i = 0; i < LARGE_CALLS; i++) {
      begin(
              channel,
              NamespaceServiceGrpc.getListMethod(),
              end -> {
                last.set(end.getStatus().getCode());
                ended.release();
              })
          .sendMessage(large);
      int sent = i;
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> ended.availablePermits() >= sent);
    }
    assertEquals(Status.Code.UNAVAILABLE, last.get(), "after which a client tries again");
    assertAnswered(channel(cluster.config("alice", "a").tls(), leader), padded(1));
  }

  @Test
  void whatIsAnsweredCountsNoMore() throws Exception {
    ManagedChannel channel = channel(newUser("steady"), leader());
    ListRequest large = padded(2);
    var line = CallServiceGrpc.newBlockingV2Stub(channel).multiplex();
    for (int i = 0; i < LARGE_CALLS; i++) {
      assertAnswered(channel, large);
      Call.Builder call =
          Call.newBuilder()
              .setCallId(i)
              .setMethod(NamespaceServiceGrpc.getListMethod().getFullMethodName())
              .setRequest(large.toByteString());
      line.write(CallBatch.newBuilder().addCalls(call).build());
      assertEquals(i, line.read(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getReplies(0).getCallId());
    }
    assertEquals(Optional.empty(), refusal(channel, padded(6)), "too long to be looked at");
  }

  /// Whatever the answer is, it is the service's.
  private static void assertAnswered(ManagedChannel channel, ListRequest nonsense) {
    assertTrue(refusal(channel, nonsense).isPresent());
  }

  private static Optional<ErrorCode> refusal(ManagedChannel channel, ListRequest nonsense) {
    var names =
        NamespaceServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    return code(assertThrows(StatusRuntimeException.class, () -> names.list(nonsense)));
  }

  private static Optional<ErrorCode> code(StatusRuntimeException failure) {
    return ErrorTrailer.detail(failure).map(ErrorDetail::getCode).map(ErrorCode::ofNumber);
  }

  @Test
  void aTokenThatOnlyReadsEndsNoSessionOfItsUser() throws IOException {
    MutualTls token = byToken("alice", new TokenScope(/* readOnly= */ true, "demo"));
    MutualTls alice = cluster.config("alice", "a").tls();
    // An election may come between any two calls.
    await()
        .atMost(TIMEOUT)
        .ignoreException(StatusRuntimeException.class)
        .untilAsserted(
            () -> {
              String leader = leader();
              OpenSessionReply hers =
                  sessions(alice, leader)
                      .openSession(OpenSessionRequest.newBuilder().setNamespace("demo").build());
              EndSessionRequest end =
                  EndSessionRequest.newBuilder()
                      .setGroup(hers.getGroup())
                      .setSession(hers.getSession())
                      .build();

              StatusRuntimeException refused =
                  assertThrows(
                      StatusRuntimeException.class, () -> sessions(token, leader).endSession(end));

              assertEquals(Optional.of(ErrorCode.NOT_PERMITTED), code(refused));
            });
  }
}
