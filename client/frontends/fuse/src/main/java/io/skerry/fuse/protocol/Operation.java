package io.skerry.fuse.protocol;

import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// A decoded FUSE request body.
public sealed interface Operation {
  /// An operation on the node named in the request header.
  sealed interface OnNode extends Operation {}

  /// An operation on an open file or directory handle.
  sealed interface OnHandle extends Operation {
    long handle();
  }

  /// An operation on the whole mount, or one that cannot fail.
  sealed interface OnMount extends Operation {}

  record Lookup(String name) implements OnNode {}

  record Forget(long lookups) implements OnMount {}

  record BatchForget(List<ForgetEntry> nodes) implements OnMount {}

  /// The amount to subtract from a node's lookup count.
  record ForgetEntry(long node, long lookups) {}

  record GetAttributes() implements OnNode {}

  /// @param handle present if the call was made on an open file
  record SetAttributes(
      OptionalLong handle,
      OptionalInt mode,
      OptionalInt uid,
      OptionalInt gid,
      OptionalLong size,
      Optional<TimeChange> atime,
      Optional<TimeChange> mtime)
      implements OnNode {}

  /// @param instant empty for `UTIME_NOW`
  record TimeChange(Optional<Instant> instant) {}

  record ReadLink() implements OnNode {}

  record MakeSymbolicLink(String name, String target) implements OnNode {}

  /// @param mode permission and file type bits
  /// @param device device number in the kernel's encoding
  /// @param umask the caller's umask
  record MakeNode(String name, int mode, int umask, int device) implements OnNode {}

  record MakeDirectory(String name, int mode, int umask) implements OnNode {}

  record Unlink(String name) implements OnNode {}

  record RemoveDirectory(String name) implements OnNode {}

  /// @param flags renameat2(2) flags
  record Rename(String name, long newParent, String newName, int flags) implements OnNode {}

  record Link(long existing, String name) implements OnNode {}

  record Open(int flags) implements OnNode {}

  record Create(String name, int flags, int mode, int umask) implements OnNode {}

  /// An open with `O_TMPFILE`. The kernel itself enforces `O_EXCL`, which forbids a later link.
  record CreateUnnamed(int flags, int mode, int umask) implements OnNode {}

  /// @param direct whether the read bypasses the page cache
  record Read(long handle, long offset, int size, boolean direct) implements OnHandle {}

  /// @param data slice of the request buffer, valid only during the request
  /// @param append whether to write at the end of the file (O_APPEND)
  /// @param sync whether the data must be durable before the write returns (O_DSYNC)
  /// @param uncached whether the application set O_DIRECT
  /// @param mapped whether this is write-back of pages dirtied through mmap
  record Write(
      long handle,
      long offset,
      boolean append,
      boolean sync,
      boolean uncached,
      boolean mapped,
      MemorySegment data)
      implements OnHandle {}

  /// Sent each time a descriptor is closed.
  ///
  /// @param owner lock owner whose byte-range locks must be released
  record Flush(long handle, long owner) implements OnHandle {}

  /// Sent when the last reference to an open file description is closed.
  record Release(long handle) implements OnHandle {}

  /// Queries for a conflicting lock.
  record GetLock(long handle, long owner, LockRange lock) implements OnHandle {}

  /// Acquires or releases a lock.
  ///
  /// @param wholeFile whether it is a flock(2) lock
  /// @param blocking whether to wait for conflicting locks
  record SetLock(long handle, long owner, LockRange lock, boolean wholeFile, boolean blocking)
      implements OnHandle {}

  /// @param end offset of the last byte, inclusive
  /// @param pid process that requests or holds the lock
  record LockRange(long start, long end, LockType type, int pid) {}

  /// `F_RDLCK`, `F_WRLCK` and `F_UNLCK`.
  enum LockType {
    SHARED(0),
    EXCLUSIVE(1),
    NONE(2);

    private final int number;

    LockType(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  record Sync(long handle) implements OnHandle {}

  record Allocate(long handle, long offset, long length, int mode) implements OnHandle {}

  /// @param hole true for `SEEK_HOLE`, false for `SEEK_DATA`
  record Seek(long handle, long offset, boolean hole) implements OnHandle {}

  /// Copies a range between open files, or within one.
  ///
  /// @param targetHandle handle of the destination file
  record CopyRange(long handle, long offset, long targetHandle, long targetOffset, long length)
      implements OnHandle {}

  record OpenDirectory() implements OnNode {}

  /// @param plus true for READDIRPLUS, which also returns attributes
  record ReadDirectory(long handle, long offset, int size, boolean plus) implements OnNode {}

  record ReleaseDirectory(long handle) implements OnHandle {}

  record SyncDirectory() implements OnMount {}

  record StatFileSystem() implements OnMount {}

  /// @param mask combination of read (4), write (2) and execute (1)
  record Access(int mask) implements OnNode {}

  /// @param size the caller's buffer size; 0 queries the value's length
  record GetExtendedAttribute(String name, int size) implements OnNode {}

  /// @param value slice of the request buffer, valid only during the request
  record SetExtendedAttribute(String name, MemorySegment value, int flags) implements OnNode {}

  record ListExtendedAttributes(int size) implements OnNode {}

  record RemoveExtendedAttribute(String name) implements OnNode {}

  /// Sent when the caller of request `unique` receives a signal.
  record Interrupt(long unique) implements OnMount {}

  record Destroy() implements OnMount {}
}
