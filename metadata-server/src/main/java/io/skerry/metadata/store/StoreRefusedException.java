package io.skerry.metadata.store;

import org.jspecify.annotations.Nullable;

/// Thrown when a store is unreadable or belongs to another cluster, group or incarnation. The store
/// is left unmodified. The message is one line that names the directory and the remedy.
public final class StoreRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The remedy for a replica that its peers can replace.
  public static final String RESYNC =
      "move this group's whole directory aside and restart the server to fetch the state from its"
          + " peers";

  private final String problem;

  public StoreRefusedException(String problem) {
    this(problem, "", null);
  }

  public StoreRefusedException(String problem, Throwable cause) {
    this(problem, "", cause);
  }

  public StoreRefusedException(String problem, String remedy) {
    this(problem, remedy, null);
  }

  /// @param remedy advice for a server whose peers are intact; empty if there is none
  public StoreRefusedException(String problem, String remedy, @Nullable Throwable cause) {
    super(remedy.isEmpty() ? problem : problem + "; " + remedy, cause);
    this.problem = problem;
  }

  /// Returns the message without the remedy.
  public String problem() {
    return problem;
  }
}
