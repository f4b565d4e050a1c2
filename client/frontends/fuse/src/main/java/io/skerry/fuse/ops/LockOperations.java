package io.skerry.fuse.ops;

import io.skerry.client.FileLocks;
import io.skerry.client.LockHolder;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.FileAccess;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Operation.LockType;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.RequestInterrupts;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Handles cluster-wide advisory locks. Acquiring a lock makes all earlier commits visible, and
/// writes made under a lock are committed before it is released.
final class LockOperations {
  /// A blocked lock request has no timeout; only a signal interrupts it.
  private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);

  /// IDs of the nodes on which this mount may hold locks.
  private final Set<Long> lockedNodes = ConcurrentHashMap.newKeySet();

  /// Fails if this mount has lost a lock on the file.
  void requireNotLost(OpenedFile file) throws SkerryException {
    if (mayHold(file)) {
      FileAccess access = access(file, /* toWrite= */ false);
      access.files().locks().checkHeld(access.path());
    }
  }

  /// Returns whether this mount may hold a lock on any file.
  boolean mayHoldAny() {
    return !lockedNodes.isEmpty();
  }

  /// Returns whether this mount may hold a lock on the file.
  boolean mayHold(OpenedFile file) {
    return mayHoldAny() && lockedNodes.contains(file.node().id());
  }

  /// Returns whether the owner may hold a lock on the file.
  boolean mayHold(OpenedFile file, LockOwner owner) throws SkerryException {
    if (!mayHold(file)) {
      return false;
    }
    FileAccess access = access(file, /* toWrite= */ false);
    return access.files().locks().mayHold(access.path(), owner.kind(), owner.owner());
  }

  /// Acquires a lock for the mount itself, and returns false after a timeout.
  boolean acquire(OpenedFile file, LockSpec spec, Duration timeout)
      throws SkerryException, FuseException {
    lockedNodes.add(file.node().id());
    FileAccess access = access(file, spec.exclusive());
    try {
      return access.files().locks().acquire(access.path(), spec, timeout).isPresent();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FuseException(Errno.EINTR);
    }
  }

  private static FileAccess access(OpenedFile file, boolean toWrite) {
    return file.access(toWrite).orElseThrow();
  }

  void get(OpenedFile file, Operation.GetLock get, Reply reply) throws SkerryException {
    LockSpec requested = spec(get.lock(), LockSpec.Kind.RANGE, get.owner());
    FileAccess access = access(file, requested.exclusive());
    Optional<LockHolder> holder = access.files().locks().findConflict(access.path(), requested);
    reply.lock(
        holder
            .map(LockOperations::toLockRange)
            .orElseGet(() ->
                new Operation.LockRange(get.lock().start(), get.lock().end(), LockType.NONE, 0)));
  }

  /// Reports pid 0 for a lock held by another client.
  private static Operation.LockRange toLockRange(LockHolder holder) {
    LockSpec lock = holder.lock();
    return new Operation.LockRange(
        lock.start(),
        lock.end(),
        lock.exclusive() ? LockType.EXCLUSIVE : LockType.SHARED,
        holder.local() ? lock.pid() : 0);
  }

  private static LockSpec spec(Operation.LockRange lock, LockSpec.Kind kind, long owner) {
    return new LockSpec(
        kind,
        lock.start(),
        lock.end(),
        lock.type() == LockType.EXCLUSIVE,
        OptionalLong.of(owner),
        lock.pid());
  }

  void set(OpenedFile file, Operation.SetLock set, Reply reply)
      throws SkerryException, FuseException {
    LockSpec.Kind kind = set.wholeFile() ? LockSpec.Kind.FILE : LockSpec.Kind.RANGE;
    LockSpec spec = spec(set.lock(), kind, set.owner());
    if (set.lock().type() == LockType.NONE) {
      release(file, spec);
      return;
    }
    lockedNodes.add(file.node().id());
    Optional<RequestInterrupts> interrupts =
        set.blocking() ? Optional.of(reply.interrupts()) : Optional.empty();
    if (acquire(access(file, !set.wholeFile() && spec.exclusive()), spec, interrupts).isEmpty()) {
      throw new FuseException(Errno.EAGAIN);
    }
    file.refresh();
    reply.invalidatePagesFirst(file.node().id(), file.node().pages()::invalidateStale);
  }

  /// @param interrupts the request's interrupts if it blocks; empty for a non-blocking request
  private static OptionalLong acquire(
      FileAccess access, LockSpec spec, Optional<RequestInterrupts> interrupts)
      throws SkerryException, FuseException {
    FileLocks locks = access.files().locks();
    if (interrupts.isEmpty()) {
      return locks.tryAcquire(access.path(), spec);
    }
    try {
      return interrupts
          .get()
          .runInterruptibly(() -> locks.acquire(access.path(), spec, NO_TIMEOUT));
    } catch (InterruptedException e) {
      throw new FuseException(Errno.EINTR);
    }
  }

  /// Releases all of an owner's locks of the given kind.
  void release(OpenedFile file, LockSpec.Kind kind, long owner) throws SkerryException {
    if (lockedNodes.contains(file.node().id())) {
      release(file, new LockSpec(kind, 0, Long.MAX_VALUE, false, OptionalLong.of(owner), 0));
    }
  }

  private static void release(OpenedFile file, LockSpec spec) throws SkerryException {
    FileAccess access = access(file, /* toWrite= */ false);
    FileLocks locks = access.files().locks();
    if (!locks.mayHold(access.path(), spec.kind(), spec.owner().orElseThrow())) {
      return;
    }
    try {
      file.commitOrDiscard();
    } finally {
      locks.release(access.path(), spec);
    }
  }

  /// Called when the last handle on the file has been released.
  void onLastClose(OpenedFile file) {
    lockedNodes.remove(file.node().id());
  }
}
