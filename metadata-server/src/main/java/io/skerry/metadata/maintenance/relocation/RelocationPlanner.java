package io.skerry.metadata.maintenance.relocation;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.relocation.ChunkRelocation;
import io.skerry.metadata.command.relocation.ChunkRelocation.Step;
import io.skerry.metadata.command.relocation.RelocateChunks;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.placement.RelocationTargets;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;

/// Plans the relocations of one data group. One scan of the chunks counts what is misplaced, and
/// another feeds a bounded window of moves. All state is in the leader's memory; a new leader
/// starts with a new planner. Not thread-safe.
public final class RelocationPlanner {
  private static final int PAGE_SIZE = 16_384;

  /// Maximum number of concurrent moves.
  private static final int MAX_MOVES = 4_096;

  /// Concurrent moves occupy at most the free space of all nodes divided by this value.
  private static final int FREE_SPACE_DIVISOR = 20;

  /// After this time, a move leaves the window so that it cannot block others. It continues.
  private static final long MAX_MOVE_MILLIS = Duration.ofMinutes(10).toMillis();

  private final Map<Integer, NamespaceRelocation> relocations = new TreeMap<>();
  private final Map<ChunkId, Move> moves = new LinkedHashMap<>();
  private final ChunkScan census;
  private final ChunkScan search;

  /// The chunks with a step that is due, by namespace.
  private final Map<Integer, List<ChunkId>> due = new TreeMap<>();

  private final Map<Integer, RelocationTargets> targets = new TreeMap<>();
  private long availableBytes;

  /// @param replicas the replicas or shards that the move creates
  private record Move(int namespace, int replicas, long bytes, long sinceMillis) {}

  public RelocationPlanner() {
    this(PAGE_SIZE);
  }

  /// @param pageSize number of chunks that each scan reads per step
  public RelocationPlanner(int pageSize) {
    this.census = new ChunkScan(pageSize);
    this.search = new ChunkScan(pageSize);
  }

  /// Returns the commands to submit, in order, before the next step.
  ///
  /// @param stores the cluster's external stores
  public List<Command> step(StateReader state, List<ExternalStore> stores, long nowMillis) {
    refresh(state);
    due.clear();
    targets.clear();
    moves.entrySet().removeIf(it -> !advance(state, it.getKey(), it.getValue(), nowMillis));
    if (relocations.values().stream().anyMatch(NamespaceRelocation::needsCensus)) {
      count(state);
    }
    if (moves.size() <= MAX_MOVES / 2
        && relocations.values().stream().anyMatch(NamespaceRelocation::mayHaveWork)) {
      availableBytes = availableBytes(state);
      var _ = search.step(state, chunk -> admit(state, chunk, nowMillis));
    }
    List<Command> commands = new ArrayList<>();
    due.forEach((namespace, chunks) ->
        chunks.stream()
            .gather(Gatherers.windowFixed(RelocateChunks.MAX_CHUNKS))
            .forEach(batch -> commands.add(new RelocateChunks(nowMillis, namespace, batch))));
    relocations.values().forEach(it -> commands.addAll(it.report(state, stores, nowMillis)));
    relocations.values().removeIf(NamespaceRelocation::isFinished);
    return commands;
  }

  private void refresh(StateReader state) {
    Set<Integer> current = new TreeSet<>();
    for (Relocation row : state.scanAll(Relocation.all())) {
      Optional<Namespace> namespace =
          state
              .get(Namespace.key(row.namespace()))
              .filter(it -> !Namespaces.isDeleted(state, it.id()));
      if (namespace.isPresent()) {
        if (!relocations.containsKey(row.namespace())) {
          census.restart();
        }
        current.add(row.namespace());
        relocations
            .computeIfAbsent(row.namespace(), _ -> new NamespaceRelocation(namespace.get(), row))
            .update(namespace.get(), row);
      }
    }
    relocations.keySet().retainAll(current);
  }

  /// Returns whether the move stays in the window.
  private boolean advance(StateReader state, ChunkId id, Move move, long nowMillis) {
    NamespaceRelocation owner = relocations.get(move.namespace());
    if (owner == null) {
      return false;
    }
    Optional<ChunkRelocation> chunk =
        state.get(Chunk.key(id)).map(it -> new ChunkRelocation(state, owner.namespace(), it));
    if (chunk.filter(it -> it.replicasToCopy() > 0).isEmpty()) {
      owner.recordCopied(move.replicas(), census.hasPassed(id));
      return false;
    }
    Step step = chunk.get().next();
    if (step == Step.SWITCH || step == Step.DROP) {
      schedule(move.namespace(), id);
    }
    return step != Step.START && nowMillis - move.sinceMillis() < MAX_MOVE_MILLIS;
  }

  private void count(StateReader state) {
    if (census.isAtStart()) {
      relocations.values().forEach(NamespaceRelocation::startCensus);
    }
    boolean complete =
        census.step(
            state,
            chunk -> {
              NamespaceRelocation owner = relocations.get(chunk.namespace());
              if (owner != null) {
                owner.count(new ChunkRelocation(state, owner.namespace(), chunk));
              }
              return true;
            });
    if (complete) {
      relocations.values().forEach(NamespaceRelocation::finishCensus);
    }
  }

  private long availableBytes(StateReader state) {
    long free =
        state.scanAll(Node.all()).stream()
            .filter(it -> it.acceptsData() && it.up())
            .mapToLong(it -> it.space().freeBytes())
            .sum();
    return free / FREE_SPACE_DIVISOR - moves.values().stream().mapToLong(Move::bytes).sum();
  }

  /// Adds a chunk to the window if it has a step to take. Returns false if the window is full.
  private boolean admit(StateReader state, Chunk chunk, long nowMillis) {
    if (moves.size() >= MAX_MOVES || (availableBytes < 0 && !moves.isEmpty())) {
      return false;
    }
    NamespaceRelocation owner = relocations.get(chunk.namespace());
    if (owner == null || moves.containsKey(chunk.id())) {
      return true;
    }
    ChunkRelocation relocation = new ChunkRelocation(state, owner.namespace(), chunk);
    Step step = relocation.next();
    if (step == Step.NONE || step == Step.RETAIN) {
      return true;
    }
    if (step == Step.START) {
      RelocationTargets candidates =
          targets.computeIfAbsent(
              chunk.namespace(),
              _ -> new RelocationTargets(ClusterMap.of(state), owner.namespace().policy()));
      boolean blocked =
          relocation
              .chooseTargets(candidates, RelocateChunks.seed(nowMillis, chunk.id()))
              .isEmpty();
      owner.setBlocked(blocked);
      if (blocked) {
        return true;
      }
    }
    if (step != Step.COPY) {
      schedule(chunk.namespace(), chunk.id());
    }
    int replicas = relocation.replicasToCopy();
    long bytes =
        (long) replicas
            * chunk.storedBytes()
            / chunk.shardSet().map(it -> it.scheme().data()).orElse(1);
    moves.put(chunk.id(), new Move(chunk.namespace(), replicas, bytes, nowMillis));
    availableBytes -= bytes;
    return true;
  }

  private void schedule(int namespace, ChunkId chunk) {
    due.computeIfAbsent(namespace, _ -> new ArrayList<>()).add(chunk);
  }
}
