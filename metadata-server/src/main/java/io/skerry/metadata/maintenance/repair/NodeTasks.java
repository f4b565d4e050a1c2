package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.group.ScanRoundLimit;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.InlineBlocks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Selects the delete and fetch tasks that a metadata group sends to a storage node. Each heartbeat
/// advances a round-robin cursor, so that blocked tasks do not starve the others.
public final class NodeTasks {
  /// Task limits per heartbeat response.
  private static final int MAX_DELETES = 256;

  private static final int MAX_FETCHES = 32;

  /// Higher fetch limit, which applies while the total size is below `SMALL_FETCHES_BYTES`.
  private static final int MAX_SMALL_FETCHES = 128;

  private static final long SMALL_FETCHES_BYTES = 32 << 20;

  /// Limit on the inline data in one response.
  private static final long MAX_INLINE_BYTES = 1 << 20;

  /// One in this many responses ignores priority, because fetches for at-risk groups may fail
  /// repeatedly.
  private static final int FAIRNESS_PERIOD = 4;

  private static final ChunkId MAX_CHUNK_ID = new ChunkId(-1, -1);

  /// Maximum time for which a reader can delay the deletion of an unreferenced chunk.
  private static final long MAX_READ_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final int NO_NODE = 0;

  /// After this time, another node of an asynchronous site fetches a chunk from the other sites, or
  /// another member fetches it from an external store, so that a node whose fetches fail does not
  /// block its neighbors.
  static final Duration REMOTE_FETCH_TURN = Duration.ofMinutes(5);

  /// Maximum number of rows scanned per response.
  private static final int MAX_ROWS = 4_096;

  private final Map<Integer, RowKey<PendingDeletion>> garbageCursors = new ConcurrentHashMap<>();
  private final Map<Integer, ScanRoundLimit> garbageRounds = new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<MissingReplica>> missingReplicaCursors =
      new ConcurrentHashMap<>();
  private final Map<Integer, RowKey<MissingReplica>> atRiskCursors = new ConcurrentHashMap<>();
  private final Map<Integer, Integer> responseCounts = new ConcurrentHashMap<>();

  private final LongSupplier nanos;
  private final long startNanos;
  private final ReadBackTracker readBacks;

  public NodeTasks() {
    this(System::nanoTime);
  }

  /// @param nanos a monotonic clock
  public NodeTasks(LongSupplier nanos) {
    this.readBacks = new ReadBackTracker(nanos);
    this.nanos = nanos;
    this.startNanos = nanos.getAsLong();
  }

  /// A task to fetch one replica.
  ///
  /// @param replace whether the node's replica was reported as lost or corrupt
  /// @param source the nodes from which to read it
  /// @param rebuild for a shard, how to reconstruct it if no source has it
  /// @param origin the copies in external stores, for use if no node provides the data
  public record Fetch(
      Chunk chunk,
      PlacementGroup placementGroup,
      boolean replace,
      Source source,
      Optional<Rebuild> rebuild,
      Optional<Origin> origin) {
    public List<Integer> sources() {
      return source.nodes();
    }
  }

  /// Where a chunk is stored.
  ///
  /// @param nodes members of the placement group that may store it, best first
  /// @param inline its data, if it is leaving the metadata group
  public record Source(PlacementGroup group, List<Integer> nodes, Optional<InlineBlocks> inline) {
    Source(PlacementGroup group, List<Integer> nodes) {
      this(group, nodes, Optional.empty());
    }
  }

  /// The intact copies of a chunk or, for a shard, of its parent chunk.
  public record Origin(Chunk chunk, int blockBytes, List<PackRange> packs) {}

  /// The available sibling shards, enough to reconstruct a missing shard.
  public record Rebuild(Chunk.ShardSet coded, List<Shard> shards) {}

  /// A shard and the nodes that store it.
  public record Shard(Chunk chunk, PlacementGroup placementGroup, List<Integer> holders) {}

  /// Returns the chunks that the node may delete now. Chunks that are still being read are deferred
  /// for up to one day.
  ///
  /// @param inUse whether a client may still be reading a chunk
  public List<Garbage> deletes(
      StateReader state, int node, long nowMillis, Predicate<ChunkId> inUse) {
    return selectDeletes(
        state,
        node,
        nowMillis,
        row ->
            isDeletionDue(row, nowMillis, inUse)
                && isSafeToDelete(state, row, node)
                && liveChunk(state, row).stream()
                    .allMatch(it -> readBacks.permitsDeletion(state, it)));
  }

  /// Returns the replicas that the node must read back before [#deletes] releases others.
  ///
  /// @param intact the chunks that the node reports as read back successfully
  public List<Fetch> readBacks(StateReader state, int node, Set<ChunkId> intact) {
    return readBacks.exchange(state, node, intact).stream()
        .flatMap(id -> verification(state, node, id).stream())
        .toList();
  }

  /// Like [#deletes], but omits deletions that rely on replicas on other nodes.
  public List<Garbage> deletesOfDeadChunks(
      StateReader state, int node, long nowMillis, Predicate<ChunkId> inUse) {
    return selectDeletes(
        state,
        node,
        nowMillis,
        row -> isDeletionDue(row, nowMillis, inUse) && liveChunk(state, row).isEmpty());
  }

  private static boolean isDeletionDue(Garbage row, long nowMillis, Predicate<ChunkId> inUse) {
    long overdue = nowMillis - row.notBeforeMillis();
    return overdue >= 0 && (overdue > MAX_READ_MILLIS || !inUse.test(row.chunk()));
  }

  private List<Garbage> selectDeletes(
      StateReader state, int node, long nowMillis, Predicate<Garbage> deletable) {
    // A read-back could expire before the cursor returns to its row.
    Set<Garbage> due = new LinkedHashSet<>();
    readBacks.completed(state).stream()
        .filter(row -> row.nodes().contains(node) && deletable.test(row))
        .limit(MAX_DELETES - 1)
        .forEach(due::add);
    List<PendingDeletion> page =
        state.countTasks(node, MemberBacklog::deletions) == 0
            ? List.of()
            : nextPage(
                state,
                PendingDeletion.of(node),
                Optional.ofNullable(garbageCursors.get(node)),
                MAX_ROWS);
    for (PendingDeletion row : page) {
      garbageCursors.put(node, row.key());
      if (row.notBeforeMillis() <= nowMillis) {
        state.get(Garbage.key(row.chunk(), row.pg())).filter(deletable).ifPresent(due::add);
        if (due.size() == MAX_DELETES) {
          return List.copyOf(due);
        }
      }
    }
    ScanRoundLimit round = garbageRounds.computeIfAbsent(node, any -> new ScanRoundLimit());
    // A short page ends the round. An empty one may never occur, because rows keep being added.
    if (page.size() < MAX_ROWS) {
      garbageCursors.remove(node);
      round.endRound();
    } else if (round.step()) {
      garbageCursors.remove(node);
    }
    return List.copyOf(due);
  }

  private static Optional<Chunk> liveChunk(StateReader state, Garbage row) {
    return state.get(Chunk.key(row.chunk())).filter(chunk -> !chunk.isInline());
  }

  /// Returns whether the replica may be deleted now (P6). A dead chunk always qualifies. For a live
  /// chunk, redundancy is checked here, because any earlier check may be stale.
  private static boolean isSafeToDelete(StateReader state, Garbage row, int node) {
    Optional<Chunk> live = liveChunk(state, row);
    if (live.isEmpty()) {
      return true;
    }
    Optional<Chunk> placed = live.get().in(row.pg());
    if (placed.isPresent()) {
      return isSurplusReplica(state, placed.get(), node);
    }
    return switch (live.get().location()) {
      case INLINE -> true;
      case REPLICAS -> SweepStep.hasEnoughReplicas(state, live.get());
      case SHARDS -> ErasureCodedChunks.allShardsAvailable(state, live.get());
      case EXTERNAL -> StoredCopies.hasSoundCopy(state, live.get());
    };
  }

  private static boolean isSurplusReplica(StateReader state, Chunk chunk, int node) {
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(chunk.pg()));
    return group.isPresent()
        && group.get().member(node).filter(it -> it.state() != State.SURPLUS).isEmpty()
        && SweepStep.hasEnoughReplicas(state, group.get(), chunk.id());
  }

  /// Returns whether the node should request more tasks soon. Fetches do not count for a full node,
  /// which can only confirm or replace existing replicas.
  public static boolean hasMoreWork(Node node, List<Garbage> deletes, List<Fetch> fetches) {
    return deletes.size() == MAX_DELETES
        || (fetches.size() >= MAX_FETCHES && !node.space().isFull());
  }

  /// Returns fetch tasks for the node's missing replicas, at-risk placement groups first.
  public List<Fetch> fetches(StateReader state, int node) {
    if (state.countTasks(node, MemberBacklog::missing) == 0) {
      missingReplicaCursors.remove(node);
      atRiskCursors.remove(node);
      return List.of();
    }
    long turn = (nanos.getAsLong() - startNanos) / REMOTE_FETCH_TURN.toNanos();
    FetchBatch batch = new FetchBatch(state, turn);
    if (responseCounts.merge(node, 1, Integer::sum) % FAIRNESS_PERIOD != 0) {
      batch.add(atRisk(state, node), atRiskCursors);
    }
    for (int rows = 0; rows < MAX_ROWS && !batch.isFull(); rows += MAX_SMALL_FETCHES) {
      Optional<RowKey<MissingReplica>> cursor =
          Optional.ofNullable(missingReplicaCursors.get(node));
      List<MissingReplica> page =
          nextPage(state, MissingReplica.of(node), cursor, MAX_SMALL_FETCHES);
      batch.add(page, missingReplicaCursors);
      if (page.size() < MAX_SMALL_FETCHES && !batch.isFull()) {
        missingReplicaCursors.remove(node);
        break;
      }
    }
    return List.copyOf(batch.fetches.values());
  }

  /// Returns a task without sources, which makes a member compare its replica with the committed
  /// digest. Empty if the replica is not needed or is being fetched anyway.
  public static Optional<Fetch> verification(StateReader state, int node, ChunkId id) {
    return state
        .get(Chunk.key(id))
        .filter(chunk -> state.get(MissingReplica.key(node, chunk.pg(), id)).isEmpty())
        .flatMap(chunk ->
            state
                .get(PlacementGroup.key(chunk.pg()))
                .filter(group -> group.member(node).isPresent())
                .map(group ->
                    new Fetch(
                        chunk,
                        group,
                        false,
                        new Source(group, List.of()),
                        Optional.empty(),
                        Optional.empty())));
  }

  /// Returns the next missing replicas of an at-risk group. If there are none left, the next call
  /// starts over.
  private List<MissingReplica> atRisk(StateReader state, int node) {
    Optional<RowKey<MissingReplica>> cursor = Optional.ofNullable(atRiskCursors.remove(node));
    for (MemberBacklog backlog : state.scanAll(MemberBacklog.of(node))) {
      RowKey<MissingReplica> end = MissingReplica.key(node, backlog.pg(), MAX_CHUNK_ID);
      if (backlog.missing() > 0
          && cursor.filter(it -> it.compareTo(end) > 0).isEmpty()
          && state
              .get(PlacementGroup.key(backlog.pg()))
              .filter(it -> it.isAtRisk(member -> isUp(state, member)))
              .isPresent()) {
        RowRange<MissingReplica> all = MissingReplica.of(node, backlog.pg());
        RowRange<MissingReplica> rest =
            cursor.filter(it -> all.contains(it.bytes())).map(all::after).orElse(all);
        List<MissingReplica> next = state.scan(rest, MAX_SMALL_FETCHES);
        if (!next.isEmpty()) {
          return next;
        }
      }
    }
    return List.of();
  }

  /// The fetch tasks of one response.
  private static final class FetchBatch {
    private final StateReader state;
    private final Map<ChunkId, Fetch> fetches = new LinkedHashMap<>();
    private final long turn;
    private long bytes;
    private long inlineBytes;

    FetchBatch(StateReader state, long turn) {
      this.turn = turn;
      this.state = state;
    }

    boolean isFull() {
      return inlineBytes >= MAX_INLINE_BYTES
          || fetches.size() >= (bytes < SMALL_FETCHES_BYTES ? MAX_SMALL_FETCHES : MAX_FETCHES);
    }

    /// Adds fetches until the batch is full.
    ///
    /// @param cursors updated with the last row examined
    void add(List<MissingReplica> missingReplicas, Map<Integer, RowKey<MissingReplica>> cursors) {
      for (MissingReplica missingReplica : missingReplicas) {
        if (isFull()) {
          return;
        }
        cursors.put(missingReplica.node(), missingReplica.key());
        Optional<Fetch> fetch =
            fetch(state, missingReplica)
                .filter(it -> !awaitsNeighbor(state, it, missingReplica.node(), turn))
                .filter(it -> !awaitsRecall(state, it, missingReplica.node(), turn));
        if (fetch.isPresent() && fetches.put(missingReplica.chunk(), fetch.get()) == null) {
          bytes += fetch.get().chunk().length();
          inlineBytes +=
              fetch.get().source().inline().isPresent() ? fetch.get().chunk().length() : 0;
        }
      }
    }
  }

  /// Returns whether another node at the same asynchronous site fetches the chunk first, so that it
  /// crosses the link to that site only once.
  private static boolean awaitsNeighbor(StateReader state, Fetch fetch, int node, long turn) {
    Chunk chunk = fetch.chunk();
    Optional<String> site = site(state, node);
    boolean async =
        state
            .get(Namespace.key(chunk.namespace()))
            .flatMap(it -> site.filter(it.policy().asyncSites()::contains))
            .isPresent();
    if (!async || fetch.replace() || fetch.sources().isEmpty()) {
      return false;
    }
    int source = fetch.sources().getFirst();
    if (!isUp(state, source) || site(state, source).equals(site)) {
      return false;
    }
    List<Integer> candidates =
        activeWriters(state, fetch).filter(member -> site(state, member).equals(site)).toList();
    return isTurnOfAnother(candidates, node, chunk, turn);
  }

  /// Returns whether another member fetches the chunk from an external store first, so that it
  /// leaves the store only once.
  private static boolean awaitsRecall(StateReader state, Fetch fetch, int node, long turn) {
    return fetch.origin().isPresent()
        && fetch.sources().isEmpty()
        && !fetch.replace()
        && isTurnOfAnother(activeWriters(state, fetch).toList(), node, fetch.chunk(), turn);
  }

  private static Stream<Integer> activeWriters(StateReader state, Fetch fetch) {
    return fetch.placementGroup().writers().stream()
        .flatMap(member -> state.get(Node.key(member)).stream())
        .filter(member -> member.up() && !member.space().isFull())
        .map(Node::id);
  }

  private static boolean isTurnOfAnother(
      List<Integer> candidates, int node, Chunk chunk, long turn) {
    return candidates.contains(node)
        && candidates.get(Math.floorMod(chunk.id().low() + turn, candidates.size())) != node;
  }

  private static Optional<Fetch> fetch(StateReader state, MissingReplica missingReplica) {
    Optional<Chunk> row = state.get(Chunk.key(missingReplica.chunk()));
    Optional<Chunk> chunk = row.flatMap(it -> it.in(missingReplica.pg()));
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(missingReplica.pg()));
    if (chunk.isEmpty() || group.isEmpty()) {
      return Optional.empty();
    }
    Optional<Member> target =
        group.get().member(missingReplica.node()).filter(member -> member.state() != State.SURPLUS);
    if (target.isEmpty()) {
      return Optional.empty();
    }
    Source source = source(state, row.orElseThrow(), missingReplica, group.get());
    Optional<Rebuild> rebuild = rebuild(state, chunk.get());
    Optional<Origin> origin = origin(state, chunk.get());
    if (rebuild.isPresent() || origin.isPresent()) {
      source =
          new Source(
              source.group(), source.nodes().stream().filter(it -> isUp(state, it)).toList());
    }

    // If a receipt was lost, the node may hold the only replica even though it is recorded as
    // missing. So a leaving member, which normally gets no new replicas, still gets the task unless
    // a confirmed holder is up.
    return target.get().acceptsWrites()
            || ErasureCodedChunks.holders(state, chunk.get()).stream()
                .noneMatch(node -> isUp(state, node))
        ? Optional.of(
            new Fetch(chunk.get(), group.get(), missingReplica.replace(), source, rebuild, origin))
        : Optional.empty();
  }

  /// Selects the placement group from which to fetch: the replica's own if it can supply the chunk.
  private static Source source(
      StateReader state, Chunk chunk, MissingReplica target, PlacementGroup group) {
    Source own = members(state, target, group);
    if (chunk.pg() == group.id()) {
      return own.nodes().stream().anyMatch(node -> isUp(state, node))
          ? own
          : formerSource(state, chunk).orElse(own);
    }
    if (chunk.isInline()) {
      return new Source(group, List.of(), Optional.of(InlineBlocks.read(state, chunk)));
    }
    Optional<PlacementGroup> current = state.get(PlacementGroup.key(chunk.pg()));
    if (current.isEmpty()
        || ErasureCodedChunks.holders(state, chunk.in(group.id()).orElseThrow()).stream()
            .anyMatch(node -> isUp(state, node))) {
      return own;
    }
    // A member of both placement groups reads its own replica first.
    Stream<Integer> self =
        ErasureCodedChunks.holders(state, chunk).stream().filter(node -> node == target.node());
    MissingReplica there = new MissingReplica(target.node(), chunk.pg(), chunk.id());
    return new Source(
        current.get(),
        Stream.concat(self, members(state, there, current.get()).nodes().stream()).toList());
  }

  private static Source members(StateReader state, MissingReplica target, PlacementGroup group) {
    return new Source(
        group,
        Stream.concat(sources(state, target, group).stream(), reportedCorrupt(state, target, group))
            .toList());
  }

  /// Returns the running nodes that still hold a chunk in the placement group that it has left.
  private static Optional<Source> formerSource(StateReader state, Chunk chunk) {
    Stream<Source> retained =
        chunk.secondaries().stream()
            .flatMap(
                it -> upNodes(state, it.pg(), ErasureCodedChunks.holders(state, chunk.at(it))));
    Stream<Source> garbage =
        state.scanAll(Garbage.of(chunk.id())).stream()
            .filter(row -> row.pg() != chunk.pg())
            .sorted(Comparator.comparingLong(Garbage::notBeforeMillis).reversed())
            .flatMap(row -> upNodes(state, row.pg(), row.nodes()));
    return Stream.concat(retained, garbage).findFirst();
  }

  private static Stream<Source> upNodes(StateReader state, int pg, List<Integer> nodes) {
    List<Integer> up = nodes.stream().filter(node -> isUp(state, node)).toList();
    return state
        .get(PlacementGroup.key(pg))
        .filter(_ -> !up.isEmpty())
        .map(group -> new Source(group, up))
        .stream();
  }

  private static Optional<Origin> origin(StateReader state, Chunk chunk) {
    return StoredCopies.repairSource(state, chunk)
        .flatMap(whole ->
            state
                .get(Namespace.key(whole.namespace()))
                .map(it ->
                    new Origin(
                        whole, it.policy().blockBytes(), StoredCopies.readOrder(it, whole))));
  }

  private static Optional<Rebuild> rebuild(StateReader state, Chunk shard) {
    Optional<Chunk> parent = shard.partOf().flatMap(parentId -> state.get(Chunk.key(parentId)));
    if (parent.isEmpty()) {
      return Optional.empty();
    }
    Chunk.ShardSet coded = parent.get().shardSet().orElseThrow();
    List<Shard> others =
        ErasureCodedChunks.shards(state, parent.get()).stream()
            .filter(other -> !other.id().equals(shard.id()))
            .flatMap(other -> locateShard(state, other).stream())
            .toList();
    return others.size() < coded.scheme().data()
        ? Optional.empty()
        : Optional.of(new Rebuild(coded, others));
  }

  /// Returns the live nodes that may store the shard, best first, or empty if there are none.
  private static Optional<Shard> locateShard(StateReader state, Chunk shard) {
    PlacementGroup group = state.get(PlacementGroup.key(shard.pg())).orElseThrow();
    List<Integer> holders =
        sources(state, new MissingReplica(NO_NODE, shard.pg(), shard.id()), group).stream()
            .filter(node -> isUp(state, node))
            .toList();
    return holders.isEmpty() ? Optional.empty() : Optional.of(new Shard(shard, group, holders));
  }

  /// Returns the members that may store the chunk. Prefers live nodes, then nodes at the target's
  /// site (where a miss is cheap), then confirmed holders. Ties rotate by chunk ID.
  private static List<Integer> sources(
      StateReader state, MissingReplica missingReplica, PlacementGroup group) {
    // An unreplicated copy that fails its read-back is restored from the one that awaits deletion.
    List<Integer> deleting =
        group.replicas() > 1
            ? GarbageRows.deleters(state, missingReplica.chunk(), group.id())
            : List.of();
    return group.members().stream()
        .filter(
            member -> member.node() != missingReplica.node() && !deleting.contains(member.node()))
        .filter(member ->
            state
                .get(MissingReplica.key(member.node(), missingReplica.pg(), missingReplica.chunk()))
                .isEmpty())
        .sorted(
            Comparator.<Member, Boolean>comparing(member -> !isUp(state, member.node()))
                .thenComparing(member ->
                    !site(state, member.node()).equals(site(state, missingReplica.node())))
                .thenComparing(member -> member.state() == State.BACKFILLING)
                .thenComparing(Member::state)
                .thenComparingLong(member -> rotation(missingReplica, group, member)))
        .map(Member::node)
        .toList();
  }

  /// Returns the sources of last resort. A report of corruption may be false, and the fetching node
  /// verifies what it receives.
  private static Stream<Integer> reportedCorrupt(
      StateReader state, MissingReplica target, PlacementGroup group) {
    return group.nodes().stream()
        .filter(node -> node != target.node())
        .flatMap(node -> state.get(MissingReplica.key(node, group.id(), target.chunk())).stream())
        .filter(MissingReplica::replace)
        .map(MissingReplica::node);
  }

  private static long rotation(MissingReplica missingReplica, PlacementGroup group, Member member) {
    int members = group.members().size();
    return Math.floorMod(missingReplica.chunk().low() + group.members().indexOf(member), members);
  }

  private static Optional<String> site(StateReader state, int node) {
    return state.get(Node.key(node)).map(found -> found.location().site());
  }

  private static boolean isUp(StateReader state, int node) {
    return state.get(Node.key(node)).filter(Node::up).isPresent();
  }

  /// Returns the page after the cursor, wrapping around at the end.
  private static <R extends Row> List<R> nextPage(
      StateReader state, RowRange<R> range, Optional<RowKey<R>> cursor, int limit) {
    if (cursor.isPresent()) {
      List<R> page = state.scan(range.after(cursor.get()), limit);
      if (!page.isEmpty()) {
        return page;
      }
    }
    return state.scan(range, limit);
  }
}
