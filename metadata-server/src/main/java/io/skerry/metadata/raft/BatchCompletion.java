package io.skerry.metadata.raft;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.delegation.InFlightBatch;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells those who wait for the commands of a batch what has become of it.
///
/// @param replies where answers are completed; dependants of the answers run there
record BatchCompletion(
    GroupIdentity identity, MetadataStore store, LockWaiters locks, Executor replies) {
  private static final Logger LOG = LoggerFactory.getLogger(BatchCompletion.class);

  /// What a batch is told about when it is applied.
  ///
  /// @param locked files whose locks it changes
  private record Effects(
      List<PendingBatch.Executed> executed, InFlightBatch flight, Set<LockWaiters.File> locked) {}

  /// Answers all its commands once the log has decided.
  Proposal whenDecided(PendingBatch draft, LogEntryCodec.Entry entry) {
    Effects effects = new Effects(draft.executed(), draft.flight(), draft.locked());
    return new Proposal(entry, result -> answer(effects, result));
  }

  /// Called by the thread that applies, which must not wait.
  private void answer(Effects effects, Proposal.Result result) {
    List<PendingBatch.Executed> executed = effects.executed();
    effects.flight().over();
    if (!result.status().isOk()) {
      LOG.info("{}: outcome of a batch is unknown: {}", identity, result.status());
      refuse(executed, ErrorCode.RETRY, "leadership was lost; the outcome is not known here");
      return;
    }
    replies.execute(
        () -> {
          try (View view = new AppliedView(store.view())) {
            for (PendingBatch.Executed one : executed) {
              one.waiting().committed(new Committed(one.outcome(), result.index()), view);
            }
            locks.changed(effects.locked(), view);
          } catch (RuntimeException e) {
            LOG.error("{}: answers of a batch were lost", identity, e);
            executed.forEach(
                one -> one.waiting().refuse(ErrorCode.RETRY, "the answer could not be made"));
          } finally {
            executed.forEach(one -> one.waiting().response().delivered());
          }
        });
  }

  /// Those that were not executed may ask again.
  void refuseWaiting(List<PendingCommand> waiting, String message) {
    replies.execute(() -> waiting.forEach(one -> one.refuse(ErrorCode.RETRY, message)));
  }

  void refuse(List<PendingBatch.Executed> executed, ErrorCode code, String message) {
    replies.execute(() -> executed.forEach(one -> one.waiting().refuse(code, message)));
  }
}
