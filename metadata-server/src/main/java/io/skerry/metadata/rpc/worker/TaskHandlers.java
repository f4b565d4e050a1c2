package io.skerry.metadata.rpc.worker;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.compaction.AdvanceCompactionCandidate;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.maintenance.compaction.CompactionScheduler;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.fs.ContentCalls;
import io.skerry.metadata.rpc.fs.ReadGrants;
import io.skerry.metadata.rpc.fs.Replies;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.rpc.ReportRewriteFailureRequest;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Job;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// gRPC handlers that assign tasks to workers and commit their results. An assignment contains the
/// keys and capabilities for that task only, and is never persisted.
public final class TaskHandlers implements BindableService {
  private static final int POLL_INTERVAL_MILLIS = 2_000;

  /// Maximum number of compaction candidates examined per call.
  private static final int MAX_CANDIDATES = 16;

  /// Compaction has priority, but random writes can keep it busy indefinitely. Erasure coding goes
  /// first in one of this many calls so that it does not starve.
  private static final int CODING_FIRST_ONE_IN = 4;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final InlineRecovery inline;
  private final Mutations mutations;
  private final Replies replies;
  private final ContentCalls contentCalls;
  private final SecureRandom random = new SecureRandom();
  private final Map<Integer, CompactionScheduler> schedulers = new ConcurrentHashMap<>();
  private final AssignedTasks<List<Extent>> assigned = new AssignedTasks<>();
  private final ErasureCodingTasks erasureCoding;
  private final TranscodeTasks transcode;
  private final ReencryptionTasks reencryption;
  private final PackTasks packs;

  public TaskHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.inline = shared.inline();
    this.mutations = shared.mutations();
    this.replies = new Replies(shared.keys(), shared.capabilities());
    this.contentCalls = new ContentCalls(shared);
    this.erasureCoding = new ErasureCodingTasks(shared, replies);
    this.transcode = new TranscodeTasks(shared);
    this.packs = new PackTasks(shared);
    this.reencryption = new ReencryptionTasks(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(TaskServiceGrpc.getServiceDescriptor())
        .unary(TaskServiceGrpc.getClaimTaskMethod(), this::assign)
        .unary(TaskServiceGrpc.getCommitShardsMethod(), erasureCoding::commit)
        .unary(TaskServiceGrpc.getReplaceExtentsMethod(), this::replace)
        .unary(TaskServiceGrpc.getReportRewriteFailureMethod(), this::reportFailure)
        .unary(TaskServiceGrpc.getReportPackMethod(), packs::report)
        .build();
  }

  private ClaimTaskReply assign(ClaimTaskRequest request) {
    BlockingPolicy.requireBlockingThread(); // restart before any task is assigned
    GroupReplica replica = resolver.leader(request.getGroup());
    Caller caller = resolver.caller();
    CompactionScheduler scheduler = scheduler(replica);
    if (!request.hasId()) {
      boolean pending =
          (!resolver.isPaused(Job.COMPACTION)
                  && calls.readApplied(
                      replica, view -> scheduler.hasWork(view, mutations.nowMillis())))
              || erasureCoding.hasPending(replica)
              || transcode.hasPending(replica)
              || reencryption.hasPending(replica)
              || packs.hasPending(replica);
      return ClaimTaskReply.newBuilder()
          .setPending(pending)
          .setNextPollMillis(POLL_INTERVAL_MILLIS)
          .build();
    }
    // Packs go first in half of the calls, so that neither they nor other work starve.
    Optional<ClaimTaskReply> pack =
        random.nextBoolean() ? packs.assign(replica, caller) : Optional.empty();
    ClaimTaskReply reply = pack.orElseGet(() -> assignRewrite(replica, caller, request));
    return reply.getPending() ? reply : packs.assign(replica, caller).orElse(reply);
  }

  private ClaimTaskReply assignRewrite(
      GroupReplica replica, Caller caller, ClaimTaskRequest request) {
    // Re-encryption goes first in half of the calls, so that neither it nor other work starves.
    boolean reencrypting = reencryption.hasPending(replica);
    if (!reencrypting || random.nextBoolean()) {
      ClaimTaskReply reply = assignMaintenance(replica, caller, request);
      if (!reencrypting || reply.getPending()) {
        return reply;
      }
    }
    return assignReencryption(
        new TaskContext(replica, caller, transcode.avoidingFullNodes(replica, request)));
  }

  private ClaimTaskReply assignMaintenance(
      GroupReplica replica, Caller caller, ClaimTaskRequest request) {
    CompactionScheduler scheduler = scheduler(replica);
    if (random.nextInt(CODING_FIRST_ONE_IN) == 0
        && (erasureCoding.hasPending(replica) || transcode.hasPending(replica))) {
      Optional<ClaimTaskReply> task = assignErasureTask(replica, caller, request);
      if (task.isPresent()) {
        return task.get();
      }
    }
    for (int i = 0; i < MAX_CANDIDATES; i++) {
      Optional<CompactionCandidate> candidate =
          resolver.isPaused(Job.COMPACTION)
              ? Optional.empty()
              : calls.readApplied(replica, view -> scheduler.take(view, mutations.nowMillis()));
      if (candidate.isEmpty()) {
        return assignErasureTask(replica, caller, request)
            .orElse(ClaimTaskReply.newBuilder().setNextPollMillis(POLL_INTERVAL_MILLIS).build());
      }
      Optional<CompactionRange> found = findRange(replica, candidate.get());
      if (found.isPresent()) {
        TaskContext context = new TaskContext(replica, caller, request);
        ClaimTaskReply reply =
            assignCompaction(context, scheduler.selectSubrange(candidate.get(), found.get()));
        if (!reply.hasCompact()) {
          scheduler.release(candidate.get().key(), /* changed= */ true, mutations.nowMillis());
        }
        return reply;
      }
    }
    return ClaimTaskReply.newBuilder().setPending(true).build();
  }

  /// Prefers erasure coding to transcoding, whose replicated output would otherwise accumulate.
  private Optional<ClaimTaskReply> assignErasureTask(
      GroupReplica replica, Caller caller, ClaimTaskRequest request) {
    Optional<ClaimTaskReply> encoding = erasureCoding.assign(replica, caller, request);
    if (encoding.isPresent()) {
      return encoding;
    }
    return transcode
        .take(replica)
        .map(it ->
            assignCompaction(
                new TaskContext(replica, caller, transcode.avoidingFullNodes(replica, request)),
                it));
  }

  private CompactionScheduler scheduler(GroupReplica replica) {
    return schedulers.computeIfAbsent(replica.group(), group -> new CompactionScheduler());
  }

  /// Finds a range to compact in a candidate. If there is none, advances the candidate.
  private Optional<CompactionRange> findRange(GroupReplica replica, CompactionCandidate candidate) {
    CompactionRange.SearchResult search =
        calls.readApplied(
            replica,
            view -> {
              Optional<Namespace> namespace =
                  view.get(Namespace.key(candidate.namespace())).filter(row -> !row.isErased());
              return namespace.isEmpty()
                  ? new CompactionRange.SearchResult(Optional.empty(), candidate.end())
                  : CompactionRange.search(view, candidate, namespace.get().policy().chunkBytes());
            });
    if (search.found().isEmpty()) {
      mutations.submitWithoutSession(
          replica, Caller.SERVICE, new AdvanceCompactionCandidate(candidate, search.next()));
      scheduler(replica).release(candidate.key(), /* changed= */ false, mutations.nowMillis());
    }
    return search.found();
  }

  private record TaskContext(GroupReplica replica, Caller caller, ClaimTaskRequest request) {}

  private ClaimTaskReply assignCompaction(TaskContext context, CompactionRange range) {
    Optional<ErasureCodingTasks.Stripe> stripe;
    try {
      stripe = allocateStripe(context, range);
    } catch (RpcException e) {
      if (e.code() != ErrorCode.NO_SPACE && e.code() != ErrorCode.RECLAIMING_SPACE) {
        throw e;
      }
      // The health check reports the shortage of nodes.
      return ClaimTaskReply.newBuilder().setNextPollMillis(POLL_INTERVAL_MILLIS).build();
    }
    return describe(context, range, allocateChunks(context, List.of(range)).getFirst(), stripe);
  }

  private ClaimTaskReply assignReencryption(TaskContext context) {
    List<CompactionRange> ranges = reencryption.take(context.replica());
    List<ChunkId> chunks = ranges.isEmpty() ? List.of() : allocateChunks(context, ranges);
    ClaimTaskReply.Builder reply = ClaimTaskReply.newBuilder().setPending(true);
    // A retried request receives the chunks of its first attempt, which may be fewer.
    for (int i = 0; i < Math.min(ranges.size(), chunks.size()); i++) {
      CompactionRange range = ranges.get(i);
      try {
        ClaimTaskReply task =
            describe(context, range, chunks.get(i), allocateStripe(context, range));
        if (task.hasCompact()) {
          reply
              .setLeaseMillis(task.getLeaseMillis())
              .getReencryptBuilder()
              .addRanges(task.getCompact());
        }
      } catch (RpcException e) {
        reencryption.recordFailure(
            context.replica(),
            range.extents().getFirst(),
            e.code().reasonOrText(String.valueOf(e.getMessage())));
      }
    }
    return reply.build();
  }

  private AllocationRequest allocationRequest(TaskContext context, int count) {
    ClaimTaskRequest request = context.request();
    return new AllocationRequest(
        request.getId().getSession(),
        count,
        random.nextLong(),
        request.getAvoidNodesList(),
        resolver.snapshot().topology().mapVersion());
  }

  private Optional<ErasureCodingTasks.Stripe> allocateStripe(
      TaskContext context, CompactionRange range) {
    return erasureCoding.allocateForRewrite(
        context.replica(), context.caller(), range.extents(), allocationRequest(context, 1));
  }

  /// Allocates one chunk for each range. They must belong to one namespace.
  private List<ChunkId> allocateChunks(TaskContext context, List<CompactionRange> ranges) {
    int namespace = ranges.getFirst().extents().getFirst().namespace();
    AllocateChunks allocation =
        new AllocateChunks(
            context.caller(), namespace, allocationRequest(context, ranges.size()), List.of());
    return mutations
        .submit(context.replica(), context.caller(), context.request().getId(), allocation)
        .outcome()
        .chunks();
  }

  private ClaimTaskReply describe(
      TaskContext context,
      CompactionRange range,
      ChunkId chunk,
      Optional<ErasureCodingTasks.Stripe> stripe) {
    return inline.read(
        context.replica(),
        source ->
            calls.readApplied(
                context.replica(),
                view ->
                    erasureCoding.withEncoding(
                        view, buildCompactionTask(view, context, range, chunk, source), stripe)));
  }

  private ClaimTaskReply buildCompactionTask(
      View view,
      TaskContext context,
      CompactionRange range,
      ChunkId chunk,
      OpenForRead.InlineSource source)
      throws RejectedException {
    Extent first = range.extents().get(0);
    Caller caller = context.caller();
    OpenForRead.Content content;
    try {
      FileTarget file = new FileTarget(first.namespace(), first.inode(), List.of());
      int extents = range.extents().size();
      content =
          new OpenForRead(caller, file, /* alreadyOpen= */ true, first.offset(), extents, 0)
              .execute(view, source);
    } catch (RejectedException e) {
      return ClaimTaskReply.newBuilder().setPending(true).build(); // the file was deleted
    }
    int count = content.extents().size();
    if (!content.extents().equals(range.extents().subList(0, count))) {
      return ClaimTaskReply.newBuilder().setPending(true).build(); // concurrent write
    }
    assigned.assign(caller, content.extents());
    Namespace namespace = content.namespace();
    Replies.Writer writer =
        new Replies.Writer(context.request().getId().getSession(), resolver.snapshot());
    Replies.ChunkGrants allocated = replies.allocationGrants(view, List.of(chunk), caller, writer);
    var location = new RequestResolver.Location(namespace, context.replica(), List.of());
    AllocateChunksReply.Builder target =
        replies
            .allocation(view, location, allocated, List.of(content.inode().fileKey()))
            .setChunkBytes(CompactionRange.MAX_BYTES);
    return ClaimTaskReply.newBuilder()
        .setPending(true)
        .setLeaseMillis((int) CompactionScheduler.LEASE.toMillis())
        .setCompact(
            CompactTask.newBuilder()
                .setNamespace(namespace.name())
                .setSource(
                    replies.open(
                        view,
                        content,
                        new ReadGrants.Reader(caller, ""),
                        resolver.snapshot(),
                        view.index()))
                .setTarget(target))
        .build();
  }

  private MutationReply replace(ReplaceExtentsRequest request) {
    BlockingPolicy.requireBlockingThread();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    InodeId inode = RequestMapper.inode(request.getInode());
    List<Extent> extents = requireAssigned(location, inode, request.getExtentsList());
    Caller caller = resolver.caller();
    ReplaceExtents command =
        new ReplaceExtents(
            mutations.nowNanos(),
            caller,
            request.getId().getSession(),
            location.namespace().id(),
            inode,
            extents,
            request.getKey(),
            contentCalls.newChunks(List.of(request.getChunk()), location).get(0),
            erasureCoding.rewriteCommand(request, location.namespace()));
    var region = CompactionCandidate.regionOf(extents.get(0).offset());
    RowKey<CompactionCandidate> candidate =
        CompactionCandidate.key(command.namespace(), inode, region);
    CompactionScheduler scheduler = scheduler(location.replica());
    try {
      GroupCalls.Applied applied =
          mutations.submit(location.replica(), caller, request.getId(), command);
      scheduler.release(candidate, /* changed= */ false, mutations.nowMillis());
      return applied.toReply();
    } catch (RpcException e) {
      if (e.code() == ErrorCode.VERSION_CONFLICT) {
        scheduler.release(candidate, /* changed= */ true, mutations.nowMillis());
      }
      throw e; // after other errors, the range is not retried until the task's lease expires
    }
  }

  private MutationReply reportFailure(ReportRewriteFailureRequest request) {
    BlockingPolicy.requireBlockingThread();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    List<Extent> extents =
        requireAssigned(
            location, RequestMapper.inode(request.getInode()), request.getExtentsList());
    return reencryption.recordFailure(location.replica(), extents.getFirst(), request.getError());
  }

  /// Decodes the extents of a task and verifies that they were assigned to the caller.
  private List<Extent> requireAssigned(
      RequestResolver.Location location, InodeId inode, List<io.skerry.proto.rpc.Extent> messages) {
    if (messages.isEmpty() || messages.size() > CompactionRange.MAX_EXTENTS) {
      throw RpcException.invalid(
          "a request must replace between 1 and " + CompactionRange.MAX_EXTENTS + " extents");
    }
    List<Extent> extents =
        messages.stream()
            .map(extent ->
                new Extent(
                    location.namespace().id(),
                    inode,
                    RequestMapper.size(extent.getOffset()),
                    RequestMapper.chunk(extent.getChunk()),
                    extent.getChunkOffset(),
                    extent.getLength()))
            .toList();
    assigned.requireAssigned(resolver.caller(), extents);
    return extents;
  }
}
