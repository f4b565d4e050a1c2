package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.stream.Stream;

/// A replica that the policy requires but that does not exist yet. Cleared only by a receipt from
/// that node.
///
/// @param replace whether the node was reported not to hold the committed data; if its replica
///   fails verification, it is discarded once another member has supplied a good one
/// @param generation no snapshot up to this generation references the chunk; 0 if unknown
/// @param rejectedSources members from which the node reports having received other data than was
///   committed
public record MissingReplica(
    int node,
    int pg,
    ChunkId chunk,
    boolean replace,
    long generation,
    List<Integer> rejectedSources)
    implements Row {
  public MissingReplica {
    rejectedSources = List.copyOf(rejectedSources);
  }

  /// Creates a row without rejected sources.
  public MissingReplica(int node, int pg, ChunkId chunk, boolean replace, long generation) {
    this(node, pg, chunk, replace, generation, List.of());
  }

  /// Creates the row for a chunk that any snapshot may reference.
  public MissingReplica(int node, int pg, ChunkId chunk, boolean replace) {
    this(node, pg, chunk, replace, 0);
  }

  /// Creates the row for a replica that was never written.
  public MissingReplica(int node, int pg, ChunkId chunk) {
    this(node, pg, chunk, false);
  }

  public static RowKey<MissingReplica> key(int node, int pg, ChunkId chunk) {
    return new KeyBytes().int32(node).int32(pg).chunk(chunk).key(Table.MISSING_REPLICA);
  }

  public static RowRange<MissingReplica> of(int node) {
    return new KeyBytes().int32(node).range(Table.MISSING_REPLICA);
  }

  public static RowRange<MissingReplica> of(int node, int pg) {
    return new KeyBytes().int32(node).int32(pg).range(Table.MISSING_REPLICA);
  }

  /// Returns the range of a node's missing replicas in a placement group, starting at `chunk`.
  public static RowRange<MissingReplica> from(int node, int pg, ChunkId chunk) {
    byte[] prefix = new KeyBytes().int32(node).int32(pg).build();
    return new RowRange<>(Table.MISSING_REPLICA, prefix, key(node, pg, chunk).bytes());
  }

  public static RowRange<MissingReplica> all() {
    return RowRange.all(Table.MISSING_REPLICA);
  }

  /// Returns whether the node's replica, or one that it fetched, was found lost or corrupt.
  public boolean reportsCorruption() {
    return replace || !rejectedSources.isEmpty();
  }

  public MissingReplica withRejectedSource(int source) {
    return new MissingReplica(
        node,
        pg,
        chunk,
        replace,
        generation,
        Stream.concat(rejectedSources.stream(), Stream.of(source)).toList());
  }

  @Override
  public RowKey<MissingReplica> key() {
    return key(node, pg, chunk);
  }
}
