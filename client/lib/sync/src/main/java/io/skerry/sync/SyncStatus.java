package io.skerry.sync;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The condition of a continuously synchronized pair.
///
/// @param lastSuccess the start of the last pass after which both sides agreed
/// @param pendingFiles entries known to need synchronization; only local changes while offline
/// @param pendingBytes the total size of those entries
/// @param errors paths that failed; at least 1 in state FAILED
/// @param conflicts unresolved conflicts
/// @param message the reason for OFFLINE, ATTENTION or FAILED; otherwise empty
public record SyncStatus(
    State state,
    Optional<Instant> lastSuccess,
    long pendingFiles,
    long pendingBytes,
    long errors,
    long conflicts,
    String message) {
  /// The status before the first pass.
  public static final SyncStatus INITIAL =
      new SyncStatus(State.STARTING, Optional.empty(), 0, 0, 0, 0, "");

  /// What the pair is doing.
  public enum State {
    STARTING,
    SYNCING,
    /// Both sides agree, possibly on conflict copies.
    IDLE,
    /// An endpoint cannot be reached.
    OFFLINE,
    /// Some paths failed or await a decision; the others are synchronized.
    ATTENTION,
    /// No pass can run, for example because a disk is missing.
    FAILED
  }

  /// Returns a copy with another state and message.
  public SyncStatus withState(State value, String reason) {
    long count = value == State.FAILED ? Math.max(1, errors) : errors;
    return new SyncStatus(value, lastSuccess, pendingFiles, pendingBytes, count, conflicts, reason);
  }

  SyncStatus withPending(long files, long bytes) {
    return new SyncStatus(state, lastSuccess, files, bytes, errors, conflicts, message);
  }

  SyncStatus withConflicts(long count) {
    return new SyncStatus(state, lastSuccess, pendingFiles, pendingBytes, errors, count, message);
  }

  SyncStatus after(SyncReport report, Instant started) {
    if (report.isComplete()) {
      return new SyncStatus(State.IDLE, Optional.of(started), 0, 0, 0, conflicts, "");
    }
    List<Problem> pending =
        report.problems().stream().filter(p -> p.kind() != Problem.Kind.OTHER_DIRECTION).toList();
    Optional<Problem> reason =
        first(pending, Problem.Kind.DELETION)
            .or(() -> first(pending, Problem.Kind.EXPOSED))
            .or(() -> first(pending, Problem.Kind.ERROR))
            .or(() -> first(pending, Problem.Kind.CONFLICT));
    return new SyncStatus(
        reason.isPresent() ? State.ATTENTION : State.SYNCING,
        lastSuccess,
        pending.size(),
        pending.stream().mapToLong(Problem::bytes).sum(),
        pending.stream().filter(p -> p.kind() == Problem.Kind.ERROR).count(),
        conflicts,
        reason.map(p -> (p.path().isEmpty() ? "" : p.path() + ": ") + p.message()).orElse(""));
  }

  private static Optional<Problem> first(List<Problem> problems, Problem.Kind kind) {
    return problems.stream().filter(problem -> problem.kind() == kind).findFirst();
  }
}
