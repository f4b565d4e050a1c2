package io.skerry.transfer.store;

import java.io.Closeable;
import java.io.IOException;

/// A regular file, open for reading. Increasing offsets are fastest. Offsets are in bytes. Not
/// thread-safe.
public interface Content extends Closeable {
  /// Returns the file as it was when opened, which may be later than its lookup.
  Entry entry();

  /// Returns the first offset at or after `from` that is not in a hole, or else the size.
  long nextData(long from) throws IOException;

  /// Returns the first offset at or after `from` that is in a hole, or else the size.
  long nextHole(long from) throws IOException;

  /// Reads into the start of `buffer`.
  ///
  /// @return the number of bytes read, which is less than `length` only at the end of the file
  int read(long position, byte[] buffer, int length) throws IOException;

  /// A file that may be open already. Closing it releases the file, even if it was never used.
  interface Opening extends AutoCloseable {

    /// Like [Entry#open]. Must be called at most once.
    Content open() throws IOException;

    @Override
    default void close() {}
  }

  /// Throws if the bytes read so far may not all belong to one version of the file.
  default void verifyUnchanged() throws IOException {}
}
