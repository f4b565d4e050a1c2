package io.skerry.metadata.rpc;

import io.grpc.Deadline;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.delegation.EndWriteDelegation;
import io.skerry.metadata.coordination.delegation.WriteRecalls;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.WriteConflictException;
import io.skerry.metadata.state.WriteDelegationId;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recalls the write delegations that a request conflicts with, revokes those of unreachable
/// holders, and repeats the request.
record WriteConflictResolver(GroupCalls calls, GroupReplica replica, SessionLeases leases) {
  private static final Logger LOG = LoggerFactory.getLogger(WriteConflictResolver.class);

  /// Shorter than a client's attempt, so that a wait is not mistaken for an unresponsive leader.
  private static final long MAX_WAIT_MILLIS = 2_000;

  /// Interval of the checks for an expired lease, an ended session or a leader change.
  private static final long POLL_MILLIS = 100;

  /// Blocks until `request` runs without a conflict.
  ///
  /// @throws RpcException `BUSY` if that takes too long; the client then retries
  <R> R resolve(WriteConflictException first, Supplier<R> request) {
    BlockingPolicy.requireBlockingThread();
    Deadline deadline =
        Deadline.after(
            Math.min(MAX_WAIT_MILLIS, GroupCalls.timeoutMillis() * 3 / 4), TimeUnit.MILLISECONDS);
    WriteConflictException conflict = first;
    try (WriteRecalls.Waiter waiter = recalls().newWaiter()) {
      while (true) {
        conflict.delegations().forEach(waiter::recall);
        for (WriteDelegationId id : conflict.delegations()) {
          do {
            if (deadline.isExpired()) {
              throw new RpcException(ErrorCode.BUSY, conflict.getMessage() + holderOf(id));
            }
          } while (!awaitEnd(id));
        }
        try {
          return request.get();
        } catch (WriteConflictException e) {
          conflict = e;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    }
  }

  private String holderOf(WriteDelegationId id) {
    return calls.readApplied(replica, id::find).map(it -> " (" + it.principal() + ")").orElse("");
  }

  private WriteRecalls recalls() {
    if (!replica.isLeader()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "only the leader can recall a write delegation",
          replica.leaderAddress().orElse(""));
    }
    return leases.writeRecalls(replica.term());
  }

  private boolean awaitEnd(WriteDelegationId id) throws InterruptedException {
    Optional<WriteDelegation> held = calls.readApplied(replica, id::find);
    WriteRecalls recalls = recalls();
    if (held.isPresent()) {
      if (!recalls.isRevocable(id)) {
        return recalls.awaitEnd(id, POLL_MILLIS);
      }
      var command = new EndWriteDelegation(Caller.SERVICE, id);
      if (calls.submit(replica, new Submission(Caller.SERVICE, Optional.empty(), command)).id()
          == 1) {
        recalls.recordRevocation();
        LOG.atWarn()
            .addKeyValue("group", replica.group())
            .addKeyValue("session", id.session())
            .addKeyValue("principal", held.get().principal())
            .log("write delegation revoked: its holder did not answer a recall");
      }
    }
    recalls.onEnded(id);
    return true;
  }
}
