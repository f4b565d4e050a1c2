package io.skerry.client.internal.session;

import io.skerry.client.LockSpec;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// Tracks this client's advisory locks per file. Mutations of a locked file carry the session's
/// fencing token, so that the server rejects them if the lock was lost. Thread-safe.
public final class HeldLocks implements AutoCloseable {
  private static final long AGAIN_MILLIS = 1_000;

  private final Map<FileId, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicLong owners = new AtomicLong();
  private Optional<ScheduledThreadPoolExecutor> later = Optional.empty();
  private boolean closed;

  public record FileId(String namespace, long inode) {}

  public record Owner(LockSpec.Kind kind, long number) {
    public static Owner of(LockSpec spec) {
      return new Owner(spec.kind(), spec.owner().orElse(0));
    }
  }

  /// The lock state of one file. All fields except `guard` are guarded by the entry's monitor.
  static final class Entry {
    /// Read-locked by operations that rely on the fencing token, write-locked by those that may
    /// invalidate it.
    final ReadWriteLock guard = new ReentrantReadWriteLock(true);

    private final Map<Owner, LockedRanges> owners = new HashMap<>();

    /// One element per acquire request in flight.
    private final List<Owner> asking = new ArrayList<>();

    /// Releases that the service has not confirmed, oldest first.
    private final Set<LockSpec> owed = new LinkedHashSet<>();

    private Optional<Holding> holding = Optional.empty();
    private boolean lost;
    private int users;
  }

  /// The server-issued token for a session's locks on a file.
  public record Holding(Session session, long number) {}

  /// Pins a file's lock state for the duration of an operation. Must be closed.
  public record Use(HeldLocks held, FileId file, Entry entry, Optional<Holding> holding, Lock lock)
      implements AutoCloseable {
    @Override
    public void close() {
      lock.unlock();
      held.leave(file, entry);
    }

    void lost() {
      held.lose(entry);
    }
  }

  static CallFailedException lostFailure() {
    return new CallFailedException(
        ErrorCode.LOCK_LOST,
        "the metadata service was unreachable for too long, and another client may hold the lock; unlock or close the file, then lock it again",
        false);
  }

  /// Pins a file's lock state, if this client has locks on it.
  ///
  /// @throws CallFailedException LOCK_LOST if they were lost
  public Optional<Use> use(String namespace, long inode) throws CallFailedException {
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    FileId file = new FileId(namespace, inode);
    return entries.containsKey(file) ? Optional.of(enter(file, false)) : Optional.empty();
  }

  /// Pins a file's lock state, creating it if necessary. Only shared access fails with LOCK_LOST.
  public Use enter(FileId file, boolean exclusively) throws CallFailedException {
    Entry entry =
        entries.compute(
            file,
            (same, known) -> {
              Entry one = known == null ? new Entry() : known;
              synchronized (one) {
                one.users++;
              }
              return one;
            });
    Use use = locked(file, entry, exclusively ? entry.guard.writeLock() : entry.guard.readLock());
    if (exclusively || !lost(use)) {
      return use;
    }
    use.close();
    throw lostFailure();
  }

  @SuppressWarnings("LockNotBeforeTry") // unlocked by close()
  private Use locked(FileId file, Entry entry, Lock lock) {
    lock.lock();
    synchronized (entry) {
      return new Use(this, file, entry, entry.lost ? Optional.empty() : entry.holding, lock);
    }
  }

  private void leave(FileId file, Entry entry) {
    entries.computeIfPresent(
        file,
        (same, known) -> {
          synchronized (entry) {
            entry.users--;
            boolean unused = entry.users == 0 && entry.owners.isEmpty();
            return known == entry && unused ? null : known;
          }
        });
  }

  /// Records an acquire request; [#endAcquire] must follow.
  public void asks(Use use, Owner owner) {
    synchronized (use.entry) {
      use.entry.asking.add(owner);
    }
  }

  /// @param mayBeHeld whether the request succeeded or has an unknown outcome
  public void answered(Use use, LockSpec spec, boolean perhaps) {
    synchronized (use.entry) {
      Owner owner = Owner.of(spec);
      use.entry.asking.remove(owner);
      if (perhaps) {
        use.entry
            .owners
            .computeIfAbsent(owner, any -> new LockedRanges())
            .add(spec.start(), spec.end());
      }
      forgetIfFree(use.entry);
    }
  }

  public boolean has(FileId file, Owner owner) {
    Entry entry = entries.get(file);
    if (entry == null) {
      return false;
    }
    synchronized (entry) {
      return entry.owners.containsKey(owner) || entry.asking.contains(owner);
    }
  }

  /// Records a failed release for retry.
  ///
  /// @return false if it was already pending
  public boolean owe(Use use, LockSpec spec) {
    synchronized (use.entry) {
      return use.entry.owed.add(spec);
    }
  }

  /// Returns an owner's unconfirmed releases.
  public List<LockSpec> owed(Use use, Owner owner) {
    synchronized (use.entry) {
      return use.entry.owed.stream().filter(spec -> Owner.of(spec).equals(owner)).toList();
    }
  }

  /// Records the fencing token of a granted lock.
  public void granted(Use use, Session session, long number) {
    synchronized (use.entry) {
      use.entry.holding = Optional.of(new Holding(session, number));
      use.entry.lost |= session.over();
    }
  }

  /// Records a release. After a loss, the file stays fenced until all lost ranges are released.
  ///
  /// @param all whether the owner is known to have no other locks
  public void released(Use use, LockSpec spec, boolean all) {
    synchronized (use.entry) {
      Owner owner = Owner.of(spec);
      use.entry.owed.remove(spec);
      LockedRanges left = use.entry.owners.getOrDefault(owner, new LockedRanges());
      left.remove(spec.start(), spec.end());
      if (all || left.isEmpty()) {
        use.entry.owners.remove(owner);
        use.entry.owed.removeIf(other -> Owner.of(other).equals(owner));
      }
      forgetIfFree(use.entry);
    }
  }

  private static void forgetIfFree(Entry entry) {
    if (entry.owners.isEmpty() && entry.asking.isEmpty()) {
      entry.holding = Optional.empty();
      entry.lost = false;
    }
  }

  /// Records that the session has no locks left on the file.
  public void over(Use use) {
    synchronized (use.entry) {
      use.entry.holding = Optional.empty();
    }
  }

  private void lose(Entry entry) {
    synchronized (entry) {
      entry.lost = true;
    }
  }

  public boolean lost(Use use) {
    synchronized (use.entry) {
      return use.entry.lost;
    }
  }

  /// Marks all locks of an ended session as lost.
  void onSessionLost(Session session) {
    for (Entry entry : entries.values()) {
      synchronized (entry) {
        entry.lost |= entry.holding.filter(holding -> holding.session() == session).isPresent();
      }
    }
  }

  /// Returns an owner ID that is unique within this client.
  public long newOwner() {
    return owners.incrementAndGet();
  }

  /// Schedules a retry, unless the client is closing, which releases its locks anyway.
  public synchronized void later(Runnable task) {
    if (closed) {
      return;
    }
    if (later.isEmpty()) {
      later = Optional.of(Timers.daemon("skerry-unlock"));
    }
    var unused = later.get().schedule(task, AGAIN_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void close() {
    closed = true;
    later.ifPresent(ScheduledThreadPoolExecutor::shutdownNow);
  }
}
