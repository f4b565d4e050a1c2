package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.InlineBlocks;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.ShardRebuildInfo;
import io.skerry.proto.rpc.ShardSourceInfo;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/// Builds the tasks that a data group's leader sends to storage nodes: delete chunks, fetch
/// replicas and rebuild shards.
final class NodeTaskMessages {
  private static final int INTERVAL_MILLIS = 1_000;
  private static final int BUSY_INTERVAL_MILLIS = 100;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final CapabilityIssuer capabilities;
  private final String cluster;
  private final AntiEntropyGroups antiEntropy;
  private final Map<Integer, NodeTasks> tasks = new ConcurrentHashMap<>();

  /// Selecting a node's deletions reads thousands of rows. If hundreds of nodes queued for that,
  /// all their heartbeats would time out. A node that gets no permit asks again in a second.
  private final Semaphore deleteSelections =
      new Semaphore(Math.max(2, Runtime.getRuntime().availableProcessors() / 2));

  /// @param cluster the cluster name in the nodes' certificates
  NodeTaskMessages(
      RequestResolver resolver,
      Mutations mutations,
      CapabilityIssuer capabilities,
      String cluster,
      AntiEntropyGroups antiEntropy) {
    this.resolver = resolver;
    this.mutations = mutations;
    this.capabilities = capabilities;
    this.cluster = cluster;
    this.antiEntropy = antiEntropy;
  }

  /// Returns a heartbeat response with the node's pending tasks.
  GroupHeartbeatReply buildReply(
      View view, GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    NodeTasks groupTasks = tasks.computeIfAbsent(replica.group(), group -> new NodeTasks());
    RootGroupSnapshot rows = resolver.snapshot();
    List<Garbage> deletes =
        resolver.isPaused(Job.GC) ? List.of() : deletes(groupTasks, view, replica, node.id());
    List<NodeTasks.Fetch> fetches =
        resolver.isPaused(Job.REPAIR) ? List.of() : groupTasks.fetches(view, node.id());
    GroupHeartbeatReply.Builder reply =
        GroupHeartbeatReply.newBuilder()
            .setIndex(view.index())
            .setNextHeartbeatMillis(
                NodeTasks.hasMoreWork(node, deletes, fetches)
                    ? BUSY_INTERVAL_MILLIS
                    : INTERVAL_MILLIS);
    for (Garbage garbage : deletes) {
      reply.addDelete(
          ChunkRef.newBuilder().setChunk(RequestMapper.chunk(garbage.chunk())).setPg(garbage.pg()));
    }
    fetches.forEach(fetch -> reply.addFetch(task(fetch, node, rows)));
    Set<ChunkId> intact =
        request.getReadBackList().stream().map(RequestMapper::chunk).collect(Collectors.toSet());
    groupTasks
        .readBacks(view, node.id(), intact)
        .forEach(it -> reply.addReadBack(task(it, node, rows)));
    for (ChunkRef suspect : request.getSuspectList()) {
      NodeTasks.verification(view, node.id(), RequestMapper.chunk(suspect.getChunk()))
          .ifPresent(fetch -> reply.addFetch(task(fetch, node, rows)));
    }
    return reply.build();
  }

  private List<Garbage> deletes(NodeTasks groupTasks, View view, GroupReplica replica, int node) {
    if (!deleteSelections.tryAcquire()) {
      return List.of();
    }
    try {
      long now = mutations.nowMillis();
      return antiEntropy.group(replica.group()).filter(AntiEntropy::isBehind).isPresent()
          ? groupTasks.deletesOfDeadChunks(view, node, now, replica.openFiles()::isChunkLeased)
          : groupTasks.deletes(view, node, now, replica.openFiles()::isChunkLeased);
    } finally {
      deleteSelections.release();
    }
  }

  private FetchTask task(NodeTasks.Fetch fetch, Node node, RootGroupSnapshot rows) {
    String principal = new PeerIdentity(cluster, Role.STORAGE, node.name()).principal();
    List<PlacementGroup> groups = new ArrayList<>(List.of(fetch.source().group()));
    CapabilityIssuer.ChunkAccess readAccess =
        new CapabilityIssuer.ChunkAccess(
            fetch.chunk().id(), ChunkOperation.READ, principal, fetch.sources());
    FetchTask.Builder task =
        fetch.source().inline().map(NodeTaskMessages::withData).orElseGet(FetchTask::newBuilder);
    // Without enough other shards, a shard is still computed from the copy of its parent.
    Optional<NodeTasks.Rebuild> plan =
        fetch
            .rebuild()
            .or(() ->
                fetch
                    .origin()
                    .filter(_ -> fetch.chunk().partOf().isPresent())
                    .flatMap(origin -> origin.chunk().shardSet())
                    .map(coded -> new NodeTasks.Rebuild(coded, List.of())));
    if (plan.isPresent()) {
      NodeTasks.Rebuild rebuild = plan.get();
      task.setRebuild(
          rebuild(rebuild, principal, rows)
              .setShard(rebuild.coded().indexOf(fetch.chunk().id()))
              .setParent(RequestMapper.chunk(fetch.chunk().partOf().orElseThrow())));
      rebuild.shards().forEach(source -> groups.add(source.placementGroup()));
    }
    fetch
        .origin()
        .ifPresent(
            it -> task.setOrigin(CapabilityIssuer.origin(it.chunk(), it.blockBytes(), it.packs())));
    return task.setChunk(RequestMapper.chunk(fetch.chunk().id()))
        .setPg(fetch.placementGroup().id())
        .setEpoch(fetch.placementGroup().epoch())
        .setLength(fetch.chunk().length())
        .setChecksum(fetch.chunk().checksum())
        .setCiphertextDigest(ByteString.copyFrom(fetch.chunk().ciphertextDigest().toBytes()))
        .setSource(capabilities.grant(readAccess, fetch.source().group(), rows))
        .addAllNodes(CapabilityIssuer.nodes(groups, rows))
        .build();
  }

  private static FetchTask.Builder withData(InlineBlocks data) {
    return FetchTask.newBuilder()
        .setInlineBlockBytes(data.blockBytes())
        .addAllInlineBlocks(data.blocks().stream().map(ByteString::copyFrom).toList());
  }

  /// Describes the source shards from which the node rebuilds a missing shard.
  private ShardRebuildInfo.Builder rebuild(
      NodeTasks.Rebuild plan, String principal, RootGroupSnapshot rows) {
    Chunk.ShardSet coded = plan.coded();
    ShardRebuildInfo.Builder rebuild =
        ShardRebuildInfo.newBuilder()
            .setDataShards(coded.scheme().data())
            .setParityShards(coded.scheme().parity());
    for (NodeTasks.Shard source : plan.shards()) {
      ChunkId id = source.chunk().id();
      CapabilityIssuer.ChunkAccess readAccess =
          new CapabilityIssuer.ChunkAccess(id, ChunkOperation.READ, principal, source.holders());
      rebuild.addSources(
          ShardSourceInfo.newBuilder()
              .setShard(coded.indexOf(id))
              .setLength(source.chunk().length())
              .setChecksum(source.chunk().checksum())
              .setCiphertextDigest(ByteString.copyFrom(source.chunk().ciphertextDigest().toBytes()))
              .setGrant(capabilities.grant(readAccess, source.placementGroup(), rows)));
    }
    return rebuild;
  }
}
