package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.fs.UndoChange;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.feed.Causes;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.rules.feed.FeedRecorder;
import io.skerry.metadata.rules.object.BucketNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Executes a [CommandSequence] tentatively. The batch is unchanged until [#merge].
final class SequenceExecution {
  /// No further step starts after this much work, counted in row lookups.
  private static final long MAX_WORK = 65_536;

  private static final long WORK_PER_WRITE = 12;

  /// The change feed resolves the path of each link of a changed file.
  private static final long WORK_PER_LINK = 64;

  private static final long MAX_INLINE_BYTES = 1 << 20;

  private final Overlay batch;
  private final Caller caller;
  private final Overlay changes;
  private final List<Step> steps = new ArrayList<>();
  private long work;

  private record Step(Overlay changes, DentryChanges entries, long undoes) {}

  SequenceExecution(Overlay batch, Caller caller) {
    this.caller = caller;
    this.batch = batch;
    this.changes = new Overlay(batch);
  }

  /// Returns the outcome of the sequence, which is a rejection only if the first step returns
  /// RETRY. A later step that does so ends the sequence, and the client repeats it.
  Outcome run(CommandSequence sequence) {
    List<Long> ids = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    for (ClientCommand command : sequence.steps()) {
      Outcome outcome = runStep(command);
      if (outcome instanceof Outcome.Rejected(ErrorCode code, String message)) {
        if (code == ErrorCode.RETRY) {
          return ids.isEmpty() ? outcome : new Outcome.Done(ids, List.of(), errors);
        }
        ids.add((long) -code.number());
        errors.add(message);
        if (code == ErrorCode.NOT_INLINE
            || (command instanceof DelegatedCommand && code.needsNewUpload())) {
          break; // the client repeats this step, and later steps may depend on it
        }
      } else {
        ids.add(((Outcome.Done) outcome).ids().getFirst());
      }
      if (work >= MAX_WORK || changes.inlineBytes() >= MAX_INLINE_BYTES) {
        break;
      }
    }
    return new Outcome.Done(ids, List.of(), errors);
  }

  private Outcome runStep(ClientCommand command) {
    Overlay overlay = new Overlay(changes);
    Outcome outcome = NamespaceUsage.apply(command, overlay, changes);
    work += overlay.lookups() + WORK_PER_WRITE * overlay.size();
    if (outcome instanceof Outcome.Rejected) {
      Overlay discarded = overlay;
      overlay = new Overlay(changes);
      outcome = NamespaceUsage.reclaimAndRetry(command, outcome, discarded, overlay, caller);
      work += overlay.lookups() + WORK_PER_WRITE * overlay.size();
    }
    Optional<Outcome> refusal = BucketNames.refusal(overlay, changes, caller);
    if (refusal.isPresent()) {
      overlay = new Overlay(changes);
      outcome = refusal.get();
    }
    DentryChanges entries = CommandCompletion.apply(overlay, changes, caller, command);
    refusal =
        outcome instanceof Outcome.Done
            ? VersionQuotas.enforce(overlay, caller, command)
            : Optional.empty();
    if (refusal.isPresent()) {
      return refusal.get();
    }
    work += 2 * WORK_PER_WRITE * overlay.changed(Table.HISTORY).size();
    if (entries.added().isEmpty()) {
      for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
        if (row.orElse(null) instanceof Inode inode && !inode.isDirectory()) {
          work += WORK_PER_LINK * inode.links();
        }
      }
    }
    steps.add(new Step(overlay, entries, command instanceof UndoChange it ? it.sequence() : 0));
    changes.merge(overlay);
    return outcome;
  }

  /// Returns the combined changes of all executed steps.
  Overlay changes() {
    return changes;
  }

  /// Merges the steps one by one, so that each event describes the state right after its step.
  void merge(FeedRecorder feed) {
    for (Step step : steps) {
      Overlay overlay = step.changes().rebase(batch).orElseThrow();
      feed.add(overlay, batch, step.entries(), Causes.of(overlay, caller, step.undoes()));
      batch.merge(overlay);
    }
  }
}
