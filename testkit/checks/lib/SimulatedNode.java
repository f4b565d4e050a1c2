import com.google.protobuf.ByteString;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.daemon.config.TlsFiles;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.ProbeResult;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.Telemetry;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.codec.MembershipMessages;
import io.skerry.storage.heartbeat.GroupHeartbeatLoops;
import io.skerry.storage.heartbeat.TaskExecutor;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.PackReports;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.storage.transfer.ReplicaFetcher;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.Collections;
import java.util.Optional;
import java.util.function.IntConsumer;

/// A storage node without data. It has its own certificate and connections, and runs the
/// heartbeats, digests and task queues of a real node. A fetch succeeds at once if a source has the
/// chunk and accepts the capability. Thread-safe.
@SuppressWarnings("DefaultPackage") // launched from source
final class SimulatedNode implements HeartbeatClient.Handler, MembershipView, ReplicaFetcher {
  private final JoinedIdentity identity;
  private final SimulatedFleet fleet;
  private final SimulatedStore store;
  private final PeerChannels channels;
  private final HeartbeatClient heartbeats;
  private final TaskExecutor tasks;
  private final GroupHeartbeatLoops groups;
  private final PackReports packs = new PackReports(System::nanoTime);
  private volatile Optional<Membership> membership = Optional.empty();
  private volatile ByteString progressToken = ByteString.EMPTY;
  private volatile Optional<ProbeResult> probeResult = Optional.empty();
  private volatile boolean stopped;

  SimulatedNode(JoinedIdentity identity, SimulatedFleet fleet, Path directory)
      throws IOException, GeneralSecurityException {
    this.identity = identity;
    this.fleet = fleet;
    this.store = new SimulatedStore(key -> fleet.beforeDelete(this, key));
    var tls =
        new MutualTls(
            Pem.privateKey(identity.privateKey()),
            Pem.certificates(identity.certificateChain()),
            TrustBundle.parse(identity.ca()));
    var servers =
        new PersistedServerList(identity.metadataServers(), Files.createDirectories(directory));
    var files =
        new TlsFiles(directory.resolve("chain"), directory.resolve("key"), directory.resolve("ca"));
    var profile =
        new NodeProfile(
            identity.cluster(), Role.STORAGE, name(), site(), rack(), host(name()) + ":9");
    Clock clock = Clock.systemUTC();
    var source = new HeartbeatSource(profile, new CertificateRenewal(tls, files, clock), clock);
    channels = new PeerChannels(tls, "leaders-io", 1);
    heartbeats = new HeartbeatClient(source, servers, channels::metadataChannel, this);
    tasks =
        new TaskExecutor(
            store,
            this,
            this,
            this::space,
            new TrafficCounters(),
            new CorruptReplicas(System::nanoTime),
            new TaskExecutor.FetchLimits(0, 1));
    groups = new GroupHeartbeatLoops(channels, servers, this, tasks);
  }

  /// Returns a loopback address of its own for the node `sNUMBER`. Nothing listens there.
  static String host(String name) {
    int number = Integer.parseInt(name.substring(1));
    return "127.9.%d.%d".formatted(number / 256, number % 256);
  }

  /// Returns the node's ID once it has registered.
  int start() throws StartRefusedException {
    heartbeats.start();
    return heartbeats.awaitRegistration();
  }

  /// Stops without telling the cluster.
  void crash() {
    stopped = true;
    heartbeats.close();
    groups.close();
    tasks.close();
    channels.close();
  }

  boolean isRunning() {
    return !stopped;
  }

  String name() {
    return identity.name();
  }

  String site() {
    return identity.site();
  }

  String rack() {
    return identity.rack();
  }

  SimulatedStore store() {
    return store;
  }

  private DiskSpace space() {
    return new DiskSpace(fleet.capacity(), Math.max(0, fleet.capacity() - store.bytes()));
  }

  /// Stores a client's chunk. Returns no receipt if the node is not serving.
  Optional<Receipt> write(ChunkGrant grant) {
    ChunkKey key = new ChunkKey(grant.getPg(), ChunkMessages.chunk(grant.getChunk()));
    return serving()
        .map(it -> it.receipt(fleet.add(this, key), grant.getEpoch(), CiphertextDigest.NONE))
        .map(ChunkMessages::receipt);
  }

  @Override
  public Optional<Membership> serving() {
    return membership.filter(member -> !stopped && member.isServing(System.nanoTime()));
  }

  @Override
  public HeartbeatRequest report() {
    DiskSpace space = space();
    HeartbeatRequest.Builder request =
        HeartbeatRequest.newBuilder()
            .setIncarnation(membership.map(Membership::incarnation).orElse(0L))
            .setMacVersion(membership.map(it -> Collections.max(it.keys().keySet())).orElse(0))
            .setCapacityBytes(space.capacityBytes())
            .setFreeBytes(space.freeBytes())
            .setTelemetry(Telemetry.newBuilder().setInstanceId(name().hashCode()))
            .setProgressToken(progressToken);
    probeResult.ifPresent(request::setProbeResult);
    probeResult = Optional.empty();
    return request.build();
  }

  @Override
  public void accept(HeartbeatReply response, long sentAtNanos) {
    if (response.hasProbe()) {
      int node = response.getProbe().getNode();
      boolean reachable = fleet.node(node).filter(SimulatedNode::isRunning).isPresent();
      probeResult =
          Optional.of(ProbeResult.newBuilder().setNode(node).setReachable(reachable).build());
    }
    if (!response.getProgressToken().isEmpty()) {
      progressToken = response.getProgressToken();
    }
    Membership member = MembershipMessages.membership(response, sentAtNanos);
    membership = Optional.of(member);
    if (!stopped) {
      groups.update(member);
    }
  }

  @Override
  public Fetched fetch(ReplicationTask task, IntConsumer rejected) {
    if (!hasLocalReplica(task)) {
      if (task.sources().stream().noneMatch(source -> provides(source, task.key()))) {
        throw new ChunkRefusedException(ErrorCode.UNAVAILABLE, "no source has " + task.key());
      }
      fleet.onCopied(task.length());
    }
    return new Fetched(fleet.add(this, task.key()), 0);
  }

  private boolean provides(ReplicationTask.Source source, ChunkKey key) {
    String principal = new PeerIdentity(identity.cluster(), Role.STORAGE, name()).principal();
    return fleet
        .node(source.capability().capability().node())
        .filter(node -> node.store.find(key).isPresent())
        .flatMap(SimulatedNode::serving)
        .filter(it ->
            it.checkCapability(
                    source.capability(), ChunkOperation.READ, principal, System.nanoTime())
                .isEmpty())
        .isPresent();
  }

  @Override
  public boolean isDeferred(ReplicationTask task) {
    return false;
  }

  @Override
  public boolean hasLocalReplica(ReplicationTask task) {
    return store.find(task.key()).isPresent();
  }

  @Override
  public PackReports packReports() {
    return packs;
  }
}
