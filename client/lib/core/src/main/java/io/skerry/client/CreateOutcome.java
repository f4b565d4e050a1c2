package io.skerry.client;

import io.skerry.client.error.SkerryException;

/// The result for one entry of [FileSystem#createAll].
public sealed interface CreateOutcome {
  /// The entry and all its data are durable and visible.
  record Created(FileStatus status) implements CreateOutcome {}

  /// The entry was not created. With OUTCOME_UNKNOWN it may exist, and is then complete.
  record Failed(SkerryException failure) implements CreateOutcome {}
}
