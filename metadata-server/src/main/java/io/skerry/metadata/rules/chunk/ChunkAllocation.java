package io.skerry.metadata.rules.chunk;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.history.ProtectedHistory;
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

/// Allocates chunk IDs and write handles to sessions.
public final class ChunkAllocation {
  /// Maximum number of chunks allocated per command.
  static final int MAX_COUNT = 1_024;

  private final Overlay state;
  private final Caller caller;

  public ChunkAllocation(Overlay state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// Allocates chunks in writable placement groups. If there is none and inlining is allowed,
  /// allocates chunks that can only be stored inline.
  public List<ChunkId> allocate(int namespace, AllocationRequest request) throws RejectedException {
    if (request.count() < 0 || request.count() > MAX_COUNT) {
      throw invalid(
          request.count() + " chunks requested; the count must be between 0 and " + MAX_COUNT);
    }
    if (request.count() == 0) {
      return List.of();
    }
    requireSession(state, caller, request.session());
    Namespace namespaceRow = state.require(Namespace.key(namespace), ErrorCode.STALE);
    ClusterIdentity cluster = state.clusterIdentity();
    Namespace.Policy policy = namespaceRow.policy();
    List<PlacementGroup> candidates =
        Placement.candidates(state.clusterMap(), policy, request.avoidNodes());
    int sites = Placement.requiredSites(state.clusterMap(), policy);
    List<ChunkId> chunks = new ArrayList<>(request.count());
    for (int i = 0; i < request.count(); i++) {
      Optional<PlacementGroup> group =
          i < request.inlineCount() && policy.inlineBytes() > 0
              ? Optional.empty()
              : Placement.pick(candidates, request.seed() + i);
      if (group.isEmpty() && !(request.allowInline() && policy.inlineBytes() > 0)) {
        if (StoragePressure.isReclaiming(state, policy, caller)) {
          if (request.allowInline()) {
            break; // opening the file succeeds, and the writer waits when it needs a chunk
          }
          throw new RejectedException(ErrorCode.RECLAIMING_SPACE);
        }
        throw placementFailure(policy, request);
      }
      long counter = state.next(Counter.Kind.CHUNK, 0);
      ChunkId chunk = ChunkId.of(cluster.incarnation(), namespaceRow.group(), counter);
      int pg = group.map(PlacementGroup::id).orElse(Chunk.NO_GROUP);
      int epoch = group.map(PlacementGroup::epoch).orElse(0);
      state.put(
          new Allocation(
              request.session(), chunk, namespace, pg, epoch, policy.minReplicas(), sites));
      chunks.add(chunk);
    }
    return chunks;
  }

  /// Allocates the shard IDs for one chunk, one in each placement group of a stripe.
  public List<ChunkId> allocateStripe(
      int namespace, ErasureScheme scheme, AllocationRequest request) throws RejectedException {
    requireSession(state, caller, request.session());
    Namespace namespaceRow = state.require(Namespace.key(namespace), ErrorCode.STALE);
    ClusterIdentity cluster = state.clusterIdentity();
    List<PlacementGroup> stripe =
        Stripes.choose(
            state.clusterMap(),
            Stripes.Kind.of(scheme, namespaceRow.policy().sites()),
            request.seed(),
            request.avoidNodes());
    if (stripe.isEmpty()) {
      throw new RejectedException(
          ErrorCode.NO_SPACE,
          scheme
              + " requires "
              + scheme.shards()
              + " storage nodes that are up and have free space");
    }
    List<ChunkId> chunks = new ArrayList<>(stripe.size());
    for (PlacementGroup group : stripe) {
      ChunkId chunk =
          ChunkId.of(
              cluster.incarnation(),
              namespaceRow.group(),
              state.next(Counter.Kind.CHUNK, /* scope= */ 0));
      state.put(new Allocation(request.session(), chunk, namespace, group.id(), group.epoch()));
      chunks.add(chunk);
    }
    return chunks;
  }

  /// Lets the session write the file until it closes it, even if the mode changes.
  public void addWriteHandle(long session, Inode file) throws RejectedException {
    requireSession(state, caller, session);
    Allocation handle = Allocation.handle(session, file.namespace(), file.id());
    Optional<Allocation> before = state.get(handle.key());
    if (before.isEmpty()) {
      state.put(handle.withOpenCount(1));
    } else if (before.get().openCount() > 0) {
      state.put(handle.withOpenCount(before.get().openCount() + 1));
    }
  }

  /// Fails with SESSION_LOST unless the session exists and belongs to the caller.
  public static void requireSession(StateReader state, Caller caller, long session)
      throws RejectedException {
    boolean owned = state.get(Session.key(session)).filter(caller::owns).isPresent();
    if (!owned) {
      throw new RejectedException(ErrorCode.SESSION_LOST);
    }
  }

  /// Builds the error for a failed placement. It is retryable if a cluster map change is pending.
  private RejectedException placementFailure(Namespace.Policy policy, AllocationRequest request) {
    long localVersion = state.mapVersion();
    if (localVersion < request.mapVersion()) {
      return new RejectedException(
          ErrorCode.RETRY,
          "the namespace's metadata group has not received the latest cluster map yet");
    }
    if (SiteRules.awaitsGroups(state, policy)) {
      return new RejectedException(
          ErrorCode.RETRY,
          "placement groups at "
              + policy.sites()
              + " have not been created yet; see skerry health");
    }
    if (awaitsNewMembers(policy)) {
      return new RejectedException(
          ErrorCode.RETRY,
          "placement groups are still being created or enlarged; see skerry health");
    }
    int sites = Placement.requiredSites(state.clusterMap(), policy);
    return new RejectedException(
        Placement.hasCapacity(state.clusterMap(), policy)
            ? ErrorCode.NOT_ENOUGH_REPLICAS
            : ErrorCode.NO_SPACE,
        "No placement group has "
            + policy.minReplicas()
            + " storage nodes that are up and have free space"
            + (sites > 1 ? " at " + sites + " sites (min-sites)" : "")
            + (policy.asyncSites().isEmpty()
                ? ""
                : " outside the asynchronous sites (set async-sites=none to write there)")
            + (StoragePressure.isShort(state.clusterMap(), policy, 0)
                ? "; " + ProtectedHistory.ADVICE + ", and for snapshots skerry health"
                : "; see skerry health"));
  }

  /// Whether enough nodes are up, but no group has been created or enlarged for this replica count.
  private boolean awaitsNewMembers(Namespace.Policy policy) {
    List<PlacementGroup> groups =
        state.clusterMap().groups().stream()
            .filter(group -> group.matchesPolicy(policy.replicas(), policy.sites()))
            .toList();
    long up = state.clusterMap().nodes().stream().filter(it -> it.acceptsData() && it.up()).count();
    return up >= policy.replicas()
        && groups.stream()
            .allMatch(group -> synchronousMembers(group, policy) < policy.minReplicas());
  }

  private long synchronousMembers(PlacementGroup group, Namespace.Policy policy) {
    return group.nodes().stream()
        .filter(node -> state.get(Node.key(node)).filter(policy::isAsync).isEmpty())
        .count();
  }
}
