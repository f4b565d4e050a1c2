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

/// Executes commands as the commit loop does: the second batch while the first is on its way, and
/// perhaps applied already. The leader may die before either is committed.
record SimulatedBatches(Random random, MemoryStore store, OpenFileLeases holds) {
  /// @param commit takes the changes of a batch that is committed
  /// @return the outcomes of what was committed: of the first submissions, all or none
  List<Outcome> execute(List<Submission> submissions, Consumer<List<Change>> commit) {
    int cut = random.nextInt(submissions.size() + 1);
    Batch first = new Batch(store, holds);
    List<Outcome> outcomes = execute(first, submissions.subList(0, cut));
    List<Change> changes = first.changes();
    MemoryStore seen = random.nextInt(10) == 0 ? with(changes) : store;
    Batch second = new Batch(first.pendingState(seen).orElseThrow(), holds);
    List<Outcome> later = execute(second, submissions.subList(cut, submissions.size()));
    // Before the first is committed: what the second reads is a view of then.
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

  /// The state once these changes are applied, too.
  private MemoryStore with(List<Change> changes) {
    MemoryStore after = store.copy();
    after.commit(1, changes);
    return after;
  }
}
