package io.skerry.metadata.membership;

import io.skerry.metadata.group.LeaderClock;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.transport.PeerReachability;
import io.skerry.metadata.raft.transport.PingTracker;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.proto.types.FormatLevel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the leader of group 0 every second how this metadata server is, and does what follows from
/// the answer. A server that is no voter yet becomes one this way, and one that was removed learns
/// of it, since no leader sends either of them anything.
public final class PeerHeartbeatSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHeartbeatSender.class);

  /// Leaves a successor or two their tries while rights can still be checked.
  private static final Duration MAX_UNHEARD = RootGroupCache.TRUSTED_FOR.dividedBy(3);

  private final LocalGroups groups;
  private final HeartbeatTracker ledger;
  private final LeaderClock clock;
  private final LeaderEligibility fitness;
  private final Line line;
  private final PingTracker probes;
  private final Self self;
  private boolean keyFits;
  private boolean member;
  private boolean ended;
  private Optional<String> hint = Optional.empty();
  private int asked;

  /// Grows until there is an answer: while group 0 has no leader, no successor is better off.
  private Duration timeout = MAX_UNHEARD;

  /// Since when it leads a group and gets no answer.
  private long unheardNanos = System.nanoTime();

  /// The way to the leader.
  @FunctionalInterface
  public interface Line {
    Answer report(String leaderAddress, Report report) throws Exception;
  }

  /// What is told.
  ///
  /// @param keyFits whether the own master key is known to be the cluster's
  /// @param member whether the leader has counted this server to the cluster before
  /// @param keys master keys that it has
  /// @param damage what is wrong with its rows; empty if nothing is known
  /// @param stopping whether it is the last one
  public record Report(
      Node.Space disk,
      boolean keyFits,
      boolean member,
      AvailableMasterKeys keys,
      String damage,
      PeerReachability reach,
      boolean stopping) {}

  /// What it answers.
  public sealed interface Answer {
    /// All is well.
    ///
    /// @param unfit addresses of the servers that should not lead
    record Heard(long leaderMillis, Set<String> unfit) implements Answer {
      public Heard {
        unfit = Set.copyOf(unfit);
      }
    }

    /// Another server leads.
    ///
    /// @param leader its address; empty if that is not known
    record Elsewhere(String leader) implements Answer {}

    /// This server is none of the cluster yet; its master key shall unwrap this.
    @SuppressWarnings("ArrayRecordComponent") // handed over
    record ShowKey(byte[] wrapped) implements Answer {}

    /// It was taken out of the cluster.
    record Removed() implements Answer {}

    /// It cannot be taken into the cluster as it is.
    record Refused(String reason) implements Answer {}
  }

  /// This server.
  public interface Self {
    String name();

    String address();

    /// Whether it is time for the next certificate, which comes with a report's answer.
    boolean certificateDue();

    /// How long the present one is valid still.
    Duration certificateLeft();

    /// The master keys that it has.
    AvailableMasterKeys keys();

    /// What is wrong with its rows; empty if nothing is known.
    String damage();

    /// Whether its master key unwraps this.
    boolean unwraps(byte[] wrapped);

    /// It was taken out of the cluster and must stop for good.
    void removed();

    /// It cannot go on, as somebody must be told in one line.
    void refused(String reason);

    /// Where a leader may be found.
    List<String> candidates();
  }

  public PeerHeartbeatSender(
      LocalGroups groups,
      HeartbeatTracker ledger,
      LeaderClock clock,
      LeaderEligibility fitness,
      Line line,
      PingTracker probes,
      Self self) {
    this.groups = groups;
    this.ledger = ledger;
    this.clock = clock;
    this.fitness = fitness;
    this.line = line;
    this.probes = probes;
    this.self = self;
  }

  public synchronized void step() throws Exception {
    GroupReplica root = groups.root();
    if (ended) {
      return;
    }
    probes.include(root.members().contains(self.address()) ? root.learners() : List.of());
    giveUpIfUnheard(root);
    if (root.leading()) {
      clock.leads();
      HeartbeatTracker.Report report =
          new HeartbeatTracker.Report(
              root.disk(),
              0,
              Optional.of(self.certificateLeft()),
              self.keys(),
              self.damage(),
              "",
              FormatLevel.supported());
      ledger.voterReported(self.name(), report, probes.reach());
      fitness.step(groups.all(), LeaderEligibility.unfit(ledger));
      if (self.certificateDue()) {
        line.report(self.address(), report(root)); // as others do
      }
      return;
    }
    Optional<String> leader = root.leaderAddress().or(() -> hint).or(this::candidate);
    if (leader.isPresent()) {
      hint = Optional.empty(); // unless this one says so, somebody else is asked next
      follow(line.report(leader.get(), report(root)), leader.get());
    }
  }

  private void giveUpIfUnheard(GroupReplica root) {
    long now = System.nanoTime();
    if (root.leading() || groups.all().stream().noneMatch(GroupReplica::leading)) {
      unheardNanos = now;
    }
    if (now - unheardNanos > timeout.toNanos()) {
      timeout = timeout.multipliedBy(2);
      fitness.giveUp(groups.all(), "the leader of group 0 does not answer this server");
    } else if (probes.deafTo(root.members())) {
      fitness.giveUp(groups.all(), "most of the others cannot call this server");
    }
  }

  private Report report(GroupReplica root) {
    return new Report(
        root.disk(), keyFits, member, self.keys(), self.damage(), probes.reach(), ended);
  }

  /// Says that this server stops, so that nobody takes the next one down in the belief that it
  /// runs.
  @Override
  public synchronized void close() {
    GroupReplica root = groups.root();
    Optional<String> leader =
        root.leaderAddress().filter(it -> !ended && !it.equals(self.address()));
    ended = true;
    try {
      if (leader.isPresent()) {
        line.report(leader.get(), report(root));
      }
    } catch (Exception e) {
      LOG.atWarn()
          .addKeyValue("why", e.toString())
          .log("stop not reported: health may be ok until this server's lease has run out");
    }
  }

  private void follow(Answer response, String leader) {
    switch (response) {
      case Answer.Heard heard -> {
        hint = Optional.of(leader);
        member = true;
        timeout = MAX_UNHEARD;
        unheardNanos = System.nanoTime();
        clock.told(heard.leaderMillis());
        fitness.step(groups.all(), heard.unfit());
      }
      case Answer.Elsewhere elsewhere ->
          hint = Optional.of(elsewhere.leader()).filter(address -> !address.isEmpty());
      case Answer.ShowKey show -> {
        hint = Optional.of(leader);
        keyFits = self.unwraps(show.wrapped());
        if (!keyFits) {
          refused(
              "the master key does not unwrap this cluster's secrets; is it another cluster's?");
        }
      }
      case Answer.Removed removed -> {
        ended = true;
        self.removed();
      }
      case Answer.Refused refused -> refused(refused.reason());
    }
  }

  /// Only a server that asks to be taken in ends: one that is in serves on and asks again.
  private void refused(String reason) {
    GroupReplica root = groups.root();
    if (member || !root.members().isEmpty() || !root.learners().isEmpty()) {
      throw new IllegalStateException("the leader of group 0 refuses the report: " + reason);
    }
    ended = true;
    self.refused(reason);
  }

  /// One after the other of those that may lead.
  private Optional<String> candidate() {
    List<String> others =
        self.candidates().stream().filter(address -> !address.equals(self.address())).toList();
    if (others.isEmpty()) {
      return Optional.empty();
    }
    asked = (asked + 1) % others.size();
    return Optional.of(others.get(asked));
  }
}
