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

/// Background work for the metadata service, which gives it to workers only: for everybody else all
/// of this is refused.
public final class WorkerTasks {
  private final TaskCalls calls;
  private final DataContext context;

  /// @param skerry returned by [Skerry#connect] for a worker identity; the caller closes it
  public WorkerTasks(Skerry skerry) {
    ClusterConnection connection = (ClusterConnection) skerry;
    this.calls = new TaskCalls(connection.router(), connection.sessions());
    this.context = connection.data();
  }

  /// What came of a step.
  public enum Result {
    /// There was nothing to do.
    NOTHING,
    /// A stretch of a file is one chunk now.
    COMPACTED,
    /// A chunk lies in fragments now.
    CODED,
    /// Somebody wrote to the file meanwhile and has won; nothing has changed.
    OVERTAKEN
  }

  /// One step of work.
  ///
  /// @param bytes that were read and written again
  /// @param next when to ask again if there was nothing
  public record Step(Result result, long bytes, Duration next) {}

  /// Does the next thing that waits in a group of metadata servers, a few megabytes at most.
  ///
  /// @throws SkerryException if it cannot be done now; somebody will try again after a minute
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
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "interrupted while working", e);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.VERSION_CONFLICT || e.errorCode() == ErrorCode.STALE) {
        return new Step(Result.OVERTAKEN, 0, Duration.ZERO);
      }
      throw e;
    } finally {
      if (!used) {
        calls.rest(group); // the chunk of the task goes with the session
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
