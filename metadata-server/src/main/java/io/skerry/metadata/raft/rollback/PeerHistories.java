package io.skerry.metadata.raft.rollback;

import io.skerry.metadata.codec.RollbackRows;
import io.skerry.metadata.state.LogPosition;
import io.skerry.metadata.state.View;
import io.skerry.proto.stored.PeerProgress;
import io.skerry.proto.stored.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// What one replica knows about the histories of its peers, and what they know about its own.
///
/// Replicas tell each other how much of their log is committed and durable. One whose log is
/// shorter at its start than a peer remembers was rolled back. It has forgotten entries that it
/// acknowledged, so it is *fenced*: it takes no part in elections until a leader has resynchronized
/// it. Two replicas of which neither includes the state of the other have *diverged* and exchange
/// no Raft messages. Thread-safe; does no I/O except on the views that it is given.
public final class PeerHistories {
  /// A status older than this does not describe its sender's log.
  private static final long MAX_STATUS_AGE_MILLIS = 5_000;

  private final String self;
  private final long instance;
  private final long startIndex;
  private final Map<String, PeerProgress> remembered;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private volatile boolean fenced;
  private volatile long rolledBackMillis;
  private boolean wasFenced;

  /// The end of a log. The greater of two is more up to date, as defined by Raft.
  public record LogEnd(long term, long index) {
    boolean isAtLeast(LogEnd other) {
      return term == other.term ? index >= other.index : term > other.term;
    }
  }

  /// The latest status of a peer.
  ///
  /// @param compatible whether one of the two histories is known to include the other
  /// @param divergedMillis since when neither does; 0 unless that is known
  private record Peer(
      ReplicaStatus status, long atMillis, boolean compatible, long divergedMillis) {
    LogEnd logEnd() {
      return new LogEnd(status.getLastLogTerm(), status.getLastLogIndex());
    }
  }

  /// A replica that was rolled back or has diverged, and when that became known.
  public record Finding(String address, boolean diverged, long atMillis) {}

  /// @param instance random and not 0
  /// @param startIndex the end of the local log before any peer could extend it
  /// @param remembered the result of [#remembered] before the restart
  public PeerHistories(
      String self, long instance, long startIndex, Map<String, PeerProgress> remembered) {
    this.self = self;
    this.instance = instance;
    this.startIndex = startIndex;
    this.remembered = new HashMap<>(remembered);
  }

  /// Returns the status to send to a peer.
  ///
  /// @param end the end of the durable log
  public synchronized ReplicaStatus.Builder status(String address, View view, LogEnd end) {
    Peer peer = peers.get(address);
    // The peer's memory is evidence, so it is replaced only after it has been checked.
    long progress = peer == null || fenced ? 0 : Math.min(view.index(), end.index());
    ReplicaStatus.Builder status =
        ReplicaStatus.newBuilder()
            .setSender(self)
            .setProgress(PeerProgress.newBuilder().setInstance(instance).setIndex(progress))
            .setRemembered(remembered.getOrDefault(address, PeerProgress.getDefaultInstance()))
            .setApplied(RollbackRows.message(LogPosition.of(view)))
            .setLastLogTerm(end.term())
            .setLastLogIndex(end.index())
            .setRolledBackMillis(rolledBackMillis);
    if (peer == null) {
      return status;
    }
    long other = peer.status().getProgress().getInstance();
    return includes(view, peer.status()) ? status.setIncludes(other) : status.setExcludes(other);
  }

  private static boolean includes(View view, ReplicaStatus status) {
    return RollbackRows.position(status.getApplied()).isIncludedIn(view);
  }

  /// Records the status of a peer.
  ///
  /// @param view opened after the status arrived
  public synchronized void accept(ReplicaStatus status, View view, long nowMillis) {
    PeerProgress mine = status.getRemembered();
    if (mine.getInstance() != instance && mine.getIndex() > startIndex && !wasFenced) {
      wasFenced = true;
      fenced = true;
      // Moving a corrupt replica aside is the documented way to replace it.
      rolledBackMillis = startIndex == 0 ? 0 : nowMillis;
    }
    if (status.getProgress().getIndex() > 0) {
      remembered.put(status.getSender(), status.getProgress());
    }
    Optional<Peer> before =
        Optional.ofNullable(peers.get(status.getSender()))
            .filter(it ->
                it.status().getProgress().getInstance() == status.getProgress().getInstance());
    boolean compatible = status.getIncludes() == instance || includes(view, status);
    long divergedMillis = before.map(Peer::divergedMillis).orElse(0L);
    if (divergedMillis == 0 && !compatible && status.getExcludes() == instance) {
      divergedMillis = nowMillis;
    }
    compatible |= before.filter(Peer::compatible).isPresent();
    peers.put(
        status.getSender(),
        new Peer(status, nowMillis, compatible && divergedMillis == 0, divergedMillis));
  }

  /// Returns whether log entries may pass to and from a peer. Histories can only diverge if a
  /// replica restarts, and then that replica refuses.
  public boolean admits(String address) {
    Peer peer = peers.get(address);
    return (peer != null && peer.compatible())
        || (startIndex == 0 && (peer == null || peer.divergedMillis() == 0));
  }

  /// Returns whether a vote request may pass to or from a peer.
  ///
  /// If a majority is fenced, no leader would ever resynchronize it. A fenced replica therefore
  /// supports a candidate whose log it knows to be the best of all voters.
  ///
  /// @param candidate the end of the candidate's log
  public boolean admitsVote(String address, LogEnd candidate, List<String> voters, long nowMillis) {
    if (!fenced) {
      // A new group needs no exchange, and an empty log wins no vote from any other.
      return admits(address) && (peers.containsKey(address) || candidate.index() == 0);
    }
    return admits(address)
        && !voters.isEmpty()
        && voters.stream()
            .filter(voter -> !voter.equals(self))
            .map(voter -> Optional.ofNullable(peers.get(voter)))
            .allMatch(peer ->
                peer.filter(it -> nowMillis - it.atMillis() < MAX_STATUS_AGE_MILLIS)
                    .filter(it -> candidate.isAtLeast(it.logEnd()))
                    .isPresent());
  }

  /// Returns the applied index that a peer last reported, or 0 if it has not.
  public long appliedIndex(String address) {
    Peer peer = peers.get(address);
    return peer == null ? 0 : RollbackRows.position(peer.status().getApplied()).index();
  }

  public boolean isFenced() {
    return fenced;
  }

  /// Called when the replica has applied everything that a leader had committed.
  public void onResynchronized() {
    fenced = false;
  }

  /// Returns whether both sides have had the chance to check each other.
  public boolean isSettled(String address) {
    Peer peer = peers.get(address);
    return peer != null
        && (peer.status().getIncludes() == instance || peer.status().getExcludes() == instance);
  }

  /// Returns what the peers have reported about their progress, by address.
  public synchronized Map<String, PeerProgress> remembered() {
    return Map.copyOf(remembered);
  }

  /// Returns what is known about this replica and its peers.
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    findings.add(new Finding(self, false, rolledBackMillis));
    peers.forEach((address, peer) -> {
      findings.add(new Finding(address, false, peer.status().getRolledBackMillis()));
      findings.add(new Finding(address, true, peer.divergedMillis()));
    });
    findings.removeIf(it -> it.atMillis() == 0);
    return findings;
  }
}
