package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.SiteReplicas;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A set of storage nodes that store the same chunks. The placement groups of a stripe each store
/// one shard of the same erasure-coded chunks, so they never share a node.
///
/// @param epoch version of the membership
/// @param replicas target number of full members
/// @param members distinct nodes, in the order in which they joined
/// @param stripe ID of the first placement group of its stripe; 0 if it stores whole chunks
/// @param sites site constraint; members are added only at these sites
/// @param stripeConstraint scheme and sites of a site-constrained stripe; this placement group is
///   at one of those sites
/// @param closed whether it receives no new chunks because no namespace has a matching policy
@RecordBuilder
public record PlacementGroup(
    int id,
    int epoch,
    int replicas,
    List<Member> members,
    int stripe,
    SiteReplicas sites,
    Optional<SiteErasureCoding> stripeConstraint,
    boolean closed)
    implements Row, PlacementGroupBuilder.With {
  private static final int FIRST_EPOCH = 1;

  public PlacementGroup {
    members = List.copyOf(members);
  }

  /// Creates a placement group for whole chunks.
  public PlacementGroup(int id, int epoch, int replicas, List<Member> members) {
    this(id, epoch, replicas, members, 0, SiteReplicas.ANYWHERE, Optional.empty(), false);
  }

  /// Creates a placement group whose members are all full, which is the initial state.
  public PlacementGroup(int id, int epoch, List<Integer> nodes) {
    this(
        id,
        epoch,
        nodes.size(),
        nodes.stream().map(node -> new Member(node, State.FULL, FIRST_EPOCH)).toList());
  }

  /// The state of a member. The numbers are persisted.
  public enum State {
    /// Stores every chunk except those recorded as {@link MissingReplica}.
    FULL(0),
    /// Is receiving existing chunks, and accepts new ones.
    BACKFILLING(1),
    /// Healthy, but being replaced for rebalancing. Otherwise like {@link #LEAVING}.
    MOVING(4),
    /// Being replaced: still serves reads but accepts no new chunks.
    LEAVING(2),
    /// Replaced. Its replicas become garbage once enough other members store the chunks.
    SURPLUS(3);

    private final int number;

    State(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if no state has this number
    public static State ofNumber(int number) {
      return EnumNumbers.find(values(), State::number, number, "member state");
    }
  }

  /// A node's membership.
  ///
  /// @param since the epoch in which the member entered its state
  public record Member(int node, State state, int since) {
    public boolean acceptsWrites() {
      return state == State.FULL || state == State.BACKFILLING;
    }
  }

  public static RowKey<PlacementGroup> key(int id) {
    return new KeyBytes().int32(id).key(Table.PLACEMENT_GROUP);
  }

  public static RowRange<PlacementGroup> all() {
    return RowRange.all(Table.PLACEMENT_GROUP);
  }

  @Override
  public RowKey<PlacementGroup> key() {
    return key(id);
  }

  /// Returns all members in any state. No other node should store this placement group's chunks.
  public List<Integer> nodes() {
    return members.stream().map(Member::node).toList();
  }

  public List<Integer> fullNodes() {
    return in(State.FULL);
  }

  /// Returns the full and moving members, which store all earlier chunks except for recorded
  /// missing replicas.
  public List<Integer> completeNodes() {
    return Stream.concat(fullNodes().stream(), in(State.MOVING).stream()).toList();
  }

  /// Returns whether at most one of several replicas is on a node that is up.
  public boolean isAtRisk(IntPredicate up) {
    return replicas > 1 && completeNodes().stream().filter(up::test).count() <= 1;
  }

  /// Returns the members that receive new chunks.
  public List<Integer> writers() {
    return members.stream().filter(Member::acceptsWrites).map(Member::node).toList();
  }

  /// Returns the members whose receipts count toward a commit: all except surplus ones.
  public List<Integer> holders() {
    return members.stream()
        .filter(member -> member.state() != State.SURPLUS)
        .map(Member::node)
        .toList();
  }

  /// Returns whether a chunk reaches the write quorum only by counting members that are being
  /// replaced.
  ///
  /// @param isQuorum whether the chunk's replicas on the given members suffice
  public boolean reliesOnLeaving(Predicate<List<Integer>> isQuorum) {
    return !isQuorum.test(writers()) && isQuorum.test(holders());
  }

  /// Returns the members expected to store a chunk written in the given epoch, ignoring recorded
  /// missing replicas.
  public List<Integer> holdersForEpoch(int writeEpoch) {
    return members.stream()
        .filter(member ->
            switch (member.state()) {
              case FULL, MOVING, LEAVING -> true;
              case BACKFILLING -> writeEpoch >= member.since();
              case SURPLUS -> false;
            })
        .map(Member::node)
        .toList();
  }

  public List<Integer> in(State state) {
    return members.stream().filter(member -> member.state() == state).map(Member::node).toList();
  }

  public Optional<Member> member(int node) {
    return members.stream().filter(member -> member.node() == node).findFirst();
  }

  /// Returns whether a member is being replaced for rebalancing.
  public boolean isRebalancing() {
    return members.stream().anyMatch(member -> member.state() == State.MOVING);
  }

  /// Returns the next epoch, with the given members.
  @Override
  public PlacementGroup withMembers(List<Member> next) {
    return with().epoch(epoch + 1).members(next).build();
  }

  /// Returns a copy that belongs to the given stripe.
  public PlacementGroup in(int ofStripe) {
    return withStripe(ofStripe);
  }

  /// Returns a copy with the given site constraint.
  public PlacementGroup constrainedTo(SiteReplicas constraint) {
    return withSites(constraint);
  }

  /// Returns a copy that is the part of a site-constrained stripe at `site`.
  public PlacementGroup constrainedTo(String site, SiteErasureCoding ofStripe) {
    return with()
        .sites(new SiteReplicas(List.of(site)))
        .stripeConstraint(Optional.of(ofStripe))
        .build();
  }

  /// Returns the next epoch, with the same members and another target replica count.
  @Override
  public PlacementGroup withReplicas(int count) {
    return with().epoch(epoch + 1).replicas(count).build();
  }

  /// Returns the next epoch, closed or reopened.
  @Override
  public PlacementGroup withClosed(boolean isClosed) {
    return with().epoch(epoch + 1).closed(isClosed).build();
  }

  /// Returns the final epoch, a tombstone without a stripe or members. The row remains because data
  /// groups import rows but not deletions.
  public PlacementGroup asTombstone() {
    return new PlacementGroup(id, epoch + 1, List.of());
  }

  public boolean isTombstone() {
    return replicas == 0;
  }

  /// Returns the site constraint of the namespaces whose data is stored here.
  public SiteReplicas dataSites() {
    return stripeConstraint.map(SiteErasureCoding::sites).orElse(sites);
  }

  /// Returns whether the sites of the full members match the site constraint exactly.
  ///
  /// @param site maps a node ID to its site
  public boolean satisfiesSiteConstraint(IntFunction<String> site) {
    return sites.isUnconstrained()
        || sites.equals(new SiteReplicas(fullNodes().stream().map(site::apply).toList()));
  }

  /// Returns whether this stores whole chunks with the given replica count and site constraint.
  public boolean matchesPolicy(int replicaCount, SiteReplicas constraint) {
    return !isStriped() && replicas == replicaCount && sites.equals(constraint);
  }

  /// Returns whether the replicas or shards of a namespace with this policy belong here.
  public boolean suits(int replicaCount, SiteReplicas constraint) {
    return isStriped() ? dataSites().equals(constraint) : matchesPolicy(replicaCount, constraint);
  }

  /// Returns whether this has exactly the target number of members, and all are full.
  public boolean isComplete() {
    return members.size() == replicas && fullNodes().size() == replicas;
  }

  /// Returns whether this stores erasure-coded shards.
  public boolean isStriped() {
    return stripe != 0;
  }

  /// Returns whether `other` is this placement group or belongs to the same stripe.
  public boolean sharesChunks(PlacementGroup other) {
    return id == other.id || (isStriped() && stripe == other.stripe);
  }
}
