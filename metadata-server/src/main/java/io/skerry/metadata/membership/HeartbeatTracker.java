package io.skerry.metadata.membership;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.PauseAwareClock;
import io.skerry.metadata.raft.transport.PeerReachability;
import io.skerry.metadata.security.AvailableMasterKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tracks the heartbeats that the root group leader has received in its current term. Not
/// persisted: a new leader measures every timeout from the start of its own term. Thread-safe.
public final class HeartbeatTracker {
  /// Older reachability reports are ignored.
  private static final Duration REACHABILITY_TTL = Duration.ofSeconds(3);

  private final Map<Integer, LastHeartbeat> lastHeartbeats = new ConcurrentHashMap<>();
  private final Map<String, Long> peerContactNanos = new ConcurrentHashMap<>();
  private final Map<String, Report> peerReports = new ConcurrentHashMap<>();
  private final Map<String, ReachabilityReport> reachabilityReports = new ConcurrentHashMap<>();

  /// By principal. Kept across terms, because an outdated ID only makes a server look behind.
  private final Map<String, String> trustIds = new ConcurrentHashMap<>();

  private final Set<String> stopped = ConcurrentHashMap.newKeySet();
  private final DuplicateIdentityDetector duplicates =
      new DuplicateIdentityDetector(System::nanoTime);
  private final NodeProbes probes = new NodeProbes(System::nanoTime);
  private final TelemetryReports telemetry = new TelemetryReports();
  private final StoreReports stores = new StoreReports();
  private final LongSupplier rootTerm;
  private final Supplier<List<Peer>> peers;
  private final Duration lease;
  private final Duration nodeOutTimeout;
  private final IntFunction<Duration> maintenance;
  private volatile long termStartNanos = PauseAwareClock.nanos();
  private volatile long term;
  private volatile long lastNewNodeNanos = PauseAwareClock.nanos();

  /// The last heartbeat of one node.
  private record LastHeartbeat(long atNanos, Report report) {}

  private record ReachabilityReport(long atNanos, PeerReachability reachability) {}

  /// The status that a server reports in its heartbeat.
  ///
  /// @param space disk space; the reserve does not count as free
  /// @param skewMillis how far its clock is ahead of the leader's
  /// @param certificateTtl remaining certificate lifetime; empty if not reported
  /// @param keys master keys available to a metadata server
  /// @param corruption description of corrupt metadata rows or chunk indexes; empty if none
  /// @param failedDisks description of a storage node's failed disks; empty if none
  /// @param formatLevel highest supported format level
  /// @param version the release that the server runs
  public record Report(
      Node.Space space,
      long skewMillis,
      Optional<Duration> certificateTtl,
      AvailableMasterKeys keys,
      String corruption,
      String failedDisks,
      int formatLevel,
      String version) {}

  /// The status of a metadata server, voter or learner, as seen by the root group leader.
  public record Voter(Peer peer, boolean up, Duration heartbeatAge, Optional<Report> report) {
    public String name() {
      return peer.name();
    }

    public String address() {
      return peer.address();
    }
  }

  /// @param rootTerm supplies the root group's current term
  /// @param peers supplies the current metadata servers
  /// @param lease time without a heartbeat after which a metadata server is down
  /// @param nodeOutTimeout time without a heartbeat after which a storage node is out
  /// @param maintenance supplies the time left in a storage node's maintenance window
  public HeartbeatTracker(
      LongSupplier rootTerm,
      Supplier<List<Peer>> peers,
      Duration lease,
      Duration nodeOutTimeout,
      IntFunction<Duration> maintenance) {
    this.rootTerm = rootTerm;
    this.peers = peers;
    this.lease = lease;
    this.nodeOutTimeout = nodeOutTimeout;
    this.maintenance = maintenance;
  }

  /// Discards all state from earlier terms.
  synchronized void resetIfNewTerm() {
    long newTerm = rootTerm.getAsLong();
    if (newTerm == term) {
      return;
    }
    lastHeartbeats.clear();
    peerContactNanos.clear();
    peerReports.clear();
    reachabilityReports.clear();
    stopped.clear();
    probes.clear();
    telemetry.clear();
    stores.clear();
    termStartNanos = PauseAwareClock.nanos();
    lastNewNodeNanos = termStartNanos;
    term = newTerm;
  }

  /// Returns the term of the last reset.
  public long term() {
    return term;
  }

  /// Records that a node has registered or come back up.
  public void recordArrival() {
    lastNewNodeNanos = PauseAwareClock.nanos();
  }

  public void recordHeartbeat(int node, Report report) {
    lastHeartbeats.put(node, new LastHeartbeat(PauseAwareClock.nanos(), report));
  }

  /// Returns whether the node's lease may still be valid, including one granted by the previous
  /// leader.
  public boolean hasLease(int node, Duration lease) {
    resetIfNewTerm();
    return heartbeatAge(node).compareTo(lease) < 0;
  }

  public Duration heartbeatAge(int node) {
    LastHeartbeat last = lastHeartbeats.get(node);
    return since(last == null ? termStartNanos : last.atNanos());
  }

  /// Records a metadata server's heartbeat.
  ///
  /// @return false if no metadata server has this name
  public boolean recordPeerHeartbeat(String name, Report report, PeerReachability reachability) {
    resetIfNewTerm();
    Optional<Peer> known = peers.get().stream().filter(it -> it.name().equals(name)).findFirst();
    known.ifPresent(peer -> {
      peerReports.put(name, report);
      reachabilityReports.put(
          peer.address(), new ReachabilityReport(PauseAwareClock.nanos(), reachability));
      stopped.remove(name);
      recordPeerContact(peer.address());
    });
    return known.isPresent();
  }

  public DuplicateIdentityDetector duplicates() {
    return duplicates;
  }

  /// Records the step of a CA rotation that a server has reached.
  public void recordTrust(String principal, String trustId) {
    trustIds.put(principal, trustId);
  }

  public boolean hasReportedTrust(String principal, String trustId) {
    return trustId.equals(trustIds.get(principal));
  }

  public TelemetryReports telemetry() {
    return telemetry;
  }

  public StoreReports stores() {
    return stores;
  }

  public NodeProbes probes() {
    return probes;
  }

  public LinkHealth links() {
    return new LinkHealth(
        reachabilityReports.entrySet().stream()
            .filter(it -> since(it.getValue().atNanos()).compareTo(REACHABILITY_TTL) < 0)
            .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().reachability())));
  }

  /// Records that a metadata server is shutting down, and discards its report.
  public void recordPeerShutdown(String name) {
    peerReports.remove(name);
    stopped.add(name);
  }

  /// Returns whether the server is up and has not announced a shutdown.
  public boolean isRunning(Voter voter) {
    return voter.up() && !stopped.contains(voter.name());
  }

  /// Returns the time without a heartbeat after which a storage node is out.
  public Duration nodeOutTimeout() {
    return nodeOutTimeout;
  }

  /// Returns whether the node is *out*: down for so long that its data is re-replicated.
  public boolean isOut(int node) {
    return heartbeatAge(node).compareTo(nodeOutTimeout) >= 0 && remainingMaintenance(node).isZero();
  }

  /// Returns the time left in the node's maintenance window, during which it is not marked out.
  public Duration remainingMaintenance(int node) {
    return maintenance.apply(node);
  }

  /// Records that a metadata server has responded.
  void recordPeerContact(String address) {
    peerContactNanos.put(address, PauseAwareClock.nanos());
  }

  /// Returns all metadata servers, ordered by name.
  public List<Voter> voters() {
    resetIfNewTerm();
    List<Voter> result = new ArrayList<>();
    for (Peer peer : peers.get()) {
      Duration heartbeatAge = since(peerContactNanos.getOrDefault(peer.address(), termStartNanos));
      boolean up = heartbeatAge.compareTo(lease) <= 0;
      Optional<Report> report = Optional.ofNullable(peerReports.get(peer.name()));
      result.add(new Voter(peer, up, heartbeatAge, report));
    }
    result.sort(Comparator.comparing(Voter::name));
    return List.copyOf(result);
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(PauseAwareClock.nanos() - nanos);
  }

  /// Returns the disk space in the node's last heartbeat, if any.
  public Optional<Node.Space> space(int node) {
    return Optional.ofNullable(lastHeartbeats.get(node)).map(last -> last.report().space());
  }

  /// Returns the node's last report, if any.
  public Optional<Report> report(int node) {
    return Optional.ofNullable(lastHeartbeats.get(node)).map(LastHeartbeat::report);
  }

  /// Returns each server's highest supported format level, keyed by `ROLE/NAME`. An unresponsive
  /// server maps to 0, because it could come back with any version.
  public Map<String, Integer> formatLevels(List<Node> nodes) {
    return fromReports(nodes, Report::formatLevel, 0);
  }

  /// Returns the release of each responsive server, keyed by `ROLE/NAME`.
  public Map<String, String> versions(List<Node> nodes) {
    Map<String, String> versions = fromReports(nodes, Report::version, "");
    versions.values().removeIf(String::isEmpty);
    return versions;
  }

  private <T> Map<String, T> fromReports(List<Node> nodes, Function<Report, T> field, T unknown) {
    Map<String, T> values = new TreeMap<>();
    for (Voter voter : voters()) {
      Optional<Report> report = voter.report().filter(_ -> voter.up());
      values.put(voter.peer().principal(), report.map(field).orElse(unknown));
    }
    for (Node node : nodes) {
      Optional<Report> report = report(node.id()).filter(_ -> node.up());
      values.put(node.principal(), report.map(field).orElse(unknown));
    }
    return values;
  }

  /// Returns whether no node has arrived within the quiet period.
  boolean isSettled(Duration quietPeriod) {
    return PauseAwareClock.nanos() - lastNewNodeNanos >= quietPeriod.toNanos();
  }
}
