package io.skerry.metadata.rpc.worker;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.maintenance.erasure.ErasureCodingScheduler;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.namespace.Namespace;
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
import io.skerry.metadata.rules.chunk.RewriteRedundancy;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NewShard;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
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
            resolver.snapshot().topology().mapVersion());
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
    Stripe stripe =
        new Stripe(due.get().namespace().policy(), caller, allocation.session(), shards);
    return calls
        .readApplied(replica, view -> task(view, due.get().chunk().id(), stripe))
        .map(task ->
            ClaimTaskReply.newBuilder()
                .setPending(true)
                .setLeaseMillis((int) ErasureCodingScheduler.LEASE.toMillis())
                .setEncode(task)
                .build());
  }

  /// The shards allocated to a worker's session under the erasure scheme of `policy`.
  record Stripe(Namespace.Policy policy, Caller caller, long session, List<ChunkId> shards) {}

  /// Allocates shards for the chunk that will replace the extents, unless replicas suffice.
  ///
  /// @throws RpcException `NO_SPACE` if no stripe is writable
  Optional<Stripe> allocateForRewrite(
      GroupReplica replica, Caller caller, List<Extent> extents, AllocationRequest allocation) {
    RewriteRedundancy redundancy =
        calls.readApplied(replica, view -> RewriteRedundancy.of(view, extents));
    // The request ID belongs to the allocation of the chunk. Unused shards end with the session.
    return redundancy
        .requiredScheme()
        .map(scheme ->
            new AllocateStripe(caller, extents.getFirst().namespace(), scheme, allocation))
        .map(command -> mutations.submitWithoutSession(replica, caller, command).outcome().chunks())
        .map(shards -> new Stripe(redundancy.policy(), caller, allocation.session(), shards));
  }

  /// Adds the encoding of the new chunk to a compaction task, if it has a stripe.
  ClaimTaskReply withEncoding(View view, ClaimTaskReply reply, Optional<Stripe> stripe) {
    Optional<EncodeTask.Builder> task = stripe.flatMap(it -> withoutSource(view, it));
    if (task.isEmpty() || reply.getCompact().getTarget().getGrantsCount() == 0) {
      return reply;
    }
    ChunkId chunk = RequestMapper.chunk(reply.getCompact().getTarget().getGrants(0).getChunk());
    Replies.ChunkGrants source =
        grants(view, List.of(chunk), ChunkOperation.READ, stripe.orElseThrow());
    task.get().setSource(source.grants().getFirst()).addAllNodes(source.nodes());
    return reply.toBuilder()
        .setCompact(reply.getCompact().toBuilder().setEncode(task.get()))
        .build();
  }

  /// Builds the task. Returns empty if the chunk was deleted or the session has ended.
  private Optional<EncodeTask.Builder> task(View view, ChunkId id, Stripe stripe) {
    Optional<Chunk> chunk = view.get(Chunk.key(id)).filter(CommitErasureCoding::isEligible);
    Optional<PlacementGroup> group = chunk.flatMap(row -> view.get(PlacementGroup.key(row.pg())));
    if (group.isEmpty()) {
      return Optional.empty();
    }
    return withoutSource(view, stripe)
        .map(task ->
            task.setSource(
                    replies.readGrant(
                        chunk.get(), stripe.caller(), group.get(), resolver.snapshot()))
                .setLength(chunk.get().length())
                .setCiphertextDigest(ByteString.copyFrom(chunk.get().ciphertextDigest().toBytes()))
                .addAllNodes(CapabilityIssuer.nodes(List.of(group.get()), resolver.snapshot())));
  }

  private Optional<EncodeTask.Builder> withoutSource(View view, Stripe stripe) {
    ErasureScheme scheme = stripe.policy().erasureRule().orElseThrow().scheme();
    Replies.ChunkGrants writes = grants(view, stripe.shards(), ChunkOperation.WRITE, stripe);
    if (writes.grants().size() != scheme.shards()) {
      return Optional.empty();
    }
    return Optional.of(
        EncodeTask.newBuilder()
            .setBlockBytes(stripe.policy().blockBytes())
            .setDataShards(scheme.data())
            .setParityShards(scheme.parity())
            .addAllWriteGrants(writes.grants())
            .addAllReadGrants(grants(view, stripe.shards(), ChunkOperation.READ, stripe).grants())
            .addAllNodes(writes.nodes()));
  }

  private Replies.ChunkGrants grants(
      View view, List<ChunkId> chunks, ChunkOperation operation, Stripe stripe) {
    return replies.allocationGrants(
        view,
        chunks,
        new Replies.Access(operation, stripe.caller()),
        new Replies.Writer(stripe.session(), resolver.snapshot()));
  }

  /// Returns the command that commits the shards of a rewritten chunk, if it has any. Its replicas
  /// never have readers, so they need no grace period.
  Optional<CommitErasureCoding> rewriteCommand(ReplaceExtentsRequest request, Namespace namespace) {
    if (request.getShardsCount() == 0) {
      return Optional.empty();
    }
    Namespace.ErasureRule rule =
        namespace
            .policy()
            .erasureRule()
            .orElseThrow(() -> RpcException.stale("erasure coding was disabled"));
    return Optional.of(
        command(
            request.getId().getSession(),
            RequestMapper.chunk(request.getChunk().getChunk()),
            rule.scheme(),
            request.getShardsList(),
            mutations.nowMillis()));
  }

  private CommitErasureCoding command(
      long session,
      ChunkId chunk,
      ErasureScheme scheme,
      List<NewShard> shards,
      long replicasUntilMillis) {
    return new CommitErasureCoding(
        resolver.caller(),
        session,
        chunk,
        scheme,
        capabilities.verifyReceipts(
            shards.stream().map(NewShard::getReceipt).toList(), resolver.snapshot()),
        shards.stream().map(ErasureCodingTasks::digest).toList(),
        replicasUntilMillis);
  }

  private static CiphertextDigest digest(NewShard shard) {
    if (shard.getCiphertextDigest().size() != CiphertextDigest.BYTES) {
      throw RpcException.invalid(
          "each shard needs a digest of " + CiphertextDigest.BYTES + " bytes");
    }
    return CiphertextDigest.fromBytes(shard.getCiphertextDigest().toByteArray());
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
        command(
            request.getId().getSession(),
            id,
            rule.get().scheme(),
            request.getShardsList(),
            mutations.nowMillis()
                + replica.openFiles().ttlMillis()
                + Duration.ofSeconds(retentionSeconds).toMillis());
    return mutations.submit(replica, caller, request.getId(), command).toReply();
  }
}
