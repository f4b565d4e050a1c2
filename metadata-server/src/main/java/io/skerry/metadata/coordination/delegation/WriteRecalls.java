package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.state.WriteDelegationId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The leader's record of the renewals and recalls of write delegations. It decides when one may be
/// revoked. A new leader starts empty: holders get a full lease, and waiting requests are retried
/// and recall again. Thread-safe.
public final class WriteRecalls {
  private final Duration lease;
  private final LongSupplier nanoClock;
  private final Map<WriteDelegationId, Entry> entries = new HashMap<>();
  private final Set<Waiter> waiters = new HashSet<>();
  private long term;
  private long recalls;
  private long revocations;

  private final class Entry {
    private final CountDownLatch recalled = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private long renewedNanos = nanoClock.getAsLong();
  }

  /// @param lease how long after its last renewal a delegation is safe from revocation
  public WriteRecalls(Duration lease, LongSupplier nanoClock) {
    this.lease = lease;
    this.nanoClock = nanoClock;
  }

  /// Returns for how long a holder may rely on a grant, or on a renewal that reports no recall.
  public int validMillis() {
    return Math.toIntExact(lease.toMillis() / 2);
  }

  /// Renews a delegation's lease.
  public synchronized void renew(WriteDelegationId id) {
    entry(id).renewedNanos = nanoClock.getAsLong();
  }

  /// Returns whether the delegation was recalled before the timeout.
  public boolean awaitRecall(WriteDelegationId id, long millis) throws InterruptedException {
    return entry(id).recalled.await(millis, TimeUnit.MILLISECONDS);
  }

  /// Returns whether [#onEnded] was called before the timeout.
  public boolean awaitEnd(WriteDelegationId id, long millis) throws InterruptedException {
    return entry(id).ended.await(millis, TimeUnit.MILLISECONDS);
  }

  /// Returns whether the delegation was recalled, and its holder is unreachable. A holder that
  /// keeps renewing may be waiting for storage nodes, and would lose its changes.
  public synchronized boolean isRevocable(WriteDelegationId id) {
    Entry entry = entry(id);
    long now = nanoClock.getAsLong();
    return entry.recalled.getCount() == 0 && now - entry.renewedNanos > lease.toNanos();
  }

  /// Wakes the calls that wait for a delegation.
  public synchronized void onEnded(WriteDelegationId id) {
    Entry entry = entries.remove(id);
    if (entry != null) {
      entry.recalled.countDown();
      entry.ended.countDown();
    }
  }

  /// Returns the delegations for which [#onEnded] is outstanding.
  public synchronized List<WriteDelegationId> tracked() {
    return List.copyOf(entries.keySet());
  }

  /// Forgets the renewals and recalls of earlier terms. Must precede any other use in a term.
  public synchronized void enterTerm(long current) {
    if (current > term) {
      term = current;
      entries.clear();
    }
  }

  /// Returns whether a request that recalled one of the session's delegations is still waiting. New
  /// delegations could starve it.
  public synchronized boolean isContended(long session) {
    return waiters.stream().anyMatch(it -> it.sessions.contains(session));
  }

  public synchronized long recalls() {
    return recalls;
  }

  public synchronized long revocations() {
    return revocations;
  }

  public synchronized void recordRevocation() {
    revocations++;
  }

  /// Registers a waiting request.
  public synchronized Waiter newWaiter() {
    Waiter waiter = new Waiter();
    waiters.add(waiter);
    return waiter;
  }

  private synchronized Entry entry(WriteDelegationId id) {
    return entries.computeIfAbsent(id, _ -> new Entry());
  }

  /// A request that waits for delegations to end.
  public final class Waiter implements AutoCloseable {
    private final Set<Long> sessions = new HashSet<>();

    private Waiter() {}

    public void recall(WriteDelegationId id) {
      synchronized (WriteRecalls.this) {
        sessions.add(id.session());
        Entry entry = entry(id);
        if (entry.recalled.getCount() > 0) {
          entry.recalled.countDown();
          recalls++;
        }
      }
    }

    @Override
    public void close() {
      synchronized (WriteRecalls.this) {
        waiters.remove(this);
      }
    }
  }
}
