package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.group.RoundLength;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Debt;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.rules.chunk.CodedChunks;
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
  private static final int DELETES_MAX = 256;

  private static final int FETCHES = 32;

  /// More fetches fit while they have fewer bytes together.
  private static final int SMALL_FETCHES_MAX = 128;

  private static final long SMALL_FETCHES_BYTES = 32 << 20;

  /// One of so many answers prefers no placement group: what is at risk may fail again and again.
  private static final int TURNS = 4;

  private static final ChunkId LAST = new ChunkId(-1, -1);

  /// No reader keeps a chunk longer that nothing refers to.
  private static final long READ_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  private static final int NOBODY = 0;

  /// Rows looked at for one answer.
  private static final int ROWS_MAX = 4_096;

  private final Map<Integer, RowKey<Garbage>> garbageSeen = new ConcurrentHashMap<>();
  private final Map<Integer, RoundLength> garbageRounds = new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<Debt>> debtsSeen = new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<Debt>> atRiskSeen = new ConcurrentHashMap<>();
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
  public record Rebuild(Chunk.Coded coded, List<Fragment> fragments) {}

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
    return overdue >= 0 && (overdue > READ_MILLIS_MAX || !read.test(row.chunk()));
  }

  private List<Garbage> due(StateReader state, int node, Predicate<Garbage> goes) {
    List<Garbage> due = new ArrayList<>();
    List<Garbage> page = round(state, Garbage.all(), Optional.ofNullable(garbageSeen.get(node)));
    for (Garbage row : page) {
      garbageSeen.put(node, row.key());
      if (row.nodes().contains(node) && goes.test(row)) {
        due.add(row);
        if (due.size() == DELETES_MAX) {
          return due;
        }
      }
    }
    RoundLength round = garbageRounds.computeIfAbsent(node, any -> new RoundLength());
    if (passed(page, garbageSeen, node)) {
      round.ended();
    } else if (round.step()) {
      garbageSeen.remove(node);
    }
    return due;
  }

  /// A short page ends the round. An empty one may never come: new rows appear at the end.
  private static boolean passed(List<?> page, Map<Integer, ?> seen, int node) {
    boolean last = page.size() < ROWS_MAX;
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
      return CodedChunks.whole(state, living.get());
    }
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(living.get().pg()));
    return group.isPresent()
        && group.get().member(node).filter(it -> it.state() != State.SURPLUS).isEmpty()
        && SweepStep.enoughOthers(state, group.get(), row.chunk());
  }

  /// Whether the node should soon ask for more. Not for copies if it is full: it can only confirm
  /// or replace what it has.
  public static boolean busy(Node node, List<Garbage> deletes, List<Fetch> fetches) {
    return deletes.size() == DELETES_MAX || (fetches.size() >= FETCHES && !node.space().full());
  }

  /// Copies that the node owes and that some other member holds, those of groups at risk first.
  public List<Fetch> fetches(StateReader state, int node) {
    Orders orders = new Orders(state);
    if (turns.merge(node, 1, Integer::sum) % TURNS != 0) {
      orders.add(atRisk(state, node), atRiskSeen);
    }
    List<Debt> page = round(state, Debt.of(node), Optional.ofNullable(debtsSeen.get(node)));
    orders.add(page, debtsSeen);
    if (!orders.full()) {
      passed(page, debtsSeen, node);
    }
    return List.copyOf(orders.fetches.values());
  }

  /// The next debts in a group at risk; when there are no more, it begins anew the next time.
  private List<Debt> atRisk(StateReader state, int node) {
    RowRange<Debt> all = Debt.of(node);
    List<Debt> next =
        state.scan(Optional.ofNullable(atRiskSeen.remove(node)).map(all::after).orElse(all), 1);
    while (!next.isEmpty()) {
      Debt debt = next.getFirst();
      Optional<PlacementGroup> group = state.get(PlacementGroup.key(debt.pg()));
      if (group.filter(it -> it.atRisk(member -> up(state, member))).isPresent()) {
        return state.scan(Debt.from(node, debt.pg(), debt.chunk()), SMALL_FETCHES_MAX);
      }
      next = state.scan(all.after(Debt.key(node, debt.pg(), LAST)), 1);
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
      return fetches.size() >= (bytes < SMALL_FETCHES_BYTES ? SMALL_FETCHES_MAX : FETCHES);
    }

    /// As many as fit.
    ///
    /// @param seen takes the last one that was looked at
    void add(List<Debt> debts, Map<Integer, RowKey<Debt>> seen) {
      for (Debt debt : debts) {
        if (full()) {
          return;
        }
        seen.put(debt.node(), debt.key());
        Optional<Fetch> fetch = fetch(state, debt);
        if (fetch.isPresent() && fetches.put(debt.chunk(), fetch.get()) == null) {
          bytes += fetch.get().chunk().length();
        }
      }
    }
  }

  private static Optional<Fetch> fetch(StateReader state, Debt debt) {
    Optional<Chunk> chunk = state.get(Chunk.key(debt.chunk()));
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(debt.pg()));
    if (chunk.isEmpty() || group.isEmpty()) {
      return Optional.empty();
    }
    Optional<Member> owing =
        group.get().member(debt.node()).filter(member -> member.state() != State.SURPLUS);
    if (owing.isEmpty()) {
      return Optional.empty();
    }
    List<Integer> sources = sources(state, debt, group.get());
    Optional<Rebuild> rebuild = rebuild(state, chunk.get());
    if (rebuild.isPresent()) {
      sources = sources.stream().filter(source -> up(state, source)).toList();
    }
    // What a node has kept of a fragment will be the only copy: another is given up for it.
    boolean replace = debt.replace() || group.get().striped();
    // Who owes may yet hold what nobody else has, since a receipt was lost: unless a node is up
    // that surely has it, it is asked in any case, though new copies are not for who leaves.
    return owing.get().writes()
            || CodedChunks.holders(state, chunk.get()).stream().noneMatch(node -> up(state, node))
        ? Optional.of(new Fetch(chunk.get(), group.get(), replace, sources, rebuild))
        : Optional.empty();
  }

  private static Optional<Rebuild> rebuild(StateReader state, Chunk fragment) {
    Optional<Chunk> whole = fragment.partOf().flatMap(of -> state.get(Chunk.key(of)));
    if (whole.isEmpty()) {
      return Optional.empty();
    }
    Chunk.Coded coded = whole.get().coded().orElseThrow();
    List<Fragment> others =
        CodedChunks.fragments(state, whole.get()).stream()
            .filter(other -> !other.id().equals(fragment.id()))
            .flatMap(other -> readable(state, other).stream())
            .toList();
    return others.size() < coded.coding().data()
        ? Optional.empty()
        : Optional.of(new Rebuild(coded, others));
  }

  /// Who is up and may have a fragment, who surely has it first.
  private static Optional<Fragment> readable(StateReader state, Chunk fragment) {
    PlacementGroup group = state.get(PlacementGroup.key(fragment.pg())).orElseThrow();
    List<Integer> holders =
        sources(state, new Debt(NOBODY, fragment.pg(), fragment.id()), group).stream()
            .filter(node -> up(state, node))
            .toList();
    return holders.isEmpty()
        ? Optional.empty()
        : Optional.of(new Fragment(fragment, group, holders));
  }

  /// Members that may hold a chunk: those that are up before the others, and those at the site of
  /// who owes it first, where asking in vain costs little; of these, those that surely have it.
  /// Equal ones take turns from chunk to chunk.
  private static List<Integer> sources(StateReader state, Debt debt, PlacementGroup group) {
    List<Integer> deleting =
        state.get(Garbage.key(debt.chunk())).map(Garbage::nodes).orElse(List.of());
    return group.members().stream()
        .filter(member -> member.node() != debt.node() && !deleting.contains(member.node()))
        .filter(member -> state.get(Debt.key(member.node(), debt.pg(), debt.chunk())).isEmpty())
        .sorted(
            Comparator.<Member, Boolean>comparing(member -> !up(state, member.node()))
                .thenComparing(
                    member -> !site(state, member.node()).equals(site(state, debt.node())))
                .thenComparing(member -> member.state() == State.FILLING)
                .thenComparing(Member::state)
                .thenComparingLong(member -> turn(debt, group, member)))
        .map(Member::node)
        .toList();
  }

  private static long turn(Debt debt, PlacementGroup group, Member member) {
    int members = group.members().size();
    return Math.floorMod(debt.chunk().low() + group.members().indexOf(member), members);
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
      List<R> rest = state.scan(range.after(seen.get()), ROWS_MAX);
      if (!rest.isEmpty()) {
        return rest;
      }
    }
    return state.scan(range, ROWS_MAX);
  }
}
