package io.skerry.sync.internal.endpoint;

import java.io.IOException;

/// Files that an endpoint has prepared to open. Thread-safe.
public interface Sources extends AutoCloseable {

  /// Like [Endpoint#openLatest], also for a file that was not prepared.
  Source open(String path, Entry expected) throws IOException;

  /// Releases the files that were not opened. The caller closes the others.
  @Override
  default void close() {}
}
