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
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.transport.security.AuthorizationInterceptor;
import io.skerry.transport.security.Impersonation;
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

/// P5: a call that shares a stream with others is checked as one that comes alone, and what a
/// client sends on such a stream harms nobody else.
@ExtendWith(SharedCluster.class)
class P5CallLineTest {
  private static final String STAT = NamespaceServiceGrpc.getStatMethod().getFullMethodName();
  private static final int TIMEOUT_SECONDS = 20;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final LocalCluster cluster;

  P5CallLineTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void make() throws Exception {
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
            .sslContext(config.tls().clientContext())
            .overrideAuthority(ServerNames.ofRole(Role.METADATA))
            .build();
    channels.add(channel);
    return ClientCalls.blockingBidiStreamingCall(
        channel,
        CallServiceGrpc.getMultiplexMethod(),
        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  /// Sends the calls as one message and waits for an answer to each.
  private static Map<Long, CallReply> ask(
      BlockingClientCall<CallBatch, CallReplyBatch> stream, Call... calls) throws Exception {
    stream.write(CallBatch.newBuilder().addAllCalls(List.of(calls)).build());
    Map<Long, CallReply> responses = new TreeMap<>();
    while (responses.size() < calls.length) {
      for (CallReply response : stream.read().getRepliesList()) {
        assertEquals(null, responses.put(response.getCallId(), response), "answered twice");
      }
    }
    return responses;
  }

  /// The same at the server that leads the group of /demo.
  private Map<Long, CallReply> askLeader(String user, Call... calls) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      for (String server : cluster.metadataServers()) {
        Map<Long, CallReply> responses = ask(stream(user, server), calls);
        if (responses.values().stream()
            .noneMatch(it -> code(it).equals(Optional.of(ErrorCode.NOT_LEADER)))) {
          return responses;
        }
      }
      if (System.nanoTime() > end) {
        throw new AssertionError("no server leads the group of /demo");
      }
    }
  }

  private static CallReply answer(Map<Long, CallReply> responses, long number) {
    return Optional.ofNullable(responses.get(number)).orElseThrow();
  }

  private static Optional<ErrorCode> code(CallReply response) {
    return response.hasError()
        ? Optional.of(ErrorCode.ofNumber(response.getError().getCode()))
        : Optional.empty();
  }

  private static Call call(long number, String method, ByteString request) {
    return Call.newBuilder()
        .setCallId(number)
        .setMethod(method)
        .setTimeoutMillis(5_000)
        .setRequest(request)
        .build();
  }

  private static Call stat(long number, String... names) {
    FileRef file = FileRef.newBuilder().setNamespace("demo").addAllNames(List.of(names)).build();
    return call(number, STAT, StatRequest.newBuilder().setFile(file).build().toByteString());
  }

  @Test
  void eachCallHasItsOwnAnswer() throws Exception {
    Map<Long, CallReply> responses =
        askLeader(
            "alice",
            stat(11, "line-private"),
            stat(12, "nothing"),
            stat(13, "line-private", "inner"));
    assertEquals(Optional.of(ErrorCode.NOT_FOUND), code(answer(responses, 12)));
    long outer = StatReply.parseFrom(answer(responses, 11).getReply()).getAttributes().getInode();
    long inner = StatReply.parseFrom(answer(responses, 13).getReply()).getAttributes().getInode();
    assertEquals(
        List.of(0, 0),
        List.of(answer(responses, 11).getStatus(), answer(responses, 13).getStatus()));
    try (Skerry alice = cluster.connect("alice")) {
      assertEquals(alice.files().stat("/demo/line-private").inode(), outer);
      assertEquals(alice.files().stat("/demo/line-private/inner").inode(), inner);
    }
  }

  @Test
  void theCallersRightsDecideAndActingForOthersIsARight() throws Exception {
    byte[] claim = new Impersonation(47_111, 47_111, List.of()).bytes();
    Call forAnother =
        stat(2, "line-private").toBuilder().setImpersonation(ByteString.copyFrom(claim)).build();
    Call forNobody =
        stat(3, "line-private").toBuilder().setImpersonation(ByteString.copyFromUtf8("x")).build();
    Map<Long, CallReply> responses =
        askLeader("bob", stat(1, "line-private", "inner"), forAnother, forNobody);
    assertEquals(Optional.of(ErrorCode.PERMISSION_DENIED), code(answer(responses, 1)));
    assertEquals(Optional.of(ErrorCode.NOT_PERMITTED), code(answer(responses, 2)));
    assertEquals(Optional.of(ErrorCode.INVALID_ARGUMENT), code(answer(responses, 3)));
  }

  @Test
  void nothingButCallsOnNamesIsTakenAndNonsenseHarmsNoOtherCall() throws Exception {
    ByteString nonsense = ByteString.copyFrom(new byte[] {(byte) 0xff, 1, 2});
    Map<Long, CallReply> responses =
        askLeader(
            "alice",
            call(1, ClusterServiceGrpc.getDescribeClusterMethod().getFullMethodName(), nonsense),
            call(2, AuthorizationInterceptor.RAFT_SERVICE + "/RequestVote", nonsense),
            call(3, "no method", nonsense),
            call(4, STAT, nonsense),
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
  void moreCallsThanAStreamMayHaveAreRefused() throws Exception {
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
