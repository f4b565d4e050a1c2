package io.skerry.metadata.command.quota;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/// Charges allocated chunks to the quotas, all or none, before they are uploaded. If a quota is
/// full, unreachable clients lose the uncommitted chunks that count toward it. Ignores chunks that
/// are already reserved or are not allocated to the session. Outcome: nothing.
///
/// @param isUnreachable whether a session's client has stopped renewing it
public record ReserveChunks(
    long nowMillis,
    Caller caller,
    long session,
    int namespace,
    List<Upload> uploads,
    LongPredicate isUnreachable)
    implements ClientCommand {
  private static final int MAX_SCANNED = 2_000;

  /// A complete chunk.
  ///
  /// @param bytes its plaintext length; positive
  /// @param file the file that it is for, which need not exist; empty if unknown
  /// @param end the file offset at which its data ends; 0 if it is appended
  public record Upload(ChunkId chunk, int bytes, Optional<FileTarget> file, long end) {}

  public ReserveChunks {
    uploads = List.copyOf(uploads);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ALLOCATION, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
    Overlay changes = new Overlay(state);
    ReservationAttempt attempt = reserve(changes, ReservedBytes.ALL_SESSIONS);
    List<ReservationAttempt.Quota> exceeded = attempt.exceeded(caller, nowNanos);
    if (!exceeded.isEmpty()) {
      changes = new Overlay(state);
      if (!releaseAbandoned(changes, exceeded)
          || !reserve(changes, ReservedBytes.ALL_SESSIONS).exceeded(caller, nowNanos).isEmpty()) {
        // Other clients may yet commit an overwrite, give up or turn out to be unreachable.
        boolean fitsAlone =
            reserve(new Overlay(state), session).exceeded(caller, nowNanos).isEmpty();
        throw new RejectedException(
            fitsAlone ? ErrorCode.QUOTA_RESERVED : ErrorCode.QUOTA_EXCEEDED,
            attempt.describe(exceeded.getFirst())
                + (fitsAlone || TrashEviction.isTrashEmpty(state, namespace)
                    ? ""
                    : "; " + ProtectedHistory.ADVICE));
      }
    }
    state.merge(changes);
    return Outcome.done();
  }

  private ReservationAttempt reserve(Overlay state, long visibleSession) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    var attempt = new ReservationAttempt(state, row, caller.uid(), visibleSession);
    var targets = new UploadTargets(state, caller, session);
    for (Upload upload : uploads) {
      state
          .get(Allocation.key(session, upload.chunk()))
          .filter(it -> it.isChunk() && it.namespace() == namespace)
          .filter(it -> it.reservation().bytes() == 0)
          .ifPresent(it -> attempt.add(it, upload, upload.file().flatMap(targets::find)));
    }
    return attempt;
  }

  /// Returns whether anything was released.
  private boolean releaseAbandoned(Overlay state, List<ReservationAttempt.Quota> quotas) {
    int remaining = MAX_SCANNED;
    for (ReservationAttempt.Quota quota : quotas) {
      for (ReservedBytes held :
          state.scan(ReservedBytes.bySession(namespace, quota.scope()), MAX_SCANNED)) {
        if (remaining > 0 && held.session() != session && isUnreachable.test(held.session())) {
          List<Allocation> all = state.scan(Allocation.of(held.session()), remaining);
          remaining -= all.size();
          all.stream()
              .filter(it -> it.namespace() == namespace)
              .filter(it -> it.reservation().scopes().contains(quota.scope()))
              .forEach(it -> ReleaseAllocations.release(state, it, nowMillis));
        }
      }
    }
    return state.size() > 0;
  }
}
