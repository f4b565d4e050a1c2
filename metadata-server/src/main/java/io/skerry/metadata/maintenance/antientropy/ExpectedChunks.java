package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.RowKey;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The chunks of a placement group that a node must store, within an ID range.
///
/// @param digest digest of the required chunks
/// @param excluded IDs that the node may or may not store
/// @param removals the placement group's removal count when the probe was created
/// @param epoch the placement group's epoch when the probe was created
record ExpectedChunks(ChunkDigest digest, List<ChunkId> excluded, long removals, int epoch) {
  /// Covers all IDs allocated so far. Returns empty if too many are unsettled.
  static Optional<ExpectedChunks> forAllIds(
      DigestSnapshot snapshot, int node, int pg, NavigableSet<ChunkId> retained, int maxExcluded) {
    if (snapshot.digestIndex().unsettled(pg, node) > maxExcluded) {
      return Optional.empty();
    }
    List<ChunkId> excluded =
        unsettled(
            snapshot,
            node,
            pg,
            new Range(DigestProbe.FIRST, snapshot.bound(), maxExcluded),
            retained);
    if (excluded.size() > maxExcluded) {
      return Optional.empty();
    }
    ChunkDigest digest = ChunkDigest.EMPTY;
    if (snapshot.role(node, pg) == DigestSnapshot.Role.FULL) {
      digest = snapshot.digestIndex().total(pg);
      List<RowKey<Chunk>> keys = excluded.stream().map(Chunk::key).toList();
      for (Optional<Chunk> chunk : snapshot.rows().getAll(keys)) {
        if (chunk.filter(row -> row.pg() == pg).isPresent()) {
          digest = digest.minus(chunk.get().digest());
        }
      }
    }
    return Optional.of(
        new ExpectedChunks(
            digest, excluded, snapshot.digestIndex().removals().count(pg), snapshot.epoch(pg)));
  }

  /// Returns whether every chunk expected at probe time must still be on the node.
  boolean isStillValid(DigestSnapshot snapshot, int pg) {
    return !snapshot.digestIndex().removals().deletableAfter(pg, removals)
        && epoch == snapshot.epoch(pg);
  }

  /// A half-open ID range and the number of IDs that a probe may exclude from it.
  record Range(ChunkId from, ChunkId to, int maxExcluded) {}

  /// Returns the sorted IDs to exclude from the range. A result one longer than the limit signals
  /// overflow.
  static List<ChunkId> unsettled(
      DigestSnapshot snapshot, int node, int pg, Range range, NavigableSet<ChunkId> retained) {
    ChunkId from = range.from();
    ChunkId to = range.to();
    int max = range.maxExcluded() + 1;
    TreeSet<ChunkId> ids = new TreeSet<>(retained.subSet(from, to));
    ids.addAll(snapshot.digestIndex().unsettled(pg, node, from, to, max));
    snapshot.rows().scan(MissingReplica.from(node, pg, from), max).stream()
        .map(MissingReplica::chunk)
        .filter(chunk -> chunk.compareTo(to) < 0)
        .forEach(ids::add);
    return ids.stream().limit(max).toList();
  }

  /// Indexes the committed chunks of a placement group by ID.
  static NavigableMap<ChunkId, Chunk> byId(List<Chunk> chunks, int pg) {
    NavigableMap<ChunkId, Chunk> byId = new TreeMap<>();
    chunks.stream().filter(row -> row.pg() == pg).forEach(row -> byId.put(row.id(), row));
    return byId;
  }
}
