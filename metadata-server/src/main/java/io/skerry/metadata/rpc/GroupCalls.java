package io.skerry.metadata.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.raft.CommandCallback;
import io.skerry.metadata.raft.Committed;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.RefusedException;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks groups on behalf of a call and, on a thread that may wait, waits within the call's
/// deadline. What is not done turns into a {@link Failure}. Reads run on a bounded pool, since the
/// database blocks the thread that asks it.
public final class GroupCalls {
  /// No call waits longer, whatever deadline its caller set.
  private static final long TIMEOUT_MILLIS = 10_000;

  private final Executor readers;
  private final Executor walkers;

  /// @param readers platform threads that may touch the database
  /// @param walkers the same, few, for what takes long, so that nobody else waits for it
  public GroupCalls(Executor readers, Executor walkers) {
    this.readers = readers;
    this.walkers = walkers;
  }

  /// A command that was done, and the index at which it shows.
  public record Applied(Outcome.Done outcome, long index) {
    /// The first id of the outcome.
    public long id() {
      return outcome.ids().get(0);
    }
  }

  /// A question about one group's rows.
  @FunctionalInterface
  public interface Query<R> {
    R answer(View view) throws RejectedException;
  }

  /// Submits a command and waits until it is applied. Only on a thread that may wait.
  ///
  /// @throws Failure if it was rejected or refused, or its outcome is not known in time
  public Applied submit(GroupReplica replica, Submission submission) {
    BlockingPolicy.here();
    Committed committed = await(replica.submit(submission), replica);
    return applied(committed);
  }

  /// A reply made from what a command has changed.
  @FunctionalInterface
  public interface Reply<R> {
    R make(Applied applied, View view);
  }

  /// Submits a command and answers the call once it is applied, without a thread that waits. All
  /// commands of a batch are answered from one view.
  public <R> void submit(
      GroupReplica replica, Submission submission, Responses.Open<R> call, Reply<R> reply) {
    replica.submit(
        submission,
        new CommandCallback() {
          @Override
          public void committed(Committed committed, View view) {
            ResponseBatcher.hold(() -> call.send(() -> reply.make(applied(committed), view)));
          }

          @Override
          public void delivered() {
            ResponseBatcher.release();
          }

          @Override
          public void refused(RefusedException refusal) {
            call.fail(refusal);
          }
        });
  }

  private static Applied applied(Committed committed) {
    return switch (committed.outcome()) {
      case Outcome.Done done -> new Applied(done, committed.index());
      case Outcome.Rejected rejected -> throw new RpcException(rejected.code(), rejected.message());
    };
  }

  /// Reads the group as of now: at once where this server leads under a lease, else on a thread
  /// that may wait.
  public <R> R read(GroupReplica replica, Query<R> query) {
    return read(replica, Optional.empty(), query);
  }

  /// The same, if the caller takes older rows, without asking the leader where they are known to be
  /// new enough.
  ///
  /// @param staleness how old they may be
  public <R> R read(GroupReplica replica, Optional<Duration> staleness, Query<R> query) {
    if (!BlockingPolicy.allowed()) {
      Optional<View> now =
          staleness.isPresent() ? replica.recentView(staleness.get()) : replica.leasedView();
      return answer(EventLoopStat.of(now.orElseThrow(BlockingPolicy.Elsewhere::new)), query);
    }
    return await(later(replica, query, readers), replica);
  }

  /// Reads as of now what takes milliseconds, as walking through a tree does. Only on a thread that
  /// may wait.
  public <R> R walk(GroupReplica replica, Query<R> query) {
    BlockingPolicy.here();
    return await(later(replica, query, walkers), replica);
  }

  /// How far the group is, as a majority confirms. Only on a thread that may wait.
  public long confirmedIndex(GroupReplica replica) {
    BlockingPolicy.here();
    return await(replica.confirmedView().thenApply(view -> answer(view, View::index)), replica);
  }

  private static <R> CompletableFuture<R> later(
      GroupReplica replica, Query<R> query, Executor threads) {
    return replica.linearizableView().thenApplyAsync(view -> answer(view, query), threads);
  }

  /// Reads the group as applied here: what a command of this call has changed is visible.
  public <R> R readApplied(GroupReplica replica, Query<R> query) {
    if (!BlockingPolicy.allowed()) {
      return answer(replica.appliedView(), query);
    }
    CompletableFuture<R> response =
        CompletableFuture.supplyAsync(() -> answer(replica.appliedView(), query), readers);
    return await(response, replica);
  }

  /// Does something else that reads the database for long, on a thread for that.
  public <R> R work(GroupReplica replica, Supplier<R> body) {
    return await(CompletableFuture.supplyAsync(body, walkers), replica);
  }

  private static <R> R answer(View view, Query<R> query) {
    try (view) {
      return query.answer(view);
    } catch (RejectedException e) {
      throw new RpcException(e.code(), e.text());
    }
  }

  /// Milliseconds that the current call may still wait.
  public static long timeoutMillis() {
    @Nullable Deadline own = MultiplexedCall.DEADLINE.get();
    @Nullable Deadline deadline = own == null ? Context.current().getDeadline() : own;
    return deadline == null
        ? TIMEOUT_MILLIS
        : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 0, TIMEOUT_MILLIS);
  }

  private static <R> R await(CompletableFuture<R> response, GroupReplica replica) {
    try {
      return response.get(timeoutMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new RpcException(
          ErrorCode.RETRY, "group " + replica.group() + " has not answered in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(ErrorCode.RETRY, "this metadata server is stopping");
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  /// The failure inside what a future answers with.
  public static RuntimeException failure(Throwable thrown) {
    @Nullable Throwable cause = thrown.getCause();
    if (cause != null
        && (thrown instanceof ExecutionException || thrown instanceof CompletionException)) {
      return failure(cause);
    }
    if (thrown instanceof RefusedException refused) {
      return new RpcException(
          refused.code(), String.valueOf(refused.getMessage()), refused.leaderAddress());
    }
    return thrown instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(thrown);
  }
}
