package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CodeChunk;
import io.skerry.metadata.command.erasure.DropCopies;
import io.skerry.metadata.maintenance.erasure.CodingDesk;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.Failure;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Translation;
import io.skerry.metadata.rpc.auth.Access;
import io.skerry.metadata.rpc.auth.Grants;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.fs.Replies;
import io.skerry.metadata.rules.chunk.ChunkDemand;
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

/// Chunks that workers cut into fragments: see docs/adr/0057-erasure-coding.md.
final class CodingTasks {
  /// Copies stay for so long beside the fragments, since somebody may have opened the file just
  /// before; or as long as a chunk must be old, if that is less.
  private static final Duration COPIES_STAY = Duration.ofMinutes(10);

  private final Access access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Grants grants;
  private final Replies replies;
  private final SecureRandom random = new SecureRandom();
  private final GivenTasks<ChunkId> given = new GivenTasks<>();
  private final Map<Integer, CodingDesk> desks = new ConcurrentHashMap<>();

  CodingTasks(
      Access access, GroupCalls calls, Mutations mutations, Grants grants, Replies replies) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.grants = grants;
    this.replies = replies;
  }

  private CodingDesk desk(GroupReplica replica) {
    return desks.computeIfAbsent(replica.group(), group -> new CodingDesk());
  }

  /// Whether there is something to do. Copies that were kept for backups go on the way.
  boolean waiting(GroupReplica replica) {
    if (access.paused(Job.CODING)) {
      return false;
    }
    long now = mutations.nowMillis();
    boolean waiting = calls.readApplied(replica, view -> desk(replica).waiting(view, now));
    List<ChunkId> droppable = desk(replica).droppable();
    if (!droppable.isEmpty()) {
      mutations.submitFree(
          replica, Caller.SERVICE, new DropCopies(now + replica.holds().lifeMillis(), droppable));
    }
    return waiting;
  }

  /// The next chunk, with a place for each of its fragments.
  Optional<TakeTaskReply> take(GroupReplica replica, Caller caller, TakeTaskRequest request) {
    Optional<CodingDesk.Due> due =
        access.paused(Job.CODING)
            ? Optional.empty()
            : calls.readApplied(replica, view -> desk(replica).take(view, mutations.nowMillis()));
    if (due.isEmpty()) {
      return Optional.empty();
    }
    ChunkDemand demand =
        new ChunkDemand(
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
    } catch (Failure e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      desk(replica).giveBack(due.get(), mutations.nowMillis());
      return Optional.empty(); // health says that nodes are missing
    }
    given.give(caller, due.get().chunk().id());
    List<ChunkId> fragments = applied.outcome().chunks();
    Replies.Writer writer = new Replies.Writer(request.getId().getSession(), access.rows());
    Replies.Right read = new Replies.Right(ChunkOperation.READ, caller);
    return calls.readApplied(
        replica,
        view ->
            task(view, due.get(), caller, replies.handout(view, fragments, caller, writer))
                .map(
                    task ->
                        task.addAllWritten(replies.handout(view, fragments, read, writer).grants()))
                .map(
                    task ->
                        TakeTaskReply.newBuilder()
                            .setWaiting(true)
                            .setLeaseMillis((int) CodingDesk.LEASE.toMillis())
                            .setCode(task)
                            .build()));
  }

  /// Empty if the chunk is gone or moves.
  private Optional<CodeTask.Builder> task(
      View view, CodingDesk.Due due, Caller caller, Replies.Handout fragments) {
    Optional<Chunk> chunk =
        view.get(Chunk.key(due.chunk().id()))
            .filter(row -> CodeChunk.codable(row) && !CodingDesk.awaitsWitness(view, row));
    Optional<PlacementGroup> group = chunk.flatMap(row -> view.get(PlacementGroup.key(row.pg())));
    if (group.isEmpty() || fragments.grants().size() != due.rule().coding().fragments()) {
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
            .addAllFragments(fragments.grants())
            .addAllNodes(fragments.nodes())
            .addAllNodes(Grants.nodes(List.of(group.get()), access.rows())));
  }

  /// The fragments are there: from now on they are the chunk.
  MutationReply code(CodeChunkRequest request) {
    GroupReplica replica = access.leader(request.getGroup());
    Caller caller = access.caller();
    ChunkId id = Translation.chunk(request.getChunk());
    given.require(caller, id);
    Optional<Namespace> namespace =
        calls.readApplied(
            replica,
            view ->
                view.get(Chunk.key(id)).flatMap(row -> view.get(Namespace.key(row.namespace()))));
    Optional<Namespace.CodingRule> rule = namespace.flatMap(row -> row.policy().coding());
    if (rule.isEmpty()) {
      throw new Failure(ErrorCode.STALE, "the chunk is gone, or is to stay in copies");
    }
    long stay = Math.min(COPIES_STAY.toSeconds(), rule.get().afterSeconds());
    CodeChunk command =
        new CodeChunk(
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
