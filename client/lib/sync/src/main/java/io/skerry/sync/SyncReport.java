package io.skerry.sync;

import java.util.List;

/// The result of a pass.
///
/// @param uploaded changes made to the remote side
/// @param downloaded changes made to the local side
/// @param conflicts number of conflicts that this pass found and did not merge
/// @param merged number of files merged
/// @param ignored number of local entries that this pass skipped because of a shared ignore file
/// @param problems every path on which the sides still differ, including those of earlier passes
public record SyncReport(
    Totals uploaded,
    Totals downloaded,
    long conflicts,
    long merged,
    long ignored,
    List<Problem> problems) {
  /// The changes to one side.
  ///
  /// @param files files and links written
  /// @param bytes file content transferred; in a dry run, an upper bound
  /// @param directories directories created
  /// @param moved entries renamed
  /// @param deleted entries removed
  /// @param attributes entries of which only the attributes changed
  public record Totals(
      long files, long bytes, long directories, long moved, long deleted, long attributes) {
    /// Returns the number of changes of all kinds.
    public long changes() {
      return files + directories + moved + deleted + attributes;
    }
  }

  /// Returns whether both sides agree durably, apart from changes that the direction excludes.
  public boolean isComplete() {
    return problems.stream().allMatch(problem -> problem.kind() == Problem.Kind.OTHER_DIRECTION);
  }

  /// Returns a copy with other problems.
  public SyncReport withProblems(List<Problem> value) {
    return new SyncReport(uploaded, downloaded, conflicts, merged, ignored, value);
  }
}
