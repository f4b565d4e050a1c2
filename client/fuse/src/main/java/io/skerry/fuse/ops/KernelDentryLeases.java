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

/// Names that the kernel keeps for a moment, so that it does not ask for each part of each path
/// (ADR 0146) or each entry of a listing (ADR 0147). Who wants to change one waits until that
/// moment is over. The kernel counts it from when the thread that has asked runs again, so that has
/// to be found out.
public final class KernelDentryLeases {
  static final Duration TIME = Duration.ofMillis(20);
  static final int MAX_LOANS = 1_024;

  /// For the tick in which it ends, at the least rate that Linux has.
  private static final long OVER_NANOS = TIME.plusMillis(10).toNanos();

  /// A thread that has run for so long has taken its answer.
  private static final long RAN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Less than the service waits at least.
  private static final long STARVED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// More than it waits at most.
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
      log.accept("/proc does not show how long threads run, so each part of a path is asked for");
    }
  }

  /// @param parent the kernel's number of the directory that it is in
  /// @param marks by which it is asked back
  record Name(long parent, String text, Node node, List<Long> marks) {}

  /// @param number negative; the kernel is to hand it back after it has taken the names
  /// @param sent to be run when the thread has been answered
  record Receipt(long number, Runnable sent) {}

  private static final class Loan {
    private final int thread;
    private final List<Name> names;

    /// 0 if none will come.
    private final long receipt;

    private volatile boolean sent;

    /// Since when the kernel counts, at the latest.
    private volatile OptionalLong taken = OptionalLong.empty();

    /// What its thread had run when it was first looked at.
    private volatile OptionalLong ran = OptionalLong.empty();

    Loan(int thread, List<Name> names, long receipt) {
      this.thread = thread;
      this.names = names;
      this.receipt = receipt;
    }

    /// @param marks empty: any
    List<Name> hangingOn(Set<Long> marks) {
      return names.stream()
          .filter(name -> marks.isEmpty() || !Collections.disjoint(marks, name.marks()))
          .toList();
    }

    boolean over(long now) {
      return now - taken.orElse(now) > OVER_NANOS;
    }
  }

  /// Before a thread is answered.
  ///
  /// @return to be run when it has been; empty if the kernel may not keep the name
  Optional<Runnable> lend(int thread, Name name) {
    return open(new Loan(thread, List.of(name), 0));
  }

  /// The same for entries of a listing. A thread may sleep or run for long while it takes these.
  Optional<Receipt> lendListed(int thread, List<Name> names) {
    long number = Long.MIN_VALUE | (receipts.incrementAndGet() << Integer.SIZE) | thread;
    return names.isEmpty()
        ? Optional.empty()
        : open(new Loan(thread, names, number)).map(sent -> new Receipt(number, sent));
  }

  /// The kernel has handed back the number of a {@link Receipt}; its thread may have a newer one.
  void received(long number) {
    Loan loan = untaken.get((int) number);
    if (loan != null && loan.receipt == number) {
      taken(loan);
    }
  }

  private Optional<Runnable> open(Loan loan) {
    if (!possible || loan.thread <= 0) { // 0: all of another namespace of processes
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

  /// A thread waits for the answer to a new request, so it has taken the one before.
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

  /// For threads that ask no more. The answer has woken them.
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

  /// Waits until the kernel keeps no name that hangs on one of these marks. Answers that are not
  /// sent yet must allow nothing.
  ///
  /// @param marks empty: all
  /// @param drop takes names from the kernel by force, if their thread gets no processor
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
          case SUCCESS -> "was taken from the kernel, with what was mounted below it";
          case FAILED -> "could not be taken from the kernel: " + drop.exceptionNow().getMessage();
          case RUNNING, CANCELLED -> "has not been taken from the kernel in time";
        };
    log.accept(
        "thread %d was not seen to run; a name that it was given %s"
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
