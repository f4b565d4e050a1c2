package io.skerry.metadata.membership;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.VoterPlan.Step;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.VoterChange;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reconciles one Raft group's membership with the desired state in the root group. Runs on the
/// group's leader, makes one change at a time and retries failures. Both states are persistent, so
/// a new leader resumes the work.
///
/// A server joins the root group first and leaves it last, so every voter of a data group has the
/// root group's rows.
public final class VoterReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);

  /// A change that takes longer is reported as slow. Raft aborts it only if the new voter stops
  /// responding or the leader changes.
  private static final Duration SLOW = Duration.ofSeconds(60);

  private final String self;
  private final GroupReplica replica;
  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final Map<String, Long> pausedUntilNanos = new HashMap<>();
  private final AtomicLong made = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private volatile Optional<Change> running = Optional.empty();
  private volatile Runnable onEnd = () -> {};
  private Optional<Sleeper> sleeper = Optional.empty();
  private String lastWait = "";

  /// A voter that was a learner at the start of the term. JRaft starts election timers only on a
  /// new term, and not on learners, so if only such voters remained, none would start an election.
  /// A promotion is therefore followed by a leadership transfer, which starts a new term.
  private record Sleeper(String address, long term) {}

  /// A membership change in progress.
  private record Change(Step step, String address, CompletableFuture<Void> done, long sinceNanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - sinceNanos);
    }
  }

  /// @param self address of this server
  public VoterReconciler(
      String self, GroupReplica replica, LocalGroups groups, RootGroupCache directory) {
    this.self = self;
    this.replica = replica;
    this.groups = groups;
    this.directory = directory;
  }

  public int group() {
    return replica.group();
  }

  /// Returns 1 while a change is in progress, 2 if it has taken more than a minute, and 0
  /// otherwise.
  public int changing() {
    return running.map(change -> change.age().compareTo(SLOW) > 0 ? 2 : 1).orElse(0);
  }

  /// Returns the number of membership changes committed while this server was the leader.
  public long made() {
    return made.get();
  }

  /// Returns the number of failed attempts.
  public long failed() {
    return failed.get();
  }

  /// Sets a callback that runs when a change completes, so that the next step can start
  /// immediately.
  public void onEnd(Runnable action) {
    onEnd = action;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.succession().handingOver() || (running.isPresent() && !settle(running.get()))) {
      return;
    }
    if (sleeper.isPresent() && wake(sleeper.get())) {
      return;
    }
    if (!replica.leading() || plan(directory.current()).next() instanceof Step.Rest) {
      lastWait = "";
      return;
    }
    // Plan again from a linearizable read, so that stale state cannot re-add a removed server.
    Step step = plan(directory.confirmed()).next();
    switch (step) {
      case Step.Add(String address) -> begin(step, VoterChange.ADD_VOTER, address);
      case Step.Remove(String address) -> begin(step, VoterChange.REMOVE_VOTER, address);
      case Step.Teach(String address) -> begin(step, VoterChange.ADD_LEARNER, address);
      case Step.Dismiss(String address) -> begin(step, VoterChange.REMOVE_LEARNER, address);
      case Step.HandOver to -> handOver(to.address(), "this server is being removed as a voter");
      case Step.Wait wait -> tell(wait.reason());
      case Step.Rest rest -> lastWait = "";
    }
  }

  private void begin(Step step, VoterChange change, String address) {
    CompletableFuture<Void> done = replica.change(change, address);
    LOG.atInfo()
        .addKeyValue("group", replica.group())
        .addKeyValue("step", step)
        .addKeyValue("voters", replica.members())
        .log("membership change started");
    running = Optional.of(new Change(step, address, done, System.nanoTime()));
    var _ = done.whenComplete((ok, failure) -> onEnd.run());
  }

  /// Handles the result of the change, or returns false if it is still running.
  private boolean settle(Change change) {
    if (!change.done().isDone()) {
      return false;
    }
    running = Optional.empty();
    if (change.done().isCompletedExceptionally()) {
      failed.incrementAndGet();
      pause(change.address());
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("step", change.step())
          .addKeyValue("error", change.done().exceptionNow().getMessage())
          .log("membership change failed; will retry");
    } else {
      made.incrementAndGet();
      if (change.step() instanceof Step.Add(String address) && promoted(address)) {
        sleeper = Optional.of(new Sleeper(address, replica.term()));
      }
      LOG.atInfo()
          .addKeyValue("group", replica.group())
          .addKeyValue("step", change.step())
          .addKeyValue("millis", change.age().toMillis())
          .log("membership change completed");
    }
    return true;
  }

  /// Returns whether the server may have been a learner in this group.
  private boolean promoted(String address) {
    return directory.current().special(replica.group())
        || directory.current().peersEver().stream()
            .anyMatch(
                peer -> peer.address().equals(address) && peer.state() == Peer.State.PROMOTED);
  }

  /// Returns whether a leadership transfer was started. If no target is available, other steps
  /// proceed, since they may provide one.
  private boolean wake(Sleeper voter) {
    if (!replica.leading() || replica.term() != voter.term()) {
      sleeper = Optional.empty();
      return false;
    }
    Set<String> paused = paused();
    // Try the promoted voter last: it may be behind a high-latency link.
    Optional<String> next =
        replica.reachable().stream()
            .filter(address -> !address.equals(self) && !paused.contains(address))
            .min(Comparator.comparing(voter.address()::equals));
    next.ifPresent(address -> handOver(address, "a learner was promoted to voter"));
    return next.isPresent();
  }

  private void handOver(String address, String reason) {
    LOG.atInfo()
        .addKeyValue("group", replica.group())
        .addKeyValue("to", address)
        .addKeyValue("reason", reason)
        .log("transferring leadership");
    pause(address);
    var _ = replica.succession().handOver(address);
  }

  private void pause(String address) {
    pausedUntilNanos.put(address, System.nanoTime() + PAUSE.toNanos());
  }

  private void tell(String reason) {
    if (!reason.equals(lastWait)) {
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("reason", reason)
          .log("membership change blocked");
    }
    lastWait = reason;
  }

  private VoterPlan plan(RootGroupSnapshot rows) {
    List<String> voters = replica.members();
    VoterPlan.Members now = new VoterPlan.Members(voters, replica.learners(), replica.reachable());
    if (rows.peersEver().isEmpty()) {
      VoterPlan.Wish same = new VoterPlan.Wish(Set.copyOf(voters), Set.copyOf(now.learners()));
      return new VoterPlan(self, now, same, Set.of(), Set.of(), paused());
    }
    VoterPlan.Wish wish = wish(rows, replica);
    GroupReplica root = groups.root();
    return replica.group() == root.group()
        ? new VoterPlan(self, now, wish, everybody(wish), votersOfData(rows), paused())
        : new VoterPlan(self, now, wish, everybody(root), Set.of(), paused());
  }

  private static VoterPlan.Wish wish(RootGroupSnapshot rows, GroupReplica of) {
    MetadataGroup group = rows.metadataGroup(of.group());
    return new VoterPlan.Wish(
        addresses(rows.peersEver(), group::votes), addresses(rows.peersEver(), group::learns));
  }

  private static Set<String> addresses(List<Peer> peers, Predicate<Peer> which) {
    return peers.stream().filter(which).map(Peer::address).collect(Collectors.toSet());
  }

  private static Set<String> everybody(VoterPlan.Wish wish) {
    Set<String> all = new HashSet<>(wish.voters());
    all.addAll(wish.learners());
    return all;
  }

  /// Returns the root group's voters and learners.
  private static Set<String> everybody(GroupReplica root) {
    Set<String> all = new HashSet<>(root.members());
    all.addAll(root.learners());
    return all;
  }

  private Set<String> paused() {
    long now = System.nanoTime();
    pausedUntilNanos.values().removeIf(until -> until - now < 0);
    return Set.copyOf(pausedUntilNanos.keySet());
  }

  /// Returns the servers that still vote in a data group but should not. If a group's membership is
  /// not known locally, every server is assumed to vote in it.
  private Set<String> votersOfData(RootGroupSnapshot rows) {
    Set<String> kept = new HashSet<>();
    for (GroupReplica data : groups.data()) {
      Set<String> wanted = wish(rows, data).voters();
      Collection<String> voting = data.has(self) ? data.members() : everybody(groups.root());
      voting.stream().filter(voter -> !wanted.contains(voter)).forEach(kept::add);
    }
    return kept;
  }
}
