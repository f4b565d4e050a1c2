package io.skerry.metadata.command.batch;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.feed.FeedRecorder;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The commands of one log entry, executed one after the other over the applied state. Each sees
/// what those before it have done.
public final class Batch {
  private final Overlay pending;
  private final BatchAdmission gate;
  private final FeedRecorder feed = new FeedRecorder();
  private List<Change> events = List.of();

  public Batch(StateReader applied) {
    this(applied, OpenFileLeases.NONE);
  }

  public Batch(StateReader applied, OpenFileLeases holds) {
    this(applied, holds, Optional.empty(), BatchAdmission.OPEN);
  }

  /// @param map the applied nodes and placement groups, if the caller knows them
  public Batch(
      StateReader applied, OpenFileLeases holds, Optional<ClusterMap> map, BatchAdmission gate) {
    this.pending = new Overlay(applied, holds, map);
    this.gate = gate;
  }

  /// The applied nodes and placement groups, if this batch has read them and leaves them as they
  /// are.
  public Optional<ClusterMap> unchangedMap() {
    return pending.unchangedMap();
  }

  /// Executes one command that nothing stands against.
  public Outcome execute(Submission submission) {
    return tryExecute(submission).orElseThrow();
  }

  /// Executes one command, or answers a repeated request with its first outcome; empty, and nothing
  /// has changed, if the gate does not admit it now. An exception is a bug: it fails this command
  /// only and leaves the batch as it was.
  public Optional<Outcome> tryExecute(Submission submission) {
    Optional<RequestKey> request = submission.request();
    if (request.isPresent()) {
      return new RequestDeduplicator(pending, gate, feed, submission.caller(), request.get())
          .execute(submission.command());
    }
    Overlay own = new Overlay(pending);
    Outcome outcome = NamespaceUsage.apply(submission.command(), own, pending);
    if (outcome instanceof Outcome.Done) {
      DentryChanges entries = DentryChanges.settle(own, pending);
      if (!gate.admits(own)) {
        return Optional.empty();
      }
      feed.add(own, pending, entries, submission.caller().principal());
      pending.merge(own);
    }
    return Optional.of(outcome);
  }

  /// Every change so far, one for each key: those of the commands in key order, then the events of
  /// the change feed.
  public List<Change> changes() {
    events = feed.changes(pending);
    List<Change> changes = pending.changes();
    changes.addAll(events);
    return changes;
  }

  /// What the next batch can be executed over before this one is applied, after its {@link
  /// #changes}; empty if that has to wait.
  ///
  /// @param view the applied state with everything before this batch, and perhaps this one, too
  public Optional<StateReader> over(StateReader view) {
    Optional<Overlay> after = pending.over(view);
    for (Change event : events) {
      after.ifPresent(state -> state.put(((Change.Put) event).row()));
    }
    return after.map(StateReader.class::cast);
  }

  /// The keys of one table's rows that have changed so far.
  public Set<RowKey<?>> changedKeys(Table table) {
    return pending.changed(table).keySet();
  }

  /// Rows changed so far.
  public int rows() {
    return pending.size();
  }

  /// Contents and values of extended attributes among them; other rows are small.
  public long inlineBytes() {
    return pending.inlineBytes();
  }
}
