package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Tracks whether one node's replica of a placement group matches the metadata.
///
/// One mismatch makes the replica suspect, a second in a row makes it inconsistent, and a match
/// clears both. Chunks being refetched are excluded from probes, so a node that loses the same
/// chunk twice stays inconsistent until a probe that includes the repaired chunks matches.
final class ReplicaSyncState {
  /// Number of consecutive mismatches that makes the replica inconsistent.
  private static final int MISMATCH_THRESHOLD = 2;

  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(1_000, 600_000);

  /// A replica that has not been compared for this long is reported as unverified.
  private static final long OVERDUE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int MAX_RECENTLY_MISSING = 64;

  private final int node;
  private final int pg;
  private final NavigableSet<ChunkId> retained = new TreeSet<>();
  private Optional<OutstandingProbe> outstanding = Optional.empty();
  private Optional<DifferenceSearch> search = Optional.empty();
  private boolean compared;
  private boolean needsLargeProbe;
  private long sinceComparedNanos;
  private int mismatches;

  /// A sample of the chunks found missing since the last match with no repairs pending.
  private final Set<ChunkId> recentlyMissing = new HashSet<>();

  private boolean missingAgain;

  private int searches;
  private long nextSearchNanos;

  /// @param repairing whether the probe excludes replicas under repair
  private record OutstandingProbe(long probeId, ExpectedChunks expected, boolean repairing) {}

  ReplicaSyncState(int node, int pg) {
    this.node = node;
    this.pg = pg;
  }

  int pg() {
    return pg;
  }

  boolean isInconsistent() {
    return mismatches >= MISMATCH_THRESHOLD || missingAgain;
  }

  /// Returns whether the last regular probe was skipped because too many chunks were unsettled.
  boolean needsLargeProbe() {
    return needsLargeProbe;
  }

  /// Accounts for time during which the node was up.
  void advanceTime(long nanos) {
    sinceComparedNanos += nanos;
  }

  boolean hasMatchedWithin(Duration interval) {
    return compared && mismatches == 0 && !missingAgain && sinceComparedNanos < interval.toNanos();
  }

  boolean isOverdue() {
    return sinceComparedNanos >= OVERDUE_NANOS;
  }

  /// Returns a full-range probe, or empty if too many chunks are unsettled.
  Optional<DigestProbe> nextProbe(DigestSnapshot snapshot, long probeId) {
    Optional<DigestProbe> probe = fullRangeProbe(snapshot, probeId, DigestProbe.MAX_EXCLUDED);
    needsLargeProbe = probe.isEmpty();
    return probe;
  }

  /// Like [#nextProbe], with a higher limit on unsettled chunks.
  Optional<DigestProbe> nextLargeProbe(DigestSnapshot snapshot, long probeId) {
    return fullRangeProbe(snapshot, probeId, DigestProbe.MAX_LARGE_EXCLUDED);
  }

  private Optional<DigestProbe> fullRangeProbe(
      DigestSnapshot snapshot, long probeId, int maxExcluded) {
    if (snapshot.canDeleteOldIncarnations()) {
      retained.removeIf(id -> isFromOldIncarnation(snapshot, id));
    }
    Optional<ExpectedChunks> expected =
        ExpectedChunks.forAllIds(snapshot, node, pg, retained, maxExcluded);
    outstanding =
        expected.map(it -> new OutstandingProbe(probeId, it, isRepairing(snapshot, maxExcluded)));
    return expected.map(it ->
        new DigestProbe(
            probeId, pg, DigestProbe.FIRST, snapshot.bound(), true, false, it.excluded()));
  }

  private boolean isRepairing(DigestSnapshot snapshot, int maxMissingReplicas) {
    return !recentlyMissing.isEmpty()
        && snapshot.rows().scan(MissingReplica.of(node, pg), maxMissingReplicas).stream()
            .anyMatch(MissingReplica::replace);
  }

  /// Returns the next probe of the difference search, if one is due.
  Optional<DigestProbe> nextSearchProbe(DigestSnapshot snapshot, long probeId, long nowNanos) {
    if (mismatches < MISMATCH_THRESHOLD) {
      return Optional.empty();
    }
    if (search.isEmpty() && nowNanos - nextSearchNanos >= 0) {
      search = Optional.of(new DifferenceSearch(node, pg));
    }
    return search.map(active -> active.nextProbe(snapshot, retained, probeId));
  }

  /// Processes a response. Responses to superseded probes are ignored.
  Optional<ChunkDifference> onResponse(
      DigestSnapshot snapshot, DigestResult response, long nowNanos)
      throws InvalidDigestReplyException {
    if (outstanding.filter(it -> it.probeId() == response.probeId()).isPresent()) {
      compare(snapshot, outstanding.get(), response, nowNanos);
      outstanding = Optional.empty();
      return Optional.empty();
    }
    if (search.isEmpty()) {
      return Optional.empty();
    }
    Optional<ChunkDifference> found;
    try {
      found =
          search
              .get()
              .onResponse(snapshot, response)
              .map(difference -> filterRepairable(snapshot, difference));
    } catch (InvalidDigestReplyException e) {
      endSearch(nowNanos);
      throw e;
    }
    if (search.get().isFinished()) {
      endSearch(nowNanos);
    }
    found.ifPresent(difference -> recordMissing(snapshot, difference.missing()));
    return found;
  }

  private void recordMissing(DigestSnapshot snapshot, List<ChunkId> missing) {
    missingAgain |= missing.stream().anyMatch(recentlyMissing::contains);
    recentlyMissing.removeIf(id -> snapshot.rows().get(Chunk.key(id)).isEmpty());
    recentlyMissing.addAll(
        missing.subList(
            0, Math.min(missing.size(), MAX_RECENTLY_MISSING - recentlyMissing.size())));
  }

  private void compare(
      DigestSnapshot snapshot, OutstandingProbe probe, DigestResult response, long nowNanos) {
    if (response.digest().equals(probe.expected().digest())) {
      onMatch(probe, nowNanos);
    } else if (probe.expected().isStillValid(snapshot, pg)) {
      onMismatch();
    }
  }

  private void onMatch(OutstandingProbe probe, long nowNanos) {
    compared = true;
    sinceComparedNanos = 0;
    mismatches = 0;
    if (!probe.repairing()) {
      recentlyMissing.clear();
      missingAgain = false;
      searches = 0;
      search = Optional.empty();
    } else if (search.isPresent()) {
      endSearch(nowNanos);
    }
  }

  private void onMismatch() {
    compared = true;
    sinceComparedNanos = 0;
    mismatches++;
  }

  /// Counts an invalid response as a mismatch.
  void onInvalidResponse() {
    onMismatch();
    outstanding = Optional.empty();
  }

  private void endSearch(long nowNanos) {
    Duration backoff = BACKOFF.after(searches);
    searches++;
    search = Optional.empty();
    nextSearchNanos = nowNanos + backoff.toNanos();
  }

  /// Filters a difference down to the repairable chunks, and records the chunks that must not be
  /// deleted.
  private ChunkDifference filterRepairable(DigestSnapshot snapshot, ChunkDifference found) {
    List<ChunkId> unexpected = new ArrayList<>();
    for (ChunkId id : found.unexpected()) {
      Optional<Chunk> chunk = snapshot.rows().get(Chunk.key(id));
      boolean elsewhere =
          chunk
              .filter(row -> !row.isIn(pg) && row.hasReplicas())
              .filter(row -> !Relocations.mayHaveLeftovers(snapshot.rows(), row))
              .isPresent();
      boolean onlyForBackups =
          chunk
              .map(row ->
                  !row.isIn(pg) && (row.isInline() || ErasureCodedChunks.hasBackupReplicas(row)))
              .orElse(true);
      boolean older =
          onlyForBackups
              && isFromOldIncarnation(snapshot, id)
              && !snapshot.canDeleteOldIncarnations();
      if (elsewhere || older) {
        retain(id);
      } else if (!snapshot.tracker().isAllocated(id)) {
        unexpected.add(id);
      }
    }
    return new ChunkDifference(pg, found.missing(), unexpected);
  }

  private static boolean isFromOldIncarnation(DigestSnapshot snapshot, ChunkId id) {
    return id.incarnation() != snapshot.bound().incarnation();
  }

  private void retain(ChunkId id) {
    if (retained.size() < Inconsistency.MAX_QUARANTINED) {
      retained.add(id);
    }
  }

  /// Invalidates outstanding probes, because a repair has changed the expected chunks.
  void onRepairCommitted() {
    outstanding = Optional.empty();
    search.ifPresent(DifferenceSearch::cancelProbe);
  }

  /// Returns the result to persist, or empty before the first comparison.
  Optional<Verdict> verdict() {
    return compared
        ? Optional.of(new Verdict(isInconsistent(), retained.size(), searches))
        : Optional.empty();
  }

  /// The result of comparing the replica.
  record Verdict(boolean differs, int retained, int searches) {
    boolean isClean() {
      return !differs && retained == 0;
    }

    Inconsistency row(int pg, int node, long sinceMillis) {
      return new Inconsistency(pg, node, sinceMillis, differs, retained, searches);
    }
  }
}
