package io.skerry.metadata.server;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.TestPorts;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// Three in-process metadata servers, initialized by `init` and listening on free loopback ports.
final class LocalServers implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Path directory;
  private final InitSpec spec;
  private final Map<String, MetadataServer> running = new HashMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  LocalServers(Path directory) throws IOException, StartRefusedException {
    this.directory = directory;
    StringBuilder yaml = new StringBuilder("masterKey: keys/master.key\nmetadata:\n");
    List<Integer> ports = freePorts(9);
    for (int i = 0; i < 3; i++) {
      yaml.append(
          """
            - node: m%1$d
              directory: m%1$d
              host: 127.0.0.1
              port: %2$d
              joinPort: %3$d
              statusPort: %4$d
          """
              .formatted(i + 1, ports.get(3 * i), ports.get(3 * i + 1), ports.get(3 * i + 2)));
    }
    yaml.append("admin: {directory: admin}\n");
    Path file = directory.resolve("spec.yaml");
    Files.writeString(file, yaml);
    this.spec = InitSpec.read(file);
    new ClusterInit(InstantSource.system()).run(spec);
  }

  void startAll() throws StartRefusedException {
    for (InitSpec.Server server : spec.metadata()) {
      start(server.node());
    }
  }

  void start(String node) throws StartRefusedException {
    Path file = directory.resolve(node).resolve("conf/metadata.yaml");
    MetadataConfig config = MetadataConfig.read(file);
    running.put(
        node,
        MetadataServer.start(
            config,
            InstantSource.system(),
            failure -> {
              throw new IllegalStateException(failure);
            }));
  }

  void stop(String node) {
    MetadataServer server = running.remove(node);
    if (server != null) {
      server.close();
    }
  }

  Path directory() {
    return directory;
  }

  List<InitSpec.Server> specs() {
    return spec.metadata();
  }

  MutualTls identity(Path dir) throws IOException, GeneralSecurityException {
    return new MutualTls(
        Pem.privateKey(Files.readString(dir.resolve("key.pem"))),
        Pem.certificates(Files.readString(dir.resolve("certificate.pem"))),
        Pem.certificates(Files.readString(dir.resolve("authority.pem"))).get(0));
  }

  MutualTls admin() throws IOException, GeneralSecurityException {
    return identity(directory.resolve("admin"));
  }

  ManagedChannel channel(int port, SslContext context) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .intercept(VersionCheck.INSTANCE)
            .sslContext(context)
            .overrideAuthority(ServerNames.ofRole(Role.METADATA))
            .build();
    channels.add(channel);
    return channel;
  }

  /// Exchanges a join token for a certificate.
  MutualTls join(String text) throws IOException, GeneralSecurityException {
    JoinToken token = JoinToken.parse(text);
    KeyPair pair = CertificateAuthority.newKeyPair();
    byte[] secret = Base64.getUrlDecoder().decode(token.secret());
    Signature proof = Signature.getInstance("SHA256withECDSA");
    proof.initSign(pair.getPrivate());
    proof.update("skerry-join-v1".getBytes(StandardCharsets.US_ASCII));
    proof.update(secret);
    proof.update(pair.getPublic().getEncoded());
    JoinRequest request =
        JoinRequest.newBuilder()
            .setCluster(token.cluster())
            .setSecret(ByteString.copyFrom(secret))
            .setPublicKey(ByteString.copyFrom(pair.getPublic().getEncoded()))
            .setProof(ByteString.copyFrom(proof.sign()))
            .addHosts("127.0.0.1")
            .build();
    JoinReply reply =
        onJoinLeader(channel -> JoinServiceGrpc.newBlockingStub(channel).join(request));
    return new MutualTls(
        pair.getPrivate(),
        Pem.certificates(reply.getCertificateChain()),
        Pem.certificates(reply.getCaCertificate()).get(0));
  }

  /// Returns a TLS context without a client certificate.
  SslContext anonymous() throws IOException, GeneralSecurityException {
    return GrpcSslContexts.forClient().trustManager(admin().ca()).build();
  }

  String cluster() throws IOException, GeneralSecurityException {
    return PeerIdentity.of(admin().chain().get(0)).orElseThrow().cluster();
  }

  /// Runs the call on the leader of the metadata group that handles it.
  <R> R onLeader(MutualTls tls, Function<Channel, R> call) throws IOException {
    SslContext context = TlsContexts.client(tls);
    return onLeader(specs().stream().map(InitSpec.Server::port).toList(), context, call);
  }

  <R> R onJoinLeader(Function<Channel, R> call) throws IOException, GeneralSecurityException {
    return onLeader(specs().stream().map(InitSpec.Server::joinPort).toList(), anonymous(), call);
  }

  private <R> R onLeader(List<Integer> ports, SslContext context, Function<Channel, R> call) {
    List<ManagedChannel> candidates = ports.stream().map(port -> channel(port, context)).toList();
    try {
      return await()
          .atMost(TIMEOUT)
          .ignoreExceptionsMatching(LocalServers::isRetryable)
          .until(() -> tryEach(candidates, call), Objects::nonNull);
    } finally {
      candidates.forEach(ManagedChannel::shutdownNow); // some tests measure memory
      channels.removeAll(candidates);
    }
  }

  private static boolean isRetryable(Throwable e) {
    return e instanceof StatusRuntimeException refused && code(refused).retryable();
  }

  private static <R> R tryEach(List<ManagedChannel> candidates, Function<Channel, R> call) {
    StatusRuntimeException last = Status.UNAVAILABLE.asRuntimeException();
    for (ManagedChannel channel : candidates) {
      try {
        return call.apply(channel);
      } catch (StatusRuntimeException e) {
        last = e;
        if (code(e) != ErrorCode.NOT_LEADER) {
          throw e;
        }
      }
    }
    throw last;
  }

  static ErrorCode code(StatusRuntimeException e) {
    return ErrorTrailer.detail(e)
        .map(detail -> ErrorCode.ofNumber(detail.getCode()))
        .orElse(ErrorCode.INTERNAL);
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ports.add(TestPorts.next());
    }
    return ports;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    List.copyOf(running.keySet()).forEach(this::stop);
  }
}
