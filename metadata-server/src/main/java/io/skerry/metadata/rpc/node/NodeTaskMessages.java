package io.skerry.metadata.rpc.node;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.FragmentSource;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.Rebuild;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Builds the tasks that a data group's leader sends to storage nodes: delete chunks, fetch
/// replicas and rebuild shards.
final class NodeTaskMessages {
  private static final int NEXT_MILLIS = 1_000;
  private static final int NEXT_MILLIS_BUSY = 100;

  private final RequestResolver access;
  private final Mutations mutations;
  private final CapabilityIssuer grants;
  private final String cluster;
  private final AntiEntropyGroups convergences;
  private final Map<Integer, NodeTasks> tasks = new ConcurrentHashMap<>();

  /// @param cluster the cluster name in the nodes' certificates
  NodeTaskMessages(
      RequestResolver access,
      Mutations mutations,
      CapabilityIssuer grants,
      String cluster,
      AntiEntropyGroups convergences) {
    this.access = access;
    this.mutations = mutations;
    this.grants = grants;
    this.cluster = cluster;
    this.convergences = convergences;
  }

  /// Returns a heartbeat response with the node's pending tasks.
  GroupHeartbeatReply of(View view, GroupReplica replica, Node node) {
    NodeTasks own = tasks.computeIfAbsent(replica.group(), group -> new NodeTasks());
    RootGroupSnapshot rows = access.rows();
    List<Garbage> deletes =
        access.paused(Job.RECLAIM) ? List.of() : deletes(own, view, replica, node.id());
    List<NodeTasks.Fetch> fetches =
        access.paused(Job.REPAIR) ? List.of() : own.fetches(view, node.id());
    GroupHeartbeatReply.Builder reply =
        GroupHeartbeatReply.newBuilder()
            .setIndex(view.index())
            .setNextMillis(NodeTasks.busy(node, deletes, fetches) ? NEXT_MILLIS_BUSY : NEXT_MILLIS);
    for (Garbage garbage : deletes) {
      reply.addDelete(
          ChunkRef.newBuilder().setChunk(RequestMapper.chunk(garbage.chunk())).setPg(garbage.pg()));
    }
    fetches.forEach(fetch -> reply.addFetch(task(fetch, node, rows)));
    return reply.build();
  }

  private List<Garbage> deletes(NodeTasks own, View view, GroupReplica replica, int node) {
    long now = mutations.nowMillis();
    return convergences.group(replica.group()).filter(AntiEntropy::behind).isPresent()
        ? own.deletesOfDeadChunks(view, node, now, replica.holds()::kept)
        : own.deletes(view, node, now, replica.holds()::kept);
  }

  private FetchTask task(NodeTasks.Fetch fetch, Node node, RootGroupSnapshot rows) {
    String principal = new PeerIdentity(cluster, Role.STORAGE, node.name()).principal();
    List<PlacementGroup> groups = new ArrayList<>(List.of(fetch.placementGroup()));
    CapabilityIssuer.Right right =
        new CapabilityIssuer.Right(
            fetch.chunk().id(), ChunkOperation.READ, principal, fetch.sources());
    FetchTask.Builder task = FetchTask.newBuilder();
    if (fetch.rebuild().isPresent()) {
      NodeTasks.Rebuild rebuild = fetch.rebuild().get();
      task.setRebuild(
          rebuild(rebuild, principal, rows)
              .setFragment(rebuild.coded().number(fetch.chunk().id())));
      rebuild.shards().forEach(other -> groups.add(other.placementGroup()));
    }
    return task.setChunk(RequestMapper.chunk(fetch.chunk().id()))
        .setPg(fetch.placementGroup().id())
        .setEpoch(fetch.placementGroup().epoch())
        .setLength(fetch.chunk().length())
        .setChecksum(fetch.chunk().checksum())
        .setReplace(fetch.replace())
        .setSource(grants.grant(right, fetch.placementGroup(), rows))
        .addAllNodes(CapabilityIssuer.nodes(groups, rows))
        .build();
  }

  /// Describes the source shards from which the node rebuilds a missing shard.
  private Rebuild.Builder rebuild(
      NodeTasks.Rebuild from, String principal, RootGroupSnapshot rows) {
    Chunk.Coded coded = from.coded();
    Rebuild.Builder rebuild =
        Rebuild.newBuilder().setData(coded.coding().data()).setParity(coded.coding().parity());
    for (NodeTasks.Fragment other : from.shards()) {
      ChunkId id = other.chunk().id();
      CapabilityIssuer.Right right =
          new CapabilityIssuer.Right(id, ChunkOperation.READ, principal, other.holders());
      rebuild.addSources(
          FragmentSource.newBuilder()
              .setFragment(coded.number(id))
              .setLength(other.chunk().length())
              .setChecksum(other.chunk().checksum())
              .setGrant(grants.grant(right, other.placementGroup(), rows)));
    }
    return rebuild;
  }
}
