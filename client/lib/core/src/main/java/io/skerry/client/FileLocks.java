package io.skerry.client;

import static io.skerry.proto.annotation.Route.LOCAL;
import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Advisory locks by path and owner, for front ends that track lock owners themselves. Applications
/// should lock through [FileEditor] or [FileReader]. Thread-safe.
///
/// Locks are released when the client closes or its session lease expires. Waiters occupy no server
/// thread and are served in arrival order, except across a failover. A byte-range request that
/// would complete a wait cycle fails with DEADLOCK.
public interface FileLocks {
  /// Returns a lock that conflicts with `spec`, if any, like `F_GETLK`.
  @Routed(NAMESPACE)
  Optional<LockHolder> findConflict(String path, LockSpec spec) throws SkerryException;

  /// Acquires a lock without waiting, replacing the owner's existing locks in the range.
  ///
  /// @return the fencing token, or empty if another owner holds a conflicting lock
  /// @throws SkerryException TOO_MANY_LOCKS; LOCK_LOST if an earlier lock on the file was lost
  @Routed(NAMESPACE)
  OptionalLong tryAcquire(String path, LockSpec spec) throws SkerryException;

  /// Like [#tryAcquire], but waits up to `timeout`. As with `flock(2)`, converting a whole-file
  /// lock releases the existing lock before waiting.
  ///
  /// @return the fencing token, or empty on timeout
  /// @throws InterruptedException if interrupted; the lock is not acquired
  @Routed(NAMESPACE)
  OptionalLong acquire(String path, LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException;

  /// Releases the owner's locks in a range. If the server is unreachable, the release is retried in
  /// the background.
  @Routed(NAMESPACE)
  void release(String path, LockSpec spec) throws SkerryException;

  /// Returns whether the owner may hold locks of this kind on a file. Uses only local state.
  ///
  /// @param path an inode-based path; see [FileReader#inodePath]
  @Routed(NAMESPACE)
  boolean mayHold(String path, LockSpec.Kind kind, long owner) throws SkerryException;

  /// Verifies that this client still holds all its locks on a file.
  ///
  /// @param path an inode-based path; see [FileReader#inodePath]
  /// @throws SkerryException LOCK_LOST if a lock was lost or cannot be confirmed
  @Routed(NAMESPACE)
  void checkHeld(String path) throws SkerryException;

  /// Returns an owner ID that is unique within this client.
  @Routed(LOCAL)
  long newOwner();
}
