package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The editors of an open file: one writes at any place, the other to the end, where others may
/// write in between. One part of {@link OpenedFile}, which guards it.
final class Writers {
  private final FileLease hold;
  private Optional<FileEditor> editor = Optional.empty();
  private Optional<FileEditor> appender = Optional.empty();

  /// One that has failed and still holds the file, and the right to write it.
  private Optional<FileEditor> spent = Optional.empty();

  Writers(FileLease hold) {
    this.hold = hold;
  }

  /// A step of writing.
  interface Step {
    void run() throws SkerryException;
  }

  boolean isEmpty() {
    return editor.isEmpty() && appender.isEmpty();
  }

  /// Goes on with one that was just opened.
  void use(FileEditor opened) {
    drop();
    editor = Optional.of(opened);
  }

  /// Before a change, when all is committed. Whether set-id bits stay depends on who makes it, so
  /// such a file is not changed as whoever opened it last.
  ///
  /// @param as has it open for writing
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

  /// Cuts the file or extends it by zeros.
  FileStatus truncate(long size) throws SkerryException {
    if (editor.isEmpty()) {
      FileAccess access = hold.writer();
      return access.files().truncate(access.path(), size);
    }
    editor.get().truncate(size);
    return editor.get().status();
  }

  /// That editor is of no more use; the next write opens another.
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
      // It was told when it happened.
    }
  }
}
