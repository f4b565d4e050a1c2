package io.skerry.sync.internal.endpoint;

import java.io.IOException;

/// An entry has changed since it was observed. Nothing was modified; the engine scans it again.
public final class StaleEntryException extends IOException {
  private static final long serialVersionUID = 1L;

  public StaleEntryException(String path) {
    super(path + ": changed during synchronization");
  }
}
