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
record ExpectedChunks(ChunkDigest digest, List<ChunkId> except, long removals, int epoch) {
  /// Covers all IDs allocated so far. Returns empty if too many are unsettled.
  static Optional<ExpectedChunks> whole(
      DigestSnapshot now, int node, int pg, NavigableSet<ChunkId> kept, int maxExcept) {
    if (now.book().unsettled(pg, node) > maxExcept) {
      return Optional.empty();
    }
    List<ChunkId> except =
        unsettled(now, node, pg, new Range(DigestProbe.FIRST, now.bound(), maxExcept), kept);
    if (except.size() > maxExcept) {
      return Optional.empty();
    }
    ChunkDigest digest = ChunkDigest.EMPTY;
    if (now.role(node, pg) == DigestSnapshot.Role.FULL) {
      digest = now.book().total(pg);
      List<RowKey<Chunk>> keys = except.stream().map(Chunk::key).toList();
      for (Optional<Chunk> chunk : now.rows().getAll(keys)) {
        if (chunk.filter(row -> row.pg() == pg).isPresent()) {
          digest = digest.minus(chunk.get().digest());
        }
      }
    }
    return Optional.of(
        new ExpectedChunks(digest, except, now.book().removals().count(pg), now.epoch(pg)));
  }

  /// Returns whether every chunk expected at probe time must still be on the node.
  boolean stillHolds(DigestSnapshot now, int pg) {
    return !now.book().removals().deletableAfter(pg, removals) && epoch == now.epoch(pg);
  }

  /// A half-open ID range and the number of IDs that a probe may exclude from it.
  record Range(ChunkId from, ChunkId to, int maxExcept) {}

  /// Returns the sorted IDs to exclude from the range. A result one longer than the limit signals
  /// overflow.
  static List<ChunkId> unsettled(
      DigestSnapshot now, int node, int pg, Range range, NavigableSet<ChunkId> kept) {
    ChunkId from = range.from();
    ChunkId to = range.to();
    int max = range.maxExcept() + 1;
    TreeSet<ChunkId> ids = new TreeSet<>(kept.subSet(from, to));
    ids.addAll(now.book().unsettled(pg, node, from, to, max));
    now.rows().scan(MissingReplica.from(node, pg, from), max).stream()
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
