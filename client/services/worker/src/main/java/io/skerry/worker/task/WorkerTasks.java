package io.skerry.worker.task;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.ClusterConnection;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.session.Sessions;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.PackResult;
import io.skerry.proto.rpc.PackTask;
import io.skerry.proto.rpc.ReencryptTask;
import io.skerry.proto.rpc.ReportPackRequest;
import io.skerry.proto.rpc.ReportRewriteFailureRequest;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Claims and runs background tasks from the metadata service. Requires a worker certificate. A
/// session is open only while there is work, so an idle worker holds no allocations.
public final class WorkerTasks {
  private final MetadataCalls calls;
  private final DataContext context;
  private final StoreRegistry stores;

  /// @param skerry returned by [Skerry#connect] for a worker identity; the caller closes it
  public WorkerTasks(Skerry skerry, StoreRegistry stores) {
    this.stores = stores;
    ClusterConnection connection = (ClusterConnection) skerry;
    this.calls = connection.calls();
    this.context = connection.data();
  }

  /// The result of [#runNext].
  public enum Result {
    /// No task was pending.
    IDLE,
    /// File ranges were rewritten as one chunk each.
    COMPACTED,
    /// A chunk was erasure-coded.
    ENCODED,
    /// A pack in an external store was written, checked or repaired.
    PACKED,
    /// The task's result was discarded because of a concurrent change.
    CONFLICT
  }

  /// The outcome of one attempt to run a task.
  ///
  /// @param bytes amount of file data read and rewritten
  /// @param pollDelay time to wait before polling again if no task was pending
  public record Step(Result result, long bytes, Duration pollDelay) {}

  /// Runs the next pending task of a metadata group, which covers at most one chunk of data.
  ///
  /// @throws SkerryException if the task fails; it is reassigned when its one-minute lease expires
  public Step runNext(int group) throws SkerryException {
    ClaimTaskReply claimed = claim(group);
    if (claimed.hasReencrypt()) {
      return reencrypt(group, claimed.getReencrypt());
    }
    if (claimed.hasPack()) {
      return pack(group, claimed);
    }
    if (!claimed.hasCompact() && !claimed.hasEncode()) {
      calls.sessions().end(Sessions.scope(group));
      return new Step(Result.IDLE, 0, Duration.ofMillis(claimed.getNextPollMillis()));
    }
    boolean committed = false;
    try {
      Step step =
          claimed.hasCompact()
              ? compact(group, claimed.getCompact())
              : encode(group, claimed.getEncode());
      committed = true;
      return step;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "the task was interrupted", e);
    } catch (SkerryException e) {
      if (isConflict(e)) {
        return new Step(Result.CONFLICT, 0, Duration.ZERO);
      }
      throw e;
    } finally {
      if (!committed) {
        calls.sessions().end(Sessions.scope(group)); // releases the task's uncommitted chunks
      }
    }
  }

  private static boolean isConflict(SkerryException e) {
    return e.errorCode() == ErrorCode.VERSION_CONFLICT || e.errorCode() == ErrorCode.STALE;
  }

  /// Runs a pack task, and renews its lease meanwhile because a store can be arbitrarily slow.
  private Step pack(int group, ClaimTaskReply claimed) throws SkerryException {
    PackTask task = claimed.getPack();
    ReportPackRequest running =
        ReportPackRequest.newBuilder().setGroup(group).setPack(task.getPack()).build();
    Thread renewal =
        Thread.ofVirtual().name("pack-lease").start(() -> renew(running, claimed.getLeaseMillis()));
    PackResult result;
    try {
      result = new PackWorker(task, new CiphertextReader(context.nodes()), stores).run();
    } catch (IOException e) {
      String reason = String.valueOf(e.getMessage());
      report(running.toBuilder().setFailure(reason).build());
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", reason, e);
    } finally {
      renewal.interrupt();
    }
    report(running.toBuilder().setResult(result).build());
    long bytes = task.getKind() == PackTask.Kind.CHECK ? 0 : result.getContent().getBytes();
    return new Step(Result.PACKED, bytes, Duration.ZERO);
  }

  private void renew(ReportPackRequest running, int leaseMillis) {
    try {
      while (true) {
        Thread.sleep(leaseMillis / 3);
        report(running);
      }
    } catch (InterruptedException | SkerryException e) {
      // The task has ended, or has lost its lease and its result will be rejected.
    }
  }

  private void report(ReportPackRequest request) throws SkerryException {
    calls.queryGroup(
        Sessions.scope(request.getGroup()), TaskServiceGrpc.getReportPackMethod(), request);
  }

  /// Rewrites the ranges concurrently, so that their commits share log entries.
  private Step reencrypt(int group, ReencryptTask task) throws SkerryException {
    List<CompactTask> ranges = task.getRangesList();
    Queue<Long> rewritten = new ConcurrentLinkedQueue<>();
    try {
      new Parallel(ranges.size())
          .attemptAll(ranges, it -> rewritten.add(rewriteOrReport(group, it)));
    } catch (SkerryException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new SkerryException(ErrorCode.INTERNAL, "", "re-encryption failed: " + e, e);
    } finally {
      if (rewritten.size() < ranges.size() || rewritten.contains(0L)) {
        calls.sessions().end(Sessions.scope(group)); // releases the uncommitted chunks
      }
    }
    long bytes = rewritten.stream().mapToLong(Long::longValue).sum();
    return new Step(bytes > 0 ? Result.COMPACTED : Result.CONFLICT, bytes, Duration.ZERO);
  }

  /// Returns the number of bytes rewritten, which is 0 after a concurrent change.
  private long rewriteOrReport(int group, CompactTask range) throws SkerryException {
    try {
      return compact(group, range).bytes();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "the task was interrupted", e);
    } catch (SkerryException e) {
      if (isConflict(e)) {
        return 0;
      }
      var report =
          ReportRewriteFailureRequest.newBuilder()
              .setGroup(group)
              .setNamespace(range.getNamespace())
              .setInode(range.getSource().getAttributes().getInode())
              .addAllExtents(range.getSource().getExtentsList())
              .setError(String.valueOf(e.getMessage()));
      try {
        calls.queryGroup(
            Sessions.scope(group), TaskServiceGrpc.getReportRewriteFailureMethod(), report.build());
      } catch (SkerryException unreported) {
        e.addSuppressed(unreported);
      }
      throw e;
    }
  }

  /// Claims the next task, if there is one. Polls first, which needs no session.
  private ClaimTaskReply claim(int group) throws SkerryException {
    var method = TaskServiceGrpc.getClaimTaskMethod();
    var request = ClaimTaskRequest.newBuilder().setGroup(group);
    ClaimTaskReply polled = calls.queryGroup(Sessions.scope(group), method, request.build());
    if (!polled.getPending()) {
      return polled;
    }
    request.addAllAvoidNodes(context.nodes().suspects());
    return calls.administer(Sessions.scope(group), method, id -> request.setId(id).build());
  }

  /// @throws SkerryException VERSION_CONFLICT if the range was written concurrently
  private Step compact(int group, CompactTask task) throws SkerryException, InterruptedException {
    CompactionTask compaction = new CompactionTask(context, task);
    var request = compaction.write().toBuilder().setGroup(group);
    if (task.hasEncode() && request.getChunk().getReceiptsCount() > 0) { // not inline
      EncodeTask encode =
          task.getEncode().toBuilder()
              .setLength(request.getChunk().getLength())
              .setCiphertextDigest(request.getChunk().getCiphertextDigest())
              .build();
      request.addAllShards(new ErasureCodingTask(context, encode).write().getShardsList());
    }
    calls.administer(
        Sessions.scope(group),
        TaskServiceGrpc.getReplaceExtentsMethod(),
        id -> request.setId(id).build());
    return new Step(Result.COMPACTED, compaction.bytes(), Duration.ZERO);
  }

  /// @throws SkerryException STALE if the chunk was deleted or is already erasure-coded
  private Step encode(int group, EncodeTask task) throws SkerryException, InterruptedException {
    ErasureCodingTask encoding = new ErasureCodingTask(context, task);
    var request = encoding.write().toBuilder().setGroup(group);
    calls.administer(
        Sessions.scope(group),
        TaskServiceGrpc.getCommitShardsMethod(),
        id -> request.setId(id).build());
    return new Step(Result.ENCODED, encoding.bytes(), Duration.ZERO);
  }
}
