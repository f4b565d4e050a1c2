package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.ErasureIndex.Stage;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Finds the chunks of a metadata group that are due for erasure coding and leases them to workers.
/// Each request reads a few pages of the [ErasureIndex], with a delay between rounds. Thread-safe.
///
/// Leases exist only in the leader's memory. If two workers encode the same chunk, the second
/// commit is rejected without harm.
public final class ErasureCodingScheduler {
  /// A worker that has not finished within this time is assumed to have failed.
  public static final Duration LEASE = Duration.ofMinutes(2);

  private static final int PAGE_SIZE = 128;
  private static final int MAX_PAGES = 64;

  /// Delays between rounds. The idle delay applies if no namespace uses erasure coding; a scan then
  /// only finds replicas that backups no longer retain.
  private static final long MAX_SCAN_DELAY_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final long MIN_SCAN_DELAY_MILLIS = TimeUnit.SECONDS.toMillis(1);
  private static final long IDLE_SCAN_DELAY_MILLIS = TimeUnit.HOURS.toMillis(1);

  private static final long NO_SPACE_BACKOFF_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final Map<ChunkId, Long> leases = new HashMap<>();

  /// Stripe kinds that lack capacity, mapped to the time at which to retry.
  private final Map<Stripes.Kind, Long> noSpaceUntil = new HashMap<>();

  private final List<ChunkId> droppable = new ArrayList<>();

  /// The ranges left in this round, which take turns.
  private final Deque<RowRange<ErasureIndex>> unscanned = new ArrayDeque<>();

  private long roundEndedMillis;

  /// A chunk to encode and the rule that applies to it.
  public record Candidate(Chunk chunk, Namespace namespace, Namespace.ErasureRule rule) {
    private boolean isOldEnough(long nowMillis) {
      return nowMillis - chunk.committedAtMillis()
          >= TimeUnit.SECONDS.toMillis(rule.afterSeconds());
    }

    private boolean canEncode() {
      return CommitErasureCoding.isEligible(chunk)
          && rule.scheme().canEncode(chunk.length(), namespace.policy().blockBytes());
    }

    private Stripes.Kind stripeKind() {
      return Stripes.Kind.of(rule.scheme(), namespace.policy().sites());
    }
  }

  /// Returns whether a chunk is due, without consuming it.
  public synchronized boolean hasWork(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// Leases the next due chunk to the caller.
  public synchronized Optional<Candidate> take(StateReader state, long nowMillis) {
    Optional<Candidate> candidate = find(state, nowMillis);
    if (candidate.isPresent()) {
      Chunk chunk = candidate.get().chunk();
      leases.put(chunk.id(), nowMillis + LEASE.toMillis());
      unscanned.add(unscanned.removeFirst().after(new ErasureIndex(Stage.UNENCODED, chunk).key()));
    }
    return candidate;
  }

  /// Releases a chunk for which too few nodes have free space. All chunks with the same scheme and
  /// sites are skipped for a while.
  public synchronized void deferForLackOfSpace(Candidate candidate, long nowMillis) {
    leases.remove(candidate.chunk().id());
    noSpaceUntil.put(candidate.stripeKind(), nowMillis + NO_SPACE_BACKOFF_MILLIS);
  }

  /// Returns and clears the encoded chunks whose replicas are no longer retained for a backup.
  public synchronized List<ChunkId> drainDroppable() {
    List<ChunkId> found = List.copyOf(droppable);
    droppable.clear();
    return found;
  }

  private Optional<Candidate> find(StateReader state, long nowMillis) {
    leases.values().removeIf(until -> until <= nowMillis);
    noSpaceUntil.values().removeIf(until -> until <= nowMillis);
    Map<Integer, Namespace> codedNamespaces = new HashMap<>();
    state.scan(Namespace.all(), Integer.MAX_VALUE).stream()
        .filter(row -> row.policy().erasureRule().isPresent() && !row.isErased())
        .forEach(row -> codedNamespaces.put(row.id(), row));
    if (nowMillis - roundEndedMillis < scanDelayMillis(codedNamespaces)) {
      return Optional.empty();
    }
    if (unscanned.isEmpty()) {
      unscanned.add(ErasureIndex.of(Stage.REPLICAS_RETAINED));
      codedNamespaces.keySet().forEach(id -> unscanned.add(ErasureIndex.of(Stage.UNENCODED, id)));
    }
    for (int i = 0; i < MAX_PAGES && !unscanned.isEmpty(); i++) {
      Optional<Candidate> candidate = scanPage(state, codedNamespaces, nowMillis);
      if (candidate.isPresent()) {
        return candidate;
      }
    }
    if (unscanned.isEmpty()) {
      roundEndedMillis = nowMillis;
    }
    return Optional.empty();
  }

  /// Advances the first range to the next due chunk, or drops it at the first that is too young.
  private Optional<Candidate> scanPage(
      StateReader state, Map<Integer, Namespace> codedNamespaces, long nowMillis) {
    RowRange<ErasureIndex> range = unscanned.removeFirst();
    List<ErasureIndex> page = state.scan(range, PAGE_SIZE);
    for (ErasureIndex entry : page) {
      Chunk chunk = state.get(Chunk.key(entry.chunk())).orElseThrow();
      if (entry.stage() == Stage.REPLICAS_RETAINED) {
        if (droppable.size() < DropReplicas.MAX_CHUNKS && DropReplicas.isDue(state, chunk)) {
          droppable.add(chunk.id());
        }
        continue;
      }
      Optional<Candidate> candidate =
          Optional.ofNullable(codedNamespaces.get(chunk.namespace()))
              .map(it -> new Candidate(chunk, it, it.policy().erasureRule().orElseThrow()))
              .filter(
                  it -> it.isOldEnough(nowMillis) && !noSpaceUntil.containsKey(it.stripeKind()));
      if (candidate.isEmpty()) {
        return candidate;
      }
      if (candidate.get().canEncode()
          && !leases.containsKey(chunk.id())
          && !StoredCopies.isOnlyInStores(state, chunk)) {
        unscanned.addFirst(range.startingAt(entry.key()));
        return candidate;
      }
    }
    if (page.size() == PAGE_SIZE) {
      unscanned.add(range.after(page.getLast().key()));
    }
    return Optional.empty();
  }

  /// Uses a quarter of the shortest age threshold, so that chunks are encoded soon after they
  /// become due.
  private static long scanDelayMillis(Map<Integer, Namespace> codedNamespaces) {
    return codedNamespaces.values().stream()
        .mapToLong(row -> row.policy().erasureRule().orElseThrow().afterSeconds())
        .map(seconds -> TimeUnit.SECONDS.toMillis(seconds) / 4)
        .map(millis -> Math.clamp(millis, MIN_SCAN_DELAY_MILLIS, MAX_SCAN_DELAY_MILLIS))
        .min()
        .orElse(IDLE_SCAN_DELAY_MILLIS);
  }
}
