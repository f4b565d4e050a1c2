package io.skerry.sync.internal.endpoint;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// One version of a file, open for reading. Not thread-safe.
public interface Source extends Closeable {
  /// Returns the stored layout, or empty if the content must be read and split by a [Chunker].
  Optional<Layout> layout() throws IOException;

  /// Returns a stream of `length` bytes from byte `offset`, which fetches little beyond that range.
  /// Closing it leaves this source open. It may end early if the file has changed.
  InputStream read(long offset, long length) throws IOException;

  /// Confirms that all bytes read so far belong to the opened version.
  ///
  /// @throws StaleEntryException if the file may have been written in the meantime
  void verify() throws IOException;

  /// Returns a name that no other content has on any device, if one is known without reading. With
  /// it, a transfer can be resumed although it started before the content was hashed.
  default Optional<String> identity() throws IOException {
    return Optional.empty();
  }

  /// Returns the opened version if it is later than the one given to [Endpoint#openLatest].
  default Optional<Entry> newer() {
    return Optional.empty();
  }
}
