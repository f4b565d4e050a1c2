package io.skerry.fuse.protocol;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// A connection to the kernel, for one thread at a time.
public interface FuseChannel extends AutoCloseable {
  /// Waits for the next request.
  ///
  /// @return its bytes, -1 when the file system is unmounted
  long read(MemorySegment request) throws IOException;

  /// Sends one answer or notice.
  ///
  /// @return false if nobody waits for the answer any more, or the notice is about nothing that the
  ///   kernel knows
  boolean write(MemorySegment response) throws IOException;

  /// One more connection to the same mount.
  FuseChannel another() throws IOException;

  /// The same connection, for an answer that another thread writes; not to be closed.
  FuseChannel shared();

  @Override
  void close();
}
