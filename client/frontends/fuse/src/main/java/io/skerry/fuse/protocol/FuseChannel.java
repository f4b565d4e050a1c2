package io.skerry.fuse.protocol;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// A channel for exchanging FUSE messages with the kernel. Not thread-safe.
public interface FuseChannel extends AutoCloseable {
  /// Blocks until the next request has been read.
  ///
  /// @return its length in bytes, or -1 after unmount
  long read(MemorySegment request) throws IOException;

  /// Sends one reply or notification.
  ///
  /// @return false if the request is no longer pending, or the kernel does not know the
  ///   notification's target
  boolean write(MemorySegment response) throws IOException;

  /// Returns the kernel's page size, which on ARM may also be 16 or 64 KiB.
  default int pageBytes() {
    return 4096;
  }

  /// Opens an additional channel to the same mount.
  FuseChannel openClone() throws IOException;

  /// Returns a view of this channel for writing from another thread. The view must not be closed.
  FuseChannel sharedView();

  @Override
  void close();
}
