package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeProbes;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.membership.StoreReports;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.identity.ServerCertificates;
import io.skerry.metadata.rpc.rollback.ProgressTokens;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.AcquireBandwidthReply;
import io.skerry.proto.rpc.AcquireBandwidthRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.MacKey;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.Revocation;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// gRPC handlers for the heartbeats of storage nodes, workers and metadata servers.
public final class MembershipHandlers implements BindableService {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipHandlers.class);

  /// A starting node with more clock skew is rejected, since an operator is present to fix the
  /// clock. A running node is tolerated, because capabilities expire by the leader's clock.
  private static final Duration MAX_SKEW = Duration.ofSeconds(30);

  private static final int MAX_LINE_CHARS = 2_000;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;
  private final CapabilityIssuer capabilities;
  private final LeaderContext leader;
  private final PeerCalls peers;
  private final ServerCertificates certificates;
  private final GroupHeartbeats groups;
  private final ProgressTokens progressTokens;

  /// The server state needed to respond to heartbeats.
  ///
  /// @param antiEntropy anti-entropy of the data groups, each of which has its own leader
  public record LeaderContext(
      String cluster,
      long incarnation,
      HeartbeatTracker heartbeats,
      Peers peers,
      Duration nodeLease,
      AntiEntropyGroups antiEntropy) {}

  public MembershipHandlers(HandlerDependencies shared, LeaderContext leader) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.capabilities = shared.capabilities();
    this.leader = leader;
    this.peers = new PeerCalls(resolver, mutations, leader);
    this.certificates = new ServerCertificates(shared, leader.heartbeats());
    this.progressTokens = new ProgressTokens(shared);
    this.groups = new GroupHeartbeats(shared, leader);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(StorageMembershipServiceGrpc.getServiceDescriptor())
        .unary(StorageMembershipServiceGrpc.getHeartbeatMethod(), this::heartbeat)
        .unary(StorageMembershipServiceGrpc.getGroupHeartbeatMethod(), groups::handle)
        .unary(StorageMembershipServiceGrpc.getAcquireBandwidthMethod(), this::acquireBandwidth)
        .build();
  }

  private AcquireBandwidthReply acquireBandwidth(AcquireBandwidthRequest request) {
    if (CurrentCall.identity().role() != Role.STORAGE) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "only storage nodes serve reads");
    }
    resolver.authentication().requireNotRevoked();
    int wanted = Math.max(0, request.getBytes());
    long granted =
        resolver
            .leader(request.getGroup())
            .readApplied(view -> view.get(Namespace.key(request.getNamespace())))
            .map(it -> resolver.load().admitRead(it, request.getUser(), wanted))
            .orElse((long) wanted);
    return AcquireBandwidthReply.newBuilder().setBytes((int) granted).build();
  }

  private HeartbeatReply heartbeat(HeartbeatRequest request) {
    PeerIdentity identity = CurrentCall.identity();
    checkIdentity(request, identity);
    GroupReplica root = resolver.root();
    leader
        .heartbeats()
        .duplicates()
        .recordHeartbeat(
            Subject.server(identity.role(), identity.name()),
            request.getInstanceId(),
            RemoteAddressInterceptor.address());
    Node.Space space =
        new Node.Space(request.getCapacityBytes(), request.getFreeBytes(), request.getCacheBytes());
    boolean metadata = identity.role() == Role.METADATA;
    // Never reject an existing metadata server for skew: its clock may be the correct one.
    boolean enforceSkewLimit =
        request.getStarting() && (!metadata || peers.isJoining(request.getName()));
    HeartbeatTracker.Report report =
        new HeartbeatTracker.Report(
            space,
            skewMillis(request, enforceSkewLimit),
            certificateTimeLeft(request),
            new AvailableMasterKeys(
                request.getMasterKeysList(),
                request.getMasterKeyVersion(),
                request.getMasterKeyError(),
                request.getMacVersion()),
            oneLine(request.getCorruption()),
            oneLine(String.join("; ", request.getFailedDisksList())),
            formatLevel(request),
            oneLine(request.getVersion()));
    if (metadata) {
      HeartbeatReply reply = peers.reply(request, report);
      recordStatus(request, identity);
      return peers.isJoining(request.getName())
          ? reply
          : certificates.withRenewal(request, identity, reply);
    }
    if (resolver.snapshot().cluster().isEmpty()) {
      throw RpcException.bootstrapping();
    }
    int node = recordNode(root, request, identity.role(), space);
    leader.heartbeats().recordHeartbeat(node, report);
    recordStatus(request, identity);
    HeartbeatReply.Builder reply = reply(node, identity.role());
    if (identity.role() == Role.STORAGE) {
      probe(request).ifPresent(reply::setProbe);
      reply.setProgressToken(nextProgressToken(request));
    }
    return certificates.withRenewal(request, identity, reply.build());
  }

  /// A data group without a quorum must not end the node's lease. It issues no tasks either.
  private ByteString nextProgressToken(HeartbeatRequest request) {
    try {
      return progressTokens.exchange(request.getProgressToken());
    } catch (RpcException e) {
      LOG.atDebug().setCause(e).log("cannot check a progress token");
      return ByteString.EMPTY;
    }
  }

  private void recordStatus(HeartbeatRequest request, PeerIdentity identity) {
    StoreReports stores = leader.heartbeats().stores();
    if (request.getStopping()) {
      stores.remove(identity.principal());
    } else {
      stores.record(identity.principal(), request.getStoresList());
    }
    if (request.hasTelemetry()) {
      leader.heartbeats().telemetry().record(identity.principal(), request.getTelemetry());
    }
  }

  private void checkIdentity(HeartbeatRequest request, PeerIdentity identity) {
    if (!request.getCluster().equals(leader.cluster())
        || Long.compareUnsigned(request.getIncarnation(), leader.incarnation()) > 0) {
      throw new RpcException(
          ErrorCode.WRONG_CLUSTER,
          ("this is incarnation %d of cluster %s, but the node belongs to incarnation %d"
                  + " of cluster %s")
              .formatted(
                  leader.incarnation(),
                  leader.cluster(),
                  request.getIncarnation(),
                  request.getCluster()));
    }
    if (!request.getName().equals(identity.name())
        || request.getRole() != WireEnum.ROLE.encode(identity.role())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "the certificate identifies %s, but the heartbeat claims to be from %s/%s"
              .formatted(
                  identity.principal(),
                  WireEnum.ROLE.find(request.getRole()).map(Role::label).orElse("?"),
                  request.getName()));
    }
    resolver.authentication().requireNotRevoked();
  }

  /// Returns the format level that the server supports, rejecting the heartbeat if it is too low.
  private int formatLevel(HeartbeatRequest request) {
    int supported = request.getFormatLevel();
    Optional<String> reason =
        FormatLevel.incompatibility(resolver.snapshot().formatLevel(), supported);
    if (reason.isPresent()) {
      throw new RpcException(ErrorCode.INCOMPATIBLE_VERSION, reason.get());
    }
    return supported;
  }

  /// Reduces untrusted text to a single line of bounded length.
  private static String oneLine(String text) {
    String truncated =
        text.length() > MAX_LINE_CHARS ? text.substring(0, MAX_LINE_CHARS) + "..." : text;
    return truncated.replaceAll("\\p{Cntrl}", " ");
  }

  private Optional<Duration> certificateTimeLeft(HeartbeatRequest request) {
    long expiresAtMillis = request.getCertificateExpiresAtMillis();
    return expiresAtMillis == 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(expiresAtMillis - mutations.nowMillis()));
  }

  /// Returns how far the node's clock is ahead of this server's.
  private long skewMillis(HeartbeatRequest request, boolean enforceSkewLimit) {
    long now = mutations.nowMillis();
    long skewMillis = request.getClockMillis() - now;
    if (enforceSkewLimit && Math.abs(skewMillis) > MAX_SKEW.toMillis()) {
      throw new RpcException(
          ErrorCode.CLOCK_SKEW,
          "the node's clock reads %s, but the metadata leader's reads %s; synchronize the clocks"
              .formatted(
                  Instant.ofEpochMilli(request.getClockMillis()), Instant.ofEpochMilli(now)));
    }
    return skewMillis;
  }

  /// Registers the node or commits changes to its state. Returns its ID.
  private int recordNode(GroupReplica root, HeartbeatRequest request, Role role, Node.Space space) {
    Optional<Node> existing =
        resolver
            .snapshot()
            .topology()
            .nodeIncludingRemoved(role, request.getName())
            .filter(node -> !node.isRemoved());
    if (existing.isEmpty()) {
      Node.Location location = new Node.Location(request.getSite(), request.getRack());
      int node =
          submit(
              root,
              new RegisterNode(request.getName(), role, location, request.getAddress(), space));
      leader.heartbeats().recordArrival();
      LOG.atInfo().addKeyValue("node", request.getName()).log("node registered");
      return node;
    }
    Node node = existing.get();
    rejectDuplicate(node, request);
    updateLocation(root, node, request);
    boolean up = !request.getStopping();
    boolean changed = node.up() != up || !node.address().equals(request.getAddress());
    if (up && !node.up()) {
      leader.heartbeats().recordArrival();
    }
    if (changed) {
      LOG.atInfo().addKeyValue("node", node.name()).addKeyValue("up", up).log("node state changed");
    }
    Command update = new SetNodeState(node.id(), up, request.getAddress(), space);
    if (changed || node.space().differsUrgently(space)) {
      submit(root, update);
    } else if (node.space().differsSignificantly(space)) {
      // The lease must not wait for a busy log. If this fails, the next heartbeat repeats it.
      var _ = root.submit(new Submission(Caller.SERVICE, Optional.empty(), update));
    }
    return node.id();
  }

  /// Rejects a second process with the same node name, which would split one member's chunks over
  /// two disks. A node whose address has changed must wait for its old lease to expire.
  private void rejectDuplicate(Node node, HeartbeatRequest request) {
    if (node.up()
        && !node.address().equals(request.getAddress())
        && leader.heartbeats().hasLease(node.id(), leader.nodeLease())) {
      throw RpcException.retry(
          "node %s is already running at %s; stop one of the two processes"
              .formatted(node.name(), node.address()));
    }
  }

  /// Records a changed location. A storage node may change only its rack, because its data may have
  /// a site constraint.
  private void updateLocation(GroupReplica root, Node node, HeartbeatRequest request) {
    Node.Location location = new Node.Location(request.getSite(), request.getRack());
    if (!request.getStarting() || location.equals(node.location())) {
      return;
    }
    if (node.role() == Role.STORAGE && !location.site().equals(node.location().site())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "node %s is at site %s; to move it, drain it and join under another name"
              .formatted(node.name(), node.location().site()));
    }
    submit(
        root, new RegisterNode(node.name(), node.role(), location, node.address(), node.space()));
  }

  private int submit(GroupReplica root, Command command) {
    return Math.toIntExact(mutations.submitWithoutSession(root, Caller.SERVICE, command).id());
  }

  private HeartbeatReply.Builder reply(int node, Role role) {
    HeartbeatReply.Builder reply =
        HeartbeatReply.newBuilder()
            .setNode(node)
            .setIncarnation(leader.incarnation())
            .setTimeMillis(mutations.nowMillis())
            .setLeaseMillis((int) leader.nodeLease().toMillis())
            .setFormatLevel(resolver.snapshot().formatLevel())
            .setCapabilityTtlMillis(capabilities.ttlMillis())
            .setServers(AdvertisedServers.serverList(leader.peers()));
    if (role != Role.METADATA) {
      resolver.groups().data().forEach(replica -> reply.addGroups(replica.group()));
      resolver.snapshot().storeDescriptors().forEach(store -> reply.addStores(store.toProto()));
    }
    if (role == Role.STORAGE) {
      for (Secret secret : resolver.snapshot().keys().macSecrets()) {
        reply.addMacKeys(
            MacKey.newBuilder()
                .setVersion(secret.version())
                .setCapabilityKey(ByteString.copyFrom(keys.capabilityKey(secret, node)))
                .setReceiptKey(ByteString.copyFrom(keys.receiptKey(secret, node))));
      }
      resolver
          .snapshot()
          .accounts()
          .revokedUsers()
          .forEach((name, at) -> addIfRecent(reply, name, at));
      for (Node other : resolver.snapshot().topology().nodes()) {
        if (other.revokedAtMillis() != 0) {
          addIfRecent(reply, other.principal(), other.revokedAtMillis());
        }
      }
      resolver.snapshot().credentials().revokedCredentials().stream()
          .filter(token -> isRecentRevocation(token.atMillis()))
          .forEach(token -> reply.addRevokedTokens(token.id()));
      reply.setScrubPaused(resolver.isPaused(Job.SCRUB));
      reply.setRebalancePaused(resolver.isPaused(Job.REBALANCE));
    }
    return reply;
  }

  /// Records the result of a storage node's last connectivity probe and returns the next peer to
  /// probe.
  private Optional<NodeAddress> probe(HeartbeatRequest request) {
    NodeProbes probes = leader.heartbeats().probes();
    if (request.hasProbeResult()) {
      probes.recordResult(
          request.getName(),
          request.getProbeResult().getNode(),
          request.getProbeResult().getReachable());
    }
    return probes
        .next(request.getName(), resolver.snapshot().topology().nodes())
        .map(it ->
            NodeAddress.newBuilder()
                .setNode(it.id())
                .setName(it.name())
                .setAddress(it.address())
                .build());
  }

  private void addIfRecent(HeartbeatReply.Builder reply, String name, long revokedAtMillis) {
    if (isRecentRevocation(revokedAtMillis)) {
      reply.addRevocations(Revocation.newBuilder().setName(name).setAtMillis(revokedAtMillis));
    }
  }

  /// Returns whether a capability issued before the revocation may still be valid. None is issued
  /// afterwards.
  private boolean isRecentRevocation(long revokedAtMillis) {
    long age = mutations.nowMillis() - revokedAtMillis;
    return age < 2L * capabilities.ttlMillis() + MAX_SKEW.toMillis();
  }
}
