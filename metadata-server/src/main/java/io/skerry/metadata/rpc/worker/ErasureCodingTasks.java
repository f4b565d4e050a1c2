package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.maintenance.erasure.ErasureCodingScheduler;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.fs.Replies;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Assigns erasure coding tasks to workers and commits their results (ADR 0019).
final class ErasureCodingTasks {
  /// How long replicas are retained after encoding, for readers that opened the file just before.
  /// Capped at the namespace's minimum chunk age for erasure coding.
  private static final Duration REPLICA_RETENTION = Duration.ofMinutes(10);

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CapabilityIssuer capabilities;
  private final Replies replies;
  private final SecureRandom random = new SecureRandom();
  private final AssignedTasks<ChunkId> assigned = new AssignedTasks<>();
  private final Map<Integer, ErasureCodingScheduler> schedulers = new ConcurrentHashMap<>();

  ErasureCodingTasks(HandlerDependencies shared, Replies replies) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.capabilities = shared.capabilities();
    this.replies = replies;
  }

  private ErasureCodingScheduler scheduler(GroupReplica replica) {
    return schedulers.computeIfAbsent(replica.group(), group -> new ErasureCodingScheduler());
  }

  /// Returns whether a chunk is due for encoding. Also drops replicas that backups no longer need.
  boolean hasPending(GroupReplica replica) {
    if (resolver.isPaused(Job.ERASURE_CODING)) {
      return false;
    }
    long now = mutations.nowMillis();
    boolean pending = calls.readApplied(replica, view -> scheduler(replica).hasWork(view, now));
    List<ChunkId> droppable = scheduler(replica).drainDroppable();
    if (!droppable.isEmpty()) {
      mutations.submitWithoutSession(
          replica,
          Caller.SERVICE,
          new DropReplicas(now + replica.openFiles().ttlMillis(), droppable));
    }
    return pending;
  }

  /// Assigns the next due chunk and allocates its shards.
  Optional<ClaimTaskReply> assign(GroupReplica replica, Caller caller, ClaimTaskRequest request) {
    Optional<ErasureCodingScheduler.Candidate> due =
        resolver.isPaused(Job.ERASURE_CODING)
            ? Optional.empty()
            : calls.readApplied(
                replica, view -> scheduler(replica).take(view, mutations.nowMillis()));
    if (due.isEmpty()) {
      return Optional.empty();
    }
    AllocationRequest allocation =
        new AllocationRequest(
            request.getId().getSession(),
            1,
            random.nextLong(),
            request.getAvoidNodesList(),
            resolver.snapshot().mapVersion());
    Namespace.ErasureRule rule = due.get().rule();
    AllocateStripe command =
        new AllocateStripe(caller, due.get().namespace().id(), rule.scheme(), allocation);
    GroupCalls.Applied applied;
    try {
      applied = mutations.submit(replica, caller, request.getId(), command);
    } catch (RpcException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      scheduler(replica).deferForLackOfSpace(due.get(), mutations.nowMillis());
      return Optional.empty(); // the health check reports the shortage of nodes
    }
    assigned.assign(caller, due.get().chunk().id());
    List<ChunkId> shards = applied.outcome().chunks();
    Replies.Writer writer = new Replies.Writer(request.getId().getSession(), resolver.snapshot());
    Replies.Access read = new Replies.Access(ChunkOperation.READ, caller);
    return calls.readApplied(
        replica,
        view ->
            task(view, due.get(), caller, replies.allocationGrants(view, shards, caller, writer))
                .map(
                    task ->
                        task.addAllReadGrants(
                            replies.allocationGrants(view, shards, read, writer).grants()))
                .map(
                    task ->
                        ClaimTaskReply.newBuilder()
                            .setPending(true)
                            .setLeaseMillis((int) ErasureCodingScheduler.LEASE.toMillis())
                            .setEncode(task)
                            .build()));
  }

  /// Builds the task. Returns empty if the chunk was deleted or is being moved.
  private Optional<EncodeTask.Builder> task(
      View view, ErasureCodingScheduler.Candidate due, Caller caller, Replies.ChunkGrants shards) {
    Optional<Chunk> chunk =
        view.get(Chunk.key(due.chunk().id()))
            .filter(
                row ->
                    CommitErasureCoding.isEligible(row)
                        && !ErasureCodingScheduler.awaitsSecondReplica(view, row));
    Optional<PlacementGroup> group = chunk.flatMap(row -> view.get(PlacementGroup.key(row.pg())));
    if (group.isEmpty() || shards.grants().size() != due.rule().scheme().shards()) {
      return Optional.empty();
    }
    return Optional.of(
        EncodeTask.newBuilder()
            .setSource(replies.readGrant(chunk.get(), caller, group.get(), resolver.snapshot()))
            .setLength(chunk.get().length())
            .setChecksum(chunk.get().checksum())
            .setBlockBytes(due.namespace().policy().blockBytes())
            .setDataShards(due.rule().scheme().data())
            .setParityShards(due.rule().scheme().parity())
            .addAllWriteGrants(shards.grants())
            .addAllNodes(shards.nodes())
            .addAllNodes(CapabilityIssuer.nodes(List.of(group.get()), resolver.snapshot())));
  }

  /// Commits the uploaded shards, which replace the chunk's replicas.
  MutationReply commit(CommitShardsRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica replica = resolver.leader(request.getGroup());
    Caller caller = resolver.caller();
    ChunkId id = RequestMapper.chunk(request.getChunk());
    assigned.requireAssigned(caller, id);
    Optional<Namespace> namespace =
        calls.readApplied(
            replica,
            view ->
                view.get(Chunk.key(id)).flatMap(row -> view.get(Namespace.key(row.namespace()))));
    Optional<Namespace.ErasureRule> rule = namespace.flatMap(row -> row.policy().erasureRule());
    if (rule.isEmpty()) {
      throw RpcException.stale("the chunk was deleted, or erasure coding was disabled");
    }
    long retentionSeconds = Math.min(REPLICA_RETENTION.toSeconds(), rule.get().afterSeconds());
    CommitErasureCoding command =
        new CommitErasureCoding(
            caller,
            request.getId().getSession(),
            id,
            rule.get().scheme(),
            capabilities.verifyReceipts(request.getShardsList(), resolver.snapshot()),
            mutations.nowMillis()
                + replica.openFiles().ttlMillis()
                + Duration.ofSeconds(retentionSeconds).toMillis());
    return mutations.submit(replica, caller, request.getId(), command).toReply();
  }
}
