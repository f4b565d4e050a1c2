package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.StateReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Lets go of what has been in the trash of a group's namespaces for long enough, while this server
/// leads it; and of the oldest things before that where a quota is nearly used up or has refused
/// somebody, so that who deletes gets room. One thread.
public final class TrashExpiry {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// Steps of one run and namespace, so that others get their turn.
  private static final int MAX_STEPS = 64;

  /// Things that go to make room: it shows soon whether they were enough.
  private static final int THINGS_AT_FIRST = 64;

  private static final int MAX_THINGS = 32_000;
  private static final int THINGS_OF_STEP = 500;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock proven;

  /// What namespaces that lack room were like when they were last looked at.
  private final Map<Integer, Held> held = new HashMap<>();

  /// @param things that went last time
  private record Held(long bytes, long inodes, int things) {}

  /// What went last of each namespace, by the numbers that the purge knows it by.
  private final Map<Integer, Round> rounds = new HashMap<>();

  private record Round(long after, long through) {}

  public TrashExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.proven = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      held.clear();
      rounds.clear();
      return;
    }
    boolean timeIsKnown = proven.now(replica.term()).isPresent();
    for (Namespace namespace : namespaces()) {
      for (int step = 0; timeIsKnown && step < MAX_STEPS; step++) {
        Optional<ExpireTrash> due = due(namespace);
        if (due.isEmpty() || ServiceCommands.submit(replica, due.get()).ids().get(0) == 0) {
          break;
        }
      }
      makeRoom(namespace);
    }
  }

  private List<Namespace> namespaces() {
    try (View view = replica.appliedView()) {
      return view.scan(Namespace.all(), Integer.MAX_VALUE);
    }
  }

  private Optional<ExpireTrash> due(Namespace namespace) {
    try (View view = replica.appliedView()) {
      return ExpireTrash.due(view, namespace, nowNanos());
    }
  }

  /// Lets the oldest things go if room is wanted and what went before makes none at the moment:
  /// twice as many each time, since nobody knows how large they are.
  private void makeRoom(Namespace namespace)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.holds().unheard()) {
      return; // nothing is purged until everybody has said what is open
    }
    int left = 0;
    long before = Long.MAX_VALUE;
    long detached;
    try (View view = replica.appliedView()) {
      detached = counted(view, Counter.Kind.DETACHED, 0);
      if (TrashEviction.lacking(view, namespace)) {
        left = unpurged(view, namespace.id()) ? 0 : thingsToGo(view, namespace.id());
      } else {
        held.remove(namespace.id());
        if (TrashEviction.noted(view, namespace.id())) {
          left = 1; // nothing goes, but that is forgotten
          before = 0;
        }
      }
    }
    if (left > 0) {
      rounds.put(namespace.id(), new Round(detached, Long.MAX_VALUE));
      letGo(namespace, before, left);
      try (View view = replica.appliedView()) {
        rounds.put(namespace.id(), new Round(detached, counted(view, Counter.Kind.DETACHED, 0)));
      }
    }
  }

  private void letGo(Namespace namespace, long before, int all)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (int left = all; left > 0; left -= THINGS_OF_STEP) {
      int things = Math.min(left, THINGS_OF_STEP);
      ExpireTrash step = new ExpireTrash(nowNanos(), namespace.id(), before, things);
      if (ServiceCommands.submit(replica, step).ids().get(0) == 0) {
        return;
      }
    }
  }

  /// Whether the purge, which may be paused or busy, has yet to show what room the last round
  /// makes.
  private boolean unpurged(StateReader view, int namespace) {
    Round round = rounds.get(namespace);
    return round != null
        && view.scan(DetachedInode.from(round.after() + 1), THINGS_OF_STEP).stream()
            .filter(row -> row.sequence() <= round.through() && row.namespace() == namespace)
            .anyMatch(row -> !replica.holds().held(namespace, row.inode()));
  }

  private int thingsToGo(StateReader view, int namespace) {
    Held last = held.getOrDefault(namespace, new Held(0, 0, THINGS_AT_FIRST / 2));
    long bytes = counted(view, Counter.Kind.BYTES_LIVE, namespace);
    long inodes = counted(view, Counter.Kind.INODES_LIVE, namespace);
    boolean shrinks = bytes < last.bytes() || inodes < last.inodes();
    boolean none = shrinks || TrashEviction.isTrashEmpty(view, namespace);
    int things = none ? last.things() : Math.min(2 * last.things(), MAX_THINGS);
    held.put(namespace, new Held(bytes, inodes, things));
    return none ? 0 : things;
  }

  private static long counted(StateReader view, Counter.Kind kind, int namespace) {
    return view.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }

  private long nowNanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
