package io.skerry.metadata.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.raft.CommandCallback;
import io.skerry.metadata.raft.Committed;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.RefusedException;
import io.skerry.metadata.state.ConflictCheckingView;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.View;
import io.skerry.metadata.state.WriteConflictException;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.transport.auth.ClientId;
import io.skerry.transport.auth.Requester;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Submits commands and reads to metadata groups on behalf of a call. Blocking waits are bounded by
/// the call's deadline, and failures are thrown as [RpcException]. Reads run on bounded pools
/// because database access blocks the calling thread.
public final class GroupCalls {
  /// Upper bound on any wait, regardless of the caller's deadline.
  private static final long TIMEOUT_MILLIS = 10_000;

  private final Function<String, Executor> readers;
  private final Function<String, Executor> scanners;
  private final PerGroup<SessionLeases> leases;

  /// @param readers returns a user's share of the platform threads for short database reads
  /// @param scanners a few separate platform threads for long reads, so that these do not delay
  ///   short ones
  public GroupCalls(
      Function<String, Executor> readers,
      Function<String, Executor> scanners,
      PerGroup<SessionLeases> leases) {
    this.leases = leases;
    this.readers = readers;
    this.scanners = scanners;
  }

  /// The outcome of a successful command and the Raft index at which it is visible.
  public record Applied(Outcome.Done outcome, long index) {
    /// Returns the first ID of the outcome.
    public long id() {
      return outcome.ids().get(0);
    }

    /// Returns a response that carries only the index.
    public MutationReply toReply() {
      return MutationReply.newBuilder().setIndex(index).build();
    }
  }

  /// A read-only query on the rows of one metadata group.
  @FunctionalInterface
  public interface Query<R> {
    R execute(View view) throws RejectedException;
  }

  /// Submits a command and blocks until it is applied. Requires a thread that may block.
  ///
  /// @throws RpcException if the command is rejected, or its outcome is still unknown at the
  ///   deadline
  public Applied submit(GroupReplica replica, Submission submission) {
    BlockingPolicy.requireBlockingThread();
    return recalling(replica, () -> submitOnce(replica, submission));
  }

  private static Applied submitOnce(GroupReplica replica, Submission submission) {
    return applied(await(replica.submit(submission), replica));
  }

  /// Runs a request, and repeats it after recalling the write delegations that it conflicts with.
  private <R> R recalling(GroupReplica replica, Supplier<R> request) {
    try {
      return request.get();
    } catch (WriteConflictException e) {
      return conflicts(replica).resolve(e, request);
    }
  }

  private WriteConflictResolver conflicts(GroupReplica replica) {
    return new WriteConflictResolver(this, replica, leases.of(replica));
  }

  /// Makes the query of a file operation respect other clients' write delegations.
  private static <R> Query<R> checkingConflicts(Query<R> query) {
    @Nullable Long client = ClientId.CURRENT.get();
    return client == null ? query : view -> query.execute(new ConflictCheckingView(view, client));
  }

  /// Builds a response from the state after a command was applied.
  @FunctionalInterface
  public interface ReplyBuilder<R> {
    R build(Applied applied, View view);
  }

  /// Submits a command without blocking and responds once it is applied. The responses to all
  /// commands of a batch are built from one view.
  public <R> void submit(
      GroupReplica replica,
      Submission submission,
      Responses.PendingCall<R> call,
      ReplyBuilder<R> reply) {
    Context context = Context.current();
    replica.submit(
        submission,
        new CommandCallback() {
          @Override
          public void onCommitted(Committed committed, View view) {
            ResponseBatcher.buffer(() -> call.send(() -> reply.build(applied(committed), view)));
          }

          @Override
          public void onBatchDelivered() {
            ResponseBatcher.flush();
          }

          @Override
          public void onRefused(RefusedException refusal) {
            if (refusal.getCause() instanceof WriteConflictException conflict) {
              Thread.ofVirtual()
                  .name(call.method())
                  .start(context.wrap(() -> call.send(() -> resubmit(conflict))));
            } else {
              call.fail(refusal);
            }
          }

          private R resubmit(WriteConflictException conflict) {
            Applied applied =
                conflicts(replica).resolve(conflict, () -> submitOnce(replica, submission));
            return readApplied(replica, view -> reply.build(applied, view));
          }
        });
  }

  private static Applied applied(Committed committed) {
    return switch (committed.outcome()) {
      case Outcome.Done done -> new Applied(done, committed.index());
      case Outcome.Rejected rejected -> throw new RpcException(rejected.code(), rejected.message());
    };
  }

  /// Performs a linearizable read: immediately if this server holds the leader lease, otherwise on
  /// a thread that may block.
  public <R> R read(GroupReplica replica, Query<R> query) {
    return read(replica, Optional.empty(), query);
  }

  /// Performs a read with optional bounded staleness. The leader is not contacted if the local
  /// state is known to be recent enough.
  ///
  /// @param staleness maximum age of the state; empty for a linearizable read
  public <R> R read(GroupReplica replica, Optional<Duration> staleness, Query<R> query) {
    return recalling(replica, () -> readOnce(replica, staleness, checkingConflicts(query)));
  }

  /// Like [#read], but returns empty instead of recalling a write delegation.
  public <R> Optional<R> tryRead(GroupReplica replica, Query<R> query) {
    try {
      return Optional.of(readOnce(replica, Optional.empty(), checkingConflicts(query)));
    } catch (WriteConflictException e) {
      return Optional.empty();
    }
  }

  private <R> R readOnce(GroupReplica replica, Optional<Duration> staleness, Query<R> query) {
    if (!BlockingPolicy.mayBlock()) {
      Optional<View> localView =
          staleness.isPresent() ? replica.recentView(staleness.get()) : replica.leasedView();
      return execute(
          EventLoopStat.restrict(localView.orElseThrow(BlockingPolicy.RestartException::new)),
          query);
    }
    return await(readAsync(replica, query, own(readers)), replica);
  }

  /// Performs a linearizable read that takes milliseconds, such as a tree traversal. Requires a
  /// thread that may block.
  public <R> R scan(GroupReplica replica, Query<R> query) {
    BlockingPolicy.requireBlockingThread();
    return recalling(
        replica, () -> await(readAsync(replica, checkingConflicts(query), own(scanners)), replica));
  }

  private static <R> CompletableFuture<R> readAsync(
      GroupReplica replica, Query<R> query, Executor threads) {
    Query<R> timely = unlessAbandoned(replica, query);
    return replica.linearizableView().thenApplyAsync(view -> execute(view, timely), threads);
  }

  /// A call that has timed out holds no permit, and is retried. If its query still ran, the queue
  /// would grow until no caller received a response in time.
  private static <R> Query<R> unlessAbandoned(GroupReplica replica, Query<R> query) {
    Deadline deadline = Deadline.after(timeoutMillis(), TimeUnit.MILLISECONDS);
    return view -> {
      if (deadline.isExpired()) {
        throw timeout(replica);
      }
      return query.execute(view);
    };
  }

  private static Executor own(Function<String, Executor> pool) {
    return pool.apply(Requester.CURRENT.get().user());
  }

  private static RpcException timeout(GroupReplica replica) {
    return RpcException.retry("metadata group " + replica.group() + " did not respond in time");
  }

  /// Reads the locally applied state, which includes the changes of commands that this call
  /// submitted.
  public <R> R readApplied(GroupReplica replica, Query<R> query) {
    if (!BlockingPolicy.mayBlock()) {
      return execute(replica.appliedView(), query);
    }
    Query<R> timely = unlessAbandoned(replica, query);
    CompletableFuture<R> response =
        CompletableFuture.supplyAsync(() -> execute(replica.appliedView(), timely), own(readers));
    return await(response, replica);
  }

  /// Runs a long database operation on the scan pool and waits for its result.
  public <R> R runOnScanPool(GroupReplica replica, Supplier<R> body) {
    return await(CompletableFuture.supplyAsync(body, own(scanners)), replica);
  }

  private static <R> R execute(View view, Query<R> query) {
    try (view) {
      return query.execute(view);
    } catch (RejectedException e) {
      throw new RpcException(e.code(), e.text());
    }
  }

  /// Returns how many milliseconds the current call may still block.
  public static long timeoutMillis() {
    @Nullable Deadline multiplexedDeadline = MultiplexedCall.DEADLINE.get();
    @Nullable Deadline deadline =
        multiplexedDeadline == null ? Context.current().getDeadline() : multiplexedDeadline;
    return deadline == null
        ? TIMEOUT_MILLIS
        : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 0, TIMEOUT_MILLIS);
  }

  private static <R> R await(CompletableFuture<R> response, GroupReplica replica) {
    return await(response, replica, timeoutMillis());
  }

  /// Waits for a group's response, ignoring the call's deadline.
  public static <R> R await(
      CompletableFuture<R> response, GroupReplica replica, long timeoutMillis) {
    try {
      return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw timeout(replica);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    } catch (ExecutionException e) {
      throw unwrap(e);
    }
  }

  /// Unwraps the cause of a failed future, converting a [RefusedException] to an [RpcException].
  public static RuntimeException unwrap(Throwable thrown) {
    @Nullable Throwable cause = thrown.getCause();
    if (cause != null
        && (thrown instanceof ExecutionException || thrown instanceof CompletionException)) {
      return unwrap(cause);
    }
    if (cause instanceof WriteConflictException conflict) {
      return conflict;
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
