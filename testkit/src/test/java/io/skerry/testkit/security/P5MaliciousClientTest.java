package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.LeaseChunksRequest;
import io.skerry.proto.rpc.LeaseFilesRequest;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// P5: requests that the client library would never send affect only their sender.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5MaliciousClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<MethodDescriptor<?, ?>> IDLE_METHODS =
      List.of(
          NamespaceServiceGrpc.getStatMethod(),
          CallServiceGrpc.getMultiplexMethod(),
          SessionServiceGrpc.getDelegateMethod());
  private static final int CONNECTIONS = 4;
  private static final int LARGE_CALLS = 20;
  private static final int CALLS_PER_CONNECTION = 1_024;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final LocalCluster cluster;

  P5MaliciousClientTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private ManagedChannel channel(MutualTls tls, String server) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(server)
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.client(tls))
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

  private MutualTls loginWithToken(String user, TokenScope scope) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      String token = admin.cluster().createAccessToken(user, "", Duration.ofHours(1), scope).text();
      return ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT)).tls();
    }
  }

  private MutualTls newUser(String name) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createUser(name, 0, List.of());
    }
    return loginWithToken(name, TokenScope.FULL);
  }

  /// Returns the address of the leader of the metadata group of `/demo`.
  private String leader() {
    int number = Integer.parseInt(cluster.awaitLeader(1).substring("m".length()));
    return cluster.metadataServers().get(number - 1);
  }

  @Test
  void idleCallsCannotExhaustOtherUsersPermits() throws IOException {
    MutualTls greedy = newUser("greedy");
    String leader = leader();
    AtomicInteger refused = new AtomicInteger();
    for (int i = 0; i < CONNECTIONS; i++) {
      ManagedChannel channel = channel(greedy, leader);
      for (int call = 0; call < CALLS_PER_CONNECTION; call++) {
        var _ =
            startCall(
                channel,
                NamespaceServiceGrpc.getStatMethod(),
                end -> refused.addAndGet(code(end).equals(Optional.of(ErrorCode.BUSY)) ? 1 : 0));
      }
    }

    await().atMost(TIMEOUT).until(() -> refused.get() >= CALLS_PER_CONNECTION);

    try (Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/beside-the-greedy", 0755);
    }
  }

  @Test
  void handlesGrantNoChunksThatOnlyHistoryRetains() throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain("retained").withMode(0755));
      FileSystem files = admin.files();
      Contents.write(files, "/retained/f", Contents.of(1, 100_000));
      files.snapshots().create("retained", "s");
      MutualTls tls = cluster.config("bob", "a").tls();
      var sessions = sessions(tls, leader());
      long session =
          sessions
              .openSession(OpenSessionRequest.newBuilder().setNamespace("retained").build())
              .getSession();
      LeaseChunksRequest live = chunkLease(tls, session, "f");
      LeaseChunksRequest old = chunkLease(tls, session, ".snapshots", "s", "f");
      LeaseFilesRequest renewal =
          LeaseFilesRequest.newBuilder()
              .setNamespace("retained")
              .setSession(session)
              .addHandles(old.getReadHandle())
              .build();
      assertTrue(sessions.leaseFiles(renewal).getFiles(0).getCurrent());

      files.setMode("/retained/f", 0600);
      files.deleteTreePermanently("/retained/f");
      assertRefused(ErrorCode.PERMISSION_DENIED, () -> sessions.leaseChunks(live));
      assertRefused(ErrorCode.PERMISSION_DENIED, () -> sessions.leaseChunks(old));

      files.snapshots().delete("retained", "s");
      assertFalse(sessions.leaseFiles(renewal).getFiles(0).getCurrent());
      assertRefused(ErrorCode.STALE, () -> sessions.leaseChunks(old));
    }
  }

  /// Opens a file with one chunk in `/retained` and returns a request for new capabilities.
  private LeaseChunksRequest chunkLease(MutualTls tls, long session, String... names)
      throws IOException {
    FileRef file =
        FileRef.newBuilder().setNamespace("retained").addAllNames(List.of(names)).build();
    OpenFileReply opened =
        NamespaceServiceGrpc.newBlockingStub(channel(tls, leader()))
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .openFile(OpenFileRequest.newBuilder().setFile(file).build());
    return LeaseChunksRequest.newBuilder()
        .setNamespace("retained")
        .setSession(session)
        .setReadHandle(opened.getReadHandle())
        .setChunksProof(opened.getChunksProof())
        .addChunks(opened.getGrants(0).getChunk())
        .build();
  }

  private static void assertRefused(ErrorCode expected, Executable call) {
    assertEquals(Optional.of(expected), code(assertThrows(StatusRuntimeException.class, call)));
  }

  @Test
  void revocationClosesIdleCallsAndRejectsNewOnes() throws Exception {
    ManagedChannel channel = channel(newUser("thief"), leader());
    Queue<StatusRuntimeException> statuses = startIdleCalls(channel);
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().revokeUser("thief");
    }

    assertAllClosed(Status.Code.UNAVAILABLE, statuses);
    assertAllClosed(Status.Code.UNAUTHENTICATED, startIdleCalls(channel));
  }

  @Test
  void idleCallsAreClosedWhenCertificateExpires() throws Exception {
    String leader = leader();
    try (Skerry alice = cluster.connect("alice")) {
      String token = alice.cluster().createAccessToken("", "", Duration.ofSeconds(15)).text();
      MutualTls tls = ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT)).tls();

      assertAllClosed(Status.Code.UNAVAILABLE, startIdleCalls(channel(tls, leader)));
    }
  }

  /// Starts calls that never send a request, and returns a queue that receives their final
  /// statuses.
  private static Queue<StatusRuntimeException> startIdleCalls(ManagedChannel channel) {
    Queue<StatusRuntimeException> statuses = new ConcurrentLinkedQueue<>();
    IDLE_METHODS.forEach(method -> startCall(channel, method, statuses::add));
    assertReachesService(channel, padded(0)); // a round trip ensures that the calls have arrived
    return statuses;
  }

  private static void assertAllClosed(
      Status.Code expected, Queue<StatusRuntimeException> statuses) {
    await().atMost(TIMEOUT).until(() -> statuses.size() == IDLE_METHODS.size());
    statuses.forEach(end -> assertEquals(expected, end.getStatus().getCode(), end::toString));
  }

  /// Sends only the headers of a call. The call is declared as streaming because gRPC does not
  /// flush unary headers on their own.
  private static <Q, R> ClientCall<Q, R> startCall(
      ManagedChannel channel,
      MethodDescriptor<Q, R> method,
      Consumer<StatusRuntimeException> closeListener) {
    ClientCall<Q, R> call =
        channel.newCall(
            method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
            CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            closeListener.accept(status.asRuntimeException(trailers));
          }
        },
        new Metadata());
    return call;
  }

  private static ListRequest padded(int mebibytes) {
    return ListRequest.newBuilder().setAfter("x".repeat(mebibytes << 20)).build();
  }

  @Test
  void unfinishedLargeRequestsAreLimitedPerUser() throws IOException {
    String leader = leader();
    ManagedChannel channel = channel(newUser("bulky"), leader);
    ListRequest large = padded(4);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          startCall(channel, NamespaceServiceGrpc.getListMethod(), _ -> {}).sendMessage(large);
          return refusal(channel, large).equals(Optional.of(ErrorCode.BUSY));
        });

    assertReachesService(channel(cluster.config("alice", "a").tls(), leader), padded(1));
  }

  @Test
  void compressedRequestsAreRejected() throws IOException {
    var stub = sessions(cluster.config("bob", "a").tls(), leader()).withCompression("gzip");
    var refused =
        assertThrows(
            StatusRuntimeException.class,
            () -> stub.openSession(OpenSessionRequest.getDefaultInstance()));
    assertEquals(Status.Code.UNIMPLEMENTED, refused.getStatus().getCode());
  }

  @Test
  void completedRequestsReleaseTheirMemoryBudget() throws Exception {
    ManagedChannel channel = channel(newUser("steady"), leader());
    ListRequest large = padded(2);
    var stream = CallServiceGrpc.newBlockingV2Stub(channel).multiplex();
    for (int i = 0; i < LARGE_CALLS; i++) {
      assertReachesService(channel, large);
      Call.Builder call =
          Call.newBuilder()
              .setCallId(i)
              .setMethod(NamespaceServiceGrpc.getListMethod().getFullMethodName())
              .setRequest(large.toByteString());
      stream.write(CallBatch.newBuilder().addCalls(call).build());
      assertEquals(i, stream.read(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getReplies(0).getCallId());
    }
    assertEquals(
        Optional.empty(),
        refusal(channel, padded(6)),
        "an oversized request must not reach the service");
  }

  /// Verifies that the request is rejected by the service, not by the transport.
  private static void assertReachesService(ManagedChannel channel, ListRequest request) {
    assertTrue(refusal(channel, request).filter(it -> it != ErrorCode.BUSY).isPresent());
  }

  private static Optional<ErrorCode> refusal(ManagedChannel channel, ListRequest request) {
    var stub =
        NamespaceServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    return code(assertThrows(StatusRuntimeException.class, () -> stub.list(request)));
  }

  private static Optional<ErrorCode> code(StatusRuntimeException failure) {
    return ErrorTrailer.detail(failure).map(ErrorDetail::getCode).map(ErrorCode::ofNumber);
  }

  @Test
  void readOnlyTokenCannotEndItsUsersSession() throws IOException {
    MutualTls token = loginWithToken("alice", new TokenScope(/* readOnly= */ true, "demo"));
    MutualTls alice = cluster.config("alice", "a").tls();
    // Retry, because an election can happen between any two calls.
    await()
        .atMost(TIMEOUT)
        .ignoreException(StatusRuntimeException.class)
        .untilAsserted(() -> {
          String leader = leader();
          OpenSessionReply session =
              sessions(alice, leader)
                  .openSession(OpenSessionRequest.newBuilder().setNamespace("demo").build());
          EndSessionRequest end =
              EndSessionRequest.newBuilder()
                  .setGroup(session.getGroup())
                  .setSession(session.getSession())
                  .build();

          StatusRuntimeException refused =
              assertThrows(
                  StatusRuntimeException.class, () -> sessions(token, leader).endSession(end));

          assertEquals(Optional.of(ErrorCode.NOT_PERMITTED), code(refused));
        });
  }
}
