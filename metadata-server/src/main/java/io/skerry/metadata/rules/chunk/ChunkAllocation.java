package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Gives chunk ids and write holds to sessions.
public final class ChunkAllocation {
  /// Chunks that one command gives out.
  static final int MAX_COUNT = 1_024;

  private final Overlay state;
  private final Caller caller;

  public ChunkAllocation(Overlay state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// New chunks of the namespace, each in a placement group that can take it now. If there is none,
  /// the chunks for what may be small have no place: the metadata group can keep their bytes.
  public List<ChunkId> allocate(int namespace, AllocationRequest demand) throws RejectedException {
    if (demand.count() < 0 || demand.count() > MAX_COUNT) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, demand.count() + " chunks are not 0 to " + MAX_COUNT);
    }
    if (demand.count() == 0) {
      return List.of();
    }
    requireSession(state, caller, demand.session());
    Namespace space =
        state
            .get(Namespace.key(namespace))
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    ClusterIdentity cluster = state.get(ClusterIdentity.only()).orElseThrow();
    List<PlacementGroup> candidates =
        Placement.candidates(state.clusterMap(), space.policy(), demand.avoidNodes());
    List<ChunkId> chunks = new ArrayList<>(demand.count());
    for (int i = 0; i < demand.count(); i++) {
      Optional<PlacementGroup> group = Placement.pick(candidates, demand.seed() + i);
      if (group.isEmpty() && !(demand.maybeSmall() && space.policy().inlineBytes() > 0)) {
        throw noneFor(space.policy(), demand);
      }
      long counter = state.next(Counter.Kind.CHUNK, 0);
      ChunkId chunk = ChunkId.of(cluster.incarnation(), space.group(), counter);
      int pg = group.map(PlacementGroup::id).orElse(Chunk.INLINE);
      int epoch = group.map(PlacementGroup::epoch).orElse(0);
      state.put(
          new Allocation(
              demand.session(), chunk, namespace, pg, epoch, space.policy().minReplicas()));
      chunks.add(chunk);
    }
    return chunks;
  }

  /// Ids for the fragments of a chunk, one of them in each placement group of a stripe.
  public List<ChunkId> allocateStripe(int namespace, ErasureScheme coding, AllocationRequest demand)
      throws RejectedException {
    requireSession(state, caller, demand.session());
    Namespace space =
        state
            .get(Namespace.key(namespace))
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    ClusterIdentity cluster = state.get(ClusterIdentity.only()).orElseThrow();
    List<PlacementGroup> stripe =
        Stripes.choose(
            state.clusterMap(),
            Stripes.Kind.of(coding, space.policy().sites()),
            demand.seed(),
            demand.avoidNodes());
    if (stripe.isEmpty()) {
      throw new RejectedException(
          ErrorCode.NO_SPACE,
          coding + " takes " + coding.shards() + " storage nodes that are up and have space");
    }
    List<ChunkId> chunks = new ArrayList<>(stripe.size());
    for (PlacementGroup group : stripe) {
      ChunkId chunk =
          ChunkId.of(
              cluster.incarnation(), space.group(), state.next(Counter.Kind.CHUNK, /* scope= */ 0));
      state.put(new Allocation(demand.session(), chunk, namespace, group.id(), group.epoch()));
      chunks.add(chunk);
    }
    return chunks;
  }

  /// The session may write the file until it has closed it, even if its mode changes.
  public void hold(long session, Inode file) throws RejectedException {
    requireSession(state, caller, session);
    Allocation handle = Allocation.handle(session, file.namespace(), file.id());
    Optional<Allocation> before = state.get(handle.key());
    if (before.isEmpty()) {
      state.put(handle.withOpens(1));
    } else if (before.get().opens() > 0) {
      state.put(handle.withOpens(before.get().opens() + 1));
    }
  }

  /// Refuses unless the session is open and the caller's own.
  public static void requireSession(StateReader state, Caller caller, long session)
      throws RejectedException {
    boolean own = state.get(Session.key(session)).filter(caller::owns).isPresent();
    if (!own) {
      throw new RejectedException(ErrorCode.SESSION_LOST);
    }
  }

  /// Nodes that have just come may not be in this group's map yet.
  private RejectedException noneFor(Namespace.Policy policy, AllocationRequest demand) {
    long known = state.get(MapVersion.only()).map(MapVersion::version).orElse(0L);
    if (known < demand.mapVersion()) {
      return new RejectedException(
          ErrorCode.RETRY, "the cluster's map is still on its way to the group of the namespace");
    }
    if (awaitsNewMembers(policy)) {
      return new RejectedException(
          ErrorCode.RETRY, "placement groups are still adding replicas; see skerry health");
    }
    if (SiteRules.awaitsGroups(state, policy)) {
      return new RejectedException(
          ErrorCode.RETRY,
          "placement groups at " + policy.sites() + " are not formed yet; see skerry health");
    }
    return new RejectedException(
        Placement.hasRoom(state.clusterMap(), policy)
            ? ErrorCode.NOT_ENOUGH_COPIES
            : ErrorCode.NO_SPACE,
        "No placement group has "
            + policy.minReplicas()
            + " storage nodes that are up and have space; skerry health says which are full or"
            + " down");
  }

  /// Whether the replica count was just raised and repair has not yet enlarged any group.
  private boolean awaitsNewMembers(Namespace.Policy policy) {
    List<PlacementGroup> groups =
        state.clusterMap().groups().stream()
            .filter(group -> group.keeps(policy.replicas(), policy.sites()))
            .toList();
    long up = state.clusterMap().nodes().stream().filter(it -> it.takesData() && it.up()).count();
    return up >= policy.replicas()
        && !groups.isEmpty()
        && groups.stream().allMatch(group -> group.members().size() < policy.minReplicas());
  }
}
