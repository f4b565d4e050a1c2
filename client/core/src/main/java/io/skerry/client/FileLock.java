package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;

/// A lock that was taken through an open file. It ends when it is closed, with the open file, or
/// when this client cannot reach the service for the lease of its session: then others may have it,
/// and everything that is done to the file by this client fails with LOCK_LOST until the lock or
/// the file is closed.
public interface FileLock extends Closeable {
  /// What was locked.
  LockSpec spec();

  /// A number that is larger than that of every lock which anybody was granted before on the file:
  /// who is told of it outside of the cluster can refuse whoever comes with a smaller one.
  long fence();

  /// Whether this client may still rely on it. Asks the service if it has not answered for half the
  /// lease.
  boolean isValid();

  /// Commits what was written, then gives the lock back. Does nothing the second time.
  ///
  /// @throws SkerryException if either failed; the lock is given back as soon as the service can be
  ///   reached
  @Override
  void close() throws SkerryException;
}
