package io.skerry.client;

import java.util.OptionalLong;

/// Describes an advisory lock. Locks conflict only with other locks; they do not block reads or
/// writes.
///
/// @param kind locks of different kinds are independent
/// @param start offset of the first byte
/// @param end offset of the last byte, inclusive; `Long.MAX_VALUE` for no upper bound
/// @param exclusive whether the lock is exclusive rather than shared
/// @param owner owner ID within this client and kind; empty for the open file through which the
///   lock is acquired. Locks of the same owner replace each other instead of conflicting.
/// @param pid process ID reported to other clients; 0 if unknown
public record LockSpec(
    Kind kind, long start, long end, boolean exclusive, OptionalLong owner, int pid) {
  /// The kinds of locks.
  public enum Kind {
    /// A byte range, as with `fcntl(2)`.
    RANGE,
    /// The whole file, as with `flock(2)`.
    FILE,
    /// A byte range that a mount locks for itself, to keep the shared memory of a database on one
    /// machine. Applications must not use this kind.
    SHARED_MEMORY
  }

  public LockSpec {
    if (start < 0 || end < start) {
      throw new IllegalArgumentException("invalid lock range: " + start + " to " + end);
    }
  }

  /// Returns an exclusive byte-range lock.
  ///
  /// @param start offset of the first byte
  /// @param length length in bytes; `Long.MAX_VALUE` for no upper bound
  /// @throws IllegalArgumentException if `start` is negative or `length` is not positive
  public static LockSpec exclusive(long start, long length) {
    return range(start, length, /* exclusive= */ true);
  }

  /// Like [#exclusive(long, long)], but returns a shared lock.
  public static LockSpec shared(long start, long length) {
    return range(start, length, /* exclusive= */ false);
  }

  private static LockSpec range(long start, long length, boolean exclusive) {
    if (length <= 0) {
      throw new IllegalArgumentException(
          "lock length must be positive, but is " + length + " bytes");
    }
    long end = length > Long.MAX_VALUE - start ? Long.MAX_VALUE : start + length - 1;
    return new LockSpec(Kind.RANGE, start, end, exclusive, OptionalLong.empty(), 0);
  }

  /// Returns a whole-file lock, which is independent of byte-range locks.
  public static LockSpec wholeFile(boolean exclusive) {
    return new LockSpec(Kind.FILE, 0, Long.MAX_VALUE, exclusive, OptionalLong.empty(), 0);
  }

  /// Returns this lock with an explicit owner; see [FileLocks#newOwner].
  public LockSpec withOwner(long id) {
    return new LockSpec(kind, start, end, exclusive, OptionalLong.of(id), pid);
  }

  /// Returns this lock with a process ID.
  public LockSpec withPid(int id) {
    return new LockSpec(kind, start, end, exclusive, owner, id);
  }
}
