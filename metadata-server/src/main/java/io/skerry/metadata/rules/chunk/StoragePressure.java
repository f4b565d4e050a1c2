package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.FormatLevel;
import java.util.List;
import java.util.function.ToLongFunction;

/// Decides when file versions and the trash must give up space on the storage nodes.
public final class StoragePressure {
  /// A node is short of space with less than this fraction of its capacity free.
  public static final int RESERVE_DIVISOR = 10;

  /// The values of the counter `SPACE_REQUEST`.
  public static final long REQUESTED = 1;

  public static final long EXHAUSTED = 2;

  private static final int SAMPLED_ROWS = 16;

  private StoragePressure() {}

  /// Records that a user's write found the nodes full, so that the user's own history gives way.
  public static void requestSpace(Overlay state, Caller caller) {
    if (caller.isLimited()
        && state.hasFormat(FormatLevel.RELEASE_0_2)
        && state.counter(Counter.Kind.SPACE_REQUEST, caller.uid()) == 0) {
      state.put(new Counter(Counter.Kind.SPACE_REQUEST, caller.uid(), REQUESTED));
    }
  }

  /// A cheap necessary condition for [#isShort].
  public static boolean isAnyNodeShort(StateReader state) {
    return state.scanAll(Node.all()).stream()
        .map(Node::space)
        .anyMatch(it ->
            it.freeBytes() < it.capacityBytes() / RESERVE_DIVISOR + BlockLayout.MAX_CHUNK_BYTES);
  }

  /// Returns whether new data would have to go to a node that is short of space. A node with more
  /// free space than history occupies is not: its disk may be filled by something else.
  ///
  /// @param historyBytes the size of the history in question; 0 tests whether the nodes are full
  public static boolean isShort(ClusterMap map, Namespace.Policy policy, long historyBytes) {
    return !hasCapacity(
            map,
            policy,
            it -> it.freeBytes() - Math.min(it.capacityBytes() / RESERVE_DIVISOR, historyBytes))
        && hasCapacity(map, policy, Node.Space::capacityBytes);
  }

  private static boolean hasCapacity(
      ClusterMap map, Namespace.Policy policy, ToLongFunction<Node.Space> free) {
    List<Node> nodes =
        map.nodes().stream()
            .map(it ->
                it.withState(
                    it.up(),
                    it.address(),
                    new Node.Space(
                        it.space().capacityBytes(), Math.max(0, free.applyAsLong(it.space())))))
            .toList();
    return Placement.hasCapacity(new ClusterMap(nodes, map.groups()), policy);
  }

  /// Returns whether a namespace has trash entries, or versions that may retain data.
  public static boolean hasEvictableHistory(StateReader state, int namespace) {
    return state.counter(Counter.Kind.TRASH, namespace)
            > state.counter(Counter.Kind.TRASH_TRIMMED, namespace)
        || (state.counter(Counter.Kind.FILE_VERSIONS, namespace) > 0
            && state.counter(Counter.Kind.HISTORY_BYTES, namespace) > 0
            && (state.counter(Counter.Kind.OBJECT_VERSION, namespace) == 0
                || !state.scan(RestorePointIndex.versions(namespace), 1).isEmpty()));
  }

  /// Returns whether running nodes are about to delete chunks. Judges by the first ones.
  public static boolean hasGarbage(StateReader state) {
    return state.scan(Garbage.all(), SAMPLED_ROWS).stream()
        .flatMap(it -> it.nodes().stream())
        .anyMatch(id -> state.get(Node.key(id)).filter(Node::up).isPresent());
  }

  private static boolean isPurging(Overlay state) {
    return state.scan(DetachedInode.all(), SAMPLED_ROWS).stream()
        .anyMatch(it -> !state.leases().isLeased(it.namespace(), it.inode()));
  }

  /// Returns whether the nodes are full, but deletions or the eviction of this group's history may
  /// yet free space for the caller.
  static boolean isReclaiming(Overlay state, Namespace.Policy policy, Caller caller) {
    boolean mayRequest =
        caller.isLimited()
            && state.hasFormat(FormatLevel.RELEASE_0_2)
            && state.counter(Counter.Kind.SPACE_REQUEST, caller.uid()) != EXHAUSTED;
    return isShort(state.clusterMap(), policy, 0)
        && (state.counter(Counter.Kind.RECLAIMING_SPACE, 0) != 0
            || isPurging(state)
            || hasGarbage(state)
            || (mayRequest
                && state.scanAll(Namespace.all()).stream()
                    .anyMatch(it ->
                        hasEvictableHistory(state, it.id())
                            && isShort(state.clusterMap(), it.policy(), 0))));
  }
}
