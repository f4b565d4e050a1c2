package io.skerry.metadata.coordination;

import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.FileLocks;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The queues of clients waiting for file locks in one metadata group. They exist only in the
/// leader's memory; clients queue again after a failover. Thread-safe.
///
/// This class grants no locks. It notifies waiters in FIFO order when a lock may be available, and
/// they acquire it with a regular command. Callers implement timeouts with [#cancel].
public final class LockWaiters {
  public static final int MAX_WAITS = 10_000;

  /// Maximum number of lock owners that deadlock detection visits.
  static final int MAX_OWNERS = 64;

  /// Maximum number of waits that deadlock detection follows. Each may read a file's locks.
  static final int MAX_FOLLOWED = 4 * MAX_OWNERS;

  private static final int TERM_SHIFT = 32;

  private final Map<File, TreeMap<QueueKey, Wait>> byFile = new HashMap<>();
  private final Map<Lock.Owner, Set<Wait>> byOwner = new HashMap<>();
  private long lastPosition;
  private long serial;
  private int count;

  /// Identifies a file within the metadata group.
  public record File(int namespace, InodeId inode) {}

  private record QueueKey(long position, long serial) implements Comparable<QueueKey> {
    @Override
    public int compareTo(QueueKey other) {
      int byPosition = Long.compare(position, other.position);
      return byPosition != 0 ? byPosition : Long.compare(serial, other.serial);
    }
  }

  /// The result of a wait, delivered exactly once.
  public enum Result {
    /// No conflicting lock existed at the time of the check.
    FREE,
    /// The wait timed out or was cancelled.
    HELD,
    /// A holder of the lock is waiting, directly or indirectly, for the requester.
    DEADLOCK,
    /// The limit on the number of waiters has been reached.
    QUEUE_FULL
  }

  /// One queued lock request. Compared by identity.
  public static final class Wait {
    private final File file;
    private final LockRequest request;
    private final QueueKey queueKey;
    private final Consumer<Result> callback;
    private boolean completed;

    private Wait(File file, LockRequest request, QueueKey queueKey, Consumer<Result> callback) {
      this.file = file;
      this.request = request;
      this.queueKey = queueKey;
      this.callback = callback;
    }

    /// Returns the queue position, which a retry can pass to [LockWaiters#add] to keep its turn.
    public long position() {
      return queueKey.position;
    }
  }

  /// A result to deliver after the monitor has been released.
  private record Notification(Wait waiting, Result result) {
    void run() {
      waiting.callback.accept(result);
    }
  }

  /// Called when this replica becomes leader.
  public synchronized void onLeaderStart(long term) {
    lastPosition = term << TERM_SHIFT;
  }

  /// Returns the current number of waiters.
  public synchronized int count() {
    return count;
  }

  /// Enqueues a waiter. To avoid a lost wakeup, the caller must then call [#check] with a view
  /// opened after this call.
  ///
  /// @param position the position of an earlier wait, or 0 for the end of the queue
  /// @param callback invoked once, on any thread; must not block
  public Wait add(
      int namespace, InodeId inode, LockRequest request, long position, Consumer<Result> callback) {
    Wait wait;
    boolean queueFull;
    synchronized (this) {
      long assigned = position == 0 ? ++lastPosition : position;
      wait =
          new Wait(new File(namespace, inode), request, new QueueKey(assigned, ++serial), callback);
      queueFull = count >= MAX_WAITS;
      if (queueFull) {
        wait.completed = true;
      } else {
        count++;
        byFile.computeIfAbsent(wait.file, any -> new TreeMap<>()).put(wait.queueKey, wait);
        byOwner.computeIfAbsent(request.owner(), any -> new LinkedHashSet<>()).add(wait);
      }
    }
    if (queueFull) {
      callback.accept(Result.QUEUE_FULL);
    }
    return wait;
  }

  /// Completes the wait if the lock is available or waiting would deadlock.
  public void check(Wait wait, StateReader rows) {
    List<Notification> notifications = new ArrayList<>();
    synchronized (this) {
      if (wait.completed) {
        return;
      }
      if (conflictingLocks(wait, rows).isEmpty()) {
        notifications.add(dequeue(wait, Result.FREE));
      } else if (wouldDeadlock(wait, rows)) {
        notifications.add(dequeue(wait, Result.DEADLOCK));
      }
    }
    notifications.forEach(Notification::run);
  }

  /// Wakes, in queue order, the waiters on these files whose requests conflict neither with the
  /// current locks nor with each other.
  public void onLocksChanged(Collection<File> files, StateReader rows) {
    if (files.isEmpty()) {
      return; // common case: do not make responses contend for the monitor
    }
    List<Notification> notifications = new ArrayList<>();
    synchronized (this) {
      for (File file : files) {
        if (!byFile.containsKey(file)) {
          continue;
        }
        FileLocks locks = new FileLocks(rows, file.namespace, file.inode);
        List<LockRequest> woken = new ArrayList<>();
        for (Wait wait : List.copyOf(byFile.getOrDefault(file, new TreeMap<>()).values())) {
          boolean blockedByEarlier =
              woken.stream().anyMatch(first -> conflicts(first, wait.request));
          if (!blockedByEarlier && locks.conflicts(wait.request).isEmpty()) {
            woken.add(wait.request);
            notifications.add(dequeue(wait, Result.FREE));
          }
        }
      }
    }
    notifications.forEach(Notification::run);
  }

  private static boolean conflicts(LockRequest one, LockRequest other) {
    return one.owner().kind() == other.owner().kind()
        && !one.owner().equals(other.owner())
        && (one.exclusive() || other.exclusive())
        && one.range().overlaps(other.range());
  }

  /// Ends a wait with [Result#HELD] unless it has already completed.
  public void cancel(Wait wait) {
    List<Notification> notifications = new ArrayList<>();
    synchronized (this) {
      if (!wait.completed) {
        notifications.add(dequeue(wait, Result.HELD));
      }
    }
    notifications.forEach(Notification::run);
  }

  /// Cancels all waits when this replica loses leadership.
  public void onLeaderStop() {
    List<Notification> notifications = new ArrayList<>();
    synchronized (this) {
      byFile.values().stream()
          .flatMap(waits -> waits.values().stream())
          .toList()
          .forEach(wait -> notifications.add(dequeue(wait, Result.HELD)));
    }
    notifications.forEach(Notification::run);
  }

  private Notification dequeue(Wait wait, Result result) {
    wait.completed = true;
    count--;
    TreeMap<QueueKey, Wait> fileWaits = byFile.getOrDefault(wait.file, new TreeMap<>());
    fileWaits.remove(wait.queueKey);
    if (fileWaits.isEmpty()) {
      byFile.remove(wait.file);
    }
    Set<Wait> ownerWaits = byOwner.getOrDefault(wait.request.owner(), new HashSet<>());
    ownerWaits.remove(wait);
    if (ownerWaits.isEmpty()) {
      byOwner.remove(wait.request.owner());
    }
    return new Notification(wait, result);
  }

  private static List<Lock> conflictingLocks(Wait wait, StateReader rows) {
    return new FileLocks(rows, wait.file.namespace, wait.file.inode).conflicts(wait.request);
  }

  /// Returns whether the wait closes a cycle in the wait-for graph. As with flock(2), whole-file
  /// locks are not checked.
  private boolean wouldDeadlock(Wait wait, StateReader rows) {
    Lock.Owner requester = wait.request.owner();
    Set<Lock.Owner> seen = new HashSet<>();
    Map<File, FileLocks> locksByFile = new HashMap<>();
    int followed = 0;
    Deque<Lock.Owner> holders = new ArrayDeque<>();
    conflictingLocks(wait, rows).forEach(lock -> holders.add(lock.owner()));
    while (requester.kind() == Lock.Kind.RANGE && !holders.isEmpty() && seen.size() < MAX_OWNERS) {
      Lock.Owner holder = holders.remove();
      if (holder.equals(requester)) {
        return true;
      }
      if (seen.add(holder)) {
        for (Wait holderWait : byOwner.getOrDefault(holder, Set.of())) {
          if (++followed > MAX_FOLLOWED) {
            break;
          }
          locksByFile
              .computeIfAbsent(
                  holderWait.file, file -> new FileLocks(rows, file.namespace, file.inode))
              .conflicts(holderWait.request)
              .forEach(lock -> holders.add(lock.owner()));
        }
      }
    }
    return false;
  }
}
