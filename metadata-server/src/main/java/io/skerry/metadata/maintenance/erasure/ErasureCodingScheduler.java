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

/// Which chunks of a group are to be cut into fragments, and which worker does it now, in the
/// leader's memory: of two workers with the same chunk one comes too late, and nothing is lost.
/// Goes round through all chunks, some at each question, and rests behind the last.
public final class ErasureCodingScheduler {
  /// A worker that has not finished by then is taken for lost.
  public static final Duration LEASE = Duration.ofMinutes(2);

  private static final int PAGE = 1_024;
  private static final int MAX_PAGES = 8;

  /// Between two rounds. Where no namespace wants fragments a round only finds copies that backups
  /// have let go of.
  private static final long MAX_REST_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final long MIN_REST_MILLIS = TimeUnit.SECONDS.toMillis(1);
  private static final long REST_MILLIS_IDLE = TimeUnit.HOURS.toMillis(1);

  private static final long NO_ROOM_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final Map<ChunkId, Long> leases = new HashMap<>();

  /// Until when.
  private final Map<Stripes.Kind, Long> noRoom = new HashMap<>();

  private final List<ChunkId> droppable = new ArrayList<>();
  private RowRange<Chunk> rest = Chunk.all();
  private long roundEndedMillis;

  /// A chunk and how it is to be cut.
  public record Due(Chunk chunk, Namespace namespace, Namespace.CodingRule rule) {
    private Stripes.Kind stripes() {
      return Stripes.Kind.of(rule.coding(), namespace.policy().sites());
    }
  }

  /// Whether there is something to do. What was found is found again.
  public synchronized boolean waiting(StateReader state, long nowMillis) {
    RowRange<Chunk> before = rest;
    Optional<Due> due = find(state, nowMillis);
    rest = due.isPresent() ? before : rest;
    return due.isPresent();
  }

  /// The next chunk, which is the caller's until its lease ends.
  public synchronized Optional<Due> take(StateReader state, long nowMillis) {
    Optional<Due> due = find(state, nowMillis);
    due.ifPresent(it -> leases.put(it.chunk().id(), nowMillis + LEASE.toMillis()));
    return due;
  }

  /// There are too few nodes with room for it, and so for all chunks that are to be cut that way at
  /// those sites: these are passed over for a while.
  public synchronized void giveBack(Due due, long nowMillis) {
    leases.remove(due.chunk().id());
    noRoom.put(due.stripes(), nowMillis + NO_ROOM_MILLIS);
  }

  /// Chunks of which copies were kept for backups that have ended, each told once.
  public synchronized List<ChunkId> droppable() {
    List<ChunkId> found = List.copyOf(droppable);
    droppable.clear();
    return found;
  }

  /// Whether only one member has a chunk that several should have. A worker believes the only
  /// member that it is sent to, so it gets the chunk when a second can say the same.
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

  /// A quarter of the shortest age, so that a chunk does not wait for much longer than it should.
  private static long restMillis(Map<Integer, Namespace> coding) {
    return coding.values().stream()
        .mapToLong(row -> row.policy().coding().orElseThrow().afterSeconds())
        .map(seconds -> TimeUnit.SECONDS.toMillis(seconds) / 4)
        .map(millis -> Math.max(MIN_REST_MILLIS, Math.min(MAX_REST_MILLIS, millis)))
        .min()
        .orElse(REST_MILLIS_IDLE);
  }
}
