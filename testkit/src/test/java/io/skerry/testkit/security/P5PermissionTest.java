package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslContext;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DescribeClusterRequest;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.ServerNames;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: access requires a certificate issued by the cluster, the right role, and permission on the
/// file.
@ExtendWith(SharedCluster.class)
class P5PermissionTest {
  private static LocalCluster cluster;

  @BeforeAll
  static void setUp(LocalCluster shared) {
    cluster = shared;
  }

  @Test
  void rpcPortsRejectClientsWithoutCertificate() throws Exception {
    SslContext anonymous =
        GrpcSslContexts.forClient().trustManager(cluster.config("alice", "a").tls().ca()).build();
    for (String address : cluster.metadataServers()) {
      assertRefused(address, anonymous, ServerNames.ofRole(Role.METADATA));
    }
    for (ClusterDescription.Node node : storageNodes()) {
      assertRefused(node.address(), anonymous, ServerNames.ofNode(Role.STORAGE, node.name()));
    }
  }

  @Test
  void joinPortServesOnlyJoinRequests() throws Exception {
    ClientConfig alice = cluster.config("alice", "a");
    String join = cluster.joinAddress("m1");
    ManagedChannel channel =
        channel(join, TlsContexts.client(alice.tls()), ServerNames.ofRole(Role.METADATA));
    try {
      StatusRuntimeException refused =
          assertThrows(StatusRuntimeException.class, () -> describe(channel));
      assertEquals(Status.Code.UNIMPLEMENTED, refused.getStatus().getCode());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void userCertificateCannotCallRaftOrSendHeartbeats() throws Exception {
    ClientConfig alice = cluster.config("alice", "a");
    ManagedChannel channel =
        channel(
            cluster.metadataServers().get(0),
            TlsContexts.client(alice.tls()),
            ServerNames.ofRole(Role.METADATA));
    try {
      assertEquals(ErrorCode.ROLE_REFUSED, rpcError(() -> callRaft(channel)));
      HeartbeatRequest forged =
          HeartbeatRequest.newBuilder().setFormatLevel(FormatLevel.NEWEST).setName("s1").build();
      assertEquals(
          ErrorCode.ROLE_REFUSED,
          rpcError(() ->
              StorageMembershipServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(10, TimeUnit.SECONDS)
                  .heartbeat(forged)));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void storageNodeRejectsForgedCapability() throws Exception {
    ClientConfig alice = cluster.config("alice", "a");
    ClusterDescription.Node node = storageNodes().get(0);
    ManagedChannel channel =
        channel(
            node.address(),
            TlsContexts.client(alice.tls()),
            ServerNames.ofNode(Role.STORAGE, node.name()));
    ReadRequest forged =
        ReadRequest.newBuilder()
            .setCapability(
                CapabilityProof.newBuilder()
                    .setChunk(ChunkId.newBuilder().setHigh(1 << 16 | 1).setLow(1))
                    .setPg(1)
                    .setEpoch(1)
                    .setOperation(ChunkOperation.READ.number())
                    .setPrincipal("user/alice")
                    .setExpiresAtMillis(Long.MAX_VALUE)
                    .setKeyVersion(1)
                    .setMac(ByteString.copyFrom(new byte[32])))
            .build();
    try {
      assertEquals(
          ErrorCode.CAPABILITY_REFUSED,
          rpcError(() ->
              ChunkServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(10, TimeUnit.SECONDS)
                  .read(forged)
                  .next()));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void serverEnforcesPermissionBits() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      Contents.write(alice.files(), "/demo/readable", new byte[] {1, 2, 3});
      assertEquals(3, Contents.read(bob.files(), "/demo/readable").length);
      assertEquals(
          ErrorCode.PERMISSION_DENIED, clientError(() -> bob.files().delete("/demo/readable")));
      alice.files().createDirectory("/demo/closed", 0755);
      assertEquals(
          ErrorCode.PERMISSION_DENIED,
          clientError(() -> bob.files().createDirectory("/demo/closed/d", 0755)));
      assertEquals(
          ErrorCode.PERMISSION_DENIED,
          clientError(() -> Contents.overwrite(bob.files(), "/demo/readable", new byte[1])));
      assertEquals(
          ErrorCode.NOT_PERMITTED, clientError(() -> bob.files().setMode("/demo/readable", 0777)));
      alice.files().setMode("/demo/readable", 0600);
      assertEquals(
          ErrorCode.PERMISSION_DENIED, clientError(() -> bob.files().open("/demo/readable")));
      assertEquals(
          ErrorCode.ROLE_REFUSED,
          clientError(() -> bob.cluster().createUser("mallory", 0, List.of())));
      assertTrue(alice.files().exists("/demo/readable"));
      assertFalse(alice.files().exists("/demo/d"));
    }
  }

  @Test
  void handlesCannotBeChainedInInaccessibleDirectory() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      alice.files().createDirectory("/demo/locked-parent", 0755);
      Contents.write(alice.files(), "/demo/locked-parent/file", new byte[] {1, 2, 3});
      alice.files().setMode("/demo/locked-parent/file", 0666);
      FileSystem bobFiles = bob.files();
      try (FileReader first = bobFiles.openWithLease("/demo/locked-parent/file")) {
        alice.files().setMode("/demo/locked-parent", 0700);
        try (FileReader reader = bobFiles.open(first.inodePath());
            FileEditor editor =
                bobFiles.edit(
                    first.inodePath(), CreateOptions.defaults().updating().withoutCreating())) {
          assertEquals(
              ErrorCode.CAPABILITY_REFUSED, clientError(() -> bobFiles.open(reader.inodePath())));
          assertEquals(
              ErrorCode.CAPABILITY_REFUSED, clientError(() -> bobFiles.open(editor.inodePath())));
          assertEquals(
              ErrorCode.CAPABILITY_REFUSED,
              clientError(() -> bobFiles.createLink("/demo/bypass-link", reader.inodePath())));
          editor.write(3, new byte[] {4}, 0, 1);
          editor.sync();

          alice.files().rename("/demo/locked-parent/file", "/demo/moved-out", false);
          assertEquals(4, Contents.read(bobFiles, reader.inodePath()).length);
        }
      }
    }
  }

  /// An operation that is expected to fail.
  private interface Attempt {
    void run() throws Exception;
  }

  private static ErrorCode clientError(Attempt attempt) {
    return assertThrows(SkerryException.class, attempt::run).errorCode();
  }

  private static ErrorCode rpcError(Attempt attempt) {
    StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, attempt::run);
    return ErrorTrailer.detail(refused)
        .map(detail -> ErrorCode.ofNumber(detail.getCode()))
        .orElseThrow(() -> new AssertionError("no detail in " + refused));
  }

  private static void assertRefused(String address, SslContext tls, String name) {
    ManagedChannel channel = channel(address, tls, name);
    try {
      StatusRuntimeException refused =
          assertThrows(StatusRuntimeException.class, () -> describe(channel), address);
      assertEquals(Status.Code.UNAVAILABLE, refused.getStatus().getCode(), address);
    } finally {
      channel.shutdownNow();
    }
  }

  private static List<ClusterDescription.Node> storageNodes() throws SkerryException {
    try (Skerry admin = cluster.connect("admin")) {
      return admin.cluster().describe().nodes().stream()
          .filter(node -> node.role() == Role.STORAGE)
          .toList();
    }
  }

  private static ManagedChannel channel(String address, SslContext tls, String name) {
    return NettyChannelBuilder.forTarget(address)
        .intercept(VersionCheck.INSTANCE)
        .sslContext(tls)
        .overrideAuthority(name)
        .build();
  }

  private static void describe(ManagedChannel channel) {
    ClusterServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .describeCluster(DescribeClusterRequest.getDefaultInstance());
  }

  private static void callRaft(ManagedChannel channel) {
    MethodDescriptor<DescribeClusterRequest, DescribeClusterRequest> method =
        ClusterServiceGrpc.getDescribeClusterMethod().toBuilder(
                io.grpc.protobuf.ProtoUtils.marshaller(DescribeClusterRequest.getDefaultInstance()),
                io.grpc.protobuf.ProtoUtils.marshaller(DescribeClusterRequest.getDefaultInstance()))
            .setFullMethodName(AuthorizationInterceptor.RAFT_SERVICE + "/RequestVote")
            .build();
    ClientCalls.blockingUnaryCall(
        channel,
        method,
        CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
        DescribeClusterRequest.getDefaultInstance());
  }
}
