package io.skerry.metadata.raft;

import io.skerry.metadata.state.View;

/// Receives the result of a command exactly once. Called on a shared thread; must not block.
public interface CommandCallback {
  /// Called when the command has been committed and applied locally.
  ///
  /// @param view the state at or after the command's index; valid only during this call
  void onCommitted(Committed committed, View view);

  /// Called on the same thread after the results of all commands in the batch have been delivered.
  default void onBatchDelivered() {}

  /// Called when the command was rejected or its outcome is unknown.
  void onRefused(RefusedException refusal);
}
