package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.ServerNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: multiplexed calls are authorized like unary calls, and invalid input on a stream does not
/// affect other calls.
@ExtendWith(SharedCluster.class)
class P5MultiplexedCallTest {
  private static final String STAT = NamespaceServiceGrpc.getStatMethod().getFullMethodName();
  private static final int TIMEOUT_SECONDS = 60;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final LocalCluster cluster;

  P5MultiplexedCallTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void createDirectories() throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      if (!alice.files().exists("/demo/line-private")) {
        alice.files().createDirectory("/demo/line-private", 0700);
        alice.files().createDirectory("/demo/line-private/inner", 0700);
      }
    }
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private BlockingClientCall<CallBatch, CallReplyBatch> stream(String user, String server)
      throws Exception {
    ClientConfig config = cluster.config(user, "a");
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(server)
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.client(config.tls()))
            .overrideAuthority(ServerNames.ofRole(Role.METADATA))
            .build();
    channels.add(channel);
    return ClientCalls.blockingBidiStreamingCall(
        channel,
        CallServiceGrpc.getMultiplexMethod(),
        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  /// Sends the calls in one batch and waits for all responses.
  private static Map<Long, CallReply> send(
      BlockingClientCall<CallBatch, CallReplyBatch> stream, Call... calls) throws Exception {
    stream.write(CallBatch.newBuilder().addAllCalls(List.of(calls)).build());
    Map<Long, CallReply> responses = new TreeMap<>();
    while (responses.size() < calls.length) {
      for (CallReply response : stream.read().getRepliesList()) {
        assertEquals(null, responses.put(response.getCallId(), response), "duplicate response");
      }
    }
    return responses;
  }

  /// Sends the calls to the leader of the metadata group of `/demo`.
  private Map<Long, CallReply> sendToLeader(String user, Call... calls) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      for (String server : cluster.metadataServers()) {
        Map<Long, CallReply> responses = send(stream(user, server), calls);
        if (responses.values().stream()
            .noneMatch(it -> code(it).equals(Optional.of(ErrorCode.NOT_LEADER)))) {
          return responses;
        }
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError("the metadata group of /demo has no leader");
      }
    }
  }

  private static CallReply response(Map<Long, CallReply> responses, long callId) {
    return Optional.ofNullable(responses.get(callId)).orElseThrow();
  }

  private static Optional<ErrorCode> code(CallReply response) {
    return response.hasError()
        ? Optional.of(ErrorCode.ofNumber(response.getError().getCode()))
        : Optional.empty();
  }

  private static Call call(long callId, String method, ByteString request) {
    return Call.newBuilder()
        .setCallId(callId)
        .setMethod(method)
        .setTimeoutMillis(5_000)
        .setRequest(request)
        .build();
  }

  private static Call stat(long callId, String... names) {
    FileRef file = FileRef.newBuilder().setNamespace("demo").addAllNames(List.of(names)).build();
    return call(callId, STAT, StatRequest.newBuilder().setFile(file).build().toByteString());
  }

  @Test
  void eachCallGetsItsOwnResponse() throws Exception {
    Map<Long, CallReply> responses =
        sendToLeader(
            "alice",
            stat(11, "line-private"),
            stat(12, "nothing"),
            stat(13, "line-private", "inner"));
    assertEquals(Optional.of(ErrorCode.NOT_FOUND), code(response(responses, 12)));
    long outer = StatReply.parseFrom(response(responses, 11).getReply()).getAttributes().getInode();
    long inner = StatReply.parseFrom(response(responses, 13).getReply()).getAttributes().getInode();
    assertEquals(
        List.of(0, 0),
        List.of(response(responses, 11).getStatus(), response(responses, 13).getStatus()));
    try (Skerry alice = cluster.connect("alice")) {
      assertEquals(alice.files().stat("/demo/line-private").inode(), outer);
      assertEquals(alice.files().stat("/demo/line-private/inner").inode(), inner);
    }
  }

  @Test
  void permissionsAndImpersonationAreCheckedPerCall() throws Exception {
    byte[] claim = new Impersonation(47_111, 47_111, List.of()).bytes();
    Call impersonated =
        stat(2, "line-private").toBuilder().setImpersonation(ByteString.copyFrom(claim)).build();
    Call malformed =
        stat(3, "line-private").toBuilder().setImpersonation(ByteString.copyFromUtf8("x")).build();
    Map<Long, CallReply> responses =
        sendToLeader("bob", stat(1, "line-private", "inner"), impersonated, malformed);
    assertEquals(Optional.of(ErrorCode.PERMISSION_DENIED), code(response(responses, 1)));
    assertEquals(Optional.of(ErrorCode.NOT_PERMITTED), code(response(responses, 2)));
    assertEquals(Optional.of(ErrorCode.INVALID_ARGUMENT), code(response(responses, 3)));
  }

  @Test
  void unsupportedAndMalformedCallsDoNotAffectOthers() throws Exception {
    ByteString garbage = ByteString.copyFrom(new byte[] {(byte) 0xff, 1, 2});
    Map<Long, CallReply> responses =
        sendToLeader(
            "alice",
            call(1, ClusterServiceGrpc.getDescribeClusterMethod().getFullMethodName(), garbage),
            call(2, AuthorizationInterceptor.RAFT_SERVICE + "/RequestVote", garbage),
            call(3, "no method", garbage),
            call(4, STAT, garbage),
            stat(5, "line-private"));
    List<Integer> expected =
        List.of(
            Status.Code.UNIMPLEMENTED.value(),
            Status.Code.UNIMPLEMENTED.value(),
            Status.Code.UNIMPLEMENTED.value(),
            Status.Code.INVALID_ARGUMENT.value(),
            Status.Code.OK.value());
    assertEquals(expected, responses.values().stream().map(CallReply::getStatus).toList());
  }

  @Test
  void tooManyCallsOnOneStreamAreRejected() throws Exception {
    CallBatch.Builder tooMany = CallBatch.newBuilder();
    for (int i = 0; i < 4_001; i++) {
      tooMany.addCalls(stat(i, "line-private"));
    }
    BlockingClientCall<CallBatch, CallReplyBatch> stream =
        stream("alice", cluster.metadataServers().get(0));
    stream.write(tooMany.build());
    Exception refused = assertThrows(Exception.class, stream::read);
    Status status = Status.fromThrowable(refused);
    ErrorCode code =
        ErrorTrailer.detail(refused)
            .map(detail -> ErrorCode.ofNumber(detail.getCode()))
            .orElseThrow(() -> new AssertionError(status.toString(), refused));
    assertEquals(ErrorCode.BUSY, code);
  }
}
