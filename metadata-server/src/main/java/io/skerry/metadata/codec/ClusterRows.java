package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.proto.stored.ClusterRow;
import io.skerry.proto.stored.CounterRow;
import io.skerry.proto.stored.JobPauseRow;
import io.skerry.proto.stored.MetadataGroupRow;
import io.skerry.proto.stored.NodeRow;
import io.skerry.proto.stored.PeerRow;
import io.skerry.proto.stored.SecretRow;
import io.skerry.proto.types.Job;

/// Converts the rows that describe the cluster and its servers to and from protobuf.
final class ClusterRows {
  private ClusterRows() {}

  static MessageLite message(ClusterIdentity r) {
    return ClusterRow.newBuilder()
        .setId(r.cluster())
        .setIncarnation(r.incarnation())
        .setFormatLevel(r.formatLevel())
        .setDataGroups(r.dataGroups())
        .setOrphanPolicy(r.orphanPolicy().number())
        .build();
  }

  static ClusterIdentity cluster(ClusterRow r) {
    return new ClusterIdentity(
        r.getId(),
        r.getIncarnation(),
        r.getFormatLevel(),
        r.getDataGroups(),
        ClusterIdentity.OrphanPolicy.ofNumber(r.getOrphanPolicy()));
  }

  static MessageLite message(Counter r) {
    return CounterRow.newBuilder()
        .setCounter(r.kind().number())
        .setScope(r.scope())
        .setLast(r.value())
        .build();
  }

  static Counter counter(CounterRow r) {
    return new Counter(Counter.Kind.ofNumber(r.getCounter()), r.getScope(), r.getLast());
  }

  static MessageLite message(Node r) {
    return NodeRow.newBuilder()
        .setId(r.id())
        .setName(r.name())
        .setRole(r.role().number())
        .setSite(r.location().site())
        .setRack(r.location().rack())
        .setAddress(r.address())
        .setUp(r.up())
        .setCapacityBytes(r.space().capacityBytes())
        .setFreeBytes(r.space().freeBytes())
        .setCacheBytes(r.space().cacheBytes())
        .setAdminState(r.adminState().number())
        .setMaintenanceUntilMillis(r.maintenanceUntilMillis())
        .setRevokedAtMillis(r.revokedAtMillis())
        .build();
  }

  static Node node(NodeRow r) {
    return new Node(
        r.getId(),
        r.getName(),
        TokenRows.role(r.getRole()),
        new Node.Location(r.getSite(), r.getRack()),
        r.getAddress(),
        r.getUp(),
        new Node.Space(r.getCapacityBytes(), r.getFreeBytes(), r.getCacheBytes()),
        Node.AdminState.ofNumber(r.getAdminState()),
        r.getMaintenanceUntilMillis(),
        r.getRevokedAtMillis());
  }

  static MessageLite message(Peer r) {
    return PeerRow.newBuilder()
        .setName(r.name())
        .setSite(r.location().site())
        .setRack(r.location().rack())
        .setAddress(r.address())
        .setJoinAddress(r.joinAddress())
        .setTieBreaker(r.tieBreaker())
        .setState(r.state().number())
        .build();
  }

  static Peer peer(PeerRow r) {
    return new Peer(
        r.getName(),
        new Node.Location(r.getSite(), r.getRack()),
        r.getAddress(),
        r.getJoinAddress(),
        Peer.State.ofNumber(r.getState()),
        r.getTieBreaker());
  }

  static MessageLite message(MetadataGroup r) {
    return MetadataGroupRow.newBuilder()
        .setNumber(r.number())
        .addAllInitialVoters(r.initialVoters())
        .addAllVoters(r.voters())
        .build();
  }

  static MetadataGroup metadataGroup(MetadataGroupRow r) {
    return new MetadataGroup(r.getNumber(), r.getInitialVotersList(), r.getVotersList());
  }

  static MessageLite message(JobPause r) {
    return JobPauseRow.newBuilder()
        .setJob(r.job().number())
        .setUntilMillis(r.untilMillis())
        .build();
  }

  static JobPause jobPause(JobPauseRow r) {
    return new JobPause(Job.ofNumber(r.getJob()), r.getUntilMillis());
  }

  static MessageLite message(Secret r) {
    return SecretRow.newBuilder()
        .setKind(r.kind().number())
        .setVersion(r.version())
        .setWrapped(UnsafeByteOperations.unsafeWrap(r.wrapped()))
        .build();
  }

  static Secret secret(SecretRow r) {
    return new Secret(
        Secret.Kind.ofNumber(r.getKind()), r.getVersion(), r.getWrapped().toByteArray());
  }
}
