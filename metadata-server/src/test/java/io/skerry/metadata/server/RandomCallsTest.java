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
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.AccessTokenServiceGrpc;
import io.skerry.proto.rpc.AttributeServiceGrpc;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.EmptyTrashRequest;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListTrashRequest;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RestoreTrashRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.rpc.TrashServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.FormatLevel;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Requests with any values at all get an answer that says what was wrong with them: none brings an
/// internal error or silence, and the servers go on and keep none of them. `-Dseed=` repeats a run,
/// `-Dcalls=` prolongs it.
@Isolated("measures the memory of the process")
final class RandomCallsTest {
  private static final int CALLS = Integer.getInteger("calls", 3_000);
  private static final long SEED = Long.getLong("seed", new Random().nextLong());

  /// These wait for something to happen, as long as the caller does.
  private static final List<String> WAITING = List.of("Watch", "AwaitLock");

  private static final List<io.grpc.ServiceDescriptor> SERVICES =
      List.of(
          NamespaceServiceGrpc.getServiceDescriptor(),
          SessionServiceGrpc.getServiceDescriptor(),
          AttributeServiceGrpc.getServiceDescriptor(),
          LockServiceGrpc.getServiceDescriptor(),
          FeedServiceGrpc.getServiceDescriptor(),
          ClusterServiceGrpc.getServiceDescriptor(),
          AccessTokenServiceGrpc.getServiceDescriptor(),
          KeyServiceGrpc.getServiceDescriptor(),
          TaskServiceGrpc.getServiceDescriptor(),
          TrashServiceGrpc.getServiceDescriptor(),
          BackupServiceGrpc.getServiceDescriptor(),
          StorageMembershipServiceGrpc.getServiceDescriptor(),
          JoinServiceGrpc.getServiceDescriptor());

  @TempDir Path directory;

  @Test
  void everyRequestGetsAnAnswerThatSaysWhatWasWrong() throws Exception {
    try (LocalServers servers = new LocalServers(directory)) {
      servers.startAll();
      assertDoesNotThrow(() -> call(new Caller(servers)), "-Dseed=" + SEED);
    }
  }

  private static void call(Caller caller) throws Exception {
    Map<ErrorCode, Integer> seen = new EnumMap<>(ErrorCode.class);
    int done = 0;
    for (int i = 0; i < CALLS; i++) {
      if (i == CALLS / 2) {
        caller.memory.mark();
      }
      try {
        caller.callSomething();
        done++;
      } catch (StatusRuntimeException e) {
        seen.merge(LocalServers.code(e), 1, Integer::sum);
        if (Set.of(ErrorCode.SESSION_LOST, ErrorCode.DUPLICATE).contains(LocalServers.code(e))) {
          caller.begin(); // it may have ended its session itself, or used up its numbers
        }
      }
    }
    System.out.println("seed " + SEED + ": " + done + " calls succeeded, refused: " + seen);
    assertTrue(done > CALLS / 20, "only " + done + " calls succeeded");
    for (int i = 0; i < CALLS / 10; i++) {
      caller.sendNoise();
    }
    caller.look();
    caller.memory.assertNoGrowth();
  }

  /// Somebody with every right who says nonsense.
  private static final class Caller {
    private final Random random = new Random(SEED);
    private final RandomMessages messages = new RandomMessages(random);
    private final List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    private final HeldMemory memory = new HeldMemory(32 << 10);
    private final List<Channel> admins;

    /// For the services that are not for administrators.
    private final Map<String, List<Channel>> others = new HashMap<>();

    private final MutualTls worker;
    private final LocalServers servers;
    private long rootSession;
    private long session;
    private long workerSession;
    private long number;

    Caller(LocalServers servers) throws Exception {
      this.servers = servers;
      for (var service : SERVICES) {
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
          if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            methods.add(method);
          }
        }
      }
      admins = channels(servers.admin().clientContext(), InitSpec.Server::port);
      rootSession = open("");
      worker = servers.join(token("worker", "w1"));
      var _ = report(worker, beat("worker", "w1"));
      others.put(
          TaskServiceGrpc.SERVICE_NAME, channels(worker.clientContext(), InitSpec.Server::port));
      beStorageNode();
      beStranger();
      messages.mostly(ListTrashRequest.newBuilder().setNamespace("demo").build());
      messages.mostly(RestoreTrashRequest.newBuilder().setNamespace("demo").build());
      messages.mostly(EmptyTrashRequest.newBuilder().setNamespace("demo").build());
      servers.onLeader(
          servers.admin(),
          channel ->
              ClusterServiceGrpc.newBlockingStub(channel)
                  .createNamespace(
                      CreateNamespaceRequest.newBuilder()
                          .setId(id(rootSession))
                          .setNamespace(NamespaceInfo.newBuilder().setName("demo"))
                          .build()));
      begin();
    }

    private List<Channel> channels(SslContext tls, ToIntFunction<InitSpec.Server> port) {
      return servers.specs().stream()
          .<Channel>map(it -> servers.channel(port.applyAsInt(it), tls))
          .toList();
    }

    private List<Channel> channels(MethodDescriptor<?, ?> method) {
      return others.getOrDefault(String.valueOf(method.getServiceName()), admins);
    }

    /// One that mostly says rightly who it is.
    private void beStorageNode() throws Exception {
      MutualTls node = servers.join(token("storage", "s1"));
      others.put(
          StorageMembershipServiceGrpc.SERVICE_NAME,
          channels(node.clientContext(), InitSpec.Server::port));
      HeartbeatRequest.Builder beat = beat("storage", "s1");
      HeartbeatReply known = report(node, beat);
      messages.mostly(beat.setIncarnation(known.getIncarnation()).build());
      messages.mostly(
          GroupHeartbeatRequest.newBuilder()
              .setGroup(1)
              .setNode(known.getNode())
              .setIncarnation(known.getIncarnation())
              .build());
    }

    private HeartbeatRequest.Builder beat(String role, String name) throws Exception {
      return HeartbeatRequest.newBuilder()
          .setCluster(servers.cluster())
          .setName(name)
          .setRole(role)
          .setAddress("127.0.0.1:1")
          .setFormatLevel(FormatLevel.NEWEST);
    }

    private HeartbeatReply report(MutualTls node, HeartbeatRequest.Builder beat) throws Exception {
      HeartbeatRequest first = beat.clone().setSite("a").setRack("r1").build();
      return servers.onLeader(
          node, it -> StorageMembershipServiceGrpc.newBlockingStub(it).heartbeat(first));
    }

    /// Somebody without a certificate, who knows the cluster's name and how to make a key.
    private void beStranger() throws Exception {
      others.put(
          JoinServiceGrpc.SERVICE_NAME, channels(servers.anonymous(), InitSpec.Server::joinPort));
      byte[] key = CertificateAuthority.newKeyPair().getPublic().getEncoded();
      messages.mostly(
          JoinRequest.newBuilder()
              .setCluster(servers.cluster())
              .setSecret(ByteString.copyFrom(new byte[32]))
              .setPublicKey(ByteString.copyFrom(key))
              .build());
    }

    void begin() throws Exception {
      rootSession = open("");
      session = open("demo");
      OpenSessionRequest ofGroup = OpenSessionRequest.newBuilder().setGroup(1).build();
      workerSession =
          servers.onLeader(
              worker,
              channel ->
                  SessionServiceGrpc.newBlockingStub(channel).openSession(ofGroup).getSession());
      messages.know(session);
      messages.know(rootSession);
    }

    private String token(String role, String name) throws Exception {
      CreateTokenRequest request =
          CreateTokenRequest.newBuilder()
              .setId(id(rootSession))
              .setRole(role)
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

    private RequestId id(long of) {
      number++;
      return RequestId.newBuilder()
          .setSession(of)
          .setNumber(number)
          .setAcknowledgedBelow(number)
          .build();
    }

    /// Whether the namespace still answers.
    void look() throws Exception {
      StatRequest request =
          StatRequest.newBuilder().setFile(FileRef.newBuilder().setNamespace("demo")).build();
      servers.onLeader(
          servers.admin(), channel -> NamespaceServiceGrpc.newBlockingStub(channel).stat(request));
    }

    void callSomething() {
      MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
      var schema =
          ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
      boolean ofRoot =
          schema.getService().getName().matches("(Cluster|AccessToken|Key|Backup)Service");
      boolean ofWorker = schema.getService().getName().equals("TaskService");
      long asking = ofRoot ? rootSession : ofWorker ? workerSession : session;
      Message request = messages.of(schema.getInputType(), id(asking));
      MethodDescriptor<Message, Message> untyped =
          MethodDescriptor.<Message, Message>newBuilder()
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(method.getFullMethodName())
              .setRequestMarshaller(ProtoUtils.marshaller(request.getDefaultInstanceForType()))
              .setResponseMarshaller(
                  ProtoUtils.marshaller(
                      com.google.protobuf.DynamicMessage.getDefaultInstance(
                          schema.getOutputType())))
              .build();
      boolean waits = WAITING.contains(schema.getName());
      boolean joins = JoinServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
      Message sent = joins ? request : memory.weighted(request);
      StatusRuntimeException refused = Status.UNKNOWN.asRuntimeException();
      for (Channel channel : channels(method)) {
        try {
          messages.know(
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
        String asked = method.getFullMethodName() + ' ' + shortened(request);
        assertTrue(ErrorTrailer.detail(refused).isPresent(), refused + " to " + asked);
        assertNotEquals(ErrorCode.INTERNAL, LocalServers.code(refused), refused + " to " + asked);
      }
      throw refused;
    }

    /// The join port takes small messages only, and gRPC itself refuses others.
    private static boolean tooLargeToJoin(MethodDescriptor<?, ?> method, StatusRuntimeException e) {
      return JoinServiceGrpc.SERVICE_NAME.equals(method.getServiceName())
          && e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    /// Bytes that are no message, to any method.
    void sendNoise() {
      byte[] noise = new byte[1 + random.nextInt(50)];
      random.nextBytes(noise);
      noise[0] = 7; // no field has a type of this number
      MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
      MethodDescriptor<byte[], byte[]> raw =
          MethodDescriptor.<byte[], byte[]>newBuilder()
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(method.getFullMethodName())
              .setRequestMarshaller(new Bytes())
              .setResponseMarshaller(new Bytes())
              .build();
      List<Channel> channels = channels(method);
      Channel channel = channels.get(random.nextInt(channels.size()));
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS);
      StatusRuntimeException refused =
          assertThrows(
              StatusRuntimeException.class,
              () -> ClientCalls.blockingUnaryCall(channel, raw, options, noise));
      Set<ErrorCode> right = Set.of(ErrorCode.INVALID_ARGUMENT, ErrorCode.ROLE_REFUSED);
      assertTrue(
          right.contains(LocalServers.code(refused)),
          () -> raw.getFullMethodName() + ": " + refused);
    }

    private static String shortened(Message request) {
      String text = request.toString();
      return text.substring(0, Math.min(3_000, text.length()));
    }
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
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
