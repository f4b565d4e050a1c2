package io.skerry.sync.internal.endpoint;

/// An entry has changed since it was observed. Nothing was modified; the engine scans it again.
public final class StaleEntryException extends EntryException {
  private static final long serialVersionUID = 1L;

  public StaleEntryException(String path) {
    super(path, "changed during synchronization");
  }
}
