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

/// Which sessions of a group may answer from memory, kept by its leader. A grant is given only for
/// what is still as it was read; a command that changes something granted waits until its holders
/// have given it back or their leases have run out. The sender of a command is asked like everybody
/// else, unless he has said it with his request. Over any bound nothing is granted, which costs
/// speed only.
public final class DelegationTable {
  /// Short enough to run out while another leader is elected, with the usual election timeout.
  public static final Duration LEASE = Duration.ofMillis(600);

  /// What somebody changes is not granted before it has been left alone for so long.
  static final Duration REST = Duration.ofSeconds(1);

  static final int MAX_LEASES = 10_000;
  static final int MAX_HELD = 250_000;

  private static final int TERM_SHIFT = 32;

  private final LongSupplier nanoClock;

  /// Tells holders and resumes commands, never under the lock.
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

  /// @param outside runs what may take a moment
  /// @param heapBytes of the server
  public DelegationTable(LongSupplier nanoClock, Executor outside, long heapBytes) {
    this.grants = new GrantIndex(heapBytes);
    this.nanoClock = nanoClock;
    this.outside = outside;
    long now = nanoClock.getAsLong();
    this.changes = new RecentChanges(REST.toNanos(), now);
    this.quietUntilNanos = now;
  }

  /// This replica begins to lead.
  ///
  /// @param quiet for how long leases of an earlier leader may last: nothing that could be in a
  ///   client's memory changes meanwhile
  public synchronized void lead(long term, Duration quiet) {
    cease();
    long now = nanoClock.getAsLong();
    if (lastLease >>> TERM_SHIFT == term) {
      changes.forget(now); // handing over has failed: what is in flight may still commit
    } else {
      epoch++;
      unseenFlights = 0;
      changes.restart(now);
      lastLease = term << TERM_SHIFT;
    }
    quietUntilNanos = now + quiet.toNanos();
    open = true;
  }

  /// This replica leads no longer: what it has granted holds until the leases run out, and what
  /// waits is for others to decide. A batch that was begun may still take commands and commit.
  public synchronized void cease() {
    open = false;
    leases.values().forEach(lease -> quietUntilNanos = lease.endOr(quietUntilNanos));
    grants.clear(leases.values());
    List.copyOf(leases.values()).forEach(this::drop);
    List.copyOf(waits).forEach(this::finish);
  }

  /// Begins a session's lease, but not while it has one: the request may be older than that, and a
  /// kernel may still answer by it. That the session is there must be looked at again afterwards:
  /// until then it may have been removed.
  ///
  /// @return its number; empty if there is none now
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
      changes.forget(now); // while nobody had a lease nobody looked
    }
    Lease lease = new Lease(++lastLease, client, now + LEASE.toNanos());
    leases.put(lease.number, lease);
    bySession.put(client.session(), lease);
    return OptionalLong.of(lease.number);
  }

  /// What came of a renewal.
  public enum Renewal {
    RENEWED,
    /// Something is asked back that the client has not answered: not now.
    LATER,
    /// The lease is over.
    OVER
  }

  /// Renews a lease. This replica must have led under a lease of its own when the renewal had been
  /// received already.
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

  /// The client has forgotten everything and wants no more.
  public synchronized void end(long number) {
    Optional.ofNullable(leases.get(number)).ifPresent(this::drop);
  }

  /// Whether a lease is one of this principal.
  public synchronized boolean owned(long number, String principal) {
    Lease lease = leases.get(number);
    return lease != null && lease.client.principal().equals(principal);
  }

  /// The client has forgotten some subjects.
  ///
  /// @param grant those granted to it later stay
  public synchronized void returned(long number, long grant, List<Long> marks) {
    Lease lease = leases.get(number);
    if (lease == null) {
      return;
    }
    for (long mark : marks) {
      grants.release(lease, new DelegationKey(lease.client.namespace(), mark), grant);
    }
  }

  /// The client has forgotten what a recall asked for.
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

  /// Grants a client what its answer was made from.
  ///
  /// @param readNanos a moment before the rows were read
  /// @return the number of the grant; empty if there is none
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

  /// Those that would keep a grant from being given, since they are changing.
  public synchronized List<DelegationKey> changing(Set<DelegationKey> subjects, long readNanos) {
    long now = nanoClock.getAsLong();
    return subjects.stream()
        .filter(one -> awaited.containsKey(one) || changes.busy(one, readNanos, now))
        .toList();
  }

  /// The changes of one batch, from their execution until they are applied.
  public synchronized InFlightBatch flight() {
    changes.sweep(nanoClock.getAsLong());
    return new InFlightBatch(this, epoch);
  }

  synchronized boolean admits(InFlightBatch flight, Overlay changed) {
    if (flight.epoch != epoch) {
      return true; // it belongs to a term that is over
    }
    long now = nanoClock.getAsLong();
    Set<DelegationKey> removed = DelegationKey.removedSessions(changed);
    if (leases.isEmpty() && quietUntilNanos - now <= 0) {
      if (!flight.unseen) {
        flight.unseen = true;
        unseenFlights++;
      }
      takeOff(flight, removed);
      return true; // nobody can hold anything
    }
    Set<DelegationKey> subjects = DelegationKey.touched(changed);
    Map<Lease, Set<DelegationKey>> wanted = holders(subjects, flight, changed, now);
    for (DelegationKey session : removed) {
      Optional.ofNullable(bySession.get(session.mark())).ifPresent(it -> wanted.put(it, Set.of()));
    }
    boolean quiet = quietUntilNanos - now > 0 && !(subjects.isEmpty() && removed.isEmpty());
    if (wanted.isEmpty() && !quiet) {
      takeOff(flight, subjects);
      takeOff(flight, removed);
      return true;
    }
    flight.blocked = Optional.of(new RecallWait(subjects, wanted, quiet ? quietUntilNanos : now));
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
      return; // it has ended since the command was executed
    }
    long number = ++lastRecall;
    lease.asked.put(number, new Lease.Recall(wait, subjects));
    wait.pending.add(lease);
    wait.endNanos = lease.endOr(wait.endNanos);
    List<Long> marks = subjects.stream().map(DelegationKey::mark).sorted().toList();
    outside.execute(() -> lease.client.holder().recall(number, marks));
  }

  /// Asks the holders back and resumes the command when none is left, which may be at once. Until
  /// then nobody is granted what it waits for.
  public synchronized void park(RecallWait wait, Runnable resume) {
    wait.resume = Optional.of(resume);
    wait.subjects.forEach(subject -> awaited.merge(subject, 1, Integer::sum));
    waits.add(wait);
    waited++;
    wait.wanted.forEach((lease, subjects) -> ask(wait, lease, subjects));
    finishIfAnswered(wait);
  }

  /// Ends the leases that a command has waited for and that have run out.
  public synchronized void expire(RecallWait wait) {
    long now = nanoClock.getAsLong();
    List.copyOf(wait.pending).stream().filter(lease -> lease.over(now)).forEach(this::drop);
    finishIfAnswered(wait);
  }

  /// Ends all leases that have run out.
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

  /// What the table holds and has done.
  ///
  /// @param leases of clients that keep answers
  /// @param held inodes, counted for each client
  /// @param waiting commands that wait for clients now
  /// @param granted answers that clients might keep, since this replica runs
  /// @param waited commands that had to wait
  /// @param recalls asked of clients
  public record Counts(
      int leases, int held, int waiting, long granted, long waited, long recalls) {}

  public synchronized Counts counts() {
    return new Counts(leases.size(), grants.total(), waits.size(), granted, waited, lastRecall);
  }

  /// The nanoseconds of the table's clock.
  public long nanos() {
    return nanoClock.getAsLong();
  }

  /// How long from now, for a timer.
  public long millisUntil(long nanos) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - nanos())) + 1;
  }
}
