package io.skerry.metadata.coordination;

import io.skerry.metadata.model.Lock;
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

  private final Map<File, TreeMap<Seat, Wait>> byFile = new HashMap<>();
  private final Map<Lock.Owner, Set<Wait>> byOwner = new HashMap<>();
  private long places;
  private long serial;
  private int count;

  /// Identifies a file within the metadata group.
  public record File(int namespace, InodeId inode) {}

  private record Seat(long place, long serial) implements Comparable<Seat> {
    @Override
    public int compareTo(Seat other) {
      int byPlace = Long.compare(place, other.place);
      return byPlace != 0 ? byPlace : Long.compare(serial, other.serial);
    }
  }

  /// The result of a wait, delivered exactly once.
  public enum Answer {
    /// No conflicting lock existed at the time of the check.
    FREE,
    /// The wait timed out or was cancelled.
    HELD,
    /// A holder of the lock is waiting, directly or indirectly, for the requester.
    DEADLOCK,
    /// The limit on the number of waiters has been reached.
    CROWDED
  }

  /// One queued lock request. Compared by identity.
  public static final class Wait {
    private final File file;
    private final LockRequest wish;
    private final Seat seat;
    private final Consumer<Answer> principal;
    private boolean told;

    private Wait(File file, LockRequest wish, Seat seat, Consumer<Answer> principal) {
      this.file = file;
      this.wish = wish;
      this.seat = seat;
      this.principal = principal;
    }

    /// Returns the queue position, which a retry can pass to [LockWaiters#add] to keep its turn.
    public long place() {
      return seat.place;
    }
  }

  /// A result to deliver after the monitor has been released.
  private record Telling(Wait waiting, Answer response) {
    void run() {
      waiting.principal.accept(response);
    }
  }

  /// Called when this replica becomes leader.
  public synchronized void lead(long term) {
    places = term << TERM_SHIFT;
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
      int namespace, InodeId inode, LockRequest wish, long place, Consumer<Answer> principal) {
    Wait wait;
    boolean crowded;
    synchronized (this) {
      long assigned = place == 0 ? ++places : place;
      wait = new Wait(new File(namespace, inode), wish, new Seat(assigned, ++serial), principal);
      crowded = count >= MAX_WAITS;
      if (crowded) {
        wait.told = true;
      } else {
        count++;
        byFile.computeIfAbsent(wait.file, any -> new TreeMap<>()).put(wait.seat, wait);
        byOwner.computeIfAbsent(wish.owner(), any -> new LinkedHashSet<>()).add(wait);
      }
    }
    if (crowded) {
      principal.accept(Answer.CROWDED);
    }
    return wait;
  }

  /// Completes the wait if the lock is available or waiting would deadlock.
  public void look(Wait wait, StateReader rows) {
    List<Telling> tellings = new ArrayList<>();
    synchronized (this) {
      if (wait.told) {
        return;
      }
      if (against(wait, rows).isEmpty()) {
        tellings.add(out(wait, Answer.FREE));
      } else if (inCircle(wait, rows)) {
        tellings.add(out(wait, Answer.DEADLOCK));
      }
    }
    tellings.forEach(Telling::run);
  }

  /// Wakes, in queue order, the waiters on these files whose requests conflict neither with the
  /// current locks nor with each other.
  public void changed(Collection<File> files, StateReader rows) {
    if (files.isEmpty()) {
      return; // common case: do not make responses contend for the monitor
    }
    List<Telling> tellings = new ArrayList<>();
    synchronized (this) {
      for (File file : files) {
        if (!byFile.containsKey(file)) {
          continue;
        }
        FileLocks locks = new FileLocks(rows, file.namespace, file.inode);
        List<LockRequest> called = new ArrayList<>();
        for (Wait wait : List.copyOf(byFile.getOrDefault(file, new TreeMap<>()).values())) {
          boolean behind = called.stream().anyMatch(first -> excludes(first, wait.wish));
          if (!behind && locks.against(wait.wish).isEmpty()) {
            called.add(wait.wish);
            tellings.add(out(wait, Answer.FREE));
          }
        }
      }
    }
    tellings.forEach(Telling::run);
  }

  private static boolean excludes(LockRequest one, LockRequest other) {
    return one.owner().kind() == other.owner().kind()
        && !one.owner().equals(other.owner())
        && (one.exclusive() || other.exclusive())
        && one.range().overlaps(other.range());
  }

  /// Ends a wait with [Result#HELD] unless it has already completed.
  public void end(Wait wait) {
    List<Telling> tellings = new ArrayList<>();
    synchronized (this) {
      if (!wait.told) {
        tellings.add(out(wait, Answer.HELD));
      }
    }
    tellings.forEach(Telling::run);
  }

  /// Cancels all waits when this replica loses leadership.
  public void cease() {
    List<Telling> tellings = new ArrayList<>();
    synchronized (this) {
      byFile.values().stream()
          .flatMap(waits -> waits.values().stream())
          .toList()
          .forEach(wait -> tellings.add(out(wait, Answer.HELD)));
    }
    tellings.forEach(Telling::run);
  }

  private Telling out(Wait wait, Answer response) {
    wait.told = true;
    count--;
    TreeMap<Seat, Wait> same = byFile.getOrDefault(wait.file, new TreeMap<>());
    same.remove(wait.seat);
    if (same.isEmpty()) {
      byFile.remove(wait.file);
    }
    Set<Wait> own = byOwner.getOrDefault(wait.wish.owner(), new HashSet<>());
    own.remove(wait);
    if (own.isEmpty()) {
      byOwner.remove(wait.wish.owner());
    }
    return new Telling(wait, response);
  }

  private static List<Lock> against(Wait wait, StateReader rows) {
    return new FileLocks(rows, wait.file.namespace, wait.file.inode).against(wait.wish);
  }

  /// Returns whether the wait closes a cycle in the wait-for graph. As with flock(2), whole-file
  /// locks are not checked.
  private boolean inCircle(Wait wait, StateReader rows) {
    Lock.Owner requester = wait.wish.owner();
    Set<Lock.Owner> seen = new HashSet<>();
    Map<File, FileLocks> read = new HashMap<>();
    int followed = 0;
    Deque<Lock.Owner> holders = new ArrayDeque<>();
    against(wait, rows).forEach(lock -> holders.add(lock.owner()));
    while (requester.kind() == Lock.Kind.RANGE && !holders.isEmpty() && seen.size() < MAX_OWNERS) {
      Lock.Owner holder = holders.remove();
      if (holder.equals(requester)) {
        return true;
      }
      if (seen.add(holder)) {
        for (Wait theirs : byOwner.getOrDefault(holder, Set.of())) {
          if (++followed > MAX_FOLLOWED) {
            break;
          }
          read.computeIfAbsent(theirs.file, file -> new FileLocks(rows, file.namespace, file.inode))
              .against(theirs.wish)
              .forEach(lock -> holders.add(lock.owner()));
        }
      }
    }
    return false;
  }
}
