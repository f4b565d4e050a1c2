package io.skerry.cli.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/// The type and permission bits of local files.
public final class UnixMode {
  private UnixMode() {}

  /// Returns `st_mode` after following symbolic links, or empty on Windows.
  public static OptionalInt of(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? OptionalInt.of((Integer) Files.getAttribute(path, "unix:mode"))
        : OptionalInt.empty();
  }
}
