package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.deletion.DeleteNamespace;
import io.skerry.metadata.command.rollback.StartTimeline;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.feed.Causes;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.feed.FeedRecorder;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.WriteConflicts;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Executes the commands of one Raft log entry sequentially on top of the applied state. Each
/// command sees the changes of the earlier ones. Not thread-safe.
public final class Batch {
  private final Overlay pending;
  private final BatchAdmission admission;
  private final FeedRecorder feed = new FeedRecorder();
  private List<Change> events = List.of();
  private long nowMillis;

  public Batch(StateReader applied) {
    this(applied, OpenFileLeases.NONE);
  }

  public Batch(StateReader applied, OpenFileLeases leases) {
    this(applied, leases, Optional.empty(), BatchAdmission.ADMIT_ALL);
  }

  /// @param map the applied cluster map, if the caller already has it
  public Batch(
      StateReader applied,
      OpenFileLeases leases,
      Optional<ClusterMap> map,
      BatchAdmission admission) {
    this.pending = new Overlay(applied, leases, map);
    this.admission = admission;
  }

  /// Returns the applied cluster map if it has been loaded and this batch does not change it.
  public Optional<ClusterMap> unchangedMap() {
    return pending.unchangedMap();
  }

  /// Sets the time of the batch and starts a timeline, unless it is the current one. Must precede
  /// the commands.
  public void startTimeline(StartTimeline start) {
    nowMillis = start.nowMillis();
    if (pending.counter(Counter.Kind.TIMELINE, 0) != start.id()) {
      var _ = start.execute(pending);
    }
  }

  /// Like {@link #tryExecute}, for a command that is certain to be admitted.
  public Outcome execute(Submission submission) {
    return tryExecute(submission).orElseThrow();
  }

  /// Executes a command, or returns the original outcome of a retried request. Returns empty and
  /// changes nothing if the command is not admitted. An exception indicates a bug; it fails only
  /// this command and leaves the batch unchanged.
  ///
  /// @throws WriteConflictException if the command must wait for write delegations; not a bug
  public Optional<Outcome> tryExecute(Submission submission) {
    if (!recallsWriteDelegations(submission)) {
      return tryExecute(submission, admission);
    }
    long session = submission.request().map(RequestKey::session).orElse(0L);
    WriteConflicts conflicts = new WriteConflicts(pending, it -> it.session() == session);
    pending.reportReadsTo(conflicts);
    try {
      return tryExecute(
          submission,
          changes -> {
            conflicts.onChanges(changes);
            conflicts.requireNone();
            return admission.admits(changes);
          });
    } finally {
      pending.reportReadsTo(null);
    }
  }

  /// Maintenance and allocations change nothing that the holder of a delegation relies on. Flushes
  /// allocate and reserve chunks, and must not wait for each other.
  private static boolean recallsWriteDelegations(Submission submission) {
    return submission.command() instanceof DeleteNamespace
        || (submission.request().filter(it -> it.namespace() != 0).isPresent()
            && ((ClientCommand) submission.command()).properties().effect() != Effect.ALLOCATION
            && !isFlush(submission.command()));
  }

  private static boolean isFlush(Command command) {
    return command instanceof CommandSequence sequence
        ? sequence.steps().stream().anyMatch(Batch::isFlush)
        : command instanceof DelegatedCommand delegated && delegated.isFlush();
  }

  private Optional<Outcome> tryExecute(Submission submission, BatchAdmission check) {
    Optional<RequestKey> request = submission.request();
    if (request.isPresent()) {
      return new RequestDeduplicator(
              pending, check, feed, submission.caller(), request.get(), nowMillis)
          .execute((ClientCommand) submission.command());
    }
    Overlay overlay = new Overlay(pending);
    Outcome outcome = NamespaceUsage.apply(submission.command(), overlay, pending);
    if (outcome instanceof Outcome.Done) {
      DentryChanges entries =
          CommandCompletion.apply(overlay, pending, submission.caller(), submission.command());
      WithdrawalCompletion.apply(overlay, submission.command(), nowMillis);
      if (!check.admits(overlay)) {
        return Optional.empty();
      }
      feed.add(overlay, pending, entries, Causes.of(overlay, submission.caller(), 0));
      pending.merge(overlay);
    }
    return Optional.of(outcome);
  }

  /// Returns all changes, one per key: those of the commands in key order, then the change feed
  /// rows.
  public List<Change> changes() {
    return changes(0);
  }

  /// Like [#changes()], and assigns the events to a change feed timeline.
  public List<Change> changes(long timeline) {
    events = feed.changes(pending, timeline);
    List<Change> changes = pending.changes();
    changes.addAll(events);
    return changes;
  }

  /// Returns a state on which the next batch can execute before this one is applied, or empty if it
  /// must wait. Call {@link #changes} first.
  ///
  /// @param view the applied state, including all earlier batches and possibly this one
  public Optional<StateReader> pendingState(StateReader view) {
    Optional<Overlay> after = pending.rebase(view);
    for (Change event : events) {
      after.ifPresent(state -> state.put(((Change.Put) event).row()));
    }
    return after.map(StateReader.class::cast);
  }

  public Set<RowKey<?>> changedKeys(Table table) {
    return pending.changed(table).keySet();
  }

  /// Returns the number of changed rows.
  public int rows() {
    return pending.size();
  }

  /// Returns the bytes of inline data and xattr values written. All other rows are small.
  public long inlineBytes() {
    return pending.inlineBytes();
  }
}
