package io.skerry.metadata.rpc.worker;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.compaction.AdvanceCompactionCandidate;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.maintenance.compaction.CompactionScheduler;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.fs.ContentCalls;
import io.skerry.metadata.rpc.fs.Replies;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.CodeChunkRequest;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.rpc.TakeTaskReply;
import io.skerry.proto.rpc.TakeTaskRequest;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// gRPC handlers that assign tasks to workers and commit their results. An assignment contains the
/// keys and capabilities for that task only, and is never persisted.
public final class TaskHandlers extends TaskServiceGrpc.TaskServiceImplBase {
  private static final int NEXT_MILLIS = 2_000;

  /// Maximum number of compaction candidates examined per call.
  private static final int MAX_LOOKS = 16;

  /// Compaction has priority, but random writes can keep it busy indefinitely. Erasure coding goes
  /// first in one of this many calls so that it does not starve.
  private static final int CODING_FIRST_ONE_IN = 4;

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Replies replies;
  private final ContentCalls contents;
  private final SecureRandom random = new SecureRandom();
  private final Map<Integer, CompactionScheduler> desks = new ConcurrentHashMap<>();
  private final AssignedTasks<List<Extent>> given = new AssignedTasks<>();
  private final ErasureCodingTasks coding;
  private final TranscodeTasks transcode;

  public TaskHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer grants) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.replies = new Replies(keys, grants);
    this.contents = new ContentCalls(access, mutations, keys, grants);
    this.coding = new ErasureCodingTasks(access, calls, mutations, grants, replies);
    this.transcode = new TranscodeTasks(access, calls, mutations);
  }

  @Override
  public void takeTask(TakeTaskRequest request, StreamObserver<TakeTaskReply> observer) {
    Responses.send(observer, "TakeTask", () -> take(request));
  }

  private TakeTaskReply take(TakeTaskRequest request) {
    BlockingPolicy.here(); // restart before any task is assigned
    GroupReplica replica = access.leader(request.getGroup());
    Caller caller = access.caller();
    CompactionScheduler scheduler = desk(replica);
    if (!request.hasId()) {
      boolean waiting =
          (!access.paused(Job.COMPACTION)
                  && calls.readApplied(
                      replica, view -> scheduler.waiting(view, mutations.nowMillis())))
              || coding.waiting(replica)
              || transcode.waiting(replica);
      return TakeTaskReply.newBuilder().setWaiting(waiting).setNextMillis(NEXT_MILLIS).build();
    }
    if (random.nextInt(CODING_FIRST_ONE_IN) == 0
        && (coding.waiting(replica) || transcode.waiting(replica))) {
      Optional<TakeTaskReply> task = code(replica, caller, request);
      if (task.isPresent()) {
        return task.get();
      }
    }
    for (int i = 0; i < MAX_LOOKS; i++) {
      Optional<CompactionCandidate> area =
          access.paused(Job.COMPACTION)
              ? Optional.empty()
              : calls.readApplied(replica, view -> scheduler.take(view, mutations.nowMillis()));
      if (area.isEmpty()) {
        return code(replica, caller, request)
            .orElse(TakeTaskReply.newBuilder().setNextMillis(NEXT_MILLIS).build());
      }
      Optional<CompactionRange> found = look(replica, area.get());
      if (found.isPresent()) {
        Order order = new Order(replica, caller, request);
        TakeTaskReply reply = compact(order, scheduler.part(area.get(), found.get()));
        if (!reply.hasCompact()) {
          scheduler.finished(area.get().key(), /* changed= */ true, mutations.nowMillis());
        }
        return reply;
      }
    }
    return TakeTaskReply.newBuilder().setWaiting(true).build();
  }

  /// Prefers erasure coding to transcoding, whose replicated output would otherwise accumulate.
  private Optional<TakeTaskReply> code(
      GroupReplica replica, Caller caller, TakeTaskRequest request) {
    Optional<TakeTaskReply> cutting = coding.take(replica, caller, request);
    if (cutting.isPresent()) {
      return cutting;
    }
    return transcode
        .take(replica)
        .map(it -> compact(new Order(replica, caller, transcode.sparing(replica, request)), it));
  }

  private CompactionScheduler desk(GroupReplica replica) {
    return desks.computeIfAbsent(replica.group(), group -> new CompactionScheduler());
  }

  /// Finds a range to compact in a candidate. If there is none, advances the candidate.
  private Optional<CompactionRange> look(GroupReplica replica, CompactionCandidate area) {
    CompactionRange.Look look =
        calls.readApplied(
            replica,
            view -> {
              Optional<Namespace> namespace =
                  view.get(Namespace.key(area.namespace())).filter(row -> !row.erased());
              return namespace.isEmpty()
                  ? new CompactionRange.Look(Optional.empty(), area.end())
                  : CompactionRange.look(view, area, namespace.get().policy().chunkBytes());
            });
    if (look.found().isEmpty()) {
      mutations.submitFree(
          replica, Caller.SERVICE, new AdvanceCompactionCandidate(area, look.next()));
      desk(replica).finished(area.key(), /* changed= */ false, mutations.nowMillis());
    }
    return look.found();
  }

  private record Order(GroupReplica replica, Caller caller, TakeTaskRequest request) {}

  private TakeTaskReply compact(Order order, CompactionRange stretch) {
    TakeTaskRequest request = order.request();
    AllocationRequest demand =
        new AllocationRequest(
            request.getId().getSession(),
            1,
            random.nextLong(),
            request.getAvoidNodesList(),
            access.rows().mapVersion());
    int namespace = stretch.extents().get(0).namespace();
    AllocateChunks allocation = new AllocateChunks(order.caller(), namespace, demand, List.of());
    GroupCalls.Applied applied =
        mutations.submit(order.replica(), order.caller(), request.getId(), allocation);
    return calls.readApplied(order.replica(), view -> answer(view, order, stretch, applied));
  }

  private TakeTaskReply answer(
      View view, Order order, CompactionRange stretch, GroupCalls.Applied applied)
      throws RejectedException {
    Extent first = stretch.extents().get(0);
    Caller caller = order.caller();
    OpenForRead.Content content;
    try {
      FileTarget file = new FileTarget(first.namespace(), first.inode(), List.of());
      int extents = stretch.extents().size();
      content =
          new OpenForRead(caller, file, /* held= */ true, first.offset(), extents, 0).answer(view);
    } catch (RejectedException e) {
      return TakeTaskReply.newBuilder().setWaiting(true).build(); // the file was deleted
    }
    int count = content.extents().size();
    if (!content.extents().equals(stretch.extents().subList(0, count))) {
      return TakeTaskReply.newBuilder().setWaiting(true).build(); // concurrent write
    }
    given.give(caller, content.extents());
    Namespace namespace = content.namespace();
    Replies.Writer writer = new Replies.Writer(order.request().getId().getSession(), access.rows());
    Replies.Handout handout = replies.handout(view, applied.outcome().chunks(), caller, writer);
    AllocateChunksReply target =
        AllocateChunksReply.newBuilder()
            .addAllGrants(handout.grants())
            .addAllNodes(handout.nodes())
            .addAllKeys(replies.keys(view, namespace, List.of(content.inode().fileKey())))
            .setMinCopies(namespace.policy().minReplicas())
            .setBlockBytes(namespace.policy().blockBytes())
            .setChunkBytes(CompactionRange.MAX_BYTES)
            .setCompression(namespace.policy().compression().number())
            .setInlineBytes(
                new RequestResolver.Place(namespace, order.replica())
                    .inlineRoom()
                    .maxFileBytes(view, namespace.policy()))
            .build();
    return TakeTaskReply.newBuilder()
        .setWaiting(true)
        .setLeaseMillis((int) CompactionScheduler.LEASE.toMillis())
        .setCompact(
            CompactTask.newBuilder()
                .setNamespace(namespace.name())
                .setContent(replies.open(content, caller, access.rows(), view.index()))
                .setTarget(target))
        .build();
  }

  @Override
  public void codeChunk(CodeChunkRequest request, StreamObserver<MutationReply> observer) {
    Responses.send(
        observer,
        "CodeChunk",
        () -> {
          BlockingPolicy.here();
          return coding.code(request);
        });
  }

  @Override
  public void replaceExtents(
      ReplaceExtentsRequest request, StreamObserver<MutationReply> observer) {
    Responses.send(observer, "ReplaceExtents", () -> replace(request));
  }

  private MutationReply replace(ReplaceExtentsRequest request) {
    BlockingPolicy.here();
    RequestResolver.Place place = access.place(request.getNamespace());
    if (request.getExtentsCount() == 0 || request.getExtentsCount() > CompactionRange.MAX_EXTENTS) {
      throw RequestMapper.invalid(
          "a request must replace between 1 and " + CompactionRange.MAX_EXTENTS + " extents");
    }
    InodeId inode = RequestMapper.inode(request.getInode());
    List<Extent> extents =
        request.getExtentsList().stream()
            .map(
                extent ->
                    new Extent(
                        place.namespace().id(),
                        inode,
                        RequestMapper.size(extent.getOffset()),
                        RequestMapper.chunk(extent.getChunk()),
                        extent.getChunkOffset(),
                        extent.getLength()))
            .toList();
    Caller caller = access.caller();
    given.require(caller, extents);
    ReplaceExtents command =
        new ReplaceExtents(
            mutations.nowNanos(),
            caller,
            request.getId().getSession(),
            place.namespace().id(),
            inode,
            extents,
            request.getKey(),
            contents.newChunks(List.of(request.getChunk()), place).get(0));
    RowKey<CompactionCandidate> area =
        CompactionCandidate.key(
            place.namespace().id(), inode, CompactionCandidate.areaOf(extents.get(0).offset()));
    CompactionScheduler scheduler = desk(place.replica());
    try {
      GroupCalls.Applied applied =
          mutations.submit(place.replica(), caller, request.getId(), command);
      scheduler.finished(area, /* changed= */ false, mutations.nowMillis());
      return MutationReply.newBuilder().setIndex(applied.index()).build();
    } catch (RpcException e) {
      if (e.code() == ErrorCode.VERSION_CONFLICT) {
        scheduler.finished(area, /* changed= */ true, mutations.nowMillis());
      }
      throw e; // after other errors, the range is not retried until the task's lease expires
    }
  }
}
