package io.skerry.testkit.contract;

import java.util.Optional;

/// An open file handle.
public interface OpenFile extends AutoCloseable {
  /// Reads `length` bytes at a position, or fewer at the end of the file.
  byte[] read(long position, int length) throws AdapterException;

  /// Writes all bytes at a position, or at the end of the file in append mode.
  void write(long position, byte[] bytes) throws AdapterException;

  long size() throws AdapterException;

  void truncate(long size) throws AdapterException;

  /// Makes earlier writes durable and visible to other clients.
  void sync() throws AdapterException;

  /// Locks a byte range. Returns empty if another owner holds a conflicting lock.
  Optional<Lock> tryLock(long position, long length, boolean shared) throws AdapterException;

  /// Locks the whole file exclusively, blocking until the lock is granted.
  Lock lock() throws AdapterException;

  /// Closes the handle and releases its locks.
  @Override
  void close() throws AdapterException;

  /// A lock that was granted.
  interface Lock {
    void release() throws AdapterException;
  }
}
