package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.mirror.MirrorGuard;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.feed.Causes;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.feed.FeedRecorder;
import io.skerry.metadata.rules.object.BucketNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Executes a numbered request exactly once (P8). The outcome, including a rejection, is stored as
/// a row and returned to retries.
record RequestDeduplicator(
    Overlay batch,
    BatchAdmission admission,
    FeedRecorder feed,
    Caller caller,
    RequestKey key,
    long nowMillis) {
  /// Maximum distance between a session's oldest unacknowledged request and its newest. This bounds
  /// the number of stored outcomes.
  static final int WINDOW = 1_024;

  /// Returns the outcome, or empty if the command is not admitted yet.
  Optional<Outcome> execute(ClientCommand command) {
    Optional<Session> session = batch.get(Session.key(key.session())).filter(caller::owns);
    if (session.isEmpty()) {
      return key.fencingToken() != 0
          ? Optional.of(lockLost())
          : rejected(ErrorCode.SESSION_LOST, "");
    }
    Optional<OutcomeRecord> first = batch.get(OutcomeRecord.key(key.session(), key.number()));
    if (first.isPresent()) {
      return replay(first.get(), command);
    }
    long previousBound = session.get().acknowledgedBelow();
    if (key.number() < previousBound || key.number() < 1) {
      return rejected(ErrorCode.DUPLICATE, "");
    }
    long acknowledgedBelow =
        Math.max(previousBound, Math.min(key.acknowledgedBelow(), key.number()));
    if (key.number() - acknowledgedBelow >= WINDOW) {
      return rejected(ErrorCode.BUSY, WINDOW + " requests of this session are already outstanding");
    }
    if (key.namespace() != 0) {
      try {
        Namespaces.requireNotDeleted(batch, key.namespace());
        MirrorGuard.admit(
            batch, key.namespace(), caller, key.mirrorFence(), command.properties().effect());
      } catch (RejectedException e) {
        return execute(_ -> e.outcome(), session.get(), acknowledgedBelow);
      }
    }
    return command instanceof CommandSequence sequence && !isFenced()
        ? executeSequence(sequence, session.get(), acknowledgedBelow)
        : execute(command, session.get(), acknowledgedBelow);
  }

  /// Returns the stored outcome. A retry must have the same command type and namespace, because the
  /// response, including keys, is built from the IDs in the outcome (P5).
  private Optional<Outcome> replay(OutcomeRecord first, Command command) {
    boolean same =
        first.error() != 0 || first.message().isEmpty() || first.message().equals(name(command));
    return same
        ? Optional.of(outcome(first))
        : rejected(
            ErrorCode.INVALID_ARGUMENT,
            "Request number " + key.number() + " was already used for a different operation");
  }

  /// A retry may omit the write delegation of the first attempt.
  private String name(Command command) {
    Command operation = command instanceof DelegatedCommand it ? it.command() : command;
    return operation.getClass().getSimpleName() + ' ' + key.namespace();
  }

  private static Optional<Outcome> rejected(ErrorCode code, String message) {
    return Optional.of(Outcome.rejected(code, message));
  }

  private Optional<Outcome> execute(Command command, Session session, long acknowledgedBelow) {
    Overlay overlay = new Overlay(batch);
    Outcome outcome = isFenced() ? lockLost() : NamespaceUsage.apply(command, overlay, batch);
    if (outcome instanceof Outcome.Rejected) {
      Overlay discarded = overlay;
      overlay = new Overlay(batch);
      outcome = NamespaceUsage.reclaimAndRetry(command, outcome, discarded, overlay, caller);
    }
    Optional<Outcome> refusal = BucketNames.refusal(overlay, batch, caller);
    if (refusal.isPresent()) {
      overlay = new Overlay(batch);
      outcome = refusal.get();
    }
    boolean retry = outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.RETRY;
    if (retry && overlay.size() == 0) {
      return Optional.of(outcome);
    }
    DentryChanges entries = CommandCompletion.apply(overlay, batch, caller, command);
    refusal =
        outcome instanceof Outcome.Done
            ? VersionQuotas.enforce(overlay, caller, command)
            : Optional.empty();
    if (refusal.isPresent()) {
      overlay = new Overlay(batch);
      entries = DentryChanges.NONE;
      outcome = refusal.get();
    }
    WithdrawalCompletion.apply(overlay, command, nowMillis);
    if (!retry) { // not stored, so the retry executes the command again
      overlay.put(toRecord(outcome, command));
    }
    if (acknowledgedBelow > session.acknowledgedBelow()) {
      deleteAcknowledged(overlay, session, acknowledgedBelow);
    }
    if (!admission.admits(overlay)) {
      return Optional.empty();
    }
    feed.add(overlay, batch, entries, Causes.of(overlay, caller, 0));
    batch.merge(overlay);
    return Optional.of(outcome);
  }

  /// Admits all steps together, so that their delegations are recalled in one round.
  private Optional<Outcome> executeSequence(
      CommandSequence sequence, Session session, long acknowledgedBelow) {
    SequenceExecution execution = new SequenceExecution(batch, caller);
    Outcome outcome = execution.run(sequence);
    if (!admission.admits(execution.changes())) {
      return Optional.empty();
    }
    execution.merge(feed);
    if (outcome instanceof Outcome.Rejected) {
      return Optional.of(outcome); // RETRY, which is not stored
    }
    batch.put(toRecord(outcome, sequence));
    if (acknowledgedBelow > session.acknowledgedBelow()) {
      deleteAcknowledged(batch, session, acknowledgedBelow);
    }
    return Optional.of(outcome);
  }

  /// Returns whether the request's fencing token is no longer valid.
  private boolean isFenced() {
    return key.fencingToken() != 0
        && batch.get(LockFence.key(key.session(), key.fencingToken())).isEmpty();
  }

  private static Outcome lockLost() {
    return Outcome.rejected(
        ErrorCode.LOCK_LOST,
        "the lock was lost because the client was unreachable or an administrator evicted it; close"
            + " the file, then reopen and lock it");
  }

  /// Deletes acknowledged outcomes by key, because a scan would traverse the tombstones of all
  /// earlier ones. Stored outcomes always lie within one window.
  private void deleteAcknowledged(Overlay overlay, Session session, long acknowledgedBelow) {
    long previousBound = session.acknowledgedBelow();
    Session current = overlay.get(Session.key(session.id())).orElse(session);
    overlay.put(current.withAcknowledgedBelow(acknowledgedBelow));
    long end = Math.min(acknowledgedBelow, previousBound + WINDOW);
    for (long number = Math.max(1, previousBound); number < end; number++) {
      overlay.delete(OutcomeRecord.key(session.id(), number));
    }
  }

  private OutcomeRecord toRecord(Outcome outcome, Command command) {
    return switch (outcome) {
      case Outcome.Done(List<Long> ids, List<ChunkId> chunks, List<String> errors) ->
          new OutcomeRecord(key.session(), key.number(), 0, name(command), ids, chunks, errors);
      case Outcome.Rejected(ErrorCode code, String message) ->
          new OutcomeRecord(
              key.session(), key.number(), code.number(), message, List.of(), List.of());
    };
  }

  private static Outcome outcome(OutcomeRecord row) {
    return row.error() == 0
        ? new Outcome.Done(row.ids(), row.chunks(), row.stepErrors())
        : Outcome.rejected(ErrorCode.ofNumber(row.error()), row.message());
  }
}
