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

/// Sends this metadata server's heartbeat to the root group leader every second and acts on the
/// response. This is also how a new server joins and how a removed server learns of its removal,
/// since neither receives Raft messages.
public final class PeerHeartbeatSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHeartbeatSender.class);

  /// Short enough for one or two successors to try before the cached root group state becomes too
  /// stale for authorization.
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

  /// Doubles until a response arrives, because a transfer does not help while the root group has no
  /// leader.
  private Duration timeout = MAX_UNHEARD;

  /// Start of the period in which this server has led a group without getting a response.
  private long unheardNanos = System.nanoTime();

  /// Sends a heartbeat to the leader.
  @FunctionalInterface
  public interface Line {
    Answer report(String leaderAddress, Report report) throws Exception;
  }

  /// The heartbeat payload.
  ///
  /// @param keyVerified whether the local master key is known to match the cluster's
  /// @param member whether the leader has previously accepted this server as a member
  /// @param keys master keys available to this server
  /// @param corruption description of corrupt local rows; empty if none are known
  /// @param stopping whether this is the final heartbeat before shutdown
  public record Report(
      Node.Space disk,
      boolean keyFits,
      boolean member,
      AvailableMasterKeys keys,
      String damage,
      PeerReachability reach,
      boolean stopping) {}

  /// The leader's response.
  public sealed interface Answer {
    /// The heartbeat was accepted.
    ///
    /// @param ineligible addresses of the servers that should not be leader
    record Heard(long leaderMillis, Set<String> unfit) implements Answer {
      public Heard {
        unfit = Set.copyOf(unfit);
      }
    }

    /// The recipient is not the leader.
    ///
    /// @param leader the leader's address; empty if unknown
    record Elsewhere(String leader) implements Answer {}

    /// This server is not a member yet and must first check that its master key unwraps `wrapped`.
    @SuppressWarnings("ArrayRecordComponent") // ownership is transferred
    record ShowKey(byte[] wrapped) implements Answer {}

    /// This server was removed from the cluster.
    record Removed() implements Answer {}

    /// This server cannot join the cluster in its current state.
    record Refused(String reason) implements Answer {}
  }

  /// The local server's state and callbacks.
  public interface Self {
    String name();

    String address();

    /// Returns whether the certificate is due for renewal. The new one arrives in a heartbeat
    /// response.
    boolean certificateDue();

    /// Returns the remaining lifetime of the current certificate.
    Duration certificateLeft();

    AvailableMasterKeys keys();

    /// Describes corrupt local rows; empty if none are known.
    String damage();

    /// Returns whether the local master key can unwrap the secret.
    boolean unwraps(byte[] wrapped);

    /// Called when the server was removed from the cluster and must stop permanently.
    void removed();

    /// Called when the server cannot join and must stop. `reason` is one line for the operator.
    void refused(String reason);

    /// Returns the addresses at which to look for the leader.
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
        line.report(self.address(), report(root)); // renew through the same RPC as followers
      }
      return;
    }
    Optional<String> leader = root.leaderAddress().or(() -> hint).or(this::candidate);
    if (leader.isPresent()) {
      hint = Optional.empty(); // try another server next, unless the response sets a hint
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
      fitness.giveUp(groups.all(), "the root group leader is not responding to this server");
    } else if (probes.deafTo(root.members())) {
      fitness.giveUp(groups.all(), "most peers cannot connect to this server");
    }
  }

  private Report report(GroupReplica root) {
    return new Report(
        root.disk(), keyFits, member, self.keys(), self.damage(), probes.reach(), ended);
  }

  /// Announces the shutdown, so that an operator does not stop another server while this one still
  /// appears to be up.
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
          .addKeyValue("error", e.toString())
          .log("final heartbeat failed; health may show this server as up until its lease expires");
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
              "the master key cannot unwrap this cluster's secrets; check that it belongs to this cluster");
        }
      }
      case Answer.Removed removed -> {
        ended = true;
        self.removed();
      }
      case Answer.Refused refused -> refused(refused.reason());
    }
  }

  /// Only a joining server stops when rejected. An existing member keeps serving and retries.
  private void refused(String reason) {
    GroupReplica root = groups.root();
    if (member || !root.members().isEmpty() || !root.learners().isEmpty()) {
      throw new IllegalStateException("the root group leader rejected the heartbeat: " + reason);
    }
    ended = true;
    self.refused(reason);
  }

  /// Returns the next possible leader, round-robin.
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
