package io.skerry.sync.replica;

import java.io.IOException;
import java.nio.file.Path;

/// The key does not belong to the replica. Nothing was modified.
public final class WrongKeyException extends IOException {
  private static final long serialVersionUID = 1L;

  WrongKeyException(Path directory) {
    super(directory + ": wrong key for this offline replica");
  }
}
