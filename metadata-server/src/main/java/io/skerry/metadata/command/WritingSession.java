package io.skerry.metadata.command;

import io.skerry.metadata.rules.path.FileTarget;

/// The session that has a file open while a [ClientCommand] changes its data. Consecutive changes
/// by one session form one save, and therefore one file version.
///
/// @param id the session's ID; 0 if none
/// @param startsSave whether the command starts a new save even if this session made the last
///   change
public record WritingSession(long id, boolean startsSave) {
  /// The command changes no file data, or is a complete save by itself.
  public static final WritingSession NONE = new WritingSession(0, /* startsSave= */ true);

  /// Returns a session that may continue its current save.
  public static WritingSession of(long id) {
    return id == 0 ? NONE : new WritingSession(id, /* startsSave= */ false);
  }

  /// Returns the session if the target is a handle that is open for writing, otherwise [#NONE].
  public static WritingSession ifOpen(FileTarget target, long id) {
    return target.openProof().isForWrite() ? of(id) : NONE;
  }
}
