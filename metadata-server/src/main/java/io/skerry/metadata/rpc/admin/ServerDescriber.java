package io.skerry.metadata.rpc.admin;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.transport.PingTracker;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.proto.rpc.DescribeServerReply;
import io.skerry.proto.rpc.GroupReplicaInfo;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;

/// Describes this server from local state, so that a client can diagnose the loss of a quorum. The
/// caller's certificate is checked against the revocations that this server has applied.
public record ServerDescriber(MetadataConfig config, Peers peers, PingTracker pings) {
  DescribeServerReply describe(RequestResolver resolver) {
    BlockingPolicy.requireBlockingThread();
    resolver.authentication().requireNotRevoked();
    RootGroupSnapshot rows = resolver.snapshot();
    String self = config.advertise().toString();
    DescribeServerReply.Builder reply =
        DescribeServerReply.newBuilder()
            .setAddress(self)
            .addAllConnectedPeers(pings.connectedPeers())
            .addNodes(node(Role.METADATA, config.node(), config.site(), self));
    peers.present().stream()
        .filter(it -> !it.address().equals(self))
        .map(it -> node(Role.METADATA, it.name(), it.location().site(), it.address()))
        .forEach(reply::addNodes);
    rows.topology().nodes().stream()
        .filter(it -> it.role() == Role.STORAGE)
        .map(it -> node(Role.STORAGE, it.name(), it.location().site(), it.address()))
        .forEach(reply::addNodes);
    resolver.groups().all().forEach(replica -> reply.addReplicas(replica(replica, rows)));
    if (CurrentCall.identity().role() == Role.ADMIN) {
      reply
          .setDataDir(config.dataDir().toAbsolutePath().normalize().toString())
          .setMasterKeyFile(config.masterKey().toAbsolutePath().normalize().toString());
    }
    return reply.build();
  }

  private static NodeInfo node(Role role, String name, String site, String address) {
    return NodeInfo.newBuilder()
        .setRole(WireEnum.ROLE.encode(role))
        .setName(name)
        .setSite(site)
        .setAddress(address)
        .build();
  }

  private static GroupReplicaInfo replica(GroupReplica replica, RootGroupSnapshot rows) {
    GroupReplicaInfo.Builder info =
        GroupReplicaInfo.newBuilder()
            .setGroup(replica.group())
            .addAllVoters(replica.latestVoters())
            .setLeader(replica.leaderAddress().orElse(""))
            .setLeading(replica.holdsLeaderLease())
            .setLastLogIndex(replica.lastLogIndex())
            .setLogModifiedAtMillis(replica.logModifiedAt().toEpochMilli());
    replica.timeSinceLeaderContact().ifPresent(it -> info.setLeaderContactMillisAgo(it.toMillis()));
    rows.namespaces().stream()
        .filter(it -> it.group() == replica.group())
        .map(Namespace::name)
        .forEach(info::addNamespaces);
    return info.build();
  }
}
