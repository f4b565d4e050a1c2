package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The editors of an open file: one for positional writes and one for appends, which may interleave
/// with other clients' appends. Guarded by the owning {@link OpenedFile}.
final class Writers {
  private static final Set<ErrorCode> OUTAGES =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_ENOUGH_REPLICAS);

  private final FileLease lease;
  private Optional<FileEditor> editor = Optional.empty();
  private Optional<FileEditor> appender = Optional.empty();

  /// A failed editor, left open to preserve the open-file lease and write access.
  private Optional<FileEditor> retired = Optional.empty();

  Writers(FileLease lease) {
    this.lease = lease;
  }

  /// A write operation that may fail.
  interface Step {
    void run() throws SkerryException;
  }

  boolean isEmpty() {
    return editor.isEmpty() && appender.isEmpty();
  }

  /// Replaces all editors with a newly opened one.
  void replaceWith(FileEditor opened) {
    closeAll();
    editor = Optional.of(opened);
  }

  /// Reopens a setuid or setgid file as the given user, because whether a write clears those bits
  /// depends on the writer. Call before a modification, with no uncommitted writes.
  ///
  /// @param userFiles view of a user that has the file open for writing
  void switchUserIfSetId(FileSystem userFiles) throws SkerryException {
    if (lease.hasSetIdBits() && !lease.writer().files().equals(userFiles)) {
      CreateOptions options = CreateOptions.defaults().updating().withoutCreating();
      FileEditor userEditor = userFiles.edit(lease.writableInodePath(userFiles), options);
      replaceWith(userEditor);
      lease.registerEditor(userFiles, userEditor);
    }
  }

  FileEditor get(boolean appending) throws SkerryException {
    if (appending) {
      if (appender.isEmpty()) {
        appender = Optional.of(lease.reopenEditor(CreateOptions.defaults().appending()));
      }
      return appender.get();
    }
    if (editor.isEmpty()) {
      editor = Optional.of(lease.reopenEditor(CreateOptions.defaults().updating()));
    }
    return editor.get();
  }

  /// Writes and removes ranges. After a failure, those that were not accepted remain.
  void write(boolean appending, Deque<DirtyBuffer.DirtyRange> ranges) throws SkerryException {
    while (!ranges.isEmpty()) {
      DirtyBuffer.DirtyRange range = ranges.element();
      get(appending).write(range.position(), range.content(), 0, range.length());
      ranges.remove();
    }
  }

  /// Returns whether an error was an outage in which the editors have kept their data.
  boolean survived(SkerryException failure) {
    return OUTAGES.contains(failure.errorCode())
        && Stream.of(editor, appender).flatMap(Optional::stream).noneMatch(FileEditor::hasFailed);
  }

  /// Closes the editors without committing.
  void abortAll() {
    Stream.of(editor, appender).flatMap(Optional::stream).forEach(FileEditor::abort);
    closeAll();
  }

  /// Truncates or zero-extends the file.
  FileStatus truncate(long size) throws SkerryException {
    if (editor.isEmpty()) {
      FileAccess access = lease.writer();
      return access.files().truncate(access.path(), size);
    }
    editor.get().truncate(size);
    return editor.get().status();
  }

  /// Retires a failed editor. The next write opens a new one.
  void retire(boolean appending) {
    Optional<FileEditor> failed = appending ? appender : editor;
    if (failed.isPresent()) {
      retired.ifPresent(Writers::close);
      retired = failed;
    }
    if (appending) {
      appender = Optional.empty();
    } else {
      editor = Optional.empty();
    }
  }

  void closeAll() {
    Stream.of(editor, appender, retired).flatMap(Optional::stream).forEach(Writers::close);
    editor = Optional.empty();
    appender = Optional.empty();
    retired = Optional.empty();
  }

  private static void close(FileEditor dropped) {
    try {
      dropped.close();
    } catch (SkerryException e) {
      // The error was reported when it first occurred.
    }
  }
}
