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

/// Which locks this client believes to have, file by file. What it does to such a file names the
/// session's holding, so that the service refuses it when others may have the lock.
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

  /// The locks on one file. Guarded by itself, but for the guard.
  static final class Entry {
    /// Held for reading by what relies on the holding, for writing by who may end it.
    final ReadWriteLock guard = new ReentrantReadWriteLock(true);

    private final Map<Owner, LockedRanges> owners = new HashMap<>();

    /// Once for each answer that is waited for.
    private final List<Owner> asking = new ArrayList<>();

    /// Releases that the service has not confirmed, oldest first.
    private final Set<LockSpec> owed = new LinkedHashSet<>();

    private Optional<Holding> holding = Optional.empty();
    private boolean lost;
    private int users;
  }

  /// The locks of a session on a file, as the service numbers them.
  public record Holding(Session session, long number) {}

  /// Something that is done while the holding lasts; must be closed.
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
        "the service was out of reach for too long, others may have the lock; unlock or close the"
            + " file, and lock it again",
        false);
  }

  /// For what relies on the locks that there are on a file, if there are any.
  ///
  /// @throws CallFailedException LOCK_LOST if they were lost
  public Optional<Use> use(String namespace, long inode) throws CallFailedException {
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    FileId file = new FileId(namespace, inode);
    return entries.containsKey(file) ? Optional.of(enter(file, false)) : Optional.empty();
  }

  /// The same for who begins to lock a file.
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

  @SuppressWarnings("LockNotBeforeTry") // closed by who gets it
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

  /// The owner asks for a lock, until {@link #answered}.
  public void asks(Use use, Owner owner) {
    synchronized (use.entry) {
      use.entry.asking.add(owner);
    }
  }

  /// @param perhaps whether he may have it now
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

  /// A release has failed.
  ///
  /// @return whether that is news
  public boolean owe(Use use, LockSpec spec) {
    synchronized (use.entry) {
      return use.entry.owed.add(spec);
    }
  }

  /// What an owner has yet to give back.
  public List<LockSpec> owed(Use use, Owner owner) {
    synchronized (use.entry) {
      return use.entry.owed.stream().filter(spec -> Owner.of(spec).equals(owner)).toList();
    }
  }

  /// The service has granted a lock.
  public void granted(Use use, Session session, long number) {
    synchronized (use.entry) {
      use.entry.holding = Optional.of(new Holding(session, number));
      use.entry.lost |= session.over();
    }
  }

  /// The owner does not count on these bytes any more. While he counts on others that were lost,
  /// the file stays fenced.
  ///
  /// @param all whether he is known to have no others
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

  /// The session has no lock on the file any more.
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

  /// A session is over, and all locks with it.
  void lost(Session session) {
    for (Entry entry : entries.values()) {
      synchronized (entry) {
        entry.lost |= entry.holding.filter(holding -> holding.session() == session).isPresent();
      }
    }
  }

  /// A number that no owner of this client has yet.
  public long newOwner() {
    return owners.incrementAndGet();
  }

  /// Does something a moment later, unless the client is being closed, and its sessions with it.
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
