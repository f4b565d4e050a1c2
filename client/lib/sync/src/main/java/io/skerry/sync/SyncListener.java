package io.skerry.sync;

/// Observes a pass. Calls come from any thread, one at a time, and must return quickly.
public interface SyncListener {
  /// Ignores everything.
  SyncListener NONE = new SyncListener() {};

  /// The kinds of changes.
  enum Action {
    CREATE,
    UPDATE,
    ATTRIBUTES,
    MOVE,
    DELETE,
    MERGE
  }

  /// A change that was made or, in a dry run, would be made.
  ///
  /// @param target the modified side
  /// @param from the previous path of a moved entry; otherwise empty
  record Change(Side target, Action action, EntryType type, String path, String from) {}

  /// Reports a change.
  default void changed(Change change) {}

  /// Reports a conflict that this pass found.
  default void conflict(Conflict conflict) {}

  /// Reports progress in entries and in bytes of file size. The totals can grow.
  default void progress(long entries, long totalEntries, long bytes, long totalBytes) {}

  /// Reports a file that a mirror round left out, because no retry could copy it.
  default void omitted(String path, String reason) {}

  /// Reports something that the user should know but that does not fail the pass.
  default void notice(String message) {}
}
