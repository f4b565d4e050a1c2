package io.skerry.metadata.membership;

import io.skerry.metadata.group.LeaderClock;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.transport.PeerReachability;
import io.skerry.metadata.raft.transport.PingTracker;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.rpc.StoreReport;
import io.skerry.proto.rpc.Telemetry;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Release;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this metadata server's heartbeat to the root group leader every second and acts on the
/// response. This is also how a new server joins and how a removed server learns of its removal,
/// since neither receives Raft messages.
public final class PeerHeartbeatSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHeartbeatSender.class);

  /// Short enough for one or two successors to try before the cached root group state becomes too
  /// stale for authorization.
  private static final Duration INITIAL_RESPONSE_TIMEOUT =
      RootGroupCache.MAX_STALENESS.dividedBy(3);

  private final LocalGroups groups;
  private final HeartbeatTracker heartbeats;
  private final LeaderClock clock;
  private final LeaderEligibility eligibility;
  private final Transport transport;
  private final PingTracker probes;
  private final LocalServer self;
  private boolean keyVerified;
  private boolean member;
  private boolean stopped;
  private Optional<String> leaderHint = Optional.empty();
  private int candidateIndex;

  /// Doubles until a response arrives, because a transfer does not help while the root group has no
  /// leader.
  private Duration timeout = INITIAL_RESPONSE_TIMEOUT;

  /// Start of the period in which this server has led a group without getting a response.
  private long noResponseSinceNanos = System.nanoTime();

  /// Sends a heartbeat to the leader.
  @FunctionalInterface
  public interface Transport {
    Response report(String leaderAddress, Report report) throws Exception;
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
      boolean keyVerified,
      boolean member,
      AvailableMasterKeys keys,
      String corruption,
      PeerReachability reachability,
      Telemetry telemetry,
      List<StoreReport> stores,
      boolean stopping) {}

  /// The leader's response.
  public sealed interface Response {
    /// The heartbeat was accepted.
    ///
    /// @param ineligible addresses of the servers that should not be leader
    record Accepted(long leaderMillis, Set<String> ineligible) implements Response {
      public Accepted {
        ineligible = Set.copyOf(ineligible);
      }
    }

    /// The recipient is not the leader.
    ///
    /// @param leader the leader's address; empty if unknown
    record NotLeader(String leader) implements Response {}

    /// This server is not a member yet and must first check that its master key unwraps `wrapped`.
    @SuppressWarnings("ArrayRecordComponent") // ownership is transferred
    record KeyChallenge(byte[] wrapped) implements Response {}

    /// This server was removed from the cluster.
    record Removed() implements Response {}

    /// This server cannot join the cluster in its current state.
    record Rejected(String reason) implements Response {}
  }

  /// The local server's state and callbacks.
  public interface LocalServer {
    String name();

    String address();

    /// Returns whether the certificate is due for renewal. The new one arrives in a heartbeat
    /// response.
    boolean isRenewalDue();

    /// Identifies the CAs that this server trusts.
    String trustId();

    /// Returns the remaining lifetime of the current certificate.
    Duration certificateTtl();

    AvailableMasterKeys keys();

    Supplier<Telemetry> telemetry();

    StoreRegistry stores();

    /// Describes corrupt local rows; empty if none are known.
    String corruption();

    /// Returns whether the local master key can unwrap the secret.
    boolean canUnwrap(byte[] wrapped);

    /// Called when the server was removed from the cluster and must stop permanently.
    void onRemoved();

    /// Called when the server cannot join and must stop. `reason` is one line for the operator.
    void onRejected(RefusalCode code, String reason);

    /// Returns the addresses at which to look for the leader.
    List<String> candidates();
  }

  public PeerHeartbeatSender(
      LocalGroups groups,
      HeartbeatTracker heartbeats,
      LeaderClock clock,
      LeaderEligibility eligibility,
      Transport transport,
      PingTracker probes,
      LocalServer self) {
    this.groups = groups;
    this.heartbeats = heartbeats;
    this.clock = clock;
    this.eligibility = eligibility;
    this.transport = transport;
    this.probes = probes;
    this.self = self;
  }

  public synchronized void step() throws Exception {
    GroupReplica root = groups.root();
    if (stopped) {
      return;
    }
    List<String> peers = new ArrayList<>(root.latestVoters());
    if (peers.remove(self.address())) {
      peers.addAll(root.learners());
    }
    probes.setExtraPeers(peers);
    stepDownIfIsolated(root);
    if (root.isLeader()) {
      clock.useLocalClock();
      HeartbeatTracker.Report report =
          new HeartbeatTracker.Report(
              root.diskSpace(),
              0,
              Optional.of(self.certificateTtl()),
              self.keys(),
              self.corruption(),
              "",
              FormatLevel.supported(),
              Release.version());
      heartbeats.recordPeerHeartbeat(self.name(), report, probes.reachability());
      eligibility.step(groups.all(), LeaderEligibility.ineligible(heartbeats));
      if (self.isRenewalDue()) {
        transport.report(self.address(), report(root)); // renew through the same RPC as followers
      }
      String principal = Role.METADATA.label() + '/' + self.name();
      heartbeats.recordTrust(principal, self.trustId());
      heartbeats.telemetry().record(principal, self.telemetry().get());
      heartbeats.stores().record(principal, self.stores().reports());
      return;
    }
    Optional<String> leader = root.leaderAddress().or(() -> leaderHint).or(this::nextCandidate);
    if (leader.isPresent()) {
      leaderHint = Optional.empty(); // try another server next, unless the response sets a hint
      handleResponse(transport.report(leader.get(), report(root)), leader.get());
    }
  }

  private void stepDownIfIsolated(GroupReplica root) {
    long now = System.nanoTime();
    if (root.isLeader() || groups.all().stream().noneMatch(GroupReplica::isLeader)) {
      noResponseSinceNanos = now;
    }
    if (now - noResponseSinceNanos > timeout.toNanos()) {
      timeout = timeout.multipliedBy(2);
      eligibility.transferToRandomPeer(
          groups.all(), "the root group leader is not responding to this server");
    } else if (probes.isUnreachableFromMajority(root.voters())) {
      eligibility.transferToRandomPeer(groups.all(), "most peers cannot connect to this server");
    }
  }

  private Report report(GroupReplica root) {
    return new Report(
        root.diskSpace(),
        keyVerified,
        member,
        self.keys(),
        self.corruption(),
        probes.reachability(),
        self.telemetry().get(),
        self.stores().reports(),
        stopped);
  }

  /// Announces the shutdown, so that an operator does not stop another server while this one still
  /// appears to be up.
  @Override
  public synchronized void close() {
    GroupReplica root = groups.root();
    Optional<String> leader =
        root.leaderAddress().filter(it -> !stopped && !it.equals(self.address()));
    stopped = true;
    try {
      if (leader.isPresent()) {
        transport.report(leader.get(), report(root));
      }
    } catch (Exception e) {
      LOG.atWarn()
          .addKeyValue("error", e.toString())
          .log("final heartbeat failed; health may show this server as up until its lease expires");
    }
  }

  private void handleResponse(Response response, String leader) {
    switch (response) {
      case Response.Accepted accepted -> {
        leaderHint = Optional.of(leader);
        member = true;
        timeout = INITIAL_RESPONSE_TIMEOUT;
        noResponseSinceNanos = System.nanoTime();
        clock.update(accepted.leaderMillis());
        eligibility.step(groups.all(), accepted.ineligible());
      }
      case Response.NotLeader notLeader ->
          leaderHint = Optional.of(notLeader.leader()).filter(address -> !address.isEmpty());
      case Response.KeyChallenge challenge -> {
        leaderHint = Optional.of(leader);
        keyVerified = self.canUnwrap(challenge.wrapped());
        if (!keyVerified) {
          onRejected(
              RefusalCode.MASTER_KEY_WRONG,
              "the master key cannot unwrap this cluster's secrets; check that it belongs to this"
                  + " cluster");
        }
      }
      case Response.Removed removed -> {
        stopped = true;
        self.onRemoved();
      }
      case Response.Rejected rejected ->
          onRejected(RefusalCode.REJECTED_BY_CLUSTER, rejected.reason());
    }
  }

  /// Only a joining server stops when rejected. An existing member keeps serving and retries.
  private void onRejected(RefusalCode code, String reason) {
    GroupReplica root = groups.root();
    if (member || !root.voters().isEmpty() || !root.learners().isEmpty()) {
      throw new IllegalStateException("the root group leader rejected the heartbeat: " + reason);
    }
    stopped = true;
    self.onRejected(code, reason);
  }

  /// Returns the next possible leader, round-robin.
  private Optional<String> nextCandidate() {
    List<String> others =
        self.candidates().stream().filter(address -> !address.equals(self.address())).toList();
    if (others.isEmpty()) {
      return Optional.empty();
    }
    candidateIndex = (candidateIndex + 1) % others.size();
    return Optional.of(others.get(candidateIndex));
  }
}
