package io.skerry.metadata.simulation;

import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/// Executes two pipelined batches like the commit loop: the second runs while the first is being
/// replicated, or has just been applied. The leader may crash before either commits.
record SimulatedBatches(Random random, MemoryStore store, OpenFileLeases leases) {
  /// @param commit receives the changes of each committed batch
  /// @return the outcomes of the committed submissions, which are a possibly empty prefix
  List<Outcome> execute(List<Submission> submissions, Consumer<List<Change>> commit) {
    int split = random.nextInt(submissions.size() + 1);
    Batch first = new Batch(store, leases);
    List<Outcome> outcomes = execute(first, submissions.subList(0, split));
    List<Change> changes = first.changes();
    MemoryStore base = random.nextInt(10) == 0 ? with(changes) : store;
    Batch second = new Batch(first.pendingState(base).orElseThrow(), leases);
    List<Outcome> later = execute(second, submissions.subList(split, submissions.size()));
    // Collect these before the first batch commits, because the second reads a view of the earlier
    // state.
    List<Change> next = second.changes();
    if (random.nextInt(6) == 0) {
      return List.of();
    }
    commit.accept(changes);
    if (random.nextInt(6) != 0) {
      commit.accept(next);
      outcomes.addAll(later);
    }
    return outcomes;
  }

  private static List<Outcome> execute(Batch batch, List<Submission> submissions) {
    List<Outcome> outcomes = new ArrayList<>();
    submissions.forEach(submission -> outcomes.add(batch.execute(submission)));
    return outcomes;
  }

  /// Returns a copy of the store with `changes` applied.
  private MemoryStore with(List<Change> changes) {
    MemoryStore after = store.copy();
    after.commit(1, changes);
    return after;
  }
}
