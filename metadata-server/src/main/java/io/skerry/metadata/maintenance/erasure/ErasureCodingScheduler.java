package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Finds the chunks of a metadata group that are due for erasure coding and leases them to workers.
/// Each request scans a few pages, with a delay between full scans. Thread-safe.
///
/// Leases exist only in the leader's memory. If two workers encode the same chunk, the second
/// commit is rejected without harm.
public final class ErasureCodingScheduler {
  /// A worker that has not finished within this time is assumed to have failed.
  public static final Duration LEASE = Duration.ofMinutes(2);

  private static final int PAGE = 1_024;
  private static final int MAX_PAGES = 8;

  /// Delays between full scans. The idle delay applies if no namespace uses erasure coding; a scan
  /// then only finds replicas that backups no longer retain.
  private static final long MAX_REST_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final long MIN_REST_MILLIS = TimeUnit.SECONDS.toMillis(1);
  private static final long REST_MILLIS_IDLE = TimeUnit.HOURS.toMillis(1);

  private static final long NO_ROOM_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final Map<ChunkId, Long> leases = new HashMap<>();

  /// Stripe kinds that lack capacity, mapped to the time at which to retry.
  private final Map<Stripes.Kind, Long> noRoom = new HashMap<>();

  private final List<ChunkId> droppable = new ArrayList<>();
  private RowRange<Chunk> rest = Chunk.all();
  private long roundEndedMillis;

  /// A chunk to encode and the rule that applies to it.
  public record Due(Chunk chunk, Namespace namespace, Namespace.CodingRule rule) {
    private Stripes.Kind stripes() {
      return Stripes.Kind.of(rule.coding(), namespace.policy().sites());
    }
  }

  /// Returns whether a chunk is due, without consuming it.
  public synchronized boolean waiting(StateReader state, long nowMillis) {
    RowRange<Chunk> before = rest;
    Optional<Due> due = find(state, nowMillis);
    rest = due.isPresent() ? before : rest;
    return due.isPresent();
  }

  /// Leases the next due chunk to the caller.
  public synchronized Optional<Due> take(StateReader state, long nowMillis) {
    Optional<Due> due = find(state, nowMillis);
    due.ifPresent(it -> leases.put(it.chunk().id(), nowMillis + LEASE.toMillis()));
    return due;
  }

  /// Releases a chunk for which too few nodes have free space. All chunks with the same scheme and
  /// sites are skipped for a while.
  public synchronized void giveBack(Due due, long nowMillis) {
    leases.remove(due.chunk().id());
    noRoom.put(due.stripes(), nowMillis + NO_ROOM_MILLIS);
  }

  /// Returns and clears the encoded chunks whose replicas are no longer retained for a backup.
  public synchronized List<ChunkId> droppable() {
    List<ChunkId> found = List.copyOf(droppable);
    droppable.clear();
    return found;
  }

  /// Returns whether a replicated chunk exists on only one member. A worker cannot cross-check a
  /// single source, so the chunk is not assigned until a second member has it.
  public static boolean awaitsWitness(StateReader state, Chunk chunk) {
    return state
        .get(PlacementGroup.key(chunk.pg()))
        .filter(group -> group.replicas() > 1 && group.having(chunk.epoch()).size() == 1)
        .isPresent();
  }

  private Optional<Due> find(StateReader state, long nowMillis) {
    leases.values().removeIf(until -> until <= nowMillis);
    noRoom.values().removeIf(until -> until <= nowMillis);
    Map<Integer, Namespace> coding = new HashMap<>();
    state.scan(Namespace.all(), Integer.MAX_VALUE).stream()
        .filter(row -> row.policy().coding().isPresent() && !row.erased())
        .forEach(row -> coding.put(row.id(), row));
    if (nowMillis - roundEndedMillis < restMillis(coding)) {
      return Optional.empty();
    }
    for (int i = 0; i < MAX_PAGES; i++) {
      List<Chunk> page = state.scan(rest, PAGE);
      for (Chunk chunk : page) {
        if (DropReplicas.due(state, chunk) && droppable.size() < DropReplicas.MAX_CHUNKS) {
          droppable.add(chunk.id());
        }
        Optional<Due> due = due(chunk, coding, nowMillis);
        if (due.isPresent() && !awaitsWitness(state, chunk)) {
          rest = rest.after(chunk.key());
          return due;
        }
      }
      if (page.size() < PAGE) {
        rest = Chunk.all();
        roundEndedMillis = nowMillis;
        return Optional.empty();
      }
      rest = rest.after(page.get(page.size() - 1).key());
    }
    return Optional.empty();
  }

  private Optional<Due> due(Chunk chunk, Map<Integer, Namespace> coding, long nowMillis) {
    Optional<Namespace> namespace = Optional.ofNullable(coding.get(chunk.namespace()));
    if (namespace.isEmpty()
        || !CommitErasureCoding.codable(chunk)
        || leases.containsKey(chunk.id())) {
      return Optional.empty();
    }
    Namespace.Policy policy = namespace.get().policy();
    Namespace.CodingRule rule = policy.coding().orElseThrow();
    long age = nowMillis - chunk.bornMillis();
    return age >= TimeUnit.SECONDS.toMillis(rule.afterSeconds())
            && rule.coding().suits(chunk.length(), policy.blockBytes())
        ? Optional.of(new Due(chunk, namespace.get(), rule))
            .filter(due -> !noRoom.containsKey(due.stripes()))
        : Optional.empty();
  }

  /// Uses a quarter of the shortest age threshold, so that chunks are encoded soon after they
  /// become due.
  private static long restMillis(Map<Integer, Namespace> coding) {
    return coding.values().stream()
        .mapToLong(row -> row.policy().coding().orElseThrow().afterSeconds())
        .map(seconds -> TimeUnit.SECONDS.toMillis(seconds) / 4)
        .map(millis -> Math.max(MIN_REST_MILLIS, Math.min(MAX_REST_MILLIS, millis)))
        .min()
        .orElse(REST_MILLIS_IDLE);
  }
}
