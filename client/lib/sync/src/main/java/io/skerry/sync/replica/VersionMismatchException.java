package io.skerry.sync.replica;

import java.io.IOException;

/// A conditional write found another version than the expected one. Nothing was modified.
public final class VersionMismatchException extends IOException {
  private static final long serialVersionUID = 1L;

  VersionMismatchException(String path) {
    super(path + ": changed since it was read; read it again and repeat the update");
  }
}
