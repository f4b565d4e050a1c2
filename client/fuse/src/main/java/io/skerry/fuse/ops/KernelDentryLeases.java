package io.skerry.fuse.ops;

import io.skerry.fuse.linux.LinuxScheduler;
import io.skerry.fuse.tree.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/// Tracks short leases that let the kernel cache dentries, avoiding a LOOKUP for every path
/// component (ADR 0146) or directory entry (ADR 0147). A conflicting change waits until the lease
/// expires. Thread-safe.
///
/// The kernel starts the entry timeout only when the requesting thread runs again and consumes the
/// reply, so this class must detect when that has happened.
public final class KernelDentryLeases {
  static final Duration TIME = Duration.ofMillis(20);
  static final int MAX_LOANS = 1_024;

  /// Lease duration plus one tick at the lowest Linux tick rate (100 Hz).
  private static final long OVER_NANOS = TIME.plusMillis(10).toNanos();

  /// CPU time after which a thread is assumed to have consumed its reply.
  private static final long RAN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Delay before a starved thread's dentries are invalidated by force. Shorter than the metadata
  /// service's minimum wait for a recall.
  private static final long STARVED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// Longer than the metadata service's maximum wait for a recall.
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final LinuxScheduler scheduler;
  private final Consumer<String> log;
  private final boolean possible;
  private final List<Loan> loans = new ArrayList<>();
  private final Map<Integer, Loan> untaken = new ConcurrentHashMap<>();
  private final AtomicLong receipts = new AtomicLong();
  private long sweptNanos;

  KernelDentryLeases(LinuxScheduler scheduler, Consumer<String> log) {
    this.scheduler = scheduler;
    this.log = log;
    possible = scheduler.showsThreads();
    if (!possible) {
      log.accept("dentry caching is disabled: /proc does not report thread CPU times");
    }
  }

  /// A leased dentry.
  ///
  /// @param parent FUSE node ID of the parent directory
  /// @param invalidationKeys keys whose invalidation recalls the lease
  record Name(long parent, String text, Node node, List<Long> marks) {}

  /// A marker in a READDIRPLUS reply that reveals when the kernel has consumed the reply.
  ///
  /// @param id negative node ID that the kernel returns in a FORGET after caching the entries
  /// @param sent callback to run once the reply has been written
  record Receipt(long number, Runnable sent) {}

  private static final class Loan {
    private final int thread;
    private final List<Name> names;

    /// ID of the {@link AckMarker}, or 0 if there is none.
    private final long receipt;

    private volatile boolean sent;

    /// Upper bound on the time at which the kernel started the timeout; empty until known.
    private volatile OptionalLong taken = OptionalLong.empty();

    /// The thread's CPU time when it was first polled.
    private volatile OptionalLong ran = OptionalLong.empty();

    Loan(int thread, List<Name> names, long receipt) {
      this.thread = thread;
      this.names = names;
      this.receipt = receipt;
    }

    /// @param invalidationKeys an empty set matches all dentries
    List<Name> hangingOn(Set<Long> marks) {
      return names.stream()
          .filter(name -> marks.isEmpty() || !Collections.disjoint(marks, name.marks()))
          .toList();
    }

    boolean over(long now) {
      return now - taken.orElse(now) > OVER_NANOS;
    }
  }

  /// Grants a lease on one dentry. Call before replying to the thread.
  ///
  /// @return a callback to run once the reply has been written, or empty if no lease was granted
  Optional<Runnable> lend(int thread, Name name) {
    return open(new Loan(thread, List.of(name), 0));
  }

  /// Grants a lease on the entries of a READDIRPLUS reply. The thread may sleep or run for a long
  /// time while consuming them, so a marker is used instead of its scheduling state.
  Optional<Receipt> lendListed(int thread, List<Name> names) {
    long number = Long.MIN_VALUE | (receipts.incrementAndGet() << Integer.SIZE) | thread;
    return names.isEmpty()
        ? Optional.empty()
        : open(new Loan(thread, names, number)).map(sent -> new Receipt(number, sent));
  }

  /// Handles the FORGET of an {@link AckMarker}. Ignored if the thread already has a newer lease.
  void received(long number) {
    Loan loan = untaken.get((int) number);
    if (loan != null && loan.receipt == number) {
      taken(loan);
    }
  }

  private Optional<Runnable> open(Loan loan) {
    if (!possible || loan.thread <= 0) { // 0: a thread in another PID namespace
      return Optional.empty();
    }
    long now = scheduler.tickNanos();
    if (sweepDue(now)) {
      untaken.values().forEach(this::look);
    }
    synchronized (this) {
      loans.removeIf(old -> old.over(now));
      if (loans.size() >= MAX_LOANS) {
        return Optional.empty();
      }
      loans.add(loan);
    }
    untaken.put(loan.thread, loan);
    return Optional.of(() -> loan.sent = true);
  }

  private synchronized boolean sweepDue(long now) {
    boolean due = now - sweptNanos > SWEEP_NANOS;
    if (due) {
      sweptNanos = now;
    }
    return due;
  }

  /// Records a new request from a thread, which proves that it has consumed the previous reply.
  void asks(int thread) {
    Loan loan = untaken.get(thread);
    if (loan != null) {
      taken(loan);
    }
  }

  private void taken(Loan loan) {
    loan.taken = OptionalLong.of(scheduler.tickNanos());
    untaken.remove(loan.thread, loan);
  }

  /// Infers from scheduler state whether a thread that sends no further requests has consumed the
  /// reply that woke it.
  private void look(Loan loan) {
    if (!loan.sent || loan.taken.isPresent()) {
      return;
    }
    if (loan.receipt != 0) {
      if (scheduler.ended(loan.thread)) {
        taken(loan);
      }
      return;
    }
    long ran = scheduler.ranNanos(loan.thread);
    if (!scheduler.runnable(loan.thread) || ran - loan.ran.orElse(ran) > RAN_NANOS) {
      taken(loan);
    } else if (loan.ran.isEmpty() && ran > 0) {
      loan.ran = OptionalLong.of(ran);
    }
  }

  /// Waits until all leases that match the keys have expired. The caller must ensure that unsent
  /// replies grant no lease.
  ///
  /// @param invalidationKeys an empty list matches all leases
  /// @param invalidation forcibly invalidates the dentries of a thread that is starved of CPU
  void recall(List<Long> marks, Function<List<Name>, Future<?>> drop) {
    Map<Loan, List<Name>> hanging = hanging(new HashSet<>(marks));
    List<Loan> open = new ArrayList<>(hanging.keySet());
    if (open.isEmpty()) {
      return;
    }
    Map<Loan, Future<?>> dropped = new HashMap<>();
    long began = scheduler.tickNanos();
    while (!Thread.currentThread().isInterrupted()) {
      long now = scheduler.tickNanos();
      open.removeIf(loan -> loan.over(now));
      if (open.isEmpty() || now - began > TIMEOUT_NANOS) {
        break;
      }
      for (Loan loan : open) {
        List<Name> names = hanging.getOrDefault(loan, List.of());
        names.forEach(name -> name.node().forgetWalks());
        look(loan);
        if (loan.taken.isEmpty()
            && now - began > STARVED_NANOS
            && dropped.computeIfAbsent(loan, _ -> drop.apply(names)).state()
                == Future.State.SUCCESS) {
          taken(loan);
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    dropped.forEach(this::report);
  }

  private void report(Loan loan, Future<?> drop) {
    String outcome =
        switch (drop.state()) {
          case SUCCESS -> "were invalidated, detaching any mounts below them";
          case FAILED -> "could not be invalidated: " + drop.exceptionNow().getMessage();
          case RUNNING, CANCELLED -> "were not invalidated in time";
        };
    log.accept(
        "thread %d appears to be stalled; the dentries leased to it %s"
            .formatted(loan.thread, outcome));
  }

  private synchronized Map<Loan, List<Name>> hanging(Set<Long> marks) {
    Map<Loan, List<Name>> found = new HashMap<>();
    if (!loans.isEmpty()) {
      long now = scheduler.tickNanos();
      loans.removeIf(old -> old.over(now));
      loans.stream()
          .filter(loan -> loan.sent)
          .forEach(loan -> found.put(loan, loan.hangingOn(marks)));
      found.values().removeIf(List::isEmpty);
    }
    return found;
  }
}
