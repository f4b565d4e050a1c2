package io.skerry.metadata.membership;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.VoterPlan.Step;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Peer;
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
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

  /// A change that takes longer is reported as slow. Raft aborts it only if the new voter stops
  /// responding or the leader changes.
  private static final Duration SLOW_THRESHOLD = Duration.ofSeconds(60);

  private final String self;
  private final GroupReplica replica;
  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final Map<String, Long> backoffUntilNanos = new HashMap<>();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private volatile Optional<Change> running = Optional.empty();
  private volatile Runnable onChangeDone = () -> {};
  private Optional<Promotion> promotion = Optional.empty();
  private String lastWaitReason = "";

  /// A voter that was a learner at the start of the term. JRaft starts election timers only on a
  /// new term, and not on learners, so if only such voters remained, none would start an election.
  /// A promotion is therefore followed by a leadership transfer, which starts a new term.
  private record Promotion(String address, long term) {}

  /// A membership change in progress.
  private record Change(Step step, String address, CompletableFuture<Void> done, long sinceNanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - sinceNanos);
    }
  }

  /// @param self address of this server
  public VoterReconciler(
      String self, GroupReplica replica, LocalGroups groups, RootGroupCache rootCache) {
    this.self = self;
    this.replica = replica;
    this.groups = groups;
    this.rootCache = rootCache;
  }

  public int group() {
    return replica.group();
  }

  /// Returns 1 while a change is in progress, 2 if it has taken more than a minute, and 0
  /// otherwise.
  public int changeStatus() {
    return running.map(change -> change.age().compareTo(SLOW_THRESHOLD) > 0 ? 2 : 1).orElse(0);
  }

  /// Returns the number of membership changes committed while this server was the leader.
  public long completedChanges() {
    return completed.get();
  }

  /// Returns the number of failed attempts.
  public long failedChanges() {
    return failed.get();
  }

  /// Sets a callback that runs when a change completes, so that the next step can start
  /// immediately.
  public void onChangeDone(Runnable action) {
    onChangeDone = action;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    if (replica.leadership().isTransferScheduled()
        || (running.isPresent() && !finishIfDone(running.get()))) {
      return;
    }
    if (promotion.isPresent() && forceNewTerm(promotion.get())) {
      return;
    }
    if (!replica.isLeader() || plan(rootCache.current()).next() instanceof Step.None) {
      lastWaitReason = "";
      return;
    }
    // Plan again from a linearizable read, so that stale state cannot re-add a removed server.
    Step step = plan(rootCache.readLinearizable()).next();
    switch (step) {
      case Step.AddVoter(String address) -> startChange(step, VoterChange.ADD_VOTER, address);
      case Step.RemoveVoter(String address) -> startChange(step, VoterChange.REMOVE_VOTER, address);
      case Step.AddLearner(String address) -> startChange(step, VoterChange.ADD_LEARNER, address);
      case Step.RemoveLearner(String address) ->
          startChange(step, VoterChange.REMOVE_LEARNER, address);
      case Step.TransferLeadership to ->
          transferLeadership(to.address(), "this server is being removed as a voter");
      case Step.Wait wait -> logBlocked(wait.reason());
      case Step.None none -> lastWaitReason = "";
    }
  }

  private void startChange(Step step, VoterChange change, String address) {
    CompletableFuture<Void> done = replica.changeMembership(change, address);
    LOG.atInfo()
        .addKeyValue("group", replica.group())
        .addKeyValue("step", step)
        .addKeyValue("voters", replica.voters())
        .log("membership change started");
    running = Optional.of(new Change(step, address, done, System.nanoTime()));
    var _ = done.whenComplete((ok, failure) -> onChangeDone.run());
  }

  /// Handles the result of the change, or returns false if it is still running.
  private boolean finishIfDone(Change change) {
    if (!change.done().isDone()) {
      return false;
    }
    running = Optional.empty();
    if (change.done().isCompletedExceptionally()) {
      failed.incrementAndGet();
      backOff(change.address());
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("step", change.step())
          .addKeyValue("error", change.done().exceptionNow().getMessage())
          .log("membership change failed; will retry");
    } else {
      completed.incrementAndGet();
      if (change.step() instanceof Step.AddVoter(String address) && mayHaveBeenLearner(address)) {
        promotion = Optional.of(new Promotion(address, replica.term()));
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
  private boolean mayHaveBeenLearner(String address) {
    return rootCache.current().topology().hasCustomConfig(replica.group())
        || rootCache.current().topology().peersIncludingRemoved().stream()
            .anyMatch(
                peer -> peer.address().equals(address) && peer.state() == Peer.State.PROMOTED);
  }

  /// Returns whether a leadership transfer was started. If no target is available, other steps
  /// proceed, since they may provide one.
  private boolean forceNewTerm(Promotion voter) {
    if (!replica.isLeader() || replica.term() != voter.term()) {
      promotion = Optional.empty();
      return false;
    }
    Set<String> backedOff = backedOff();
    // Try the promoted voter last: it may be behind a high-latency link.
    Optional<String> next =
        replica.reachableVoters().stream()
            .filter(address -> !address.equals(self) && !backedOff.contains(address))
            .min(Comparator.comparing(voter.address()::equals));
    next.ifPresent(address -> transferLeadership(address, "a learner was promoted to voter"));
    return next.isPresent();
  }

  private void transferLeadership(String address, String reason) {
    LOG.atInfo()
        .addKeyValue("group", replica.group())
        .addKeyValue("to", address)
        .addKeyValue("reason", reason)
        .log("transferring leadership");
    backOff(address);
    var _ = replica.leadership().transferTo(address);
  }

  private void backOff(String address) {
    backoffUntilNanos.put(address, System.nanoTime() + RETRY_DELAY.toNanos());
  }

  private void logBlocked(String reason) {
    if (!reason.equals(lastWaitReason)) {
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("reason", reason)
          .log("membership change blocked");
    }
    lastWaitReason = reason;
  }

  private VoterPlan plan(RootGroupSnapshot snapshot) {
    List<String> voters = replica.voters();
    VoterPlan.Members current =
        new VoterPlan.Members(voters, replica.learners(), replica.reachableVoters());
    if (snapshot.topology().peersIncludingRemoved().isEmpty()) {
      VoterPlan.Desired same =
          new VoterPlan.Desired(Set.copyOf(voters), Set.copyOf(current.learners()));
      return new VoterPlan(self, current, same, Set.of(), Set.of(), backedOff());
    }
    VoterPlan.Desired desired = desiredMembers(snapshot, replica);
    GroupReplica root = groups.root();
    return replica.group() == root.group()
        ? new VoterPlan(
            self, current, desired, allMembers(desired), leavingDataVoters(snapshot), backedOff())
        : new VoterPlan(self, current, desired, allMembers(root), Set.of(), backedOff());
  }

  private static VoterPlan.Desired desiredMembers(
      RootGroupSnapshot snapshot, GroupReplica groupReplica) {
    MetadataGroup group = snapshot.topology().metadataGroup(groupReplica.group());
    return new VoterPlan.Desired(
        addresses(snapshot.topology().peersIncludingRemoved(), group::isVoter),
        addresses(snapshot.topology().peersIncludingRemoved(), group::isLearner));
  }

  private static Set<String> addresses(List<Peer> peers, Predicate<Peer> filter) {
    return peers.stream().filter(filter).map(Peer::address).collect(Collectors.toSet());
  }

  private static Set<String> allMembers(VoterPlan.Desired desired) {
    Set<String> all = new HashSet<>(desired.voters());
    all.addAll(desired.learners());
    return all;
  }

  /// Returns the root group's voters and learners.
  private static Set<String> allMembers(GroupReplica root) {
    Set<String> all = new HashSet<>(root.voters());
    all.addAll(root.learners());
    return all;
  }

  private Set<String> backedOff() {
    long now = System.nanoTime();
    backoffUntilNanos.values().removeIf(until -> until - now < 0);
    return Set.copyOf(backoffUntilNanos.keySet());
  }

  /// Returns the servers that still vote in a data group but should not. If a group's membership is
  /// not known locally, every server is assumed to vote in it.
  private Set<String> leavingDataVoters(RootGroupSnapshot snapshot) {
    Set<String> leaving = new HashSet<>();
    for (GroupReplica data : groups.data()) {
      Set<String> desiredVoters = desiredMembers(snapshot, data).voters();
      Collection<String> voting = data.hasMember(self) ? data.voters() : allMembers(groups.root());
      voting.stream().filter(voter -> !desiredVoters.contains(voter)).forEach(leaving::add);
    }
    return leaving;
  }
}
