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

/// Brings the voters of one group, while this server leads it, to what group 0 wants: one change at
/// a time, tried again until it is so. What is wanted stands in rows and what is stands in Raft's
/// log, so a new leader goes on where the last one was.
///
/// A new server joins group 0 first and leaves it last: whoever votes in a data group has group 0's
/// rows.
public final class VoterReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);

  /// Raft ends a change when the new voter falls silent or the leader changes, not before; from
  /// here on it is shown as slow.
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

  /// A voter that was a learner when this term began. Raft starts a server's election timer with a
  /// new term, and not for learners: if only such voters were left, none would ever call an
  /// election. So somebody else leads as soon as there is one, which begins a term for all.
  private record Sleeper(String address, long term) {}

  /// A change that Raft has been asked for.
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

  /// 1 while a change is under way, 2 if it has taken longer than a minute, else 0.
  public int changing() {
    return running.map(change -> change.age().compareTo(SLOW) > 0 ? 2 : 1).orElse(0);
  }

  /// Changes of the voters that were committed while this server led.
  public long made() {
    return made.get();
  }

  /// Those that failed and were, or will be, tried again.
  public long failed() {
    return failed.get();
  }

  /// Calls back when a change of the voters has ended, so that the next step need not wait.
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
    // What is known here may be old: nobody is taken in who has been removed meanwhile.
    Step step = plan(directory.confirmed()).next();
    switch (step) {
      case Step.Add(String address) -> begin(step, VoterChange.ADD_VOTER, address);
      case Step.Remove(String address) -> begin(step, VoterChange.REMOVE_VOTER, address);
      case Step.Teach(String address) -> begin(step, VoterChange.ADD_LEARNER, address);
      case Step.Dismiss(String address) -> begin(step, VoterChange.REMOVE_LEARNER, address);
      case Step.HandOver to -> handOver(to.address(), "this server leaves the voters");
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
        .log("voters change");
    running = Optional.of(new Change(step, address, done, System.nanoTime()));
    var _ = done.whenComplete((ok, failure) -> onEnd.run());
  }

  /// Whether the change has ended.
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
          .addKeyValue("why", change.done().exceptionNow().getMessage())
          .log("voters were not changed; it is tried again");
    } else {
      made.incrementAndGet();
      if (change.step() instanceof Step.Add(String address) && promoted(address)) {
        sleeper = Optional.of(new Sleeper(address, replica.term()));
      }
      LOG.atInfo()
          .addKeyValue("group", replica.group())
          .addKeyValue("step", change.step())
          .addKeyValue("millis", change.age().toMillis())
          .log("voters changed");
    }
    return true;
  }

  /// Whether it may have been a learner here.
  private boolean promoted(String address) {
    return directory.current().special(replica.group())
        || directory.current().peersEver().stream()
            .anyMatch(
                peer -> peer.address().equals(address) && peer.state() == Peer.State.PROMOTED);
  }

  /// Whether somebody else is about to lead. If nobody can, or has just failed to, other steps go
  /// on: they may be what it takes.
  private boolean wake(Sleeper voter) {
    if (!replica.leading() || replica.term() != voter.term()) {
      sleeper = Optional.empty();
      return false;
    }
    Set<String> paused = paused();
    // The new one last: it may stand behind a long line.
    Optional<String> next =
        replica.reachable().stream()
            .filter(address -> !address.equals(self) && !paused.contains(address))
            .min(Comparator.comparing(voter.address()::equals));
    next.ifPresent(address -> handOver(address, "a learner has become a voter"));
    return next.isPresent();
  }

  private void handOver(String address, String reason) {
    LOG.atInfo()
        .addKeyValue("group", replica.group())
        .addKeyValue("to", address)
        .addKeyValue("why", reason)
        .log("leadership handed over");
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
          .addKeyValue("why", reason)
          .log("voters cannot be changed now");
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

  /// Who has the rows of group 0, or gets them.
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

  /// Who votes in a data group though he shall not; whoever might, as long as that is not known
  /// here.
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
