package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;

/// An advisory lock acquired through an open file. Thread-safe.
///
/// Closing the lock or the file releases it. The lock is lost if the client cannot reach the
/// metadata service before its session lease expires. Other clients may then acquire it, and this
/// client's operations on the file fail with LOCK_LOST until the lock or the file is closed.
public interface FileLock extends Closeable {
  /// Returns the locked range and mode.
  LockSpec spec();

  /// Returns a token greater than that of every earlier lock on this file. External systems can
  /// fence off former holders by rejecting smaller tokens.
  long fencingToken();

  /// Returns whether the lock is still held. Contacts the server if it has not responded for half
  /// the session lease.
  boolean isValid();

  /// Commits pending writes, then releases the lock. Idempotent.
  ///
  /// @throws SkerryException if either step fails; the lock is still released once the server is
  ///   reachable
  @Override
  void close() throws SkerryException;
}
