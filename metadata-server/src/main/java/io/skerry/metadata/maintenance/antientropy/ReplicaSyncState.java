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

/// One placement group on one node, and whether they agree. Once an answer differs it is only a
/// suspicion, with the next one a divergence; the first that agrees ends either. But what a node is
/// to fetch again is left out of questions, so one that lacks anew a copy that it has claimed stays
/// divergent until it agrees with them counted.
final class ReplicaSyncState {
  /// Answers in a row that must differ.
  private static final int DIFFERING = 2;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final int MAX_PAUSE_SECONDS = 600;

  /// A pair that has not been compared for so long is named.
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

  /// Some of what it has lacked since it agreed with nothing left to put right.
  private final Set<ChunkId> lacked = new HashSet<>();

  private boolean relapsed;

  private int searches;
  private long searchFromNanos;

  /// @param mending whether the question leaves out copies that are being put right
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

  /// Whether too much was unsettled for the last usual question.
  boolean crowded() {
    return crowded;
  }

  /// Time has passed in which the node was there.
  void passTime(long nanos) {
    waitedNanos += nanos;
  }

  boolean overdue() {
    return waitedNanos >= OVERDUE_NANOS;
  }

  /// The question about everything, unless too much of it is unsettled now.
  Optional<DigestProbe> ask(DigestSnapshot now, long number) {
    Optional<DigestProbe> question = whole(now, number, DigestProbe.MAX_EXCEPT);
    crowded = question.isEmpty();
    return question;
  }

  /// The same with room for more that is unsettled.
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

  /// The next question of the search for what differs, if it is time for one.
  Optional<DigestProbe> narrow(DigestSnapshot now, long number, long nowNanos) {
    if (differing < DIFFERING) {
      return Optional.empty();
    }
    if (search.isEmpty() && nowNanos - searchFromNanos >= 0) {
      search = Optional.of(new DifferenceSearch(node, pg));
    }
    return search.map(open -> open.ask(now, kept, number));
  }

  /// Takes an answer; it may be to no question that still stands.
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

  /// It says what cannot be; that is no agreement.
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

  /// Keeps of a finding what can be decided about, and remembers what nobody may delete.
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

  /// Something was decided about its chunks: what was asked before no longer counts.
  void decided() {
    asked = Optional.empty();
    search.ifPresent(DifferenceSearch::forget);
  }

  /// What is to be written down of it, once it was compared.
  Optional<Verdict> verdict() {
    return compared
        ? Optional.of(new Verdict(inconsistent(), kept.size(), searches))
        : Optional.empty();
  }

  /// How the pair is.
  record Verdict(boolean differs, int kept, int searches) {
    boolean well() {
      return !differs && kept == 0;
    }

    Inconsistency row(int pg, int node, long sinceMillis) {
      return new Inconsistency(pg, node, sinceMillis, differs, kept, searches);
    }
  }
}
