package io.skerry.metadata.rules.lock;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Grants and releases the advisory locks on one file.
public final class FileLocks {
  /// Limited because every request scans all locks on the file.
  public static final int MAX_PER_FILE = 1_024;

  public static final int MAX_PER_SESSION = 10_000;

  private final int namespace;
  private final InodeId inode;
  private final List<Lock> all;

  /// Loads the file's current locks.
  public FileLocks(StateReader state, int namespace, InodeId inode) {
    this.namespace = namespace;
    this.inode = inode;
    this.all = state.scanAll(Lock.of(namespace, inode));
  }

  /// Returns the locks of other owners that block the request.
  public List<Lock> conflicts(LockRequest request) {
    return all.stream()
        .filter(lock -> lock.conflictsWith(request.owner(), request.range(), request.exclusive()))
        .toList();
  }

  /// Checks that the caller may take the lock. An exclusive byte-range lock requires write access;
  /// other locks require read or write access, or an open handle.
  public static void requirePermission(
      StateReader state, Caller caller, FileTarget target, Inode file, LockRequest request)
      throws RejectedException {
    boolean writes = request.exclusive() && request.owner().kind() != Lock.Kind.FILE;
    if (writes) {
      Permissions.requireLive(file.id());
    }
    boolean open =
        writes ? target.openProof().isForWrite() : target.openProof() != FileTarget.OpenProof.NONE;
    boolean allowed =
        open
            || Permissions.isAllowed(state, caller, file, Permissions.WRITE)
            || (!writes && Permissions.isAllowed(state, caller, file, Permissions.READ));
    if (!allowed) {
      throw Denials.of(state, caller, file, writes ? Permissions.WRITE : Permissions.READ);
    }
  }

  /// Grants a request that has no conflicts. It replaces the owner's locks within the range and is
  /// merged with adjacent locks of the same type.
  ///
  /// @return the session's fencing token for the file
  public long grant(Overlay state, LockRequest request, long fence) throws RejectedException {
    List<Lock> owned = ownedBy(request.owner());
    List<Lock> after = new ArrayList<>();
    Lock.Range merged = request.range();
    for (Lock lock : owned) {
      if (lock.exclusive() == request.exclusive() && lock.range().touches(request.range())) {
        merged = merged.span(lock.range());
      } else {
        after.addAll(without(lock, request.range()));
      }
    }
    long fencingToken = fencingTokenOf(request.owner().session()).orElse(fence);
    after.add(
        new Lock(
            namespace,
            inode,
            request.owner(),
            merged,
            request.exclusive(),
            fence,
            fencingToken,
            request.process()));
    replace(state, new Swap(request.owner().session(), owned, after), fencingToken);
    return fencingToken;
  }

  /// Releases the owner's locks within a range.
  public Remaining release(Overlay state, Lock.Owner owner, Lock.Range range)
      throws RejectedException {
    List<Lock> owned = ownedBy(owner);
    List<Lock> after = new ArrayList<>();
    owned.forEach(lock -> after.addAll(without(lock, range)));
    Optional<Long> fencingToken = fencingTokenOf(owner.session());
    if (fencingToken.isEmpty()) {
      return new Remaining(0, 0);
    }
    int remaining = replace(state, new Swap(owner.session(), owned, after), fencingToken.get());
    return new Remaining(after.size(), remaining == 0 ? 0 : fencingToken.get());
  }

  /// The state after a release.
  ///
  /// @param locks number of locks that the owner still holds
  /// @param fencingToken the session's token, or 0 if it has no locks left on the file
  public record Remaining(int locks, long fencingToken) {}

  private List<Lock> ownedBy(Lock.Owner owner) {
    return all.stream().filter(lock -> lock.owner().equals(owner)).toList();
  }

  private Optional<Long> fencingTokenOf(long session) {
    return all.stream()
        .filter(lock -> lock.owner().session() == session)
        .map(Lock::fencingToken)
        .findFirst();
  }

  /// Returns the parts of a lock outside the range: zero, one or two.
  private static List<Lock> without(Lock lock, Lock.Range range) {
    if (!lock.range().overlaps(range)) {
      return List.of(lock);
    }
    List<Lock> pieces = new ArrayList<>();
    long start = lock.range().start();
    long end = lock.range().end();
    if (start < range.start()) {
      pieces.add(lock.withRange(new Lock.Range(start, range.start() - 1)));
    }
    if (end > range.end()) {
      pieces.add(lock.withRange(new Lock.Range(range.end() + 1, end)));
    }
    return pieces;
  }

  /// An owner's locks on the file before and after an operation.
  private record Swap(long session, List<Lock> before, List<Lock> after) {
    int delta() {
      return after.size() - before.size();
    }
  }

  /// Writes an owner's locks and updates the counts.
  ///
  /// @return the number of locks that the session now holds on the file
  private int replace(Overlay state, Swap swap, long fencingToken) throws RejectedException {
    Session session = state.get(Session.key(swap.session)).orElseThrow();
    requireWithinLimits(session, swap.delta());
    swap.before.forEach(lock -> state.delete(lock.key()));
    swap.after.forEach(state::put);
    if (swap.delta() == 0) {
      return countForSession(swap.session);
    }
    int remaining = countForSession(swap.session) + swap.delta();
    if (remaining == 0) {
      state.delete(LockFence.key(swap.session, fencingToken));
    } else {
      state.put(new LockFence(swap.session, fencingToken, namespace, inode, remaining));
    }
    state.put(session.withLocks(session.locks() + swap.delta()));
    return remaining;
  }

  private int countForSession(long session) {
    return (int) all.stream().filter(lock -> lock.owner().session() == session).count();
  }

  private void requireWithinLimits(Session session, int delta) throws RejectedException {
    if (delta > 0 && all.size() + delta > MAX_PER_FILE) {
      throw new RejectedException(
          ErrorCode.TOO_MANY_LOCKS,
          "The file has " + all.size() + " locks; the limit is " + MAX_PER_FILE + " per file");
    }
    if (delta > 0 && session.locks() + delta > MAX_PER_SESSION) {
      throw new RejectedException(
          ErrorCode.TOO_MANY_LOCKS,
          "The client has " + session.locks() + " locks; the limit is " + MAX_PER_SESSION);
    }
  }
}
