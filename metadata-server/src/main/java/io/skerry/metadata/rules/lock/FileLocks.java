package io.skerry.metadata.rules.lock;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.LockFence;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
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
  public static final int MAX_FILE = 1_024;

  public static final int MAX_SESSION = 10_000;

  private final int namespace;
  private final InodeId inode;
  private final List<Lock> all;

  /// Loads the file's current locks.
  public FileLocks(StateReader state, int namespace, InodeId inode) {
    this.namespace = namespace;
    this.inode = inode;
    this.all = state.scan(Lock.of(namespace, inode), Integer.MAX_VALUE);
  }

  /// Returns the locks of other owners that block the request.
  public List<Lock> against(LockRequest wish) {
    return all.stream()
        .filter(lock -> lock.standsAgainst(wish.owner(), wish.range(), wish.exclusive()))
        .toList();
  }

  /// Checks that the caller may take the lock. An exclusive byte-range lock requires write access;
  /// other locks require read or write access, or an open handle.
  public static void requireRight(
      StateReader state, Caller caller, FileTarget target, Inode file, LockRequest wish)
      throws RejectedException {
    boolean writes = wish.exclusive() && wish.owner().kind() == Lock.Kind.RANGE;
    boolean open = writes ? target.opened().toWrite() : target.opened() != FileTarget.Opened.NO;
    boolean allowed =
        open
            || Permissions.allow(state, caller, file, Permissions.WRITE)
            || (!writes && Permissions.allow(state, caller, file, Permissions.READ));
    if (!allowed) {
      throw new RejectedException(ErrorCode.PERMISSION_DENIED);
    }
  }

  /// Grants a request that has no conflicts. It replaces the owner's locks within the range and is
  /// merged with adjacent locks of the same type.
  ///
  /// @return the session's fencing token for the file
  public long grant(Overlay state, LockRequest wish, long fence) throws RejectedException {
    List<Lock> own = own(wish.owner());
    List<Lock> after = new ArrayList<>();
    Lock.Range grown = wish.range();
    for (Lock lock : own) {
      if (lock.exclusive() == wish.exclusive() && lock.range().touches(wish.range())) {
        grown = grown.span(lock.range());
      } else {
        after.addAll(without(lock, wish.range()));
      }
    }
    long holding = holding(wish.owner().session()).orElse(fence);
    after.add(
        new Lock(
            namespace,
            inode,
            wish.owner(),
            grown,
            wish.exclusive(),
            fence,
            holding,
            wish.process()));
    replace(state, new Swap(wish.owner().session(), own, after), holding);
    return holding;
  }

  /// Releases the owner's locks within a range.
  public Left release(Overlay state, Lock.Owner owner, Lock.Range range) throws RejectedException {
    List<Lock> own = own(owner);
    List<Lock> after = new ArrayList<>();
    own.forEach(lock -> after.addAll(without(lock, range)));
    Optional<Long> holding = holding(owner.session());
    if (holding.isEmpty()) {
      return new Left(0, 0);
    }
    int left = replace(state, new Swap(owner.session(), own, after), holding.get());
    return new Left(after.size(), left == 0 ? 0 : holding.get());
  }

  /// The state after a release.
  ///
  /// @param locks number of locks that the owner still holds
  /// @param fencingToken the session's token, or 0 if it has no locks left on the file
  public record Left(int locks, long holding) {}

  private List<Lock> own(Lock.Owner owner) {
    return all.stream().filter(lock -> lock.owner().equals(owner)).toList();
  }

  private Optional<Long> holding(long session) {
    return all.stream()
        .filter(lock -> lock.owner().session() == session)
        .map(Lock::holding)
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
      pieces.add(lock.on(new Lock.Range(start, range.start() - 1)));
    }
    if (end > range.end()) {
      pieces.add(lock.on(new Lock.Range(range.end() + 1, end)));
    }
    return pieces;
  }

  /// An owner's locks on the file before and after an operation.
  private record Swap(long session, List<Lock> before, List<Lock> after) {
    int more() {
      return after.size() - before.size();
    }
  }

  /// Writes an owner's locks and updates the counts.
  ///
  /// @return the number of locks that the session now holds on the file
  private int replace(Overlay state, Swap swap, long holding) throws RejectedException {
    Session session = state.get(Session.key(swap.session)).orElseThrow();
    requireRoom(session, swap.more());
    swap.before.forEach(lock -> state.delete(lock.key()));
    swap.after.forEach(state::put);
    if (swap.more() == 0) {
      return ofSession(swap.session);
    }
    int left = ofSession(swap.session) + swap.more();
    if (left == 0) {
      state.delete(LockFence.key(swap.session, holding));
    } else {
      state.put(new LockFence(swap.session, holding, namespace, inode, left));
    }
    state.put(session.withLocks(session.locks() + swap.more()));
    return left;
  }

  private int ofSession(long session) {
    return (int) all.stream().filter(lock -> lock.owner().session() == session).count();
  }

  private void requireRoom(Session session, int more) throws RejectedException {
    if (more > 0 && all.size() + more > MAX_FILE) {
      throw new RejectedException(
          ErrorCode.TOO_MANY_LOCKS,
          "The file has " + all.size() + " locks; the limit is " + MAX_FILE + " per file");
    }
    if (more > 0 && session.locks() + more > MAX_SESSION) {
      throw new RejectedException(
          ErrorCode.TOO_MANY_LOCKS,
          "The client has " + session.locks() + " locks; the limit is " + MAX_SESSION);
    }
  }
}
