package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslContext;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.AccessServiceGrpc;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CredentialServiceGrpc;
import io.skerry.proto.rpc.DeleteNamespaceRequest;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.LinkServiceGrpc;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.MirrorServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.RollbackServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.rpc.SignOnServiceGrpc;
import io.skerry.proto.rpc.SnapshotServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.StoreServiceGrpc;
import io.skerry.proto.rpc.SyncJobServiceGrpc;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Fuzzes the unary RPCs. No request may cause an internal error, a hang or a memory leak, and the
/// servers must remain available. `-Dseed=` reproduces a run; `-Dcalls=` sets its length.
@Tag("e2e")
@Tag("long")
@Isolated("measures the memory of the process")
final class RandomCallsTest {
  private static final int CALLS = Integer.getInteger("calls", 3_000);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());

  /// Methods that may block until the caller's deadline.
  private static final List<String> LONG_POLL_METHODS = List.of("Watch", "AwaitLock");

  private static final List<io.grpc.ServiceDescriptor> SERVICES =
      List.of(
          NamespaceServiceGrpc.getServiceDescriptor(),
          SessionServiceGrpc.getServiceDescriptor(),
          AttributeServiceGrpc.getServiceDescriptor(),
          LockServiceGrpc.getServiceDescriptor(),
          FeedServiceGrpc.getServiceDescriptor(),
          ClusterServiceGrpc.getServiceDescriptor(),
          CredentialServiceGrpc.getServiceDescriptor(),
          LinkServiceGrpc.getServiceDescriptor(),
          GatewayServiceGrpc.getServiceDescriptor(),
          AccessServiceGrpc.getServiceDescriptor(),
          MirrorServiceGrpc.getServiceDescriptor(),
          SyncJobServiceGrpc.getServiceDescriptor(),
          RollbackServiceGrpc.getServiceDescriptor(),
          KeyServiceGrpc.getServiceDescriptor(),
          TaskServiceGrpc.getServiceDescriptor(),
          SnapshotServiceGrpc.getServiceDescriptor(),
          ShareServiceGrpc.getServiceDescriptor(),
          TrashServiceGrpc.getServiceDescriptor(),
          VersionServiceGrpc.getServiceDescriptor(),
          ObjectServiceGrpc.getServiceDescriptor(),
          StoreServiceGrpc.getServiceDescriptor(),
          SignOnServiceGrpc.getServiceDescriptor(),
          BackupServiceGrpc.getServiceDescriptor(),
          StorageMembershipServiceGrpc.getServiceDescriptor(),
          JoinServiceGrpc.getServiceDescriptor());

  @TempDir Path directory;

  @Test
  void randomRequestsSucceedOrFailWithSpecificError() throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      servers.startAll();
      assertDoesNotThrow(() -> fuzz(new Fuzzer(servers)), "-Dseed=" + SEED);
    }
  }

  private static void fuzz(Fuzzer fuzzer) throws Exception {
    Map<ErrorCode, Integer> errorCounts = new EnumMap<>(ErrorCode.class);
    int succeeded = 0;
    for (int i = 0; i < CALLS; i++) {
      if (i == CALLS / 2) {
        fuzzer.memory.recordBaseline();
      }
      try {
        fuzzer.callRandomMethod();
        succeeded++;
      } catch (StatusRuntimeException e) {
        errorCounts.merge(LocalServers.code(e), 1, Integer::sum);
        if (Set.of(ErrorCode.SESSION_LOST, ErrorCode.DUPLICATE).contains(LocalServers.code(e))) {
          // a random call may have closed the session or exhausted its request numbers
          fuzzer.openSessions();
        }
      }
    }
    System.out.println(
        "seed " + SEED + ": " + succeeded + " calls succeeded, refused: " + errorCounts);
    assertTrue(succeeded > CALLS / 20, "only " + succeeded + " calls succeeded");
    for (int i = 0; i < CALLS / 10; i++) {
      fuzzer.sendMalformed();
    }
    fuzzer.assertNamespaceAvailable();
    fuzzer.memory.assertNoGrowth();
  }

  /// Sends random requests, using credentials that each service accepts.
  private static final class Fuzzer {
    private final Random random = new Random(SEED);
    private final RandomMessages messages = new RandomMessages(random);
    private final List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    private final MemoryLeakDetector memory = new MemoryLeakDetector(32 << 10);
    private final List<Channel> admins;

    /// Channels for the services that require a role other than administrator.
    private final Map<String, List<Channel>> channelsByService = new HashMap<>();

    private final MutualTls worker;
    private final LocalServers servers;
    private long rootSession;
    private long session;
    private long workerSession;
    private long requestNumber;

    Fuzzer(LocalServers servers) throws Exception {
      this.servers = servers;
      for (var service : SERVICES) {
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
          if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            methods.add(method);
          }
        }
      }
      methods.remove(KeyServiceGrpc.getRotateCaMethod()); // would lock out the fuzzer
      admins = channels(TlsContexts.client(servers.admin()), InitSpec.Server::port);
      rootSession = open("");
      worker = servers.join(token(Role.WORKER, "w1"));
      var _ = register(worker, heartbeat(Role.WORKER, "w1"));
      channelsByService.put(
          TaskServiceGrpc.SERVICE_NAME,
          channels(TlsContexts.client(worker), InitSpec.Server::port));
      channelsByService.put(
          GatewayServiceGrpc.SERVICE_NAME,
          channels(
              TlsContexts.client(servers.join(token(Role.GATEWAY, "s3"))), InitSpec.Server::port));
      messages.preferValuesOf(RegisterGatewayRequest.newBuilder().setEndpoint("http://a").build());
      setUpStorageNode();
      setUpUnauthenticatedClient();
      messages.preferValuesOf(ListTrashRequest.newBuilder().setNamespace("demo").build());
      messages.preferValuesOf(RestoreTrashRequest.newBuilder().setNamespace("demo").build());
      messages.preferValuesOf(EmptyTrashRequest.newBuilder().setNamespace("demo").build());
      servers.onLeader(
          servers.admin(),
          channel ->
              ClusterServiceGrpc.newBlockingStub(channel)
                  .createNamespace(
                      CreateNamespaceRequest.newBuilder()
                          .setDefaultRole(NamespaceRole.WRITER.number())
                          .putAllSettings(NamespaceUpdates.NO_HISTORY.texts())
                          .setId(id(rootSession))
                          .setName("demo")
                          .build()));
      openSessions();
    }

    private List<Channel> channels(SslContext tls, ToIntFunction<InitSpec.Server> port) {
      return servers.specs().stream()
          .<Channel>map(it -> servers.channel(port.applyAsInt(it), tls))
          .toList();
    }

    private List<Channel> channels(MethodDescriptor<?, ?> method) {
      return channelsByService.getOrDefault(String.valueOf(method.getServiceName()), admins);
    }

    /// Registers a storage node whose random heartbeats usually carry its correct identity.
    private void setUpStorageNode() throws Exception {
      MutualTls node = servers.join(token(Role.STORAGE, "s1"));
      channelsByService.put(
          StorageMembershipServiceGrpc.SERVICE_NAME,
          channels(TlsContexts.client(node), InitSpec.Server::port));
      HeartbeatRequest.Builder heartbeat = heartbeat(Role.STORAGE, "s1");
      HeartbeatReply registration = register(node, heartbeat);
      messages.preferValuesOf(heartbeat.setIncarnation(registration.getIncarnation()).build());
      messages.preferValuesOf(
          GroupHeartbeatRequest.newBuilder()
              .setGroup(1)
              .setNode(registration.getNode())
              .setIncarnation(registration.getIncarnation())
              .build());
    }

    private HeartbeatRequest.Builder heartbeat(Role role, String name) throws Exception {
      return HeartbeatRequest.newBuilder()
          .setCluster(servers.cluster())
          .setName(name)
          .setRole(WireEnum.ROLE.encode(role))
          .setAddress("127.0.0.1:1")
          .setFormatLevel(FormatLevel.NEWEST);
    }

    private HeartbeatReply register(MutualTls node, HeartbeatRequest.Builder heartbeat)
        throws Exception {
      HeartbeatRequest first = heartbeat.clone().setSite("a").setRack("r1").build();
      return servers.onLeader(
          node, it -> StorageMembershipServiceGrpc.newBlockingStub(it).heartbeat(first));
    }

    /// Sets up an unauthenticated client with the correct cluster name and a valid public key.
    private void setUpUnauthenticatedClient() throws Exception {
      channelsByService.put(
          JoinServiceGrpc.SERVICE_NAME, channels(servers.anonymous(), InitSpec.Server::joinPort));
      byte[] key = CertificateAuthority.newKeyPair().getPublic().getEncoded();
      messages.preferValuesOf(
          JoinRequest.newBuilder()
              .setCluster(servers.cluster())
              .setSecret(ByteString.copyFrom(new byte[32]))
              .setPublicKey(ByteString.copyFrom(key))
              .build());
    }

    void openSessions() throws Exception {
      rootSession = open("");
      session = open("demo");
      OpenSessionRequest groupRequest = OpenSessionRequest.newBuilder().setGroup(1).build();
      workerSession =
          servers.onLeader(
              worker,
              channel ->
                  SessionServiceGrpc.newBlockingStub(channel)
                      .openSession(groupRequest)
                      .getSession());
      messages.addToPool(session);
      messages.addToPool(rootSession);
    }

    private String token(Role role, String name) throws Exception {
      CreateTokenRequest request =
          CreateTokenRequest.newBuilder()
              .setId(id(rootSession))
              .setRole(WireEnum.ROLE.encode(role))
              .setName(name)
              .build();
      return servers.onLeader(
          servers.admin(),
          channel -> ClusterServiceGrpc.newBlockingStub(channel).createToken(request).getToken());
    }

    private long open(String namespace) throws Exception {
      OpenSessionRequest request = OpenSessionRequest.newBuilder().setNamespace(namespace).build();
      return servers.onLeader(
          servers.admin(),
          channel -> SessionServiceGrpc.newBlockingStub(channel).openSession(request).getSession());
    }

    private RequestId id(long sessionId) {
      requestNumber++;
      return RequestId.newBuilder()
          .setSession(sessionId)
          .setNumber(requestNumber)
          .setAcknowledgedBelow(requestNumber)
          .build();
    }

    void assertNamespaceAvailable() throws Exception {
      StatRequest request =
          StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
      servers.onLeader(
          servers.admin(), channel -> NamespaceServiceGrpc.newBlockingStub(channel).stat(request));
    }

    void callRandomMethod() {
      MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
      var schema =
          ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
      boolean isRootCall =
          schema.getService().getName().matches("(Cluster|Credential|Key|Backup)Service");
      boolean isWorkerCall = schema.getService().getName().equals("TaskService");
      long sessionId = isRootCall ? rootSession : isWorkerCall ? workerSession : session;
      Message request = messages.generate(schema.getInputType(), id(sessionId));
      if (isDeletionOfOwnNamespace(request)) {
        return;
      }
      MethodDescriptor<Message, Message> untyped = untyped(method, request, schema.getOutputType());
      boolean waits = LONG_POLL_METHODS.contains(schema.getName());
      boolean joins = JoinServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
      Message sent = joins ? request : memory.pad(request);
      StatusRuntimeException refused = Status.UNKNOWN.asRuntimeException();
      for (Channel channel : channels(method)) {
        try {
          messages.addToPool(
              ClientCalls.blockingUnaryCall(
                  channel,
                  untyped,
                  CallOptions.DEFAULT.withDeadlineAfter(
                      waits ? 200 : 20_000, TimeUnit.MILLISECONDS),
                  sent));
          return;
        } catch (StatusRuntimeException e) {
          refused = e;
          if (LocalServers.code(e) != ErrorCode.NOT_LEADER) {
            break;
          }
        }
      }
      boolean waited = waits && refused.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
      if (!waited && !tooLargeToJoin(method, refused)) {
        String description = method.getFullMethodName() + ' ' + shortened(request);
        assertTrue(ErrorTrailer.detail(refused).isPresent(), refused + " for " + description);
        assertNotEquals(
            ErrorCode.INTERNAL, LocalServers.code(refused), refused + " for " + description);
      }
      throw refused;
    }

    private static MethodDescriptor<Message, Message> untyped(
        MethodDescriptor<?, ?> method,
        Message request,
        com.google.protobuf.Descriptors.Descriptor response) {
      return MethodDescriptor.<Message, Message>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(method.getFullMethodName())
          .setRequestMarshaller(ProtoUtils.marshaller(request.getDefaultInstanceForType()))
          .setResponseMarshaller(
              ProtoUtils.marshaller(
                  com.google.protobuf.DynamicMessage.getDefaultInstance(response)))
          .build();
    }

    private static boolean isDeletionOfOwnNamespace(Message request) {
      var type = request.getDescriptorForType();
      return type.equals(DeleteNamespaceRequest.getDescriptor())
          && request.getField(type.findFieldByName("namespace")).equals("demo");
    }

    /// The join port has a small message size limit, which gRPC itself enforces.
    private static boolean tooLargeToJoin(MethodDescriptor<?, ?> method, StatusRuntimeException e) {
      return JoinServiceGrpc.SERVICE_NAME.equals(method.getServiceName())
          && e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    /// Sends malformed protobuf bytes to a random method.
    void sendMalformed() {
      byte[] noise = new byte[1 + random.nextInt(50)];
      random.nextBytes(noise);
      noise[0] = 7; // invalid wire type
      MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
      MethodDescriptor<byte[], byte[]> raw =
          MethodDescriptor.<byte[], byte[]>newBuilder()
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(method.getFullMethodName())
              .setRequestMarshaller(new RawMarshaller())
              .setResponseMarshaller(new RawMarshaller())
              .build();
      List<Channel> channels = channels(method);
      Channel channel = channels.get(random.nextInt(channels.size()));
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS);
      StatusRuntimeException refused =
          assertThrows(
              StatusRuntimeException.class,
              () -> ClientCalls.blockingUnaryCall(channel, raw, options, noise));
      Set<ErrorCode> expected = Set.of(ErrorCode.INVALID_ARGUMENT, ErrorCode.ROLE_REFUSED);
      assertTrue(
          expected.contains(LocalServers.code(refused)),
          () -> raw.getFullMethodName() + ": " + refused);
    }

    private static String shortened(Message request) {
      String text = request.toString();
      return text.substring(0, Math.min(3_000, text.length()));
    }
  }

  private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream stream) {
      return new byte[0];
    }
  }
}
