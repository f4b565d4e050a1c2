package io.skerry.disk;

import java.io.IOException;

/// Files and directories to be made durable. Thread-safe.
public interface FlushSet extends AutoCloseable {
  /// Adds a file after it was changed. The caller may close it.
  void add(Descriptor file) throws IOException;

  /// Adds a file that another process may have changed without flushing it.
  default void addObserved(Descriptor file) throws IOException {
    add(file);
  }

  /// Returns when everything added earlier is durable, even if another thread is flushing it.
  void flush() throws IOException;

  @Override
  void close();
}
