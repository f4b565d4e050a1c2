package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.model.LockFence;
import io.skerry.metadata.model.OutcomeRecord;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.feed.FeedRecorder;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Executes a numbered request exactly once (P8). The outcome, including a rejection, is stored as
/// a row and returned to retries.
record RequestDeduplicator(
    Overlay batch, BatchAdmission gate, FeedRecorder feed, Caller caller, RequestKey key) {
  /// Maximum distance between a session's oldest unacknowledged request and its newest. This bounds
  /// the number of stored outcomes.
  static final int WINDOW = 1_024;

  /// Returns the outcome, or empty if the command is not admitted yet.
  Optional<Outcome> execute(Command command) {
    Optional<Session> session = batch.get(Session.key(key.session())).filter(caller::owns);
    if (session.isEmpty()) {
      return key.holding() != 0
          ? Optional.of(lockLost())
          : rejected(ErrorCode.SESSION_LOST, ErrorCode.SESSION_LOST.text());
    }
    Optional<OutcomeRecord> first = batch.get(OutcomeRecord.key(key.session(), key.number()));
    if (first.isPresent()) {
      return repeated(first.get(), command);
    }
    long known = session.get().answeredBelow();
    if (key.number() < known || key.number() < 1) {
      return rejected(ErrorCode.DUPLICATE, ErrorCode.DUPLICATE.text());
    }
    long answeredBelow = Math.max(known, Math.min(key.answeredBelow(), key.number()));
    if (key.number() - answeredBelow >= WINDOW) {
      return rejected(ErrorCode.BUSY, WINDOW + " requests of this session are already outstanding");
    }
    return execute(command, session.get(), answeredBelow);
  }

  /// Returns the stored outcome. A retry must have the same command type and namespace, because the
  /// response, including keys, is built from the IDs in the outcome (P5).
  private Optional<Outcome> repeated(OutcomeRecord first, Command command) {
    boolean same =
        first.error() != 0 || first.message().isEmpty() || first.message().equals(name(command));
    return same
        ? Optional.of(outcome(first))
        : rejected(
            ErrorCode.INVALID_ARGUMENT, "Request number " + key.number() + " was already used for a different operation");
  }

  private static String name(Command command) {
    String kind = command.getClass().getSimpleName();
    return switch (command) {
      case NamespaceCommand it -> kind + ' ' + it.namespace();
      case AllocateChunks it -> kind + ' ' + it.namespace();
      default -> kind;
    };
  }

  private static Optional<Outcome> rejected(ErrorCode code, String message) {
    return Optional.of(Outcome.rejected(code, message));
  }

  private Optional<Outcome> execute(Command command, Session session, long answeredBelow) {
    Overlay own = new Overlay(batch);
    Outcome outcome = fenced() ? lockLost() : NamespaceUsage.apply(command, own, batch);
    if (outcome instanceof Outcome.Rejected(ErrorCode code, String message)
        && code == ErrorCode.RETRY) {
      return Optional.of(outcome); // not stored, so the retry executes the command again
    }
    if (outcome instanceof Outcome.Rejected rejected) {
      Overlay refused = own;
      own = new Overlay(batch);
      if (rejected.code() == ErrorCode.QUOTA_EXCEEDED) {
        NamespaceUsage.wantRoom(refused, own);
      }
    }
    DentryChanges entries = DentryChanges.settle(own, batch);
    own.put(stored(outcome, command));
    if (answeredBelow > session.answeredBelow()) {
      drop(own, session, answeredBelow);
    }
    if (!gate.admits(own)) {
      return Optional.empty();
    }
    feed.add(own, batch, entries, caller.principal());
    batch.merge(own);
    return Optional.of(outcome);
  }

  /// Returns whether the request's fencing token is no longer valid.
  private boolean fenced() {
    return key.holding() != 0 && batch.get(LockFence.key(key.session(), key.holding())).isEmpty();
  }

  private static Outcome lockLost() {
    return Outcome.rejected(
        ErrorCode.LOCK_LOST,
        "the lock expired while the client was unreachable; close the file, then reopen and lock it");
  }

  /// Deletes acknowledged outcomes by key, because a scan would traverse the tombstones of all
  /// earlier ones. Stored outcomes always lie within one window.
  private void drop(Overlay own, Session session, long answeredBelow) {
    long known = session.answeredBelow();
    Session now = own.get(Session.key(session.id())).orElse(session);
    own.put(now.withAnsweredBelow(answeredBelow));
    long end = Math.min(answeredBelow, known + WINDOW);
    for (long number = Math.max(1, known); number < end; number++) {
      own.delete(OutcomeRecord.key(session.id(), number));
    }
  }

  private OutcomeRecord stored(Outcome outcome, Command command) {
    return switch (outcome) {
      case Outcome.Done(List<Long> ids, List<ChunkId> chunks) ->
          new OutcomeRecord(key.session(), key.number(), 0, name(command), ids, chunks);
      case Outcome.Rejected(ErrorCode code, String message) ->
          new OutcomeRecord(
              key.session(), key.number(), code.number(), message, List.of(), List.of());
    };
  }

  private static Outcome outcome(OutcomeRecord row) {
    return row.error() == 0
        ? new Outcome.Done(row.ids(), row.chunks())
        : Outcome.rejected(ErrorCode.ofNumber(row.error()), row.message());
  }
}
