package io.skerry.storage.testing;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.MacKey;
import io.skerry.proto.rpc.Revocation;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.StoreDefinition;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.store.StoreDescriptor;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A fake of the metadata server's membership service, over real TLS. Assigns node IDs in
/// registration order, distributes keys and tasks, and records heartbeats.
public final class FakeMembershipService
    extends StorageMembershipServiceGrpc.StorageMembershipServiceImplBase implements AutoCloseable {
  public static final long INCARNATION = 0x1234_5678_9abcL;
  public static final int GROUP = 1;
  public static final int KEY_VERSION = 3;
  private static final byte[] SECRET =
      "a secret of thirty-two bytes ...".getBytes(StandardCharsets.UTF_8);

  /// A dedicated event loop, because the test's clients share the default one.
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  private final Server server;
  private final Map<String, Integer> nodes = new ConcurrentHashMap<>();
  private final AtomicInteger nextNode = new AtomicInteger(7);
  private final List<GroupHeartbeatRequest> reports = new CopyOnWriteArrayList<>();
  private final List<HeartbeatRequest> heartbeats = new CopyOnWriteArrayList<>();
  private final Map<Integer, GroupHeartbeatReply> tasks = new ConcurrentHashMap<>();
  private final List<Revocation> revoked = new CopyOnWriteArrayList<>();
  private final List<StoreDefinition> stores = new CopyOnWriteArrayList<>();
  private volatile Optional<ErrorCode> injectedError = Optional.empty();
  private volatile String leader = "";
  private volatile long incarnation = INCARNATION;
  private volatile long clockOffsetMillis;
  private volatile int leaseMillis = 10_000;
  private volatile int formatLevel = FormatLevel.NEWEST;

  public FakeMembershipService(TestCa ca) throws Exception {
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.server(ca.issue(Role.METADATA, "m1")))
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .intercept(new AuthorizationInterceptor(ca.cluster()))
            .addService(this)
            .build()
            .start();
  }

  public String address() {
    return "127.0.0.1:" + server.getPort();
  }

  public void setFormatLevel(int level) {
    formatLevel = level;
  }

  public int nodeId(String name) {
    return nodes.computeIfAbsent(name, key -> nextNode.getAndIncrement());
  }

  /// Rejects all subsequent heartbeats with the given code.
  public void rejectHeartbeats(ErrorCode code) {
    injectedError = Optional.of(code);
  }

  /// Makes this server a follower that redirects to the given leader.
  public void redirectTo(String leaderAddress) {
    leader = leaderAddress;
    injectedError = Optional.of(ErrorCode.NOT_LEADER);
  }

  public void acceptHeartbeats() {
    injectedError = Optional.empty();
  }

  public void addStore(StoreDescriptor store) {
    stores.add(store.toProto());
  }

  /// Revokes all certificates of a user.
  public void revoke(String name) {
    revoked.add(Revocation.newBuilder().setName(name).setAtMillis(Long.MAX_VALUE).build());
  }

  /// Sets how far the leader's clock is ahead of the system clock.
  public void setClockOffset(Duration time) {
    clockOffsetMillis = time.toMillis();
  }

  public void setLeaseMillis(int millis) {
    leaseMillis = millis;
  }

  public void setIncarnation(long newest) {
    incarnation = newest;
  }

  public void assignDelete(String node, ChunkRef chunk) {
    tasks.put(nodeId(node), GroupHeartbeatReply.newBuilder().setIndex(5).addDelete(chunk).build());
  }

  public void assignFetch(String node, FetchTask task) {
    tasks.put(nodeId(node), GroupHeartbeatReply.newBuilder().setIndex(6).addFetch(task).build());
  }

  public List<GroupHeartbeatRequest> reports() {
    return List.copyOf(reports);
  }

  public List<HeartbeatRequest> heartbeats() {
    return List.copyOf(heartbeats);
  }

  /// Signs a capability as the metadata service does.
  public static PresentedCapability sign(Capability capability) {
    byte[] key = Macs.deriveNodeKey(SECRET, "capability", capability.node());
    return new PresentedCapability(
        capability, KEY_VERSION, Macs.sign(key, capability.canonicalBytes()));
  }

  public static byte[] receiptKey(int node) {
    return Macs.deriveNodeKey(SECRET, "receipt", node);
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> response) {
    if (sendInjectedError(response)) {
      return;
    }
    heartbeats.add(request);
    int node = nodeId(request.getName());
    response.onNext(
        HeartbeatReply.newBuilder()
            .setNode(node)
            .setIncarnation(incarnation)
            .setTimeMillis(System.currentTimeMillis() + clockOffsetMillis)
            .setLeaseMillis(leaseMillis)
            .setFormatLevel(formatLevel)
            .setCapabilityTtlMillis(Integer.MAX_VALUE)
            .addMacKeys(
                MacKey.newBuilder()
                    .setVersion(KEY_VERSION)
                    .setCapabilityKey(
                        ByteString.copyFrom(Macs.deriveNodeKey(SECRET, "capability", node)))
                    .setReceiptKey(ByteString.copyFrom(receiptKey(node))))
            .addGroups(GROUP)
            .addAllRevocations(revoked)
            .addAllStores(stores)
            .build());
    response.onCompleted();
  }

  @Override
  public void groupHeartbeat(
      GroupHeartbeatRequest request, StreamObserver<GroupHeartbeatReply> response) {
    if (sendInjectedError(response)) {
      return;
    }
    reports.add(request);
    GroupHeartbeatReply reply =
        tasks.getOrDefault(request.getNode(), GroupHeartbeatReply.getDefaultInstance());
    response.onNext(reply.toBuilder().setNextHeartbeatMillis(100).build());
    response.onCompleted();
  }

  private boolean sendInjectedError(StreamObserver<?> response) {
    Optional<ErrorCode> code = injectedError;
    code.ifPresent(c -> response.onError(ErrorTrailer.exception(c, "injected failure", leader)));
    return code.isPresent();
  }

  @Override
  public void close() {
    server.shutdownNow();
    var _ = loop.shutdownGracefully();
  }
}
