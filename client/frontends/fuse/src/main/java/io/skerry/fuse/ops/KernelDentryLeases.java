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
/// component (ADR 0030) or directory entry (ADR 0030). A conflicting change waits until the lease
/// expires. Thread-safe.
///
/// The kernel starts the entry timeout only when the requesting thread runs again and consumes the
/// reply, so this class must detect when that has happened.
public final class KernelDentryLeases {
  static final Duration LEASE_DURATION = Duration.ofMillis(20);
  static final int MAX_LEASES = 1_024;

  /// Lease duration plus one tick at the lowest Linux tick rate (100 Hz).
  private static final long EXPIRY_NANOS = LEASE_DURATION.plusMillis(10).toNanos();

  /// CPU time after which a thread is assumed to have consumed its reply.
  private static final long MIN_CPU_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Delay before a starved thread's dentries are invalidated by force. Shorter than the metadata
  /// service's minimum wait for a recall.
  private static final long STARVED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// Longer than the metadata service's maximum wait for a recall.
  private static final long RECALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final LinuxScheduler scheduler;
  private final Consumer<String> log;
  private final boolean enabled;
  private final List<Lease> leases = new ArrayList<>();
  private final Map<Integer, Lease> unstarted = new ConcurrentHashMap<>();
  private final AtomicLong markerCounter = new AtomicLong();
  private long lastSweepNanos;

  KernelDentryLeases(LinuxScheduler scheduler, Consumer<String> log) {
    this.scheduler = scheduler;
    this.log = log;
    enabled = scheduler.hasThreadStats();
    if (!enabled) {
      log.accept("dentry caching is disabled: /proc does not report thread CPU times");
    }
  }

  /// A leased dentry.
  ///
  /// @param parent FUSE node ID of the parent directory
  /// @param invalidationKeys keys whose invalidation recalls the lease
  record Dentry(long parent, String fileName, Node node, List<Long> invalidationKeys) {}

  /// A marker in a READDIRPLUS reply that reveals when the kernel has consumed the reply.
  ///
  /// @param id negative node ID that the kernel returns in a FORGET after caching the entries
  /// @param sent callback to run once the reply has been written
  record AckMarker(long id, Runnable sent) {}

  private static final class Lease {
    private final int thread;
    private final List<Dentry> dentries;

    /// ID of the {@link AckMarker}, or 0 if there is none.
    private final long markerId;

    private volatile boolean sent;

    /// Upper bound on the time at which the kernel started the timeout; empty until known.
    private volatile OptionalLong startNanos = OptionalLong.empty();

    /// The thread's CPU time when it was first polled.
    private volatile OptionalLong cpuNanos = OptionalLong.empty();

    Lease(int thread, List<Dentry> dentries, long markerId) {
      this.thread = thread;
      this.dentries = dentries;
      this.markerId = markerId;
    }

    /// @param invalidationKeys an empty set matches all dentries
    List<Dentry> matching(Set<Long> invalidationKeys) {
      return dentries.stream()
          .filter(dentry ->
              invalidationKeys.isEmpty()
                  || !Collections.disjoint(invalidationKeys, dentry.invalidationKeys()))
          .toList();
    }

    boolean isExpired(long now) {
      return now - startNanos.orElse(now) > EXPIRY_NANOS;
    }
  }

  /// Grants a lease on one dentry. Call before replying to the thread.
  ///
  /// @return a callback to run once the reply has been written, or empty if no lease was granted
  Optional<Runnable> grant(int thread, Dentry dentry) {
    return register(new Lease(thread, List.of(dentry), 0));
  }

  /// Grants a lease on the entries of a READDIRPLUS reply. The thread may sleep or run for a long
  /// time while consuming them, so a marker is used instead of its scheduling state.
  Optional<AckMarker> grantForListing(int thread, List<Dentry> dentries) {
    long id = Long.MIN_VALUE | (markerCounter.incrementAndGet() << Integer.SIZE) | thread;
    return dentries.isEmpty()
        ? Optional.empty()
        : register(new Lease(thread, dentries, id)).map(sent -> new AckMarker(id, sent));
  }

  /// Handles the FORGET of an {@link AckMarker}. Ignored if the thread already has a newer lease.
  void onMarkerForgotten(long id) {
    Lease lease = unstarted.get((int) id);
    if (lease != null && lease.markerId == id) {
      markStarted(lease);
    }
  }

  private Optional<Runnable> register(Lease lease) {
    if (!enabled || lease.thread <= 0) { // 0: a thread in another PID namespace
      return Optional.empty();
    }
    long now = scheduler.tickNanos();
    if (claimSweep(now)) {
      unstarted.values().forEach(this::pollThread);
    }
    synchronized (this) {
      leases.removeIf(old -> old.isExpired(now));
      if (leases.size() >= MAX_LEASES) {
        return Optional.empty();
      }
      leases.add(lease);
    }
    unstarted.put(lease.thread, lease);
    return Optional.of(() -> lease.sent = true);
  }

  private synchronized boolean claimSweep(long now) {
    boolean due = now - lastSweepNanos > SWEEP_NANOS;
    if (due) {
      lastSweepNanos = now;
    }
    return due;
  }

  /// Records a new request from a thread, which proves that it has consumed the previous reply.
  void onRequest(int thread) {
    Lease lease = unstarted.get(thread);
    if (lease != null) {
      markStarted(lease);
    }
  }

  private void markStarted(Lease lease) {
    lease.startNanos = OptionalLong.of(scheduler.tickNanos());
    unstarted.remove(lease.thread, lease);
  }

  /// Infers from scheduler state whether a thread that sends no further requests has consumed the
  /// reply that woke it.
  private void pollThread(Lease lease) {
    if (!lease.sent || lease.startNanos.isPresent()) {
      return;
    }
    if (lease.markerId != 0) {
      if (scheduler.hasExited(lease.thread)) {
        markStarted(lease);
      }
      return;
    }
    long cpuNanos = scheduler.cpuTimeNanos(lease.thread);
    if (!scheduler.isRunnable(lease.thread)
        || cpuNanos - lease.cpuNanos.orElse(cpuNanos) > MIN_CPU_NANOS) {
      markStarted(lease);
    } else if (lease.cpuNanos.isEmpty() && cpuNanos > 0) {
      lease.cpuNanos = OptionalLong.of(cpuNanos);
    }
  }

  /// Waits until all leases that match the keys have expired. The caller must ensure that unsent
  /// replies grant no lease.
  ///
  /// @param invalidationKeys an empty list matches all leases
  /// @param invalidation forcibly invalidates the dentries of a thread that is starved of CPU
  void recall(List<Long> invalidationKeys, Function<List<Dentry>, Future<?>> invalidation) {
    Map<Lease, List<Dentry>> affected = findAffected(new HashSet<>(invalidationKeys));
    List<Lease> pending = new ArrayList<>(affected.keySet());
    if (pending.isEmpty()) {
      return;
    }
    Map<Lease, Future<?>> forced = new HashMap<>();
    long recallStart = scheduler.tickNanos();
    while (!Thread.currentThread().isInterrupted()) {
      long now = scheduler.tickNanos();
      pending.removeIf(lease -> lease.isExpired(now));
      if (pending.isEmpty() || now - recallStart > RECALL_TIMEOUT_NANOS) {
        break;
      }
      for (Lease lease : pending) {
        List<Dentry> dentries = affected.getOrDefault(lease, List.of());
        dentries.forEach(dentry -> dentry.node().resetWalks());
        pollThread(lease);
        if (lease.startNanos.isEmpty()
            && now - recallStart > STARVED_NANOS
            && forced.computeIfAbsent(lease, _ -> invalidation.apply(dentries)).state()
                == Future.State.SUCCESS) {
          markStarted(lease);
        }
      }
      LockSupport.parkNanos(POLL_INTERVAL_NANOS);
    }
    forced.forEach(this::report);
  }

  private void report(Lease lease, Future<?> invalidation) {
    String outcome =
        switch (invalidation.state()) {
          case SUCCESS -> "were invalidated, detaching any mounts below them";
          case FAILED -> "could not be invalidated: " + invalidation.exceptionNow().getMessage();
          case RUNNING, CANCELLED -> "were not invalidated in time";
        };
    log.accept(
        "thread %d appears to be stalled; the dentries leased to it %s"
            .formatted(lease.thread, outcome));
  }

  private synchronized Map<Lease, List<Dentry>> findAffected(Set<Long> invalidationKeys) {
    Map<Lease, List<Dentry>> found = new HashMap<>();
    if (!leases.isEmpty()) {
      long now = scheduler.tickNanos();
      leases.removeIf(old -> old.isExpired(now));
      leases.stream()
          .filter(lease -> lease.sent)
          .forEach(lease -> found.put(lease, lease.matching(invalidationKeys)));
      found.values().removeIf(List::isEmpty);
    }
    return found;
  }
}
