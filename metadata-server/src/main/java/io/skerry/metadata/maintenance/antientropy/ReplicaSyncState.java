package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Tracks whether one node's replica of a placement group matches the metadata.
///
/// One mismatch makes the replica suspect, a second in a row makes it inconsistent, and a match
/// clears both. Chunks being refetched are excluded from probes, so a node that loses the same
/// chunk twice stays inconsistent until a probe that includes the repaired chunks matches.
final class ReplicaSyncState {
  /// Number of consecutive mismatches that makes the replica inconsistent.
  private static final int DIFFERING = 2;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final int MAX_PAUSE_SECONDS = 600;

  /// A replica that has not been compared for this long is reported as unverified.
  private static final long OVERDUE_NANOS = 300 * NANOS_PER_SECOND;

  private static final int MAX_LACKED = 64;

  private final int node;
  private final int pg;
  private final NavigableSet<ChunkId> kept = new TreeSet<>();
  private Optional<Asked> asked = Optional.empty();
  private Optional<DifferenceSearch> search = Optional.empty();
  private boolean compared;
  private boolean crowded;
  private long waitedNanos;
  private int differing;

  /// A sample of the chunks found missing since the last match with no repairs pending.
  private final Set<ChunkId> lacked = new HashSet<>();

  private boolean relapsed;

  private int searches;
  private long searchFromNanos;

  /// @param repairing whether the probe excludes replicas under repair
  private record Asked(long number, ExpectedChunks expected, boolean mending) {}

  ReplicaSyncState(int node, int pg) {
    this.node = node;
    this.pg = pg;
  }

  int pg() {
    return pg;
  }

  boolean inconsistent() {
    return differing >= DIFFERING || relapsed;
  }

  /// Returns whether the last regular probe was skipped because too many chunks were unsettled.
  boolean crowded() {
    return crowded;
  }

  /// Accounts for time during which the node was up.
  void passTime(long nanos) {
    waitedNanos += nanos;
  }

  boolean overdue() {
    return waitedNanos >= OVERDUE_NANOS;
  }

  /// Returns a full-range probe, or empty if too many chunks are unsettled.
  Optional<DigestProbe> ask(DigestSnapshot now, long number) {
    Optional<DigestProbe> question = whole(now, number, DigestProbe.MAX_EXCEPT);
    crowded = question.isEmpty();
    return question;
  }

  /// Like [#nextProbe], with a higher limit on unsettled chunks.
  Optional<DigestProbe> askLarge(DigestSnapshot now, long number) {
    return whole(now, number, DigestProbe.MAX_LARGE_EXCEPT);
  }

  private Optional<DigestProbe> whole(DigestSnapshot now, long number, int maxExcept) {
    if (now.olderMayGo()) {
      kept.removeIf(id -> older(now, id));
    }
    Optional<ExpectedChunks> expected = ExpectedChunks.whole(now, node, pg, kept, maxExcept);
    asked = expected.map(it -> new Asked(number, it, mending(now, maxExcept)));
    return expected.map(
        it ->
            new DigestProbe(number, pg, DigestProbe.FIRST, now.bound(), true, false, it.except()));
  }

  private boolean mending(DigestSnapshot now, int maxMissingReplicas) {
    return !lacked.isEmpty()
        && now.rows().scan(MissingReplica.of(node, pg), maxMissingReplicas).stream()
            .anyMatch(MissingReplica::replace);
  }

  /// Returns the next probe of the difference search, if one is due.
  Optional<DigestProbe> narrow(DigestSnapshot now, long number, long nowNanos) {
    if (differing < DIFFERING) {
      return Optional.empty();
    }
    if (search.isEmpty() && nowNanos - searchFromNanos >= 0) {
      search = Optional.of(new DifferenceSearch(node, pg));
    }
    return search.map(open -> open.ask(now, kept, number));
  }

  /// Processes a response. Responses to superseded probes are ignored.
  Optional<ChunkDifference> take(DigestSnapshot now, DigestResult response, long nowNanos)
      throws InvalidDigestReplyException {
    if (asked.filter(it -> it.number() == response.number()).isPresent()) {
      compare(now, asked.get(), response, nowNanos);
      asked = Optional.empty();
      return Optional.empty();
    }
    if (search.isEmpty()) {
      return Optional.empty();
    }
    Optional<ChunkDifference> found;
    try {
      found = search.get().take(now, response).map(finding -> sorted(now, finding));
    } catch (InvalidDigestReplyException e) {
      endSearch(nowNanos);
      throw e;
    }
    if (search.get().ended()) {
      endSearch(nowNanos);
    }
    found.ifPresent(finding -> remember(now, finding.lacking()));
    return found;
  }

  private void remember(DigestSnapshot now, List<ChunkId> lacking) {
    relapsed |= lacking.stream().anyMatch(lacked::contains);
    lacked.removeIf(id -> now.rows().get(Chunk.key(id)).isEmpty());
    lacked.addAll(lacking.subList(0, Math.min(lacking.size(), MAX_LACKED - lacked.size())));
  }

  private void compare(DigestSnapshot now, Asked question, DigestResult response, long nowNanos) {
    if (response.digest().equals(question.expected().digest())) {
      agree(question, nowNanos);
    } else if (question.expected().stillHolds(now, pg)) {
      differ();
    }
  }

  private void agree(Asked question, long nowNanos) {
    compared = true;
    waitedNanos = 0;
    differing = 0;
    if (!question.mending()) {
      lacked.clear();
      relapsed = false;
      searches = 0;
      search = Optional.empty();
    } else if (search.isPresent()) {
      endSearch(nowNanos);
    }
  }

  private void differ() {
    compared = true;
    waitedNanos = 0;
    differing++;
  }

  /// Counts an invalid response as a mismatch.
  void nonsense() {
    differ();
    asked = Optional.empty();
  }

  private void endSearch(long nowNanos) {
    long pause = Math.min(MAX_PAUSE_SECONDS, 1L << Math.min(searches, 10));
    searches++;
    search = Optional.empty();
    searchFromNanos = nowNanos + pause * NANOS_PER_SECOND;
  }

  /// Filters a difference down to the repairable chunks, and records the chunks that must not be
  /// deleted.
  private ChunkDifference sorted(DigestSnapshot now, ChunkDifference found) {
    List<ChunkId> unknown = new ArrayList<>();
    for (ChunkId id : found.unknown()) {
      Optional<Chunk> chunk = now.rows().get(Chunk.key(id));
      boolean elsewhere = chunk.filter(row -> row.pg() != pg && !row.placeless()).isPresent();
      boolean onlyForBackups =
          chunk.map(row -> row.placeless() && ErasureCodedChunks.keptForBackup(row)).orElse(true);
      boolean older = onlyForBackups && older(now, id) && !now.olderMayGo();
      if (elsewhere || older) {
        keep(id);
      } else if (!now.book().open(id)) {
        unknown.add(id);
      }
    }
    return new ChunkDifference(pg, found.lacking(), unknown);
  }

  private static boolean older(DigestSnapshot now, ChunkId id) {
    return id.incarnation() != now.bound().incarnation();
  }

  private void keep(ChunkId id) {
    if (kept.size() < Inconsistency.MAX_KEPT) {
      kept.add(id);
    }
  }

  /// Invalidates outstanding probes, because a repair has changed the expected chunks.
  void decided() {
    asked = Optional.empty();
    search.ifPresent(DifferenceSearch::forget);
  }

  /// Returns the result to persist, or empty before the first comparison.
  Optional<Verdict> verdict() {
    return compared
        ? Optional.of(new Verdict(inconsistent(), kept.size(), searches))
        : Optional.empty();
  }

  /// The result of comparing the replica.
  record Verdict(boolean differs, int kept, int searches) {
    boolean well() {
      return !differs && kept == 0;
    }

    Inconsistency row(int pg, int node, long sinceMillis) {
      return new Inconsistency(pg, node, sinceMillis, differs, kept, searches);
    }
  }
}
