package io.skerry.sync.internal.engine.pair;

import io.skerry.sync.Problem;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The changes that awaited the user's decision when a pass began. A decision covers only those
/// that an earlier pass has reported.
public final class Holds {
  private final Map<String, Problem> held = new HashMap<>();

  public Holds(PairContext pair) throws IOException {
    pair.state().problems().values().stream()
        .filter(problem -> problem.kind().awaitsConfirmation())
        .forEach(problem -> held.put(problem.path(), problem));
  }

  public Map<String, Problem> byPath() {
    return held;
  }

  public boolean wasReported(Problem problem) {
    return problem.equals(held.get(problem.path()));
  }

  /// Queues new holds behind those that were reported before. The user may not see the result of an
  /// unattended pass, so it must not add to what a confirmation approves.
  public List<Problem> queueNew(List<Problem> problems) {
    if (problems.stream().noneMatch(it -> it.kind() != Problem.Kind.QUEUED && wasReported(it))) {
      return problems;
    }
    return problems.stream()
        .map(it ->
            it.kind().awaitsConfirmation() && !wasReported(it)
                ? new Problem(it.path(), Problem.Kind.QUEUED, it.message(), it.bytes())
                : it)
        .toList();
  }
}
