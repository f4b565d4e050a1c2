package io.skerry.metadata.raft;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.delegation.InFlightBatch;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers the result of a batch to the callbacks of its commands.
///
/// @param replies runs the callbacks and any dependent actions
record BatchCompletion(
    GroupIdentity identity, MetadataStore store, LockWaiters locks, Executor replies) {
  private static final Logger LOG = LoggerFactory.getLogger(BatchCompletion.class);

  /// The parts of a batch that are needed on completion.
  ///
  /// @param lockedFiles the files whose locks the batch changes
  private record Effects(
      List<PendingBatch.Executed> executed,
      InFlightBatch inFlight,
      Set<LockWaiters.File> lockedFiles) {}

  /// Creates a proposal that responds to all commands of the batch when Raft completes it.
  Proposal newProposal(PendingBatch batch, LogEntryCodec.Entry entry) {
    Effects effects = new Effects(batch.executed(), batch.inFlight(), batch.lockedFiles());
    return new Proposal(entry, result -> complete(effects, result));
  }

  /// Runs on the apply thread and must not block.
  private void complete(Effects effects, Proposal.Result result) {
    List<PendingBatch.Executed> executed = effects.executed();
    effects.inFlight().finish();
    if (!result.status().isOk()) {
      LOG.info("{}: batch outcome unknown: {}", identity, result.status());
      refuse(executed, ErrorCode.RETRY, "leadership lost; outcome unknown");
      return;
    }
    replies.execute(() -> {
      try (View view = store.view()) {
        for (PendingBatch.Executed command : executed) {
          command.pending().complete(new Committed(command.outcome(), result.index()), view);
        }
        locks.onLocksChanged(effects.lockedFiles(), view);
      } catch (RuntimeException e) {
        LOG.error("{}: failed to deliver the responses of a batch", identity, e);
        executed.forEach(
            command -> command.pending().refuse(ErrorCode.RETRY, "failed to build the response"));
      } finally {
        executed.forEach(command -> command.pending().callback().onBatchDelivered());
      }
    });
  }

  /// Rejects commands that were never executed with RETRY.
  void refuseWaiting(List<PendingCommand> waiting, String message) {
    replies.execute(() -> waiting.forEach(command -> command.refuse(ErrorCode.RETRY, message)));
  }

  void refuse(List<PendingBatch.Executed> executed, ErrorCode code, String message) {
    replies.execute(() -> executed.forEach(command -> command.pending().refuse(code, message)));
  }
}
