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

/// What the leader of group 0 has heard of nodes since it leads. In memory only: a new leader
/// counts every node's silence from its own beginning.
public final class HeartbeatTracker {
  /// Whom a server has reached before this says nothing any more.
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

  /// What a server says of itself.
  ///
  /// @param space on its disk; the reserve is not free
  /// @param skewMillis how far its clock is ahead of the leader's
  /// @param certificateLeft how long its certificate is valid still; empty: not told
  /// @param keys master keys that a metadata server has
  /// @param damage what is wrong with its rows, or its lists of chunks; empty if nothing
  /// @param lostDisks those that a storage node goes on without; empty if none
  /// @param formatLevel the highest that it supports
  public record Report(
      Node.Space space,
      long skewMillis,
      Optional<Duration> certificateLeft,
      AvailableMasterKeys keys,
      String damage,
      String lostDisks,
      int formatLevel) {
    /// Of a server that has none.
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

  /// A metadata server as the leader of group 0 sees it.
  public record Voter(Peer peer, boolean up, Duration silence, Optional<Report> report) {
    public String name() {
      return peer.name();
    }

    public String address() {
      return peer.address();
    }
  }

  /// @param rootTerm of group 0
  /// @param peers the metadata servers of the cluster now
  /// @param lease silence after which one of them counts as down
  /// @param nodeOut silence after which a storage node counts as lost
  /// @param absence how much longer a storage node may be silent all the same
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

  /// Begins anew unless that was done in this term: what was heard before says nothing.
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

  /// The term that this ledger was begun in.
  public long term() {
    return term;
  }

  /// A node has shown itself for the first time, or again after it was down.
  public void arrived() {
    lastNewNodeNanos = PauseAwareClock.nanos();
  }

  public void heard(int node, Report report) {
    heard.put(node, new Heard(PauseAwareClock.nanos(), report));
  }

  /// Whether a node has been heard within its lease, or may have been by the leader before.
  public boolean leased(int node, Duration lease) {
    begin();
    return silence(node).compareTo(lease) < 0;
  }

  public Duration silence(int node) {
    Heard last = heard.get(node);
    return since(last == null ? beginNanos : last.atNanos());
  }

  /// A metadata server has told how it is.
  ///
  /// @return whether there is one of this name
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

  /// What a metadata server has told is over.
  public void voterStopped(String name) {
    voterReports.remove(name);
    stopped.add(name);
  }

  /// Whether it is up and has not said that it stops.
  public boolean running(Voter voter) {
    return voter.up() && !stopped.contains(voter.name());
  }

  /// Silence after which a storage node counts as lost.
  public Duration nodeOut() {
    return nodeOut;
  }

  /// Whether a node has been silent for so long that its copies are made elsewhere.
  public boolean out(int node) {
    return silence(node).compareTo(nodeOut) >= 0 && absence(node).isZero();
  }

  /// How much longer a node is in maintenance: nothing is made elsewhere for its silence.
  public Duration absence(int node) {
    return absence.apply(node);
  }

  /// A metadata server has answered.
  void voterHeard(String address) {
    votersHeardNanos.put(address, PauseAwareClock.nanos());
  }

  /// The metadata servers, by name.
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

  /// Its space as of the last heartbeat, if there was one.
  public Optional<Node.Space> space(int node) {
    return Optional.ofNullable(heard.get(node)).map(last -> last.report().space());
  }

  /// What it said with its last heartbeat, if there was one.
  public Optional<Report> report(int node) {
    return Optional.ofNullable(heard.get(node)).map(Heard::report);
  }

  /// The format level that each server supports, by `ROLE/NAME`; 0 for one that does not answer,
  /// since nobody knows as which version it comes back.
  public Map<String, Integer> formatLevels(List<Node> nodes) {
    Map<String, Integer> levels = new TreeMap<>();
    voters().forEach(it -> levels.put(it.peer().principal(), formatLevel(it.up(), it.report())));
    nodes.forEach(it -> levels.put(it.principal(), formatLevel(it.up(), report(it.id()))));
    return levels;
  }

  private static int formatLevel(boolean up, Optional<Report> report) {
    return up ? report.map(Report::formatLevel).orElse(0) : 0;
  }

  /// Whether no node has arrived for this long.
  boolean settled(Duration quiet) {
    return PauseAwareClock.nanos() - lastNewNodeNanos >= quiet.toNanos();
  }
}
