package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.WhoAmIRequest;
import io.skerry.proto.rpc.WireRole;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests authentication, authorization and basic requests over gRPC against three servers created
/// by `init`.
final class ThreeServersTest {
  @TempDir static Path directory;
  private static LocalServers servers;
  private static MutualTls admin;
  private static long session;
  private static long number;

  @BeforeAll
  static void start() throws IOException, StartRefusedException, GeneralSecurityException {
    servers = new LocalServers(directory);
    servers.startAll();
    admin = servers.admin();
    session = servers.onLeader(admin, channel -> openSession(channel, ""));
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @Test
  void createdDirectoryIsVisibleInNewNamespace() throws Exception {
    createUser("alice");
    NamespaceReply created = createNamespace("demo", "alice");
    assertEquals("alice", created.getNamespace().getOwner());
    assertEquals("enabled", created.getNamespace().getSettingsOrThrow("auto-replicas"));
    MutualTls alice = servers.join(token(Role.USER, "alice"));
    StatReply directory =
        servers.onLeader(
            alice,
            channel -> {
              long userSession = openSession(channel, "demo");
              return NamespaceServiceGrpc.newBlockingStub(channel)
                  .createDirectory(
                      CreateDirectoryRequest.newBuilder()
                          .setId(request(userSession, 1))
                          .setDirectory(file("demo", "d"))
                          .setMode(0750)
                          .build());
            });

    assertEquals("alice", directory.getAttributes().getOwner());
    StatReply seen =
        servers.onLeader(
            alice,
            channel ->
                NamespaceServiceGrpc.newBlockingStub(channel)
                    .stat(StatRequest.newBuilder().setFile(file("demo", "d")).build()));
    assertEquals(directory.getAttributes(), seen.getAttributes());
    int entries =
        servers.onLeader(
            alice,
            channel ->
                NamespaceServiceGrpc.newBlockingStub(channel)
                    .list(ListRequest.newBuilder().setDirectory(file("demo")).build())
                    .getEntriesCount());
    assertEquals(1, entries);
  }

  @Test
  void p5ReadHandleIsValidOnlyForItsPrincipal() throws Exception {
    createUser("frank");
    createUser("grace");
    createNamespace("library", "frank");
    MutualTls frank = servers.join(token(Role.USER, "frank"));
    MutualTls grace = servers.join(token(Role.USER, "grace"));
    long inode = create(frank, file("library", "book")).getInode();
    FileRef inodeRef = FileRef.newBuilder().setNamespace("library").setBase(inode).build();
    OpenFileRequest byPath = OpenFileRequest.newBuilder().setFile(file("library", "book")).build();
    OpenFileRequest byInode = OpenFileRequest.newBuilder().setFile(inodeRef).build();

    ByteString handle = open(grace, byPath).getReadHandle();

    OpenFileRequest stale = byPath.toBuilder().setStalenessMillis(20_000).build();
    assertEquals(10_000, open(grace, stale).getReadHandleTtlMillis());
    OpenFileRequest byHandle = byInode.toBuilder().setReadHandle(handle).build();
    assertEquals(inode, open(grace, byHandle).getAttributes().getInode());
    assertRefused(ErrorCode.PERMISSION_DENIED, () -> open(grace, byInode));
    assertRefused(ErrorCode.CAPABILITY_REFUSED, () -> open(admin, byHandle));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> open(grace, byPath.toBuilder().setReadHandle(handle).build()));
    assertRefused(
        ErrorCode.CAPABILITY_REFUSED,
        () -> open(grace, byHandle.toBuilder().setExpectedVersion(9).build()));
  }

  @Test
  void p8RetriedCommitReturnsOriginalVersion() throws Exception {
    createUser("heidi");
    createNamespace("drafts", "heidi");
    MutualTls heidi = servers.join(token(Role.USER, "heidi"));
    Attributes file = create(heidi, file("drafts", "letter"));
    long userSession = servers.onLeader(heidi, channel -> openSession(channel, "drafts"));
    CommitFileRequest first =
        CommitFileRequest.newBuilder()
            .setId(request(userSession, 1))
            .setNamespace("drafts")
            .setInode(file.getInode())
            .setReplace(true)
            .build();
    StatReply committed = commit(heidi, first);
    assertEquals(file.getVersion() + 1, committed.getCommittedVersion());

    long adminSession = servers.onLeader(admin, channel -> openSession(channel, "drafts"));
    commit(admin, first.toBuilder().setId(request(adminSession, 1)).build());
    StatReply again = commit(heidi, first);

    assertEquals(committed.getCommittedVersion(), again.getCommittedVersion());
    assertEquals(committed.getCommittedVersion() + 1, again.getAttributes().getVersion());
  }

  @Test
  void p4RequestsWithoutSaltOrDigestAreRefused() throws Exception {
    createUser("sally");
    createNamespace("salted", "sally");
    FileRef file = file("salted", "f");
    long inode = create(admin, file).getInode();

    long writer = servers.onLeader(admin, channel -> openSession(channel, "salted"));
    var request =
        CommitFileRequest.newBuilder()
            .setId(request(writer, 1))
            .setNamespace("salted")
            .setInode(inode);
    var chunk = request.addChunksBuilder().setLength(1);
    for (List<String> fields :
        List.of(
            List.of("", "d".repeat(32)),
            List.of("s".repeat(15), "d".repeat(32)),
            List.of("\0".repeat(16), "d".repeat(32)),
            List.of("s".repeat(16), ""))) {
      chunk.setSalt(ByteString.copyFromUtf8(fields.get(0)));
      chunk.setCiphertextDigest(ByteString.copyFromUtf8(fields.get(1)));
      Exception refusal = assertThrows(Exception.class, () -> commit(admin, request.build()));
      assertTrue(refusal.toString().contains("a chunk needs a nonzero"), refusal::toString);
    }
  }

  private static Attributes create(MutualTls caller, FileRef file) throws IOException {
    return servers.onLeader(
        caller,
        channel -> {
          long userSession = openSession(channel, file.getNamespace());
          CreateFileRequest request =
              CreateFileRequest.newBuilder()
                  .setId(request(userSession, 1))
                  .setFile(file)
                  .setMode(0644)
                  .build();
          return NamespaceServiceGrpc.newBlockingStub(channel).createFile(request).getAttributes();
        });
  }

  private static OpenFileReply open(MutualTls caller, OpenFileRequest request) throws IOException {
    return servers.onLeader(
        caller, channel -> NamespaceServiceGrpc.newBlockingStub(channel).openFile(request));
  }

  private static StatReply commit(MutualTls caller, CommitFileRequest request) throws IOException {
    return servers.onLeader(
        caller, channel -> NamespaceServiceGrpc.newBlockingStub(channel).commitFile(request));
  }

  @Test
  void tokenWorksOnce() throws Exception {
    createUser("bob");
    String token = token(Role.USER, "bob");

    MutualTls bob = servers.join(token);

    assertEquals("bob", servers.onLeader(bob, ThreeServersTest::whoAmI));
    assertRefused(ErrorCode.TOKEN_REFUSED, () -> servers.join(token));
  }

  @Test
  void userCannotCallAdminMethods() throws Exception {
    createUser("carol");
    MutualTls carol = servers.join(token(Role.USER, "carol"));
    CreateUserRequest request =
        CreateUserRequest.newBuilder().setId(request(1, 1)).setName("eve").build();

    assertRefused(
        ErrorCode.ROLE_REFUSED,
        () ->
            servers.onLeader(
                carol, channel -> ClusterServiceGrpc.newBlockingStub(channel).createUser(request)));
  }

  @Test
  void userIsRefusedOnRaftService() throws Exception {
    createUser("dave");
    MutualTls dave = servers.join(token(Role.USER, "dave"));
    Channel channel = servers.channel(servers.specs().get(0).port(), TlsContexts.client(dave));
    MethodDescriptor<WhoAmIRequest, WhoAmIRequest> anyMethod =
        MethodDescriptor.<WhoAmIRequest, WhoAmIRequest>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(
                MethodDescriptor.generateFullMethodName(
                    AuthorizationInterceptor.RAFT_SERVICE, "AppendStream"))
            .setRequestMarshaller(ProtoUtils.marshaller(WhoAmIRequest.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(WhoAmIRequest.getDefaultInstance()))
            .build();

    assertRefused(
        ErrorCode.ROLE_REFUSED,
        () ->
            ClientCalls.blockingUnaryCall(
                channel, anyMethod, CallOptions.DEFAULT, WhoAmIRequest.getDefaultInstance()));
  }

  @Test
  void connectionWithoutCertificateIsRefusedOnMainPort() throws Exception {
    Channel channel = servers.channel(servers.specs().get(0).port(), servers.anonymous());

    StatusRuntimeException refused =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .whoAmI(WhoAmIRequest.getDefaultInstance()));

    assertEquals(Status.Code.UNAVAILABLE, refused.getStatus().getCode());
    assertTrue(ErrorTrailer.detail(refused).isEmpty(), "the request must not reach a service");
  }

  @Test
  void joinPortServesOnlyJoinService() throws Exception {
    Channel channel = servers.channel(servers.specs().get(0).joinPort(), servers.anonymous());

    StatusRuntimeException refused =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .whoAmI(WhoAmIRequest.getDefaultInstance()));

    assertEquals(Status.Code.UNIMPLEMENTED, refused.getStatus().getCode());
  }

  @Test
  void storageNodeRegistersAndClockSkewIsRefused() throws Exception {
    MutualTls node = servers.join(token(Role.STORAGE, "s1"));
    HeartbeatRequest heartbeat =
        HeartbeatRequest.newBuilder()
            .setFormatLevel(FormatLevel.NEWEST)
            .setCluster(servers.cluster())
            .setName("s1")
            .setRole(WireRole.ROLE_STORAGE)
            .setSite("a")
            .setRack("r1")
            .setAddress("127.0.0.1:1")
            .setCapacityBytes(1L << 30)
            .setFreeBytes(1L << 29)
            .setClockMillis(System.currentTimeMillis())
            .build();

    HeartbeatReply reply = heartbeat(node, heartbeat);

    assertTrue(reply.getNode() > 0);
    assertEquals(1, reply.getMacKeysCount());
    assertEquals(FormatLevel.NEWEST, reply.getFormatLevel());
    assertEquals(32, reply.getMacKeys(0).getReceiptKey().size());
    assertRefused(
        ErrorCode.CLOCK_SKEW,
        () ->
            heartbeat(
                node,
                heartbeat.toBuilder()
                    .setStarting(true)
                    .setClockMillis(heartbeat.getClockMillis() - 60_000)
                    .build()));
    assertRefused(
        ErrorCode.ROLE_REFUSED, () -> heartbeat(node, heartbeat.toBuilder().setName("s2").build()));
    assertRefused(
        ErrorCode.INCOMPATIBLE_VERSION,
        () -> heartbeat(node, heartbeat.toBuilder().clearFormatLevel().build()));
    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token(Role.STORAGE, "m1"));
    HeartbeatRequest.Builder starting =
        heartbeat.toBuilder().setStarting(true).setClockMillis(System.currentTimeMillis());
    assertEquals(reply.getNode(), heartbeat(node, starting.setRack("r2").build()).getNode());
    assertRefused(ErrorCode.ROLE_REFUSED, () -> heartbeat(node, starting.setSite("b").build()));
    HeartbeatRequest duplicate = heartbeat.toBuilder().setAddress("127.0.0.1:2").build();
    assertTrue(
        servers.<Boolean>onLeader(node, channel -> isRejectedAsDuplicate(channel, duplicate)));
  }

  private static boolean isRejectedAsDuplicate(Channel channel, HeartbeatRequest heartbeat) {
    try {
      return StorageMembershipServiceGrpc.newBlockingStub(channel).heartbeat(heartbeat).getNode()
          == 0;
    } catch (StatusRuntimeException e) {
      if (String.valueOf(e.getMessage()).contains("stop one of the two")) {
        return true;
      }
      throw e;
    }
  }

  private static HeartbeatReply heartbeat(MutualTls node, HeartbeatRequest heartbeat)
      throws IOException {
    return servers.onLeader(
        node,
        channel -> StorageMembershipServiceGrpc.newBlockingStub(channel).heartbeat(heartbeat));
  }

  private static synchronized RequestId nextRequestId() {
    return request(session, ++number);
  }

  private static RequestId request(long session, long number) {
    return RequestId.newBuilder()
        .setSession(session)
        .setNumber(number)
        .setAcknowledgedBelow(number)
        .build();
  }

  private static FileRef file(String namespace, String... names) {
    return FileRef.newBuilder().setNamespace(namespace).addAllNames(List.of(names)).build();
  }

  private static void createUser(String name) throws IOException {
    CreateUserRequest request =
        CreateUserRequest.newBuilder().setId(nextRequestId()).setName(name).build();
    servers.onLeader(
        admin, channel -> ClusterServiceGrpc.newBlockingStub(channel).createUser(request));
  }

  private static NamespaceReply createNamespace(String name, String owner) throws IOException {
    CreateNamespaceRequest request =
        CreateNamespaceRequest.newBuilder()
            .setDefaultRole(NamespaceRole.WRITER.number())
            .putAllSettings(NamespaceUpdates.NO_HISTORY.texts())
            .setId(nextRequestId())
            .setName(name)
            .setOwner(owner)
            .build();
    return servers.onLeader(
        admin, channel -> ClusterServiceGrpc.newBlockingStub(channel).createNamespace(request));
  }

  private static String token(Role role, String name) throws IOException {
    CreateTokenRequest request =
        CreateTokenRequest.newBuilder()
            .setId(nextRequestId())
            .setRole(WireEnum.ROLE.encode(role))
            .setName(name)
            .build();
    return servers
        .onLeader(
            admin, channel -> ClusterServiceGrpc.newBlockingStub(channel).createToken(request))
        .getToken();
  }

  private static String whoAmI(Channel channel) {
    return ClusterServiceGrpc.newBlockingStub(channel)
        .whoAmI(WhoAmIRequest.getDefaultInstance())
        .getUser()
        .getName();
  }

  private static long openSession(Channel channel, String namespace) {
    return SessionServiceGrpc.newBlockingStub(channel)
        .openSession(OpenSessionRequest.newBuilder().setNamespace(namespace).build())
        .getSession();
  }

  private static void assertRefused(ErrorCode expected, Executable call) {
    StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
    assertEquals(expected, LocalServers.code(refused), refused.getMessage());
  }
}
