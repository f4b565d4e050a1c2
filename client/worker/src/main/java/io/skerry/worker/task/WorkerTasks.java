package io.skerry.worker.task;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.ClusterConnection;
import io.skerry.client.internal.content.DataContext;
import io.skerry.proto.rpc.CodeTask;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.TakeTaskReply;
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
    NOTHING,
    /// A file range was rewritten as one chunk.
    COMPACTED,
    /// A chunk was erasure-coded.
    CODED,
    /// The task's result was discarded because of a concurrent change.
    OVERTAKEN
  }

  /// The outcome of one attempt to run a task.
  ///
  /// @param bytes amount of file data read and rewritten
  /// @param pollDelay time to wait before polling again if no task was pending
  public record Step(Result result, long bytes, Duration next) {}

  /// Runs the next pending task of a metadata group, which covers at most one chunk of data.
  ///
  /// @throws SkerryException if the task fails; it is reassigned when its one-minute lease expires
  public Step step(int group) throws SkerryException {
    TakeTaskReply waiting = calls.ask(group);
    TakeTaskReply taken =
        waiting.getWaiting() ? calls.take(group, context.nodes().suspects()) : waiting;
    if (!taken.hasCompact() && !taken.hasCode()) {
      calls.rest(group);
      return new Step(Result.NOTHING, 0, Duration.ofMillis(taken.getNextMillis()));
    }
    boolean used = false;
    try {
      Step step =
          taken.hasCompact() ? compact(group, taken.getCompact()) : code(group, taken.getCode());
      used = true;
      return step;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "the task was interrupted", e);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.VERSION_CONFLICT || e.errorCode() == ErrorCode.STALE) {
        return new Step(Result.OVERTAKEN, 0, Duration.ZERO);
      }
      throw e;
    } finally {
      if (!used) {
        calls.rest(group); // releases the task's uncommitted chunks
      }
    }
  }

  private Step compact(int group, CompactTask task) throws SkerryException, InterruptedException {
    CompactionTask rewriting = new CompactionTask(context, task);
    calls.replace(rewriting.write().toBuilder().setGroup(group).build());
    return new Step(Result.COMPACTED, rewriting.bytes(), Duration.ZERO);
  }

  private Step code(int group, CodeTask task) throws SkerryException, InterruptedException {
    ErasureCodingTask coding = new ErasureCodingTask(context, task);
    calls.code(coding.write().toBuilder().setGroup(group).build());
    return new Step(Result.CODED, coding.bytes(), Duration.ZERO);
  }
}
