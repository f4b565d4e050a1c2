package io.skerry.sync;

import java.io.IOException;
import java.nio.file.Path;

/// Another endpoint, usually in another process, is synchronizing the folder.
public final class FolderBusyException extends IOException {
  private static final long serialVersionUID = 1L;

  public FolderBusyException(Path root) {
    super(root + ": another process is already synchronizing this folder");
  }
}
