package io.skerry.transfer.undo;

import io.skerry.proto.types.Labeled;
import java.util.Optional;

/// What an [Undo] does to one entry.
///
/// @param path the entry's path at the time of the change that is reversed
/// @param to for [Action#RENAME], the path to which it returns
public record UndoStep(Action action, String path, Optional<String> to) {
  /// The reverse of a change.
  public enum Action implements Labeled {
    /// Gives a file its earlier content.
    REVERT,
    /// Gives an entry its earlier name.
    RENAME,
    /// Brings a deleted entry back.
    RESTORE,
    /// Moves a created entry to the trash.
    DELETE;

    @Override
    public String toString() {
      return label();
    }
  }
}
