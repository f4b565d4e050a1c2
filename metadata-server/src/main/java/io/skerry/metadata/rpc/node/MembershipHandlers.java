package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeProbes;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.identity.ServerCertificates;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.MacKey;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.Revocation;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Heartbeats of storage nodes and workers, and the instructions in their answers.
public final class MembershipHandlers
    extends StorageMembershipServiceGrpc.StorageMembershipServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipHandlers.class);

  /// A node whose clock differs by more is not let in. One that runs is, since rights are judged by
  /// the leader's time; but who starts it is there to set the clock.
  private static final Duration MAX_SKEW = Duration.ofSeconds(30);

  private static final int MAX_LINE_CHARS = 2_000;

  private final RequestResolver access;
  private final Mutations mutations;
  private final KeyRing keys;
  private final CapabilityIssuer grants;
  private final Leader leader;
  private final PeerCalls peers;
  private final ServerCertificates certificates;
  private final GroupHeartbeats groups;

  /// What the leader of group 0 tells nodes about itself.
  ///
  /// @param convergences of the data groups, each with its own leader
  /// @param setBack told why the data of this server is known to be older than it once was
  public record Leader(
      String cluster,
      long incarnation,
      HeartbeatTracker ledger,
      Peers peers,
      Duration nodeLease,
      AntiEntropyGroups convergences,
      Consumer<String> setBack) {}

  public MembershipHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer grants,
      Leader leader) {
    this.access = access;
    this.mutations = mutations;
    this.keys = keys;
    this.grants = grants;
    this.leader = leader;
    this.peers = new PeerCalls(access, mutations, leader);
    this.certificates = new ServerCertificates(calls, keys);
    this.groups = new GroupHeartbeats(access, calls, mutations, keys, grants, leader);
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> observer) {
    Responses.send(
        observer,
        "Heartbeat",
        () -> {
          PeerIdentity identity = RequestResolver.identity();
          checkIdentity(request, identity);
          GroupReplica root = access.root();
          leader
              .ledger()
              .twins()
              .heard(
                  identity.principal(), request.getProcess(), RemoteAddressInterceptor.address());
          Node.Space space = new Node.Space(request.getCapacityBytes(), request.getFreeBytes());
          boolean metadata = identity.role() == Role.METADATA;
          // A metadata server of this cluster may be the one that is right: it must be heard.
          boolean refusable =
              request.getStarting() && (!metadata || peers.newcomer(request.getName()));
          HeartbeatTracker.Report report =
              new HeartbeatTracker.Report(
                  space,
                  skewMillis(request, refusable),
                  certificateLeft(request),
                  new AvailableMasterKeys(
                      request.getMasterKeysList(),
                      request.getMasterVersion(),
                      request.getKeyProblem()),
                  oneLine(request.getDamage()),
                  oneLine(String.join("; ", request.getLostDisksList())),
                  formatLevel(request));
          if (metadata) {
            HeartbeatReply reply = peers.reply(request, report);
            return peers.newcomer(request.getName())
                ? reply
                : certificates.with(root, request, identity, reply);
          }
          if (access.rows().cluster().isEmpty()) {
            throw new RpcException(ErrorCode.RETRY, "the cluster is being set up");
          }
          int node = note(root, request, identity.role(), space);
          leader.ledger().heard(node, report);
          HeartbeatReply.Builder reply = reply(node, identity.role());
          if (identity.role() == Role.STORAGE) {
            probe(request).ifPresent(reply::setProbe);
          }
          return certificates.with(root, request, identity, reply.build());
        });
  }

  private void checkIdentity(HeartbeatRequest request, PeerIdentity identity) {
    if (!request.getCluster().equals(leader.cluster())
        || Long.compareUnsigned(request.getIncarnation(), leader.incarnation()) > 0) {
      throw new RpcException(
          ErrorCode.WRONG_CLUSTER,
          "this is incarnation %d of cluster %s, the node is of %d of %s"
              .formatted(
                  leader.incarnation(),
                  leader.cluster(),
                  request.getIncarnation(),
                  request.getCluster()));
    }
    if (!request.getName().equals(identity.name())
        || !request.getRole().equals(identity.role().word())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "the certificate is of %s, the heartbeat of %s/%s"
              .formatted(identity.principal(), request.getRole(), request.getName()));
    }
    access.refuseGone();
  }

  /// What a server supports, if that is enough.
  private int formatLevel(HeartbeatRequest request) {
    int supported = request.getFormatLevel();
    Optional<String> reason = FormatLevel.incompatibility(access.rows().formatLevel(), supported);
    if (reason.isPresent()) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, reason.get());
    }
    return supported;
  }

  /// As one line of bounded length, whatever a node sends.
  private static String oneLine(String all) {
    String told = all.length() > MAX_LINE_CHARS ? all.substring(0, MAX_LINE_CHARS) + "..." : all;
    return told.replaceAll("\\p{Cntrl}", " ");
  }

  private Optional<Duration> certificateLeft(HeartbeatRequest request) {
    long ends = request.getCertificateEndsMillis();
    return ends == 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(ends - mutations.nowMillis()));
  }

  /// How far the node's clock is ahead of the own.
  private long skewMillis(HeartbeatRequest request, boolean refusable) {
    long now = mutations.nowMillis();
    long skewMillis = request.getClockMillis() - now;
    if (refusable && Math.abs(skewMillis) > MAX_SKEW.toMillis()) {
      throw new RpcException(
          ErrorCode.CLOCK_SKEW,
          "the node's clock says %s, the metadata leader's %s; set one of them right"
              .formatted(
                  Instant.ofEpochMilli(request.getClockMillis()), Instant.ofEpochMilli(now)));
    }
    return skewMillis;
  }

  /// Commits what has changed of the node; answers its id.
  private int note(GroupReplica root, HeartbeatRequest request, Role role, Node.Space space) {
    Optional<Node> known =
        access.rows().nodes().stream()
            .filter(node -> node.role() == role && node.name().equals(request.getName()))
            .findFirst();
    if (known.isEmpty()) {
      Node.Place place = new Node.Place(request.getSite(), request.getRack());
      int node =
          submit(
              root, new RegisterNode(request.getName(), role, place, request.getAddress(), space));
      leader.ledger().arrived();
      LOG.atInfo().addKeyValue("node", request.getName()).log("node registered");
      return node;
    }
    Node node = known.get();
    refuseTwin(node, request);
    notePlace(root, node, request);
    boolean up = !request.getStopping();
    if (node.up() != up
        || !node.address().equals(request.getAddress())
        || node.space().differs(space)) {
      if (up && !node.up()) {
        leader.ledger().arrived();
      }
      LOG.atInfo().addKeyValue("node", node.name()).addKeyValue("up", up).log("node state");
      submit(root, new SetNodeState(node.id(), up, request.getAddress(), space));
    }
    return node.id();
  }

  /// Two disks would count as one member, and neither be whole. One that has moved waits a lease.
  private void refuseTwin(Node node, HeartbeatRequest request) {
    if (node.up()
        && !node.address().equals(request.getAddress())
        && leader.ledger().leased(node.id(), leader.nodeLease())) {
      throw new RpcException(
          ErrorCode.RETRY,
          "a node %s runs at %s; stop one of the two".formatted(node.name(), node.address()));
    }
  }

  /// Contents may be bound to a storage node's site, so only its rack can change.
  private void notePlace(GroupReplica root, Node node, HeartbeatRequest request) {
    Node.Place place = new Node.Place(request.getSite(), request.getRack());
    if (!request.getStarting() || place.equals(node.place())) {
      return;
    }
    if (node.role() == Role.STORAGE && !place.site().equals(node.place().site())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "node %s is at site %s; to move it, drain it and join under another name"
              .formatted(node.name(), node.place().site()));
    }
    submit(root, new RegisterNode(node.name(), node.role(), place, node.address(), node.space()));
  }

  private int submit(GroupReplica root, Command command) {
    return Math.toIntExact(mutations.submitFree(root, Caller.SERVICE, command).id());
  }

  private HeartbeatReply.Builder reply(int node, Role role) {
    HeartbeatReply.Builder reply =
        HeartbeatReply.newBuilder()
            .setNode(node)
            .setIncarnation(leader.incarnation())
            .setTimeMillis(mutations.nowMillis())
            .setLeaseMillis((int) leader.nodeLease().toMillis())
            .setFormatLevel(access.rows().formatLevel())
            .setCapabilityMillis(grants.validityMillis())
            .setServers(AdvertisedServers.serverList(leader.peers()));
    if (role != Role.METADATA) {
      access.groups().data().forEach(replica -> reply.addGroups(replica.group()));
    }
    if (role == Role.STORAGE) {
      for (Secret secret : access.rows().macSecrets()) {
        reply.addMacKeys(
            MacKey.newBuilder()
                .setVersion(secret.version())
                .setCapabilityKey(ByteString.copyFrom(keys.capabilityKey(secret, node)))
                .setReceiptKey(ByteString.copyFrom(keys.receiptKey(secret, node))));
      }
      access.rows().revoked().stream()
          .filter(user -> recent(user.revokedAtMillis()))
          .forEach(
              user ->
                  reply.addRevoked(
                      Revocation.newBuilder()
                          .setName(user.name())
                          .setAtMillis(user.revokedAtMillis())));
      access.rows().nodes().stream()
          .filter(other -> recent(other.revokedAtMillis()))
          .forEach(
              other ->
                  reply.addRevoked(
                      Revocation.newBuilder()
                          .setName(other.principal())
                          .setAtMillis(other.revokedAtMillis())));
      access.rows().revokedTokens().stream()
          .filter(token -> recent(token.atMillis()))
          .forEach(token -> reply.addRevokedTokens(token.id()));
      reply.setScrubPaused(access.paused(Job.SCRUB));
    }
    return reply;
  }

  /// Takes note of a storage node's last probe, and answers whom it shall try next.
  private Optional<NodeAddress> probe(HeartbeatRequest request) {
    NodeProbes probes = leader.ledger().probes();
    if (request.hasProbed()) {
      probes.told(
          request.getName(), request.getProbed().getNode(), request.getProbed().getReached());
    }
    return probes
        .next(request.getName(), access.rows().nodes())
        .map(
            it ->
                NodeAddress.newBuilder()
                    .setNode(it.id())
                    .setName(it.name())
                    .setAddress(it.address())
                    .build());
  }

  /// Whether a capability may still live that was given before the revocation; no new one is given.
  private boolean recent(long revokedAtMillis) {
    long age = mutations.nowMillis() - revokedAtMillis;
    return age < 2L * grants.validityMillis() + MAX_SKEW.toMillis();
  }

  @Override
  public void groupHeartbeat(
      GroupHeartbeatRequest request, StreamObserver<GroupHeartbeatReply> observer) {
    Responses.send(observer, "GroupHeartbeat", () -> groups.answer(request));
  }
}
