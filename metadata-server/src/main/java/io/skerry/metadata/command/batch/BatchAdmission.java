package io.skerry.metadata.command.batch;

import io.skerry.metadata.state.Overlay;

/// Decides whether a command's changes may be added to the batch now. If not, they are discarded
/// and the command is executed again later.
@FunctionalInterface
public interface BatchAdmission {
  BatchAdmission ADMIT_ALL = changes -> true;

  /// @param changes the command's tentative changes
  boolean admits(Overlay changes);
}
