package io.skerry.transfer.undo;

import io.skerry.client.spi.ChangeLog;
import io.skerry.client.spi.ChangeLog.Change;
import java.util.List;
import java.util.Optional;

/// A planned step.
///
/// @param change the change to reverse
/// @param last the newest change that the step covers, which determines its order and its path
/// @param history all changes of the inode that the plan reverses, newest first
record Reversal(Change change, Change last, ChangeLog.Step step, List<Change> history) {
  long inode() {
    return change.subject().inode();
  }

  UndoStep describe() {
    String path = last.entry().path();
    return switch (change.kind()) {
      case CREATED, LINKED -> new UndoStep(UndoStep.Action.DELETE, path, Optional.empty());
      case REMOVED -> new UndoStep(UndoStep.Action.RESTORE, path, Optional.empty());
      case MOVED, EXCHANGED -> new UndoStep(UndoStep.Action.RENAME, path, change.entry().from());
      case CONTENT, ATTRIBUTES -> new UndoStep(UndoStep.Action.REVERT, path, Optional.empty());
    };
  }

  /// Returns the inode's oldest change that the plan reverses.
  Change first() {
    return history.get(history.size() - 1);
  }

  /// Returns the inode's state before the first change of its content, or before its removal.
  ChangeLog.Prior original() {
    return history.stream()
        .filter(it -> it.prior().version() != 0)
        .reduce((newer, older) -> older)
        .orElse(change)
        .prior();
  }
}
