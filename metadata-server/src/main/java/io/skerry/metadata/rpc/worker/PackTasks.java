package io.skerry.metadata.rpc.worker;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.tiering.AbandonPack;
import io.skerry.metadata.command.tiering.BeginPack;
import io.skerry.metadata.command.tiering.CommitPack;
import io.skerry.metadata.command.tiering.EvictChunks;
import io.skerry.metadata.command.tiering.RecordPackRepair;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.tiering.PackJob;
import io.skerry.metadata.maintenance.tiering.PackScheduler;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.PackContent;
import io.skerry.proto.rpc.PackEntry;
import io.skerry.proto.rpc.PackResult;
import io.skerry.proto.rpc.PackSource;
import io.skerry.proto.rpc.PackTask;
import io.skerry.proto.rpc.ReportPackReply;
import io.skerry.proto.rpc.ReportPackRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Job;
import io.skerry.proto.wire.PackMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assigns pack tasks to workers and commits their results (ADR 0048).
final class PackTasks {
  private static final Logger LOG = LoggerFactory.getLogger(PackTasks.class);
  private static final int MAX_TAG_LENGTH = 256;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CapabilityIssuer capabilities;
  private final Map<Integer, PackScheduler> schedulers = new ConcurrentHashMap<>();

  PackTasks(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.capabilities = shared.capabilities();
  }

  private PackScheduler scheduler(GroupReplica replica) {
    return schedulers.computeIfAbsent(replica.group(), _ -> new PackScheduler());
  }

  /// Returns whether a task is due. Also retires the packs of failed uploads. A restored cluster
  /// has no tasks until the restore is finalized, because the original may still own the stores.
  boolean hasPending(GroupReplica replica) {
    RootGroupSnapshot root = resolver.snapshot();
    if (root.stores().isEmpty() || root.isRestorePending() || resolver.isPaused(Job.TIERING)) {
      return false;
    }
    long now = mutations.nowMillis();
    boolean pending =
        calls.readApplied(replica, view -> scheduler(replica).hasWork(view, root.stores(), now));
    scheduler(replica)
        .drainAbandoned()
        .forEach(pack -> submit(replica, new AbandonPack(now, pack)));
    return pending;
  }

  Optional<ClaimTaskReply> assign(GroupReplica replica, Caller caller) {
    if (!hasPending(replica)) {
      return Optional.empty();
    }
    long now = mutations.nowMillis();
    return scheduler(replica)
        .take(
            caller.principal(),
            job ->
                submit(replica, new BeginPack(now, job.namespace(), job.store()))
                    .outcome()
                    .chunks()
                    .getFirst(),
            now)
        .map(it -> calls.readApplied(replica, view -> task(view, it, caller)))
        .map(task ->
            ClaimTaskReply.newBuilder()
                .setPending(true)
                .setLeaseMillis((int) PackScheduler.LEASE.toMillis())
                .setPack(task)
                .build());
  }

  private PackTask task(View view, PackScheduler.Assignment assignment, Caller caller) {
    PackTask.Builder task =
        PackTask.newBuilder()
            .setStore(assignment.job().store())
            .setPack(RequestMapper.chunk(assignment.pack()));
    List<Chunk> chunks =
        switch (assignment.job()) {
          case PackJob.Write write -> {
            task.setKind(PackTask.Kind.WRITE);
            yield write.chunks().stream().flatMap(id -> view.get(Chunk.key(id)).stream()).toList();
          }
          case PackJob.Check _ -> {
            task.setKind(PackTask.Kind.CHECK);
            yield List.of();
          }
          case PackJob.Repair(Pack pack) -> {
            task.setKind(PackTask.Kind.REPAIR)
                .getContentBuilder()
                .setBytes(pack.content().bytes())
                .setMd5(pack.content().md5())
                .setTag(pack.content().tag());
            yield StoredCopies.chunksIn(view, pack.id());
          }
        };
    if (!chunks.isEmpty()) {
      task.setBlockBytes(
          view.get(Namespace.key(chunks.getFirst().namespace()))
              .orElseThrow(() -> RpcException.stale("the namespace was deleted"))
              .policy()
              .blockBytes());
    }
    Map<Integer, PlacementGroup> groups = new HashMap<>();
    chunks.forEach(chunk -> task.addChunks(source(view, chunk, caller, groups)));
    return task.addAllNodes(CapabilityIssuer.nodes(groups.values(), resolver.snapshot())).build();
  }

  /// @param groups receives the placement groups that the grants refer to
  private PackSource source(
      View view, Chunk chunk, Caller caller, Map<Integer, PlacementGroup> groups) {
    PackSource.Builder source =
        PackSource.newBuilder()
            .setChunk(RequestMapper.chunk(chunk.id()))
            .setLength(chunk.length())
            .setCiphertextDigest(ByteString.copyFrom(chunk.ciphertextDigest().toBytes()));
    // The replicas of an evicted chunk can repair its copy until they are deleted.
    Optional.of(chunk.pg())
        .filter(_ -> chunk.hasReplicas())
        .or(() -> GarbageRows.latest(view, chunk.id()).map(Garbage::pg))
        .flatMap(pg -> grant(view, chunk.id(), pg, caller, groups))
        .ifPresent(source::setReplicas);
    chunk.shardSet().ifPresent(it -> source.setDataShards(it.scheme().data()));
    ErasureCodedChunks.shards(view, chunk)
        .forEach(shard ->
            source.addShards(grant(view, shard.id(), shard.pg(), caller, groups).orElseThrow()));
    chunk.copies().forEach(copy -> source.addCopies(PackMessages.toProto(copy.range())));
    return source.build();
  }

  private Optional<ChunkGrant> grant(
      View view, ChunkId chunk, int pg, Caller caller, Map<Integer, PlacementGroup> groups) {
    return view.get(PlacementGroup.key(pg))
        .map(group -> {
          groups.put(pg, group);
          var access =
              new CapabilityIssuer.ChunkAccess(
                  chunk, ChunkOperation.READ, caller.principal(), group.nodes());
          return capabilities.grant(access, group, resolver.snapshot());
        });
  }

  ReportPackReply report(ReportPackRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica replica = resolver.leader(request.getGroup());
    ChunkId pack = RequestMapper.chunk(request.getPack());
    long now = mutations.nowMillis();
    PackJob job =
        scheduler(replica)
            .renew(resolver.caller().principal(), pack, now)
            .orElseThrow(
                () -> RpcException.stale("this server did not assign the pack to this worker"));
    if (request.hasFailure()) {
      scheduler(replica).fail(pack, now);
    } else if (request.hasResult()) {
      List<ChunkId> failed = chunks(request.getResult().getFailedList());
      submit(replica, command(pack, job, request.getResult(), failed));
      List<ChunkId> suspects = chunks(request.getResult().getSuspectPacksList());
      if (!suspects.isEmpty()) {
        submit(replica, new SuspectPacks(now, suspects));
      }
      scheduler(replica).complete(pack, job instanceof PackJob.Write ? failed : List.of(), now);
    }
    return ReportPackReply.getDefaultInstance();
  }

  private static List<ChunkId> chunks(List<io.skerry.proto.rpc.ChunkId> ids) {
    if (ids.size() > PackScheduler.MAX_CHUNKS) {
      throw RpcException.invalid("a pack has at most " + PackScheduler.MAX_CHUNKS + " chunks");
    }
    return ids.stream().map(RequestMapper::chunk).toList();
  }

  private Command command(ChunkId pack, PackJob job, PackResult result, List<ChunkId> failed) {
    long now = mutations.nowMillis();
    PackContent reported = result.getContent();
    if (reported.getBytes() < 0
        || Math.max(reported.getMd5().length(), reported.getTag().length()) > MAX_TAG_LENGTH) {
      throw RpcException.invalid("the size, checksum or tag of the pack is invalid");
    }
    var content = new Pack.Content(reported.getBytes(), reported.getMd5(), reported.getTag());
    return switch (job) {
      case PackJob.Write write ->
          result.getEntriesCount() == 0
              ? new AbandonPack(now, pack)
              : new CommitPack(now, pack, content, entries(write, result));
      case PackJob.Check(Pack expected) ->
          content.bytes() == expected.content().bytes()
                  && content.tag().equals(expected.content().tag())
              ? new EvictChunks(now, pack)
              : new SuspectPacks(now, List.of(pack));
      case PackJob.Repair _ -> {
        LOG.atInfo()
            .addKeyValue("pack", pack)
            .addKeyValue("damaged", failed.size())
            .log("pack checked");
        yield new RecordPackRepair(now, pack, content, failed);
      }
    };
  }

  /// A worker may change the location of only the chunks in its task (P5).
  private static List<CommitPack.Entry> entries(PackJob.Write job, PackResult result) {
    Set<ChunkId> assigned = new HashSet<>(job.chunks());
    List<CommitPack.Entry> entries = new ArrayList<>();
    long end = 0;
    for (PackEntry entry : result.getEntriesList()) {
      ChunkId chunk = RequestMapper.chunk(entry.getChunk());
      if (!assigned.remove(chunk) || entry.getOffset() != end || entry.getLength() <= 0) {
        throw RpcException.invalid("chunk " + chunk + " is not in the task, or is misplaced");
      }
      end += entry.getLength();
      entries.add(new CommitPack.Entry(chunk, entry.getOffset(), entry.getLength()));
    }
    if (end != result.getContent().getBytes()) {
      throw RpcException.invalid("the entries do not add up to the size of the pack");
    }
    return entries;
  }

  private GroupCalls.Applied submit(GroupReplica replica, Command command) {
    return mutations.submitWithoutSession(replica, Caller.SERVICE, command);
  }
}
