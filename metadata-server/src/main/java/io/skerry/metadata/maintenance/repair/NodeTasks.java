package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.group.ScanRoundLimit;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// What one group wants of a storage node now: chunks to delete, copies to fetch. Goes round
/// through the rows, some at each heartbeat, so that what cannot be done yet never hides the rest.
public final class NodeTasks {
  /// Instructions of one answer.
  private static final int MAX_DELETES = 256;

  private static final int FETCHES = 32;

  /// More fetches fit while they have fewer bytes together.
  private static final int MAX_SMALL_FETCHES = 128;

  private static final long SMALL_FETCHES_BYTES = 32 << 20;

  /// One of so many answers prefers no placement group: what is at risk may fail again and again.
  private static final int TURNS = 4;

  private static final ChunkId LAST = new ChunkId(-1, -1);

  /// No reader keeps a chunk longer that nothing refers to.
  private static final long MAX_READ_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final int NOBODY = 0;

  /// Rows looked at for one answer.
  private static final int MAX_ROWS = 4_096;

  private final Map<Integer, RowKey<Garbage>> garbageSeen = new ConcurrentHashMap<>();
  private final Map<Integer, ScanRoundLimit> garbageRounds = new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<MissingReplica>> missingReplicasSeen =
      new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<MissingReplica>> atRiskSeen = new ConcurrentHashMap<>();
  private final Map<Integer, Integer> turns = new ConcurrentHashMap<>();

  /// A copy to fetch from one of the sources.
  ///
  /// @param replace whether what the node may have of it may not be good, and must be read
  /// @param sources members of the placement group that may hold the chunk, the best first
  /// @param rebuild what it can be made of if no source has it, if it is a fragment
  public record Fetch(
      Chunk chunk,
      PlacementGroup placementGroup,
      boolean replace,
      List<Integer> sources,
      Optional<Rebuild> rebuild) {}

  /// The other fragments of a chunk that are to be had now; enough to make the one that is missing.
  public record Rebuild(Chunk.Coded coded, List<Fragment> shards) {}

  /// A fragment and who has it.
  public record Fragment(Chunk chunk, PlacementGroup placementGroup, List<Integer> holders) {}

  /// Chunks that the node may delete at this moment: those that nobody reads any more, and after a
  /// day the others, too.
  ///
  /// @param read whether somebody may still read a chunk
  public List<Garbage> deletes(
      StateReader state, int node, long nowMillis, Predicate<ChunkId> read) {
    return due(state, node, row -> free(row, nowMillis, read) && mayGo(state, row, node));
  }

  /// Those of them that do not rely on what other nodes hold.
  public List<Garbage> deletesOfDeadChunks(
      StateReader state, int node, long nowMillis, Predicate<ChunkId> read) {
    return due(state, node, row -> free(row, nowMillis, read) && living(state, row).isEmpty());
  }

  private static boolean free(Garbage row, long nowMillis, Predicate<ChunkId> read) {
    long overdue = nowMillis - row.notBeforeMillis();
    return overdue >= 0 && (overdue > MAX_READ_MILLIS || !read.test(row.chunk()));
  }

  private List<Garbage> due(StateReader state, int node, Predicate<Garbage> goes) {
    List<Garbage> due = new ArrayList<>();
    List<Garbage> page = round(state, Garbage.all(), Optional.ofNullable(garbageSeen.get(node)));
    for (Garbage row : page) {
      garbageSeen.put(node, row.key());
      if (row.nodes().contains(node) && goes.test(row)) {
        due.add(row);
        if (due.size() == MAX_DELETES) {
          return due;
        }
      }
    }
    ScanRoundLimit round = garbageRounds.computeIfAbsent(node, any -> new ScanRoundLimit());
    if (passed(page, garbageSeen, node)) {
      round.ended();
    } else if (round.step()) {
      garbageSeen.remove(node);
    }
    return due;
  }

  /// A short page ends the round. An empty one may never come: new rows appear at the end.
  private static boolean passed(List<?> page, Map<Integer, ?> seen, int node) {
    boolean last = page.size() < MAX_ROWS;
    if (last) {
      seen.remove(node);
    }
    return last;
  }

  private static Optional<Chunk> living(StateReader state, Garbage row) {
    return state.get(Chunk.key(row.chunk())).filter(chunk -> !chunk.inline());
  }

  /// Whether a copy may go now (P6). Nobody needs those of a dead chunk. That enough others have a
  /// living one was seen long ago, if at all.
  private static boolean mayGo(StateReader state, Garbage row, int node) {
    Optional<Chunk> living = living(state, row);
    if (living.isEmpty()) {
      return true;
    }
    if (living.get().placeless()) {
      return ErasureCodedChunks.whole(state, living.get());
    }
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(living.get().pg()));
    return group.isPresent()
        && group.get().member(node).filter(it -> it.state() != State.SURPLUS).isEmpty()
        && SweepStep.enoughOthers(state, group.get(), row.chunk());
  }

  /// Whether the node should soon ask for more. Not for copies if it is full: it can only confirm
  /// or replace what it has.
  public static boolean busy(Node node, List<Garbage> deletes, List<Fetch> fetches) {
    return deletes.size() == MAX_DELETES || (fetches.size() >= FETCHES && !node.space().full());
  }

  /// Copies that the node owes and that some other member holds, those of groups at risk first.
  public List<Fetch> fetches(StateReader state, int node) {
    Orders orders = new Orders(state);
    if (turns.merge(node, 1, Integer::sum) % TURNS != 0) {
      orders.add(atRisk(state, node), atRiskSeen);
    }
    List<MissingReplica> page =
        round(state, MissingReplica.of(node), Optional.ofNullable(missingReplicasSeen.get(node)));
    orders.add(page, missingReplicasSeen);
    if (!orders.full()) {
      passed(page, missingReplicasSeen, node);
    }
    return List.copyOf(orders.fetches.values());
  }

  /// The next debts in a group at risk; when there are no more, it begins anew the next time.
  private List<MissingReplica> atRisk(StateReader state, int node) {
    RowRange<MissingReplica> all = MissingReplica.of(node);
    List<MissingReplica> next =
        state.scan(Optional.ofNullable(atRiskSeen.remove(node)).map(all::after).orElse(all), 1);
    while (!next.isEmpty()) {
      MissingReplica missingReplica = next.getFirst();
      Optional<PlacementGroup> group = state.get(PlacementGroup.key(missingReplica.pg()));
      if (group.filter(it -> it.atRisk(member -> up(state, member))).isPresent()) {
        return state.scan(
            MissingReplica.from(node, missingReplica.pg(), missingReplica.chunk()),
            MAX_SMALL_FETCHES);
      }
      next = state.scan(all.after(MissingReplica.key(node, missingReplica.pg(), LAST)), 1);
    }
    return List.of();
  }

  /// The fetches of one answer.
  private static final class Orders {
    private final StateReader state;
    private final Map<ChunkId, Fetch> fetches = new LinkedHashMap<>();
    private long bytes;

    Orders(StateReader state) {
      this.state = state;
    }

    boolean full() {
      return fetches.size() >= (bytes < SMALL_FETCHES_BYTES ? MAX_SMALL_FETCHES : FETCHES);
    }

    /// As many as fit.
    ///
    /// @param seen takes the last one that was looked at
    void add(List<MissingReplica> missingReplicas, Map<Integer, RowKey<MissingReplica>> seen) {
      for (MissingReplica missingReplica : missingReplicas) {
        if (full()) {
          return;
        }
        seen.put(missingReplica.node(), missingReplica.key());
        Optional<Fetch> fetch = fetch(state, missingReplica);
        if (fetch.isPresent() && fetches.put(missingReplica.chunk(), fetch.get()) == null) {
          bytes += fetch.get().chunk().length();
        }
      }
    }
  }

  private static Optional<Fetch> fetch(StateReader state, MissingReplica missingReplica) {
    Optional<Chunk> chunk = state.get(Chunk.key(missingReplica.chunk()));
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(missingReplica.pg()));
    if (chunk.isEmpty() || group.isEmpty()) {
      return Optional.empty();
    }
    Optional<Member> owing =
        group.get().member(missingReplica.node()).filter(member -> member.state() != State.SURPLUS);
    if (owing.isEmpty()) {
      return Optional.empty();
    }
    List<Integer> sources = sources(state, missingReplica, group.get());
    Optional<Rebuild> rebuild = rebuild(state, chunk.get());
    if (rebuild.isPresent()) {
      sources = sources.stream().filter(source -> up(state, source)).toList();
    }
    // What a node has kept of a fragment will be the only copy: another is given up for it.
    boolean replace = missingReplica.replace() || group.get().striped();
    // Who owes may yet hold what nobody else has, since a receipt was lost: unless a node is up
    // that surely has it, it is asked in any case, though new copies are not for who leaves.
    return owing.get().writes()
            || ErasureCodedChunks.holders(state, chunk.get()).stream()
                .noneMatch(node -> up(state, node))
        ? Optional.of(new Fetch(chunk.get(), group.get(), replace, sources, rebuild))
        : Optional.empty();
  }

  private static Optional<Rebuild> rebuild(StateReader state, Chunk shard) {
    Optional<Chunk> whole = shard.partOf().flatMap(of -> state.get(Chunk.key(of)));
    if (whole.isEmpty()) {
      return Optional.empty();
    }
    Chunk.Coded coded = whole.get().coded().orElseThrow();
    List<Fragment> others =
        ErasureCodedChunks.shards(state, whole.get()).stream()
            .filter(other -> !other.id().equals(shard.id()))
            .flatMap(other -> readable(state, other).stream())
            .toList();
    return others.size() < coded.coding().data()
        ? Optional.empty()
        : Optional.of(new Rebuild(coded, others));
  }

  /// Who is up and may have a fragment, who surely has it first.
  private static Optional<Fragment> readable(StateReader state, Chunk shard) {
    PlacementGroup group = state.get(PlacementGroup.key(shard.pg())).orElseThrow();
    List<Integer> holders =
        sources(state, new MissingReplica(NOBODY, shard.pg(), shard.id()), group).stream()
            .filter(node -> up(state, node))
            .toList();
    return holders.isEmpty() ? Optional.empty() : Optional.of(new Fragment(shard, group, holders));
  }

  /// Members that may hold a chunk: those that are up before the others, and those at the site of
  /// who owes it first, where asking in vain costs little; of these, those that surely have it.
  /// Equal ones take turns from chunk to chunk.
  private static List<Integer> sources(
      StateReader state, MissingReplica missingReplica, PlacementGroup group) {
    List<Integer> deleting =
        state.get(Garbage.key(missingReplica.chunk())).map(Garbage::nodes).orElse(List.of());
    return group.members().stream()
        .filter(
            member -> member.node() != missingReplica.node() && !deleting.contains(member.node()))
        .filter(
            member ->
                state
                    .get(
                        MissingReplica.key(
                            member.node(), missingReplica.pg(), missingReplica.chunk()))
                    .isEmpty())
        .sorted(
            Comparator.<Member, Boolean>comparing(member -> !up(state, member.node()))
                .thenComparing(
                    member ->
                        !site(state, member.node()).equals(site(state, missingReplica.node())))
                .thenComparing(member -> member.state() == State.FILLING)
                .thenComparing(Member::state)
                .thenComparingLong(member -> turn(missingReplica, group, member)))
        .map(Member::node)
        .toList();
  }

  private static long turn(MissingReplica missingReplica, PlacementGroup group, Member member) {
    int members = group.members().size();
    return Math.floorMod(missingReplica.chunk().low() + group.members().indexOf(member), members);
  }

  private static Optional<String> site(StateReader state, int node) {
    return state.get(Node.key(node)).map(found -> found.place().site());
  }

  private static boolean up(StateReader state, int node) {
    return state.get(Node.key(node)).filter(Node::up).isPresent();
  }

  /// Rows behind the one seen last; from the beginning when there are none.
  private static <R extends Row> List<R> round(
      StateReader state, RowRange<R> range, Optional<RowKey<R>> seen) {
    if (seen.isPresent()) {
      List<R> rest = state.scan(range.after(seen.get()), MAX_ROWS);
      if (!rest.isEmpty()) {
        return rest;
      }
    }
    return state.scan(range, MAX_ROWS);
  }
}
