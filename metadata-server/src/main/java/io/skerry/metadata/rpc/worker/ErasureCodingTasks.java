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
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.fs.Replies;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.CodeChunkRequest;
import io.skerry.proto.rpc.CodeTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.TakeTaskReply;
import io.skerry.proto.rpc.TakeTaskRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Assigns erasure coding tasks to workers and commits their results (ADR 0057).
final class ErasureCodingTasks {
  /// How long replicas are retained after encoding, for readers that opened the file just before.
  /// Capped at the namespace's minimum chunk age for erasure coding.
  private static final Duration REPLICAS_STAY = Duration.ofMinutes(10);

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CapabilityIssuer grants;
  private final Replies replies;
  private final SecureRandom random = new SecureRandom();
  private final AssignedTasks<ChunkId> given = new AssignedTasks<>();
  private final Map<Integer, ErasureCodingScheduler> desks = new ConcurrentHashMap<>();

  ErasureCodingTasks(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      CapabilityIssuer grants,
      Replies replies) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.grants = grants;
    this.replies = replies;
  }

  private ErasureCodingScheduler desk(GroupReplica replica) {
    return desks.computeIfAbsent(replica.group(), group -> new ErasureCodingScheduler());
  }

  /// Returns whether a chunk is due for encoding. Also drops replicas that backups no longer need.
  boolean waiting(GroupReplica replica) {
    if (access.paused(Job.CODING)) {
      return false;
    }
    long now = mutations.nowMillis();
    boolean waiting = calls.readApplied(replica, view -> desk(replica).waiting(view, now));
    List<ChunkId> droppable = desk(replica).droppable();
    if (!droppable.isEmpty()) {
      mutations.submitFree(
          replica, Caller.SERVICE, new DropReplicas(now + replica.holds().lifeMillis(), droppable));
    }
    return waiting;
  }

  /// Assigns the next due chunk and allocates its shards.
  Optional<TakeTaskReply> take(GroupReplica replica, Caller caller, TakeTaskRequest request) {
    Optional<ErasureCodingScheduler.Due> due =
        access.paused(Job.CODING)
            ? Optional.empty()
            : calls.readApplied(replica, view -> desk(replica).take(view, mutations.nowMillis()));
    if (due.isEmpty()) {
      return Optional.empty();
    }
    AllocationRequest demand =
        new AllocationRequest(
            request.getId().getSession(),
            1,
            random.nextLong(),
            request.getAvoidNodesList(),
            access.rows().mapVersion());
    Namespace.CodingRule rule = due.get().rule();
    AllocateStripe command =
        new AllocateStripe(caller, due.get().namespace().id(), rule.coding(), demand);
    GroupCalls.Applied applied;
    try {
      applied = mutations.submit(replica, caller, request.getId(), command);
    } catch (RpcException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      desk(replica).giveBack(due.get(), mutations.nowMillis());
      return Optional.empty(); // the health check reports the shortage of nodes
    }
    given.give(caller, due.get().chunk().id());
    List<ChunkId> shards = applied.outcome().chunks();
    Replies.Writer writer = new Replies.Writer(request.getId().getSession(), access.rows());
    Replies.Right read = new Replies.Right(ChunkOperation.READ, caller);
    return calls.readApplied(
        replica,
        view ->
            task(view, due.get(), caller, replies.handout(view, shards, caller, writer))
                .map(
                    task ->
                        task.addAllWritten(replies.handout(view, shards, read, writer).grants()))
                .map(
                    task ->
                        TakeTaskReply.newBuilder()
                            .setWaiting(true)
                            .setLeaseMillis((int) ErasureCodingScheduler.LEASE.toMillis())
                            .setCode(task)
                            .build()));
  }

  /// Builds the task. Returns empty if the chunk was deleted or is being moved.
  private Optional<CodeTask.Builder> task(
      View view, ErasureCodingScheduler.Due due, Caller caller, Replies.Handout shards) {
    Optional<Chunk> chunk =
        view.get(Chunk.key(due.chunk().id()))
            .filter(
                row ->
                    CommitErasureCoding.codable(row)
                        && !ErasureCodingScheduler.awaitsWitness(view, row));
    Optional<PlacementGroup> group = chunk.flatMap(row -> view.get(PlacementGroup.key(row.pg())));
    if (group.isEmpty() || shards.grants().size() != due.rule().coding().shards()) {
      return Optional.empty();
    }
    return Optional.of(
        CodeTask.newBuilder()
            .setSource(replies.readGrant(chunk.get(), caller, group.get(), access.rows()))
            .setLength(chunk.get().length())
            .setChecksum(chunk.get().checksum())
            .setBlockBytes(due.namespace().policy().blockBytes())
            .setData(due.rule().coding().data())
            .setParity(due.rule().coding().parity())
            .addAllFragments(shards.grants())
            .addAllNodes(shards.nodes())
            .addAllNodes(CapabilityIssuer.nodes(List.of(group.get()), access.rows())));
  }

  /// Commits the uploaded shards, which replace the chunk's replicas.
  MutationReply code(CodeChunkRequest request) {
    GroupReplica replica = access.leader(request.getGroup());
    Caller caller = access.caller();
    ChunkId id = RequestMapper.chunk(request.getChunk());
    given.require(caller, id);
    Optional<Namespace> namespace =
        calls.readApplied(
            replica,
            view ->
                view.get(Chunk.key(id)).flatMap(row -> view.get(Namespace.key(row.namespace()))));
    Optional<Namespace.CodingRule> rule = namespace.flatMap(row -> row.policy().coding());
    if (rule.isEmpty()) {
      throw new RpcException(ErrorCode.STALE, "the chunk was deleted, or erasure coding was disabled");
    }
    long stay = Math.min(REPLICAS_STAY.toSeconds(), rule.get().afterSeconds());
    CommitErasureCoding command =
        new CommitErasureCoding(
            caller,
            request.getId().getSession(),
            id,
            rule.get().coding(),
            grants.verified(request.getFragmentsList(), access.rows()),
            mutations.nowMillis()
                + replica.holds().lifeMillis()
                + Duration.ofSeconds(stay).toMillis());
    GroupCalls.Applied applied = mutations.submit(replica, caller, request.getId(), command);
    return MutationReply.newBuilder().setIndex(applied.index()).build();
  }
}
