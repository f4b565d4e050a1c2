package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.cluster.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Runs anti-entropy for one storage node: chooses the probes to send and evaluates the responses.
///
/// A response is evaluated only once the snapshot includes everything committed when it arrived, so
/// that concurrent changes are not mistaken for inconsistencies. Not thread-safe.
public final class NodeVerifier {
  /// Maximum number of placement groups probed per heartbeat.
  private static final int MAX_PROBES = 64;

  /// Budget of excluded IDs across the probes of one heartbeat.
  private static final int MAX_EXCLUDED = 8_192;

  /// Minimum interval between large probes.
  private static final long LARGE_PROBE_INTERVAL_NANOS = 1_000_000_000L;

  /// At most this much of a gap between heartbeats counts as uptime.
  private static final long MAX_HEARTBEAT_GAP_NANOS = 30_000_000_000L;

  /// Maximum number of concurrent difference searches.
  private static final int MAX_SEARCHES = 4;

  /// Searches are suspended while the node has this many replicas to fetch.
  private static final int MAX_MISSING_REPLICAS = 1_024;

  /// Maximum number of responses awaiting evaluation.
  private static final int MAX_PENDING = 4 * (MAX_PROBES + MAX_SEARCHES);

  private final int node;
  private final LongSupplier probeIds;
  private final NavigableMap<Integer, ReplicaSyncState> syncStates = new TreeMap<>();
  private final Map<Long, ReplicaSyncState> outstanding = new HashMap<>();
  private final List<PendingResponse> pending = new ArrayList<>();
  private SortedSet<Integer> storedGroups = new TreeSet<>();
  private int nextPg;
  private int nextLargePg;
  private long sinceLargeProbeNanos;
  private OptionalLong lastProbeNanos = OptionalLong.empty();
  private long compared;
  private Optional<String> violation = Optional.empty();

  private record PendingResponse(DigestResult response, long index) {}

  /// @param probeIds supplies IDs that are unique even across leader changes
  public NodeVerifier(int node, LongSupplier probeIds) {
    this.node = node;
    this.probeIds = probeIds;
  }

  /// Queues the responses from a heartbeat.
  ///
  /// @param reportedGroups the placement groups for which the node stores chunks
  /// @param index the current local applied index
  public void onHeartbeat(List<Integer> reportedGroups, List<DigestResult> responses, long index) {
    storedGroups = new TreeSet<>(reportedGroups);
    for (DigestResult response : responses) {
      if (pending.size() < MAX_PENDING && outstanding.containsKey(response.probeId())) {
        pending.add(new PendingResponse(response, index));
      }
    }
  }

  /// Treats a malformed heartbeat as a mismatch for every outstanding probe.
  public void reportMalformed(String reason) {
    outstanding.values().forEach(ReplicaSyncState::onInvalidResponse);
    outstanding.clear();
    violation = Optional.of(reason);
  }

  /// Evaluates the queued responses for which the snapshot is recent enough.
  ///
  /// @return the differences found; the caller must propose their repair
  public List<ChunkDifference> evaluate(DigestSnapshot snapshot, long nowNanos) {
    List<ChunkDifference> differences = new ArrayList<>();
    pending.removeIf(entry -> {
      boolean ready = entry.index() <= snapshot.index();
      if (ready) {
        evaluate(snapshot, entry.response(), nowNanos).ifPresent(differences::add);
      }
      return ready;
    });
    return differences;
  }

  private Optional<ChunkDifference> evaluate(
      DigestSnapshot snapshot, DigestResult response, long nowNanos) {
    ReplicaSyncState syncState = outstanding.remove(response.probeId());
    if (syncState == null) {
      return Optional.empty();
    }
    compared++;
    try {
      boolean valid =
          response.digest().count() >= 0 && response.chunks().size() <= DigestResult.MAX_LISTED;
      if (!valid) {
        throw new InvalidDigestReplyException("chunk count is out of range");
      }
      return syncState
          .onResponse(snapshot, response, nowNanos)
          .filter(found -> !found.missing().isEmpty() || !found.unexpected().isEmpty());
    } catch (InvalidDigestReplyException e) {
      syncState.onInvalidResponse();
      violation = Optional.of(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /// Returns the probes for the next heartbeat response. Skips placement groups with a response
  /// awaiting evaluation.
  public List<DigestProbe> nextProbes(DigestSnapshot snapshot, long nowNanos) {
    List<Long> pendingIds = pending.stream().map(entry -> entry.response().probeId()).toList();
    outstanding.keySet().retainAll(pendingIds);
    List<ReplicaSyncState> busy = new ArrayList<>(outstanding.values());
    TreeSet<Integer> targets = new TreeSet<>(snapshot.memberships().ofFullMember(node));
    storedGroups.stream()
        .filter(pg -> !targets.contains(pg))
        .filter(pg -> snapshot.role(node, pg) == DigestSnapshot.Role.NON_MEMBER)
        .forEach(targets::add);
    syncStates.keySet().removeIf(pg -> !targets.contains(pg));
    targets.forEach(pg -> syncStates.computeIfAbsent(pg, id -> new ReplicaSyncState(node, id)));
    advanceTime(nowNanos);
    List<DigestProbe> probes = new ArrayList<>();
    if (snapshot.rows().countTasks(node, MemberBacklog::missing) < MAX_MISSING_REPLICAS) {
      for (ReplicaSyncState syncState : syncStates.values()) {
        if (probes.size() < MAX_SEARCHES && !busy.contains(syncState)) {
          add(
              syncState,
              syncState.nextSearchProbe(snapshot, probeIds.getAsLong(), nowNanos),
              probes);
        }
      }
    }
    addFullProbes(snapshot, busy, MAX_EXCLUDED - addLargeProbe(snapshot, busy, probes), probes);
    return probes;
  }

  private void advanceTime(long nowNanos) {
    long nanos = Math.min(nowNanos - lastProbeNanos.orElse(nowNanos), MAX_HEARTBEAT_GAP_NANOS);
    lastProbeNanos = OptionalLong.of(nowNanos);
    sinceLargeProbeNanos += nanos;
    syncStates.values().forEach(syncState -> syncState.advanceTime(nanos));
  }

  /// Occasionally adds a large probe, rotating among the placement groups with many unsettled
  /// chunks.
  ///
  /// @param busy receives the probed placement group
  /// @return the number of IDs that the probe excludes
  private int addLargeProbe(
      DigestSnapshot snapshot, List<ReplicaSyncState> busy, List<DigestProbe> probes) {
    if (sinceLargeProbeNanos < LARGE_PROBE_INTERVAL_NANOS) {
      return 0;
    }
    for (ReplicaSyncState syncState : rotatedFrom(nextLargePg)) {
      if (syncState.needsLargeProbe() && !busy.contains(syncState)) {
        sinceLargeProbeNanos = 0;
        nextLargePg = syncState.pg() + 1;
        busy.add(syncState);
        Optional<DigestProbe> probe = syncState.nextLargeProbe(snapshot, probeIds.getAsLong());
        add(syncState, probe, probes);
        return probe.map(it -> it.excluded().size()).orElse(0);
      }
    }
    return 0;
  }

  private List<ReplicaSyncState> rotatedFrom(int first) {
    List<ReplicaSyncState> rotated = new ArrayList<>(syncStates.tailMap(first, true).values());
    rotated.addAll(syncStates.headMap(first, false).values());
    return rotated;
  }

  /// Adds as many full-range probes as fit, resuming where the previous heartbeat stopped.
  private void addFullProbes(
      DigestSnapshot snapshot,
      List<ReplicaSyncState> busy,
      int maxExcluded,
      List<DigestProbe> probes) {
    int remaining = MAX_PROBES;
    int exclusionBudget = maxExcluded;
    for (ReplicaSyncState syncState : rotatedFrom(nextPg)) {
      nextPg = syncState.pg();
      if (remaining == 0 || exclusionBudget <= 0) {
        return;
      }
      if (busy.contains(syncState)
          || syncState.hasMatchedWithin(snapshot.memberships().comparisonInterval(nextPg))) {
        continue;
      }
      remaining--;
      Optional<DigestProbe> probe = syncState.nextProbe(snapshot, probeIds.getAsLong());
      exclusionBudget -= probe.map(it -> it.excluded().size()).orElse(0);
      add(syncState, probe, probes);
    }
    nextPg = 0;
  }

  private void add(
      ReplicaSyncState syncState, Optional<DigestProbe> probe, List<DigestProbe> probes) {
    probe.ifPresent(it -> {
      outstanding.put(it.id(), syncState);
      probes.add(it);
    });
  }

  /// Called after the repair of a difference has been committed.
  public void onRepairCommitted(ChunkDifference difference) {
    ReplicaSyncState syncState = syncStates.get(difference.pg());
    if (syncState != null) {
      syncState.onRepairCommitted();
    }
  }

  /// Returns the number of placement groups in which the node is inconsistent.
  public long inconsistent() {
    return syncStates.values().stream().filter(ReplicaSyncState::isInconsistent).count();
  }

  /// Returns the number of responses evaluated.
  public long compared() {
    return compared;
  }

  /// Returns and clears the most recent protocol violation.
  public Optional<String> takeViolation() {
    Optional<String> last = violation;
    violation = Optional.empty();
    return last;
  }

  /// Returns whether [#collectUpdates] can find anything for a node that has no `Inconsistency`
  /// row.
  boolean hasFindings() {
    return syncStates.values().stream()
        .anyMatch(it -> it.isOverdue() || it.verdict().filter(v -> !v.isClean()).isPresent());
  }

  /// Collects the changes to this node's `Inconsistency` rows.
  ///
  /// @param found receives new and changed rows
  /// @param resolved receives the keys of rows to delete
  public void collectUpdates(
      DigestSnapshot snapshot,
      long nowMillis,
      List<Inconsistency> found,
      List<RowKey<Inconsistency>> resolved) {
    for (ReplicaSyncState syncState : syncStates.values()) {
      Optional<Inconsistency> existing =
          snapshot.rows().get(Inconsistency.key(syncState.pg(), node));
      Optional<ReplicaSyncState.Verdict> verdict = syncState.verdict();
      boolean overdue =
          syncState.isOverdue() && snapshot.role(node, syncState.pg()) == DigestSnapshot.Role.FULL;
      if (overdue && existing.isEmpty() && verdict.filter(it -> !it.isClean()).isEmpty()) {
        found.add(Inconsistency.unverified(syncState.pg(), node, nowMillis));
      } else if (verdict.isPresent() && verdict.get().isClean()) {
        existing.filter(row -> !overdue).ifPresent(row -> resolved.add(row.key()));
      } else if (verdict.isPresent()) {
        long since = existing.map(Inconsistency::sinceMillis).orElse(nowMillis);
        Inconsistency row = verdict.get().row(syncState.pg(), node, since);
        if (existing.filter(row::equals).isEmpty()
            && !isObsolete(snapshot, row, Optional.of(this))) {
          found.add(row);
        }
      }
    }
  }

  /// Returns whether a row is obsolete: its node was removed, is joining or leaving the placement
  /// group, or is a non-member that is down or stores none of the group's chunks.
  ///
  /// @param verifier the node's verifier, if this leader has received a heartbeat from it
  public static boolean isObsolete(
      DigestSnapshot snapshot, Inconsistency row, Optional<NodeVerifier> verifier) {
    Optional<Node> node =
        snapshot
            .rows()
            .get(Node.key(row.node()))
            .filter(it -> it.adminState() != Node.AdminState.REMOVED);
    return node.isEmpty()
        || switch (snapshot.role(row.node(), row.pg())) {
          case FULL -> false;
          case MOVING -> true;
          case NON_MEMBER ->
              !node.get().up()
                  || verifier.filter(it -> !it.storedGroups.contains(row.pg())).isPresent();
        };
  }
}
