package io.skerry.sync.replica;

import io.skerry.sync.Problem;
import java.io.IOException;
import java.util.List;

/// Some paths could not be synchronized; all others were. Local changes to these paths remain
/// readable and are retried in the background.
public final class NotSyncedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient List<Problem> problems;

  NotSyncedException(List<Problem> problems) {
    super(
        problems.get(0).path()
            + " is not synchronized: "
            + problems.get(0).message()
            + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : ""));
    this.problems = List.copyOf(problems);
  }

  /// Returns each affected path with the reason. Never empty.
  public List<Problem> problems() {
    return problems;
  }
}
