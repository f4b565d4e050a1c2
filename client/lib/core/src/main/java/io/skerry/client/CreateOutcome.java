package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.util.List;

/// The result for one entry of [FileSystem#createAll].
public sealed interface CreateOutcome {
  /// The entry and all its data are durable and visible.
  ///
  /// @param runs the data that was written, as [FileReader#runs] describes it; empty if none
  record Created(FileStatus status, List<DataRun> runs) implements CreateOutcome {

    /// Creates the outcome of an entry without data.
    public Created(FileStatus status) {
      this(status, List.of());
    }
  }

  /// The entry was not created. With OUTCOME_UNKNOWN it may exist, and is then complete.
  record Failed(SkerryException failure) implements CreateOutcome {}
}
