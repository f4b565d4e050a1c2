package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.state.StateReader;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the chunks of a namespace that have not reached a site, or that only it stores. It reads
/// only replicated rows, so the results do not depend on which server is the leader.
///
/// @param state the namespace's metadata group
public record SiteBacklog(StateReader state, Namespace namespace, String site) {
  /// Limit on the missing replicas that are examined in a placement group.
  private static final int MAX_EXAMINED = 2_000;

  /// The chunks of which the site has no replica.
  ///
  /// @param oldestMillis commit time of the oldest; `Long.MAX_VALUE` if there is none
  /// @param lowerBound whether some may not have been counted
  public record Size(long bytes, long oldestMillis, boolean lowerBound) {}

  /// Returns the chunk if the replica is missing only because writers skip its site.
  public static Optional<Chunk> deferredChunk(StateReader state, MissingReplica row) {
    Optional<Node> node = row.replace() ? Optional.empty() : state.get(Node.key(row.node()));
    return state
        .get(Chunk.key(row.chunk()))
        .filter(chunk ->
            state
                .get(Namespace.key(chunk.namespace()))
                .flatMap(it -> node.filter(it.policy()::isAsync))
                .isPresent());
  }

  /// Measures the backlog.
  ///
  /// @param maxChunks shared among the placement groups, each of which counts its oldest chunks
  public Size measure(int maxChunks) {
    List<PlacementGroup> groups = groups();
    long bytes = 0;
    long oldest = Long.MAX_VALUE;
    boolean lowerBound = Relocations.hasMisplacedChunks(state, namespace);
    for (PlacementGroup group : groups) {
      int limit = Math.ceilDiv(maxChunks, groups.size());
      List<Member> listed = members(group).filter(it -> isListed(group, it)).toList();
      // A chunk that the site lacks is missing on each member, so the shortest list suffices.
      List<MissingReplica> rows =
          (listed.isEmpty() ? members(group).filter(Member::acceptsWrites) : listed.stream())
              .map(member -> state.scan(MissingReplica.of(member.node(), group.id()), limit))
              .min(Comparator.comparingInt(List::size))
              .orElse(List.of());
      lowerBound |= listed.isEmpty() || rows.size() == limit;
      List<Member> local = members(group).toList();
      for (Chunk chunk : rows.stream().flatMap(row -> chunkOf(row).stream()).toList()) {
        if (local.stream().noneMatch(member -> stores(group, member, chunk))) {
          bytes += chunk.length();
          oldest = Math.min(oldest, chunk.committedAtMillis());
        }
      }
    }
    return new Size(bytes, oldest, lowerBound);
  }

  /// Returns whether running nodes at the site have confirmed every chunk that was committed before
  /// the snapshot with this generation.
  public boolean hasAllBefore(long generation) {
    List<PlacementGroup> groups = groups();
    return !groups.isEmpty()
        && !Relocations.hasMisplacedChunks(state, namespace)
        && state.counter(Counter.Kind.ERASURE_CODED_BYTES, namespace.id()) == 0
        && groups.stream()
            .allMatch(group -> members(group).anyMatch(it -> isComplete(group, it, generation)));
  }

  /// Returns whether the loss of the site might lose committed chunks, because the other sites do
  /// not have them yet. Errs toward true.
  public boolean hasExclusiveChunks() {
    Namespace.Policy policy = namespace.policy();
    boolean coded = state.counter(Counter.Kind.ERASURE_CODED_BYTES, namespace.id()) > 0;
    if (coded && policy.sites().isUnconstrained()) {
      return true;
    }
    boolean misplaced = Relocations.hasMisplacedChunks(state, namespace);
    if (coded && misplaced) {
      return true;
    }
    // A constrained stripe survives the loss of a site if its shards elsewhere are complete.
    return state.scanAll(PlacementGroup.all()).stream()
        .filter(group -> misplaced || group.dataSites().equals(policy.sites()))
        .filter(group ->
            group.isStriped()
                ? coded && !group.sites().allows(site)
                : misplaced || group.replicas() >= policy.replicas())
        .anyMatch(group -> state.total(group.id()).chunks() > 0 && hasExclusiveChunks(group));
  }

  private boolean hasExclusiveChunks(PlacementGroup group) {
    List<Member> others =
        group.members().stream()
            .filter(it ->
                state
                    .get(Node.key(it.node()))
                    .filter(node -> !node.isRemoved() && !isAtSite(node))
                    .isPresent())
            .filter(it -> !ErasureCodedChunks.mayLackChunks(state, group.id(), it.node()))
            .toList();
    // A member that is being replaced has the old chunks, and its successor lists the new ones.
    boolean handingOver =
        others.stream()
            .anyMatch(
                it -> (it.state() == State.MOVING || it.state() == State.LEAVING) && isUp(it));
    Optional<Member> best =
        others.stream()
            .filter(it -> isListed(group, it) || (handingOver && it.acceptsWrites()))
            .min(Comparator.comparingLong(it -> missing(group, it)));
    if (best.isEmpty() || missing(group, best.get()) > MAX_EXAMINED) {
      return true;
    }
    return missing(group, best.get()) > 0
        && state.scan(MissingReplica.of(best.get().node(), group.id()), MAX_EXAMINED).stream()
            .flatMap(row -> chunkOf(row).stream())
            .anyMatch(chunk -> others.stream().noneMatch(member -> stores(group, member, chunk)));
  }

  private long missing(PlacementGroup group, Member member) {
    return state
        .get(MemberBacklog.key(member.node(), group.id()))
        .map(MemberBacklog::missing)
        .orElse(0L);
  }

  private boolean isComplete(PlacementGroup group, Member member, long generation) {
    return isListed(group, member)
        && isUp(member)
        && !ErasureCodedChunks.mayLackChunks(state, group.id(), member.node())
        && RepairState.rows(
                state, MissingReplica.of(member.node(), group.id()), MissingReplica::key)
            .noneMatch(row -> row.generation() < generation && chunkOf(row).isPresent());
  }

  /// Returns whether every chunk that the member lacks has a [MissingReplica] row.
  private boolean isListed(PlacementGroup group, Member member) {
    return member.state() == State.FULL
        || (member.state() == State.BACKFILLING
            && new RepairState(List.of(state)).isSwept(group, member));
  }

  /// Members that are being replaced count, so that a drain does not appear as an old backlog.
  private boolean stores(PlacementGroup group, Member member, Chunk chunk) {
    boolean expected =
        switch (member.state()) {
          case FULL, BACKFILLING -> chunk.epoch() >= member.since() || isListed(group, member);
          case MOVING, LEAVING -> chunk.epoch() < member.since() && isUp(member);
          case SURPLUS -> false;
        };
    return expected
        && state.get(MissingReplica.key(member.node(), group.id(), chunk.id())).isEmpty();
  }

  private Optional<Chunk> chunkOf(MissingReplica row) {
    return state
        .get(Chunk.key(row.chunk()))
        .filter(it -> it.namespace() == namespace.id() && it.pg() == row.pg());
  }

  private List<PlacementGroup> groups() {
    Namespace.Policy policy = namespace.policy();
    return state.scanAll(PlacementGroup.all()).stream()
        .filter(group -> group.matchesPolicy(policy.replicas(), policy.sites()))
        .toList();
  }

  private Stream<Member> members(PlacementGroup group) {
    return group.members().stream()
        .filter(it -> state.get(Node.key(it.node())).filter(this::isAtSite).isPresent());
  }

  private boolean isAtSite(Node node) {
    return node.location().site().equals(site);
  }

  private boolean isUp(Member member) {
    return state.get(Node.key(member.node())).filter(Node::up).isPresent();
  }
}
