package io.skerry.sync.internal.endpoint;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// A file that is written sequentially and is invisible until it is committed. Closing it earlier
/// keeps the data for a resumed transfer. Not thread-safe.
public interface Sink extends Closeable {
  /// Returns the byte offset of the next write, which starts above 0 in a resumed transfer.
  long position();

  /// Appends `length` bytes, starting at array index `offset`.
  void write(byte[] bytes, int offset, int length) throws IOException;

  /// Appends `length` zero bytes, as a hole if possible.
  void skip(long length) throws IOException;

  /// Appends a byte range of a file of the same endpoint without transferring it.
  ///
  /// @param basis the version that `path` must have; a hashing endpoint also checks its digest,
  ///   unless the stamp is conclusive
  /// @param pieces those of `basis` in a hashing endpoint, if known; they are not hashed again
  /// @return false if nothing was appended and the caller must write the bytes
  boolean reuse(String path, Entry basis, PieceIndex pieces, long offset, long length)
      throws IOException;

  /// Ends the content and, in a hashing endpoint, returns its digest. With it, the engine
  /// recognizes a commit whose outcome was lost in a crash.
  default Optional<Digest> finish() {
    return Optional.empty();
  }

  /// Ends the content and, in other endpoints, returns the layout that the file will have, if it is
  /// known. It serves the same purpose as the digest.
  default Optional<Layout> layout() throws IOException {
    return Optional.empty();
  }

  /// Gives the file its name, under the conditions of an [Operation].
  Outcome.Applied commit() throws IOException;
}
