package io.skerry.testkit.contract;

import java.util.Optional;

/// A file that is open.
public interface OpenFile extends AutoCloseable {
  /// As many bytes from a position on as there are, at most this many.
  byte[] read(long position, int length) throws DoorException;

  /// Writes all; to the end if the file was opened to append.
  void write(long position, byte[] bytes) throws DoorException;

  long size() throws DoorException;

  /// Cuts the file.
  void truncate(long size) throws DoorException;

  /// Makes what was written durable and visible to everybody.
  void sync() throws DoorException;

  /// Locks bytes; empty if somebody else's lock stands against it.
  Optional<Lock> tryLock(long position, long length, boolean shared) throws DoorException;

  /// Locks all bytes for this file alone, and waits for that.
  Lock lock() throws DoorException;

  /// Ends its locks, too.
  @Override
  void close() throws DoorException;

  /// A lock that was granted.
  interface Lock {
    void release() throws DoorException;
  }
}
