package io.skerry.metadata.model;

import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// A replica set: every chunk belongs to one, and its members hold the chunk. Groups of one stripe
/// hold fragments of the same chunks, each one of them; so no node is in two of them.
///
/// @param epoch version of the membership
/// @param replicas full members that it should have
/// @param members in the order in which they came, each node once
/// @param stripe the first group of its stripe; 0: it holds whole chunks
/// @param sites where its members shall stand; none is added anywhere else
/// @param bound what its stripe is for, if that is bound to sites: then this group has one of them
/// @param closed no namespace has the coding of its stripe, and no fragment is committed to it
public record PlacementGroup(
    int id,
    int epoch,
    int replicas,
    List<Member> members,
    int stripe,
    SiteReplicas sites,
    Optional<SiteErasureCoding> bound,
    boolean closed)
    implements Row {
  private static final int FIRST_EPOCH = 1;

  public PlacementGroup {
    members = List.copyOf(members);
  }

  /// One that holds whole chunks.
  public PlacementGroup(int id, int epoch, int replicas, List<Member> members) {
    this(id, epoch, replicas, members, 0, SiteReplicas.ANYWHERE, Optional.empty(), false);
  }

  /// A group whose members are all full, as every group begins.
  public PlacementGroup(int id, int epoch, List<Integer> nodes) {
    this(
        id,
        epoch,
        nodes.size(),
        nodes.stream().map(node -> new Member(node, State.FULL, FIRST_EPOCH)).toList());
  }

  /// How far a node is a member. Numbers are stored.
  public enum State {
    /// It has every chunk of the group, but for those that are its debts.
    FULL(0),
    /// It is being copied to, and takes new chunks.
    FILLING(1),
    /// It is well, but what it has moves to an emptier node: otherwise as one that leaves.
    MOVING(4),
    /// It is being replaced: still a source, but it takes no new chunks.
    LEAVING(2),
    /// It has been replaced: what it holds becomes garbage there, once enough others hold it.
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
      for (State state : values()) {
        if (state.number == number) {
          return state;
        }
      }
      throw new IllegalArgumentException("member state " + number);
    }
  }

  /// One member.
  ///
  /// @param since epoch in which it came into its state
  public record Member(int node, State state, int since) {
    /// Whether new chunks are written to it.
    public boolean writes() {
      return state == State.FULL || state == State.FILLING;
    }
  }

  public static RowKey<PlacementGroup> key(int id) {
    return new RowKey<>(Table.PLACEMENT_GROUP, new KeyBytes().int32(id).done());
  }

  public static RowRange<PlacementGroup> all() {
    return RowRange.all(Table.PLACEMENT_GROUP, new byte[0]);
  }

  @Override
  public RowKey<PlacementGroup> key() {
    return key(id);
  }

  /// Every member, whatever its state: nobody else has, or should have, a chunk of the group.
  public List<Integer> nodes() {
    return members.stream().map(Member::node).toList();
  }

  /// Members that have every chunk but for their debts.
  public List<Integer> full() {
    return in(State.FULL);
  }

  /// Members that have every chunk of before, but for their debts: full ones and those that move.
  public List<Integer> complete() {
    return Stream.concat(full().stream(), in(State.MOVING).stream()).toList();
  }

  /// Whether one more loss would hurt: of several copies at most one is on a node that is up.
  public boolean atRisk(IntPredicate up) {
    return replicas > 1 && complete().stream().filter(up::test).count() <= 1;
  }

  /// Members that new chunks are written to.
  public List<Integer> writers() {
    return members.stream().filter(Member::writes).map(Member::node).toList();
  }

  /// Members whose receipts count: those that write and those that are being replaced.
  public List<Integer> holders() {
    return members.stream()
        .filter(member -> member.state() != State.SURPLUS)
        .map(Member::node)
        .toList();
  }

  /// Whether a chunk on these nodes can be committed now, but not once those who leave are gone.
  public boolean reliesOnLeaving(List<Integer> stored, int minReplicas) {
    return writers().stream().filter(stored::contains).count() < minReplicas
        && holders().stream().filter(stored::contains).count() >= minReplicas;
  }

  /// Members that have a chunk which was written in this epoch, but for their debts.
  public List<Integer> having(int written) {
    return members.stream()
        .filter(
            member ->
                switch (member.state()) {
                  case FULL, MOVING, LEAVING -> true;
                  case FILLING -> written >= member.since();
                  case SURPLUS -> false;
                })
        .map(Member::node)
        .toList();
  }

  /// Nodes of the members in a state.
  public List<Integer> in(State state) {
    return members.stream().filter(member -> member.state() == state).map(Member::node).toList();
  }

  public Optional<Member> member(int node) {
    return members.stream().filter(member -> member.node() == node).findFirst();
  }

  /// Whether a member moves to an emptier node.
  public boolean moving() {
    return members.stream().anyMatch(member -> member.state() == State.MOVING);
  }

  /// The next membership.
  public PlacementGroup changed(List<Member> next) {
    return new PlacementGroup(id, epoch + 1, replicas, next, stripe, sites, bound, closed);
  }

  /// The same as a part of a stripe.
  public PlacementGroup in(int ofStripe) {
    return new PlacementGroup(id, epoch, replicas, members, ofStripe, sites, bound, closed);
  }

  /// The same, bound to sites.
  public PlacementGroup at(SiteReplicas where) {
    return new PlacementGroup(id, epoch, replicas, members, stripe, where, bound, closed);
  }

  /// The same as the part of a bound stripe that lies at a site.
  public PlacementGroup at(String site, SiteErasureCoding ofStripe) {
    return new PlacementGroup(
        id,
        epoch,
        replicas,
        members,
        stripe,
        new SiteReplicas(List.of(site)),
        Optional.of(ofStripe),
        closed);
  }

  /// The next epoch: the same members, which shall stand at other sites.
  public PlacementGroup movedTo(SiteReplicas where) {
    return new PlacementGroup(
        id, epoch + 1, where.ofReplicas().size(), members, stripe, where, bound, closed);
  }

  /// Returns the next epoch, with the same members and another target replica count.
  public PlacementGroup withReplicas(int count) {
    return new PlacementGroup(id, epoch + 1, count, members, stripe, sites, bound, closed);
  }

  /// The next epoch, in which it is closed or open.
  public PlacementGroup withClosed(boolean now) {
    return new PlacementGroup(id, epoch + 1, replicas, members, stripe, sites, bound, now);
  }

  /// The last epoch: of no stripe, without members and wanting none. The row stays because data
  /// groups adopt rows, and not their absence.
  public PlacementGroup asDissolved() {
    return new PlacementGroup(id, epoch + 1, List.of());
  }

  public boolean dissolved() {
    return replicas == 0;
  }

  /// The sites of the namespaces whose contents it holds.
  public SiteReplicas sitesOfContents() {
    return bound.map(SiteErasureCoding::sites).orElse(sites);
  }

  /// Whether the full members are just those that its sites want.
  ///
  /// @param site of a node
  public boolean inPlace(IntFunction<String> site) {
    return sites.anywhere()
        || sites.equals(new SiteReplicas(full().stream().map(site::apply).toList()));
  }

  /// Whether it is of the kind that holds whole chunks in so many copies at these sites.
  public boolean keeps(int wanted, SiteReplicas where) {
    return !striped() && replicas == wanted && sites.equals(where);
  }

  /// Whether it holds fragments.
  public boolean striped() {
    return stripe != 0;
  }

  /// Whether the other group is this one, or has other fragments of the same chunks.
  public boolean sharesChunks(PlacementGroup other) {
    return id == other.id || (striped() && stripe == other.stripe);
  }
}
