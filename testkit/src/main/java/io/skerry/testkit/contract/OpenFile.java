package io.skerry.testkit.contract;

import java.util.Optional;

/// A file that is open.
public interface OpenFile extends AutoCloseable {
  /// As many bytes from a position on as there are, at most this many.
  byte[] read(long position, int length) throws AdapterException;

  /// Writes all; to the end if the file was opened to append.
  void write(long position, byte[] bytes) throws AdapterException;

  long size() throws AdapterException;

  /// Cuts the file.
  void truncate(long size) throws AdapterException;

  /// Makes what was written durable and visible to everybody.
  void sync() throws AdapterException;

  /// Locks bytes; empty if somebody else's lock stands against it.
  Optional<Lock> tryLock(long position, long length, boolean shared) throws AdapterException;

  /// Locks all bytes for this file alone, and waits for that.
  Lock lock() throws AdapterException;

  /// Ends its locks, too.
  @Override
  void close() throws AdapterException;

  /// A lock that was granted.
  interface Lock {
    void release() throws AdapterException;
  }
}
