package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The editors of an open file: one for positional writes and one for appends, which may interleave
/// with other clients' appends. Guarded by the owning {@link OpenedFile}.
final class Writers {
  private final FileLease hold;
  private Optional<FileEditor> editor = Optional.empty();
  private Optional<FileEditor> appender = Optional.empty();

  /// A failed editor, left open to preserve the open-file lease and write access.
  private Optional<FileEditor> spent = Optional.empty();

  Writers(FileLease hold) {
    this.hold = hold;
  }

  /// A write operation that may fail.
  interface Step {
    void run() throws SkerryException;
  }

  boolean isEmpty() {
    return editor.isEmpty() && appender.isEmpty();
  }

  /// Replaces all editors with a newly opened one.
  void use(FileEditor opened) {
    drop();
    editor = Optional.of(opened);
  }

  /// Reopens a setuid or setgid file as the given user, because whether a write clears those bits
  /// depends on the writer. Call before a modification, with no uncommitted writes.
  ///
  /// @param userFiles view of a user that has the file open for writing
  void become(FileSystem as) throws SkerryException {
    if (hold.setsIds() && hold.writer().files() != as) {
      CreateOptions options = CreateOptions.defaults().updating().withoutCreating();
      FileEditor his = as.edit(hold.wayToWrite(as), options);
      use(his);
      hold.uses(as, his);
    }
  }

  FileEditor get(boolean appending) throws SkerryException {
    if (appending) {
      if (appender.isEmpty()) {
        appender = Optional.of(hold.editAgain(CreateOptions.defaults().appending()));
      }
      return appender.get();
    }
    if (editor.isEmpty()) {
      editor = Optional.of(hold.editAgain(CreateOptions.defaults().updating()));
    }
    return editor.get();
  }

  void write(boolean appending, List<DirtyBuffer.Stretch> stretches) throws SkerryException {
    for (DirtyBuffer.Stretch stretch : stretches) {
      get(appending).write(stretch.position(), stretch.content(), 0, stretch.length());
    }
  }

  /// Truncates or zero-extends the file.
  FileStatus truncate(long size) throws SkerryException {
    if (editor.isEmpty()) {
      FileAccess access = hold.writer();
      return access.files().truncate(access.path(), size);
    }
    editor.get().truncate(size);
    return editor.get().status();
  }

  /// Retires a failed editor. The next write opens a new one.
  void failed(boolean appending) {
    Optional<FileEditor> failed = appending ? appender : editor;
    if (failed.isPresent()) {
      spent.ifPresent(Writers::close);
      spent = failed;
    }
    if (appending) {
      appender = Optional.empty();
    } else {
      editor = Optional.empty();
    }
  }

  void drop() {
    Stream.of(editor, appender, spent).flatMap(Optional::stream).forEach(Writers::close);
    editor = Optional.empty();
    appender = Optional.empty();
    spent = Optional.empty();
  }

  private static void close(FileEditor dropped) {
    try {
      dropped.close();
    } catch (SkerryException e) {
      // The error was reported when it first occurred.
    }
  }
}
