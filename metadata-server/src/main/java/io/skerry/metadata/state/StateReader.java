package io.skerry.metadata.state;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// A consistent view of one metadata group's rows. Implemented on RocksDB, on sorted maps and by
/// {@link Overlay}.
public interface StateReader {
  <R extends Row> Optional<R> get(RowKey<R> key);

  /// Returns the rows for `keys`, in the same order.
  default <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    List<Optional<R>> rows = new ArrayList<>(keys.size());
    keys.forEach(key -> rows.add(get(key)));
    return rows;
  }

  /// Reads a directory for path traversal. The caller may use only the fields that {@link
  /// Inode#forTraversal()} preserves, so that changes to other fields do not invalidate its result.
  default Optional<Inode> getForTraversal(RowKey<Inode> directory) {
    return get(directory);
  }

  /// Returns whether the rows behind a listing are known to be unchanged, which counts as reading
  /// them. Returns false if that cannot be determined without reading them.
  default boolean isUnchanged(ListingDependencies listed) {
    return false;
  }

  /// Returns the state from which snapshots and file versions are read. It excludes the changes of
  /// a running command, whose history rows do not exist yet.
  default StateReader forHistory() {
    return this;
  }

  /// Returns up to `limit` rows from the start of the range, in key order.
  <R extends Row> List<R> scan(RowRange<R> range, int limit);

  /// Returns all rows of a range that is known to be small, in key order.
  default <R extends Row> List<R> scanAll(RowRange<R> range) {
    return scan(range, Integer.MAX_VALUE);
  }

  /// Returns the row, or fails with `ifMissing`.
  default <R extends Row> R require(RowKey<R> key, ErrorCode ifMissing) throws RejectedException {
    return get(key).orElseThrow(() -> new RejectedException(ifMissing));
  }

  /// Returns the inode, or fails with STALE unless it is {@link Inode#isAccessibleById}.
  default Inode requireAccessible(int namespace, InodeId id) throws RejectedException {
    return get(Inode.key(namespace, id))
        .filter(Inode::isAccessibleById)
        .orElseThrow(() -> RejectedException.stale(id));
  }

  /// Returns a counter's value, or 0 if it has no row.
  default long counter(Counter.Kind kind, int scope) {
    return get(Counter.key(kind, scope)).map(Counter::value).orElse(0L);
  }

  /// Returns what the root group knows about rollbacks.
  default Rollback rollback() {
    return get(Rollback.singletonKey()).orElse(Rollback.NONE);
  }

  /// Returns the sum of a placement group's chunks, which is zero if it has none.
  default PlacementGroupTotal total(int pg) {
    return get(PlacementGroupTotal.key(pg))
        .orElseGet(() -> new PlacementGroupTotal(pg, ChunkDigest.EMPTY, 0));
  }

  /// Returns a node's task counts in a placement group, which are zero if it has no tasks.
  default MemberBacklog backlog(int node, int pg) {
    return get(MemberBacklog.key(node, pg)).orElseGet(() -> new MemberBacklog(node, pg, 0, 0, 0));
  }

  /// Sums one of a node's task counts over all placement groups.
  default long countTasks(int node, ToLongFunction<MemberBacklog> count) {
    return scanAll(MemberBacklog.of(node)).stream().mapToLong(count).sum();
  }

  /// Returns a namespace's mirror links, by slot.
  default List<Mirror> mirrors(int namespace) {
    List<Mirror> links = new ArrayList<>();
    Optional<Mirror> next = get(Mirror.key(namespace, 0));
    while (next.isPresent()) {
      links.add(next.get());
      next = get(Mirror.key(namespace, links.size()));
    }
    return links;
  }

  default List<WriteDelegation> writeDelegations(int namespace) {
    return get(WriteDelegations.key(namespace)).map(WriteDelegations::held).orElse(List.of());
  }

  /// Declares that the result depends on every file of a namespace, although they are not read.
  default void dependOnAllFiles(int namespace) {}

  /// Returns the version of the applied cluster map, or 0 if there is none.
  default long mapVersion() {
    return get(MapVersion.singletonKey()).map(MapVersion::version).orElse(0L);
  }

  /// Returns whether this metadata group may store the formats of a `FormatLevel`.
  default boolean hasFormat(int level) {
    return get(ClusterIdentity.singletonKey()).filter(it -> it.formatLevel() >= level).isPresent();
  }

  /// Returns the cluster's identity. The metadata group must have been initialized.
  default ClusterIdentity clusterIdentity() {
    return get(ClusterIdentity.singletonKey()).orElseThrow();
  }
}
