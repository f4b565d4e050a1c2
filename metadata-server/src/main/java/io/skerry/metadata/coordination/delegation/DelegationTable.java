package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.state.Overlay;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The leader's record of which sessions may serve which metadata from their caches. Thread-safe.
///
/// A delegation is granted only if the metadata has not changed since it was read. A command that
/// changes delegated metadata waits until every holder has acknowledged the recall or its lease has
/// expired. This includes the sender of the command, unless the request declared a
/// self-invalidation. When a limit is reached nothing is granted, which affects performance only.
public final class DelegationTable {
  /// Lease duration. Short enough to expire during an election with the default timeout.
  public static final Duration LEASE = Duration.ofMillis(600);

  /// How long metadata must remain unchanged before it is delegated again.
  static final Duration REST = Duration.ofSeconds(1);

  static final int MAX_LEASES = 10_000;
  static final int MAX_HELD = 250_000;

  private static final int TERM_SHIFT = 32;

  private final LongSupplier nanoClock;

  /// Notifies clients and resumes commands outside the table's lock.
  private final Executor outside;

  private final RecentChanges changes;
  private final Map<Long, Lease> leases = new HashMap<>();
  private final Map<Long, Lease> bySession = new HashMap<>();
  private final GrantIndex grants;
  private final Map<DelegationKey, Integer> awaited = new HashMap<>();
  private final Set<RecallWait> waits = new LinkedHashSet<>();
  private boolean open;
  private long epoch;
  private int unseenFlights;
  private long quietUntilNanos;
  private long lastLease;
  private long lastRecall;
  private long granted;
  private long waited;

  /// @param callbackExecutor runs client notifications and resumed commands
  /// @param heapBytes the server's heap size, which bounds the number of grants
  public DelegationTable(LongSupplier nanoClock, Executor outside, long heapBytes) {
    this.grants = new GrantIndex(heapBytes);
    this.nanoClock = nanoClock;
    this.outside = outside;
    long now = nanoClock.getAsLong();
    this.changes = new RecentChanges(REST.toNanos(), now);
    this.quietUntilNanos = now;
  }

  /// Starts granting delegations when this replica becomes leader.
  ///
  /// @param gracePeriod how long leases from an earlier leader may remain valid. Changes to
  ///   cacheable metadata are blocked until then.
  public synchronized void lead(long term, Duration quiet) {
    cease();
    long now = nanoClock.getAsLong();
    if (lastLease >>> TERM_SHIFT == term) {
      changes.forget(now); // failed transfer: in-flight batches may still commit
    } else {
      epoch++;
      unseenFlights = 0;
      changes.restart(now);
      lastLease = term << TERM_SHIFT;
    }
    quietUntilNanos = now + quiet.toNanos();
    open = true;
  }

  /// Stops granting and resumes all parked commands when this replica loses leadership. Existing
  /// grants remain valid until their leases expire and must still be honored, because a batch that
  /// has already started may accept more commands and commit.
  public synchronized void cease() {
    open = false;
    leases.values().forEach(lease -> quietUntilNanos = lease.endOr(quietUntilNanos));
    grants.clear(leases.values());
    List.copyOf(leases.values()).forEach(this::drop);
    List.copyOf(waits).forEach(this::finish);
  }

  /// Starts a lease for a session, unless it has an unexpired one: the request may be a delayed
  /// duplicate, and a kernel cache may still rely on the existing lease. The caller must check
  /// afterwards that the session has not been removed in the meantime.
  ///
  /// @return the lease ID, or empty if no lease can be granted now
  public synchronized OptionalLong begin(DelegationClient client) {
    long now = nanoClock.getAsLong();
    Lease earlier = bySession.get(client.session());
    if (earlier != null) {
      if (!earlier.over(now)) {
        return OptionalLong.empty();
      }
      drop(earlier);
    }
    if (leases.size() >= MAX_LEASES) {
      sweep();
    }
    boolean ending = changes.inFlight(DelegationKey.ofSession(client.session()));
    if (!open || ending || leases.size() >= MAX_LEASES) {
      return OptionalLong.empty();
    }
    if (leases.isEmpty()) {
      changes.forget(now); // changes are not tracked while there are no leases
    }
    Lease lease = new Lease(++lastLease, client, now + LEASE.toNanos());
    leases.put(lease.number, lease);
    bySession.put(client.session(), lease);
    return OptionalLong.of(lease.number);
  }

  /// The result of a lease renewal.
  public enum Renewal {
    RENEWED,
    /// Not renewed, because the client has not yet acknowledged a recall.
    LATER,
    /// The lease has expired or is unknown.
    OVER
  }

  /// Renews a lease. The caller must have verified this replica's leader lease after receiving the
  /// renewal request.
  public synchronized Renewal renew(long number) {
    long now = nanoClock.getAsLong();
    Lease lease = leases.get(number);
    if (lease == null) {
      return Renewal.OVER;
    }
    if (lease.over(now)) {
      drop(lease);
      return Renewal.OVER;
    }
    if (!lease.asked.isEmpty()) {
      return Renewal.LATER;
    }
    lease.endNanos = now + LEASE.toNanos();
    return Renewal.RENEWED;
  }

  /// Ends a lease whose client has dropped its whole cache.
  public synchronized void end(long number) {
    Optional.ofNullable(leases.get(number)).ifPresent(this::drop);
  }

  public synchronized boolean owned(long number, String principal) {
    Lease lease = leases.get(number);
    return lease != null && lease.client.principal().equals(principal);
  }

  /// Releases keys that the client has evicted from its cache.
  ///
  /// @param grant a grant sequence number; keys granted again after it are not released
  public synchronized void returned(long number, long grant, List<Long> marks) {
    Lease lease = leases.get(number);
    if (lease == null) {
      return;
    }
    for (long mark : marks) {
      grants.release(lease, new DelegationKey(lease.client.namespace(), mark), grant);
    }
  }

  /// Records that the client has invalidated the keys named in a recall.
  public synchronized void givenBack(long number, long recall) {
    Lease lease = leases.get(number);
    Lease.Recall asked = lease == null ? null : lease.asked.remove(recall);
    if (lease == null || asked == null) {
      return;
    }
    if (asked.subjects().isEmpty()) {
      drop(lease);
    } else {
      asked.subjects().forEach(subject -> grants.release(lease, subject));
    }
    answered(asked.waiting(), lease);
  }

  /// Delegates the keys that a response depends on.
  ///
  /// @param readNanos a timestamp taken before the rows were read
  /// @return the grant sequence number, or empty if nothing was granted
  public synchronized OptionalLong grant(
      long number, String principal, Set<DelegationKey> subjects, long readNanos) {
    long now = nanoClock.getAsLong();
    Lease lease = leases.get(number);
    if (lease == null || !lease.client.principal().equals(principal) || lease.over(now)) {
      return OptionalLong.empty();
    }
    int size = subjects.size();
    boolean possible =
        open
            && unseenFlights == 0
            && lease.held.size() + size <= MAX_HELD
            && grants.fit(size)
            && changes.atRest(subjects, readNanos, now)
            && subjects.stream().noneMatch(awaited::containsKey)
            && subjects.stream().allMatch(s -> s.namespace() == lease.client.namespace());
    if (!possible) {
      return OptionalLong.empty();
    }
    long grant = ++lease.grants;
    grants.add(lease, subjects, grant);
    granted++;
    return OptionalLong.of(grant);
  }

  /// Returns the keys that cannot be granted because of pending or recent changes.
  public synchronized List<DelegationKey> changing(Set<DelegationKey> subjects, long readNanos) {
    long now = nanoClock.getAsLong();
    return subjects.stream()
        .filter(one -> awaited.containsKey(one) || changes.busy(one, readNanos, now))
        .toList();
  }

  /// Starts tracking the changes of one batch, from execution until they are applied.
  public synchronized InFlightBatch flight() {
    changes.sweep(nanoClock.getAsLong());
    return new InFlightBatch(this, epoch);
  }

  synchronized boolean admits(InFlightBatch flight, Overlay changed) {
    if (flight.epoch != epoch) {
      return true; // the batch belongs to an earlier term
    }
    long now = nanoClock.getAsLong();
    Set<DelegationKey> removed = DelegationKey.removedSessions(changed);
    if (leases.isEmpty() && quietUntilNanos - now <= 0) {
      if (!flight.unseen) {
        flight.unseen = true;
        unseenFlights++;
      }
      takeOff(flight, removed);
      return true; // no delegations can exist
    }
    Set<DelegationKey> subjects = DelegationKey.touched(changed);
    Map<Lease, Set<DelegationKey>> wanted = holders(subjects, flight, changed, now);
    for (DelegationKey session : removed) {
      Optional.ofNullable(bySession.get(session.mark())).ifPresent(it -> wanted.put(it, Set.of()));
    }
    boolean inGracePeriod = quietUntilNanos - now > 0 && !(subjects.isEmpty() && removed.isEmpty());
    if (wanted.isEmpty() && !inGracePeriod) {
      takeOff(flight, subjects);
      takeOff(flight, removed);
      return true;
    }
    flight.blocked = Optional.of(new RecallWait(subjects, wanted, inGracePeriod ? quietUntilNanos : now));
    return false;
  }

  private void takeOff(InFlightBatch flight, Set<DelegationKey> subjects) {
    subjects.forEach(subject -> flight.traces.add(changes.begins(subject)));
  }

  private Map<Lease, Set<DelegationKey>> holders(
      Set<DelegationKey> subjects, InFlightBatch flight, Overlay changed, long now) {
    Map<Lease, Set<DelegationKey>> holders = new HashMap<>();
    for (DelegationKey subject : subjects) {
      for (Lease lease : grants.holders(subject)) {
        if (!flight.foreseenBy(lease, subject, changed)) {
          holders.computeIfAbsent(lease, any -> new HashSet<>()).add(subject);
        }
      }
    }
    for (Lease lease : List.copyOf(holders.keySet())) {
      if (lease.over(now)) {
        drop(lease);
        holders.remove(lease);
      }
    }
    return holders;
  }

  private void ask(RecallWait wait, Lease lease, Set<DelegationKey> subjects) {
    if (!leases.containsKey(lease.number)) {
      return; // the lease ended after the command was executed
    }
    long recallId = ++lastRecall;
    lease.asked.put(recallId, new Lease.Recall(wait, subjects));
    wait.pending.add(lease);
    wait.endNanos = lease.endOr(wait.endNanos);
    List<Long> marks = subjects.stream().map(DelegationKey::mark).sorted().toList();
    outside.execute(() -> lease.client.holder().recall(recallId, marks));
  }

  /// Sends the recalls and resumes the command once none is outstanding, possibly immediately.
  /// Until then the affected keys are not granted to any client.
  public synchronized void park(RecallWait wait, Runnable resume) {
    wait.resume = Optional.of(resume);
    wait.subjects.forEach(subject -> awaited.merge(subject, 1, Integer::sum));
    waits.add(wait);
    waited++;
    wait.wanted.forEach((lease, subjects) -> ask(wait, lease, subjects));
    finishIfAnswered(wait);
  }

  /// Ends the expired leases among those that a command is waiting for.
  public synchronized void expire(RecallWait wait) {
    long now = nanoClock.getAsLong();
    List.copyOf(wait.pending).stream().filter(lease -> lease.over(now)).forEach(this::drop);
    finishIfAnswered(wait);
  }

  /// Ends all expired leases.
  public synchronized void sweep() {
    long now = nanoClock.getAsLong();
    List.copyOf(leases.values()).stream().filter(lease -> lease.over(now)).forEach(this::drop);
  }

  synchronized void applied(InFlightBatch flight) {
    if (flight.epoch != epoch) {
      return;
    }
    long now = nanoClock.getAsLong();
    flight.traces.forEach(trace -> trace.ends(now));
    if (flight.unseen) {
      unseenFlights--;
      changes.forget(now);
    }
  }

  private void drop(Lease lease) {
    if (leases.remove(lease.number) == null) {
      return;
    }
    bySession.remove(lease.client.session(), lease);
    List.copyOf(lease.held.keySet()).forEach(subject -> grants.release(lease, subject));
    outside.execute(lease.client.holder()::over);
    List<Lease.Recall> asked = List.copyOf(lease.asked.values());
    lease.asked.clear();
    asked.forEach(recall -> answered(recall.waiting(), lease));
  }

  private void answered(RecallWait wait, Lease lease) {
    wait.pending.remove(lease);
    finishIfAnswered(wait);
  }

  private void finishIfAnswered(RecallWait wait) {
    if (wait.pending.isEmpty() && wait.notBeforeNanos - nanoClock.getAsLong() <= 0) {
      finish(wait);
    }
  }

  private void finish(RecallWait wait) {
    if (!waits.remove(wait)) {
      return;
    }
    long now = nanoClock.getAsLong();
    for (DelegationKey subject : wait.subjects) {
      awaited.computeIfPresent(subject, (same, count) -> count == 1 ? null : count - 1);
      changes.givenBack(subject, now);
    }
    wait.resume.ifPresent(outside::execute);
  }

  /// Delegation metrics. Totals count from the start of this replica.
  ///
  /// @param leases number of active client leases
  /// @param delegatedKeys number of delegated keys, summed over all leases
  /// @param waiting number of commands currently parked
  /// @param granted total number of grants
  /// @param waited total number of commands parked
  /// @param recalls total number of recalls sent
  public record Counts(
      int leases, int held, int waiting, long granted, long waited, long recalls) {}

  public synchronized Counts counts() {
    return new Counts(leases.size(), grants.total(), waits.size(), granted, waited, lastRecall);
  }

  /// Returns the current time of the table's clock.
  public long nanos() {
    return nanoClock.getAsLong();
  }

  /// Returns the delay until the given time, rounded up for use with a timer.
  public long millisUntil(long nanos) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - nanos())) + 1;
  }
}
