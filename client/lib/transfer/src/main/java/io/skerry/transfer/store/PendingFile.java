package io.skerry.transfer.store;

import io.skerry.client.EntryAttributes;
import java.io.Closeable;
import java.io.IOException;

/// A file being written that does not have its name yet. Not thread-safe.
public interface PendingFile extends Closeable {
  /// Returns the offset of the next write in bytes; initially 0, unless the file was resumed.
  long position();

  /// Appends the first `length` bytes of `buffer`.
  void write(byte[] buffer, int length) throws IOException;

  /// Appends a hole of `length` bytes.
  void skip(long length) throws IOException;

  /// Appends the data of a file of the same store as a copy-on-write clone.
  ///
  /// @throws IOException if the store cannot share data between the two files
  void appendClone(Entry source) throws IOException;

  /// Atomically gives the file its name.
  ///
  /// @param replace whether to replace an existing entry that is not a directory
  /// @param losses told about attributes that the store cannot hold
  Entry publish(EntryAttributes attributes, boolean replace, Losses losses) throws IOException;

  /// Like [#publish], for a target that [Store#isShared]. It keeps its permissions; `attributes`
  /// supplies the modification time, the xattrs, whether the file is executable, and further
  /// restrictions.
  ///
  /// @param keepLinks whether the target's share links go on to publish the new content
  default Entry overwrite(EntryAttributes attributes, boolean keepLinks, Losses losses)
      throws IOException {
    return publish(attributes, /* replace= */ true, losses);
  }

  /// Stops writing and, if the file has a tag, keeps its data for a later attempt.
  ///
  /// @param flush whether to save the latest writes first, which requires a reachable store
  void suspend(boolean flush) throws IOException;

  /// Deletes the file, unless it was published or suspended.
  @Override
  void close() throws IOException;
}
