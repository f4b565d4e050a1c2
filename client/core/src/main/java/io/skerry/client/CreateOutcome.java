package io.skerry.client;

import io.skerry.client.error.SkerryException;

/// What has become of one file of {@link FileSystem#createAll}.
public sealed interface CreateOutcome {
  /// It is durable and visible, with all its content.
  record Created(FileStatus status) implements CreateOutcome {}

  /// It was not made. With OUTCOME_UNKNOWN it may have been, and then with all its content.
  record Failed(SkerryException failure) implements CreateOutcome {}
}
