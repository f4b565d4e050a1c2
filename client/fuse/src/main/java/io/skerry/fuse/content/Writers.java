package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.SkerryException;
import java.util.List;
import java.util.Optional;

/// The editors of an open file: one writes at any place, the other to the end, where others may
/// write in between. One part of {@link OpenedFile}, which guards it.
final class Writers {
  private final FileHold hold;
  private Optional<FileEditor> editor = Optional.empty();
  private Optional<FileEditor> appender = Optional.empty();

  Writers(FileHold hold) {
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

  /// Cuts the file or extends it by zeros.
  FileStatus truncate(long size) throws SkerryException {
    if (editor.isEmpty()) {
      FileAccess access = hold.writer();
      return access.files().truncate(access.path(), size);
    }
    editor.get().truncate(size);
    return editor.get().status();
  }

  void drop() {
    for (FileEditor dropped :
        List.of(editor, appender).stream().flatMap(Optional::stream).toList()) {
      try {
        dropped.close();
      } catch (SkerryException e) {
        // It was told when it happened.
      }
    }
    editor = Optional.empty();
    appender = Optional.empty();
  }
}
