package io.skerry.metadata.command.staging;

import io.skerry.metadata.command.ClientCommand;

/// A user operation on a staged file.
public interface StagingCommand extends ClientCommand {
  /// Returns the ID of the namespace that the command operates on.
  int namespace();
}
