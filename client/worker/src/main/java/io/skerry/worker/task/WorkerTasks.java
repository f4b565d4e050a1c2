package io.skerry.worker.task;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.ClusterConnection;
import io.skerry.client.internal.content.DataContext;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;

/// Claims and runs background tasks from the metadata service. Requires a worker certificate.
public final class WorkerTasks {
  private final TaskCalls calls;
  private final DataContext context;

  /// @param skerry returned by [Skerry#connect] for a worker identity; the caller closes it
  public WorkerTasks(Skerry skerry) {
    ClusterConnection connection = (ClusterConnection) skerry;
    this.calls = new TaskCalls(connection.router(), connection.sessions());
    this.context = connection.data();
  }

  /// The result of [#runNext].
  public enum Result {
    /// No task was pending.
    IDLE,
    /// A file range was rewritten as one chunk.
    COMPACTED,
    /// A chunk was erasure-coded.
    ENCODED,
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
    ClaimTaskReply polled = calls.poll(group);
    ClaimTaskReply claimed =
        polled.getPending() ? calls.claim(group, context.nodes().suspects()) : polled;
    if (!claimed.hasCompact() && !claimed.hasEncode()) {
      calls.endSession(group);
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
      if (e.errorCode() == ErrorCode.VERSION_CONFLICT || e.errorCode() == ErrorCode.STALE) {
        return new Step(Result.CONFLICT, 0, Duration.ZERO);
      }
      throw e;
    } finally {
      if (!committed) {
        calls.endSession(group); // releases the task's uncommitted chunks
      }
    }
  }

  private Step compact(int group, CompactTask task) throws SkerryException, InterruptedException {
    CompactionTask compaction = new CompactionTask(context, task);
    calls.commitCompaction(compaction.write().toBuilder().setGroup(group).build());
    return new Step(Result.COMPACTED, compaction.bytes(), Duration.ZERO);
  }

  private Step encode(int group, EncodeTask task) throws SkerryException, InterruptedException {
    ErasureCodingTask encoding = new ErasureCodingTask(context, task);
    calls.commitErasureCoding(encoding.write().toBuilder().setGroup(group).build());
    return new Step(Result.ENCODED, encoding.bytes(), Duration.ZERO);
  }
}
