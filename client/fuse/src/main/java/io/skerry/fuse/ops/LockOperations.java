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
  private static final Duration FOR_EVER = Duration.ofDays(36_500);

  /// IDs of the nodes on which this mount may hold locks.
  private final Set<Long> locked = ConcurrentHashMap.newKeySet();

  /// Fails if this mount has lost a lock on the file.
  void require(OpenedFile file) throws SkerryException {
    if (!locked.isEmpty() && locked.contains(file.node().id())) {
      FileAccess access = access(file, /* toWrite= */ false);
      access.files().locks().require(access.path());
    }
  }

  private static FileAccess access(OpenedFile file, boolean toWrite) {
    return file.access(toWrite).orElseThrow();
  }

  void get(OpenedFile file, Operation.GetLock get, Reply reply) throws SkerryException {
    LockSpec wanted = spec(get.lock(), LockSpec.Kind.RANGE, get.owner());
    FileAccess access = access(file, wanted.exclusive());
    Optional<LockHolder> holder = access.files().locks().find(access.path(), wanted);
    reply.lock(
        holder
            .map(LockOperations::shown)
            .orElseGet(
                () ->
                    new Operation.LockRange(
                        get.lock().start(), get.lock().end(), LockType.NONE, 0)));
  }

  /// Reports pid 0 for a lock held by another client.
  private static Operation.LockRange shown(LockHolder holder) {
    LockSpec lock = holder.lock();
    return new Operation.LockRange(
        lock.start(),
        lock.end(),
        lock.exclusive() ? LockType.EXCLUSIVE : LockType.SHARED,
        holder.own() ? lock.process() : 0);
  }

  private static LockSpec spec(Operation.LockRange lock, LockSpec.Kind kind, long owner) {
    return new LockSpec(
        kind,
        lock.start(),
        lock.end(),
        lock.type() == LockType.EXCLUSIVE,
        OptionalLong.of(owner),
        lock.process());
  }

  void set(OpenedFile file, Operation.SetLock set, Reply reply)
      throws SkerryException, FuseException {
    LockSpec.Kind kind = set.wholeFile() ? LockSpec.Kind.FILE : LockSpec.Kind.RANGE;
    LockSpec spec = spec(set.lock(), kind, set.owner());
    if (set.lock().type() == LockType.NONE) {
      release(file, spec);
      return;
    }
    locked.add(file.node().id());
    Optional<RequestInterrupts> waiting =
        set.waits() ? Optional.of(reply.signals()) : Optional.empty();
    if (taken(access(file, !set.wholeFile() && spec.exclusive()), spec, waiting).isEmpty()) {
      throw new FuseException(Errno.EAGAIN);
    }
    file.look();
    reply.dropFirst(file.node().id(), file.node().pages()::dropAll);
  }

  /// @param interrupts the request's interrupts if it blocks; empty for a non-blocking request
  private static OptionalLong taken(
      FileAccess access, LockSpec spec, Optional<RequestInterrupts> waiting)
      throws SkerryException, FuseException {
    FileLocks locks = access.files().locks();
    if (waiting.isEmpty()) {
      return locks.tryTake(access.path(), spec);
    }
    try {
      return waiting.get().heardBy(() -> locks.take(access.path(), spec, FOR_EVER));
    } catch (InterruptedException e) {
      throw new FuseException(Errno.EINTR);
    }
  }

  /// Releases all of an owner's locks of the given kind.
  void release(OpenedFile file, LockSpec.Kind kind, long owner) throws SkerryException {
    if (locked.contains(file.node().id())) {
      release(file, new LockSpec(kind, 0, Long.MAX_VALUE, false, OptionalLong.of(owner), 0));
    }
  }

  private static void release(OpenedFile file, LockSpec spec) throws SkerryException {
    FileAccess access = access(file, /* toWrite= */ false);
    FileLocks locks = access.files().locks();
    if (!locks.has(access.path(), spec.kind(), spec.owner().orElseThrow())) {
      return;
    }
    try {
      file.commit();
    } finally {
      locks.release(access.path(), spec);
    }
  }

  /// Called when the last handle on the file has been released.
  void closed(OpenedFile file) {
    locked.remove(file.node().id());
  }
}
