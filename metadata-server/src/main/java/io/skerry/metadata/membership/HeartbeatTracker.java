package io.skerry.metadata.membership;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.raft.PauseAwareClock;
import io.skerry.metadata.raft.transport.PeerReachability;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.proto.types.FormatLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tracks the heartbeats that the root group leader has received in its current term. Not
/// persisted: a new leader measures every timeout from the start of its own term. Thread-safe.
public final class HeartbeatTracker {
  /// Older reachability reports are ignored.
  private static final Duration REACH_LASTS = Duration.ofSeconds(3);

  private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();
  private final Map<String, Long> votersHeardNanos = new ConcurrentHashMap<>();
  private final Map<String, Report> voterReports = new ConcurrentHashMap<>();
  private final Map<String, Told> reaches = new ConcurrentHashMap<>();
  private final Set<String> stopped = ConcurrentHashMap.newKeySet();
  private final DuplicateIdentityDetector twins = new DuplicateIdentityDetector(System::nanoTime);
  private final NodeProbes probes = new NodeProbes(System::nanoTime);
  private final LongSupplier rootTerm;
  private final Supplier<List<Peer>> peers;
  private final Duration lease;
  private final Duration nodeOut;
  private final IntFunction<Duration> absence;
  private volatile long beginNanos = PauseAwareClock.nanos();
  private volatile long term;
  private volatile long lastNewNodeNanos = PauseAwareClock.nanos();

  /// The last heartbeat of one node.
  private record Heard(long atNanos, Report report) {}

  private record Told(long atNanos, PeerReachability reach) {}

  /// The status that a server reports in its heartbeat.
  ///
  /// @param space disk space; the reserve does not count as free
  /// @param skewMillis how far its clock is ahead of the leader's
  /// @param certificateTtl remaining certificate lifetime; empty if not reported
  /// @param keys master keys available to a metadata server
  /// @param corruption description of corrupt metadata rows or chunk indexes; empty if none
  /// @param failedDisks description of a storage node's failed disks; empty if none
  /// @param formatLevel highest supported format level
  public record Report(
      Node.Space space,
      long skewMillis,
      Optional<Duration> certificateLeft,
      AvailableMasterKeys keys,
      String damage,
      String lostDisks,
      int formatLevel) {
    /// Creates a report without master keys, corruption or failed disks.
    public Report(Node.Space space, long skewMillis, Optional<Duration> certificateLeft) {
      this(
          space,
          skewMillis,
          certificateLeft,
          AvailableMasterKeys.UNKNOWN,
          "",
          "",
          FormatLevel.INITIAL);
    }
  }

  /// The status of a metadata server, voter or learner, as seen by the root group leader.
  public record Voter(Peer peer, boolean up, Duration silence, Optional<Report> report) {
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
      Duration nodeOut,
      IntFunction<Duration> absence) {
    this.rootTerm = rootTerm;
    this.peers = peers;
    this.lease = lease;
    this.nodeOut = nodeOut;
    this.absence = absence;
  }

  /// Discards all state from earlier terms.
  synchronized void begin() {
    long newTerm = rootTerm.getAsLong();
    if (newTerm == term) {
      return;
    }
    heard.clear();
    votersHeardNanos.clear();
    voterReports.clear();
    reaches.clear();
    stopped.clear();
    probes.clear();
    beginNanos = PauseAwareClock.nanos();
    lastNewNodeNanos = beginNanos;
    term = newTerm;
  }

  /// Returns the term of the last reset.
  public long term() {
    return term;
  }

  /// Records that a node has registered or come back up.
  public void arrived() {
    lastNewNodeNanos = PauseAwareClock.nanos();
  }

  public void heard(int node, Report report) {
    heard.put(node, new Heard(PauseAwareClock.nanos(), report));
  }

  /// Returns whether the node's lease may still be valid, including one granted by the previous
  /// leader.
  public boolean leased(int node, Duration lease) {
    begin();
    return silence(node).compareTo(lease) < 0;
  }

  public Duration silence(int node) {
    Heard last = heard.get(node);
    return since(last == null ? beginNanos : last.atNanos());
  }

  /// Records a metadata server's heartbeat.
  ///
  /// @return false if no metadata server has this name
  public boolean voterReported(String name, Report report, PeerReachability reach) {
    begin();
    Optional<Peer> known = peers.get().stream().filter(it -> it.name().equals(name)).findFirst();
    known.ifPresent(
        peer -> {
          voterReports.put(name, report);
          reaches.put(peer.address(), new Told(PauseAwareClock.nanos(), reach));
          stopped.remove(name);
          voterHeard(peer.address());
        });
    return known.isPresent();
  }

  public DuplicateIdentityDetector twins() {
    return twins;
  }

  public NodeProbes probes() {
    return probes;
  }

  public LinkHealth lines() {
    return new LinkHealth(
        reaches.entrySet().stream()
            .filter(it -> since(it.getValue().atNanos()).compareTo(REACH_LASTS) < 0)
            .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().reach())));
  }

  /// Records that a metadata server is shutting down, and discards its report.
  public void voterStopped(String name) {
    voterReports.remove(name);
    stopped.add(name);
  }

  /// Returns whether the server is up and has not announced a shutdown.
  public boolean running(Voter voter) {
    return voter.up() && !stopped.contains(voter.name());
  }

  /// Returns the time without a heartbeat after which a storage node is out.
  public Duration nodeOut() {
    return nodeOut;
  }

  /// Returns whether the node is *out*: down for so long that its data is re-replicated.
  public boolean out(int node) {
    return silence(node).compareTo(nodeOut) >= 0 && absence(node).isZero();
  }

  /// Returns the time left in the node's maintenance window, during which it is not marked out.
  public Duration absence(int node) {
    return absence.apply(node);
  }

  /// Records that a metadata server has responded.
  void voterHeard(String address) {
    votersHeardNanos.put(address, PauseAwareClock.nanos());
  }

  /// Returns all metadata servers, ordered by name.
  public List<Voter> voters() {
    begin();
    List<Voter> seen = new ArrayList<>();
    for (Peer peer : peers.get()) {
      Duration silence = since(votersHeardNanos.getOrDefault(peer.address(), beginNanos));
      boolean up = silence.compareTo(lease) <= 0;
      Optional<Report> report = Optional.ofNullable(voterReports.get(peer.name()));
      seen.add(new Voter(peer, up, silence, report));
    }
    seen.sort(Comparator.comparing(Voter::name));
    return List.copyOf(seen);
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(PauseAwareClock.nanos() - nanos);
  }

  /// Returns the disk space in the node's last heartbeat, if any.
  public Optional<Node.Space> space(int node) {
    return Optional.ofNullable(heard.get(node)).map(last -> last.report().space());
  }

  /// Returns the node's last report, if any.
  public Optional<Report> report(int node) {
    return Optional.ofNullable(heard.get(node)).map(Heard::report);
  }

  /// Returns each server's highest supported format level, keyed by `ROLE/NAME`. An unresponsive
  /// server maps to 0, because it could come back with any version.
  public Map<String, Integer> formatLevels(List<Node> nodes) {
    Map<String, Integer> levels = new TreeMap<>();
    voters().forEach(it -> levels.put(it.peer().principal(), formatLevel(it.up(), it.report())));
    nodes.forEach(it -> levels.put(it.principal(), formatLevel(it.up(), report(it.id()))));
    return levels;
  }

  private static int formatLevel(boolean up, Optional<Report> report) {
    return up ? report.map(Report::formatLevel).orElse(0) : 0;
  }

  /// Returns whether no node has arrived within the quiet period.
  boolean settled(Duration quiet) {
    return PauseAwareClock.nanos() - lastNewNodeNanos >= quiet.toNanos();
  }
}
