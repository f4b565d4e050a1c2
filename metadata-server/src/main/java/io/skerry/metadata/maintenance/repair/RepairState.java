package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Queries the local data group replicas about joining and leaving placement group members. A sweep
/// result stays valid as long as the member is unchanged, so a lagging replica can only delay a
/// decision.
public final class RepairState {
  private static final int PAGE_SIZE = 4_096;

  /// Number of new chunks, per data group, that a member may be missing and still become a full
  /// member.
  private static final int MAX_MISSED = 256;

  private final List<StateReader> groups;

  /// @param groups one reader per data group
  public RepairState(List<? extends StateReader> groups) {
    this.groups = List.copyOf(groups);
  }

  /// Runs a query against the applied state of the replicas.
  public static <R> R of(List<GroupReplica> replicas, Function<RepairState, R> query) {
    List<View> views = new ArrayList<>();
    try {
      replicas.forEach(replica -> views.add(replica.appliedView()));
      return query.apply(new RepairState(views));
    } finally {
      views.forEach(View::close);
    }
  }

  public List<StateReader> groups() {
    return groups;
  }

  /// Returns whether every data group has completed the sweep for this member.
  public boolean isSwept(PlacementGroup group, Member member) {
    return groups.stream()
        .allMatch(state ->
            state
                .get(Sweep.key(group.id(), member.node()))
                .filter(sweep -> sweep.appliesTo(member) && sweep.done())
                .isPresent());
  }

  /// Returns whether a backfilling member has caught up, or a surplus member has nothing left to
  /// delete.
  public boolean isFinished(PlacementGroup group, Member member) {
    if (!isSwept(group, member)) {
      return false;
    }
    return member.state() == State.BACKFILLING
        ? groups.stream().allMatch(state -> isCaughtUp(state, group, member))
        : groups.stream()
            .allMatch(state -> state.backlog(member.node(), group.id()).deletions() == 0);
  }

  /// Returns whether the member is missing at most a few chunks, all committed after it joined. A
  /// slow member that writers do not wait for always misses some, even as a full member (ADR 0017).
  private static boolean isCaughtUp(StateReader state, PlacementGroup group, Member member) {
    long missing = state.backlog(member.node(), group.id()).missing();
    // Without a full member, the leaving member may be the only source of those chunks for readers.
    boolean lagAllowed =
        !group.fullNodes().isEmpty()
            && state
                .get(Node.key(member.node()))
                .filter(it -> it.up() && !it.space().isFull())
                .isPresent();
    return missing == 0
        || (lagAllowed
            && missing <= MAX_MISSED
            && state.scan(MissingReplica.of(member.node(), group.id()), (int) missing).stream()
                .allMatch(missingReplica -> isMissedWrite(state, missingReplica, member)));
  }

  private static boolean isMissedWrite(
      StateReader state, MissingReplica missingReplica, Member member) {
    return !missingReplica.replace()
        && state
            .get(Chunk.key(missingReplica.chunk()))
            .flatMap(it -> it.in(missingReplica.pg()))
            .filter(it -> it.epoch() >= member.since())
            .isPresent();
  }

  /// Returns the stored bytes of one replica of each placement group that has chunks.
  public Map<Integer, Long> sizes() {
    return groups.stream()
        .flatMap(state -> state.scanAll(PlacementGroupTotal.all()).stream())
        .collect(Collectors.toMap(PlacementGroupTotal::pg, PlacementGroupTotal::bytes, Long::sum));
  }

  /// Returns whether every data group has imported this exact version of the placement group.
  public boolean isImported(PlacementGroup group) {
    return groups.stream().allMatch(state -> state.get(group.key()).equals(Optional.of(group)));
  }

  /// Returns the placement groups with garbage chunks, which clients may still be reading.
  public Set<Integer> withGarbage() {
    return groups.stream()
        .flatMap(state -> state.scanAll(MemberBacklog.all()).stream())
        .filter(backlog -> backlog.deletions() > 0)
        .map(MemberBacklog::pg)
        .collect(Collectors.toSet());
  }

  /// Returns whether a chunk allocated in an earlier epoch of the group may still be committed.
  public boolean hasOlderAllocations(PlacementGroup group) {
    return hasOlderAllocations(List.of(group));
  }

  /// Checks several placement groups in one scan.
  public boolean hasOlderAllocations(List<PlacementGroup> placementGroups) {
    Map<Integer, Integer> epochs =
        placementGroups.stream()
            .collect(Collectors.toMap(PlacementGroup::id, PlacementGroup::epoch));
    return groups.stream()
        .flatMap(state -> rows(state, Allocation.all(), Allocation::key))
        .anyMatch(row -> row.epoch() < epochs.getOrDefault(row.pg(), 0));
  }

  /// Counts the node's missing replicas in a placement group.
  public long countMissing(int node, int pg) {
    return groups.stream().mapToLong(state -> state.backlog(node, pg).missing()).sum();
  }

  /// Sums [#countMissing] over the backfilling members of the placement groups.
  public long countBackfillReplicas(Collection<PlacementGroup> placementGroups) {
    long replicas = 0;
    for (PlacementGroup group : placementGroups) {
      for (int node : group.in(State.BACKFILLING)) {
        replicas += countMissing(node, group.id());
      }
    }
    return replicas;
  }

  /// Returns whether the group has full members and some chunk is missing on all of them.
  boolean hasChunkMissingOnAllFull(PlacementGroup group) {
    List<Integer> full = group.fullNodes();
    return !full.isEmpty()
        && full.stream().allMatch(node -> countMissing(node, group.id()) > 0)
        && groups.stream()
            .anyMatch(state -> missingOnAll(state, group.id(), full).findAny().isPresent());
  }

  /// Returns whether a full member other than `node` may be missing chunks, according to
  /// anti-entropy.
  public boolean hasInconsistentPeer(int node, List<PlacementGroup> placementGroups) {
    return placementGroups.stream()
        .anyMatch(group ->
            group.fullNodes().stream().anyMatch(it -> it != node && differs(group.id(), it)));
  }

  private boolean differs(int pg, int node) {
    return groups.stream().anyMatch(state -> ErasureCodedChunks.mayLackChunks(state, pg, node));
  }

  /// Returns the missing replicas of the other members that should hold all chunks of these groups.
  public List<MissingReplica> missingOnPeers(
      int node, List<PlacementGroup> placementGroups, int limit) {
    List<MissingReplica> missing = new ArrayList<>();
    for (PlacementGroup group : placementGroups) {
      for (int member : group.completeNodes()) {
        for (StateReader state : groups) {
          int remaining = limit - missing.size();
          if (member != node && remaining > 0) {
            missing.addAll(state.scan(MissingReplica.of(member, group.id()), remaining));
          }
        }
      }
    }
    return missing;
  }

  /// Filters the list down to the replicas that are still missing.
  public List<MissingReplica> stillMissing(List<MissingReplica> missingReplicas) {
    return missingReplicas.stream()
        .filter(missingReplica ->
            groups.stream().anyMatch(state -> state.get(missingReplica.key()).isPresent()))
        .toList();
  }

  /// Returns whether the node is surplus in all its placement groups and every chunk is confirmed
  /// to exist elsewhere.
  public boolean isUnneeded(int node, List<PlacementGroup> groupsOfNode) {
    return groupsOfNode.stream()
            .allMatch(group ->
                group
                    .member(node)
                    .filter(member -> member.state() != State.SURPLUS || !isSwept(group, member))
                    .isEmpty())
        && groups.stream().noneMatch(state -> awaitsReadBack(state, node, groupsOfNode));
  }

  /// Returns whether the node can still supply a shard or sole replica whose new copy may fail its
  /// read-back; see [ReadBackTracker].
  private static boolean awaitsReadBack(
      StateReader state, int node, List<PlacementGroup> groupsOfNode) {
    return state.get(Node.key(node)).filter(Node::up).isPresent()
        && groupsOfNode.stream()
            .filter(group -> group.replicas() == 1)
            .flatMap(
                group -> rows(state, PendingDeletion.of(node, group.id()), PendingDeletion::key))
            .anyMatch(row ->
                state.get(Chunk.key(row.chunk())).filter(it -> it.pg() == row.pg()).isPresent());
  }

  /// Counts the chunks that would be lost with this node. If a group has another consistent full
  /// member, only that member's missing replicas are checked. Otherwise all of its chunks are.
  public long lastReplicasOn(int node, List<PlacementGroup> placementGroups) {
    return groups.stream().mapToLong(state -> lastReplicas(state, node, placementGroups)).sum();
  }

  private static long lastReplicas(
      StateReader state, int node, List<PlacementGroup> placementGroups) {
    long count = 0;
    for (PlacementGroup group : placementGroups) {
      List<Integer> others =
          group.fullNodes().stream()
              .filter(member ->
                  member != node && !ErasureCodedChunks.mayLackChunks(state, group.id(), member))
              .toList();
      if (!others.isEmpty()) {
        count += countUnrecoverable(state, node, missingOnAll(state, group.id(), others));
      } else if (group.isStriped()) {
        Stream<Chunk> shards =
            rows(state, PlacedChunk.of(group.id()), PlacedChunk::key)
                .map(it -> state.get(Chunk.key(it.id())).orElseThrow());
        count += countUnrecoverable(state, node, shards);
      } else {
        count += state.total(group.id()).chunks() - countInStores(state, group.id());
      }
    }
    return count;
  }

  private static long countInStores(StateReader state, int pg) {
    return state.scan(Pack.all(), 1).isEmpty()
        ? 0
        : rows(state, PlacedChunk.of(pg), PlacedChunk::key)
            .flatMap(it -> state.get(Chunk.key(it.id())).stream())
            .filter(chunk -> !chunk.intactCopies().isEmpty())
            .count();
  }

  private static Stream<Chunk> missingOnAll(StateReader state, int pg, List<Integer> nodes) {
    if (nodes.stream().anyMatch(node -> state.backlog(node, pg).missing() == 0)) {
      return Stream.empty();
    }
    return rows(state, MissingReplica.of(nodes.getFirst(), pg), MissingReplica::key)
        .map(MissingReplica::chunk)
        .filter(id ->
            nodes.stream()
                .allMatch(node -> state.get(MissingReplica.key(node, pg, id)).isPresent()))
        .flatMap(id -> state.get(Chunk.key(id)).stream())
        .filter(chunk -> chunk.pg() == pg);
  }

  private static long countUnrecoverable(StateReader state, int node, Stream<Chunk> soleReplicas) {
    return soleReplicas
        .filter(chunk -> !ErasureCodedChunks.isRecoverable(state, chunk, node))
        .filter(chunk -> StoredCopies.repairSource(state, chunk).isEmpty())
        .count();
  }

  /// Streams a range, loading one page at a time.
  public static <R extends Row> Stream<R> rows(
      StateReader state, RowRange<R> range, Function<R, RowKey<R>> key) {
    UnaryOperator<List<R>> next =
        page ->
            page.size() < PAGE_SIZE
                ? List.of()
                : state.scan(range.after(key.apply(page.getLast())), PAGE_SIZE);
    return Stream.iterate(state.scan(range, PAGE_SIZE), page -> !page.isEmpty(), next)
        .flatMap(List::stream);
  }
}
