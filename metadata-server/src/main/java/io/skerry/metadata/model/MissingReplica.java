package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkId;

/// A copy that policy asks for and that is not there yet. Cleared only by the node's own receipt.
///
/// @param replace the node was found not to hold what was committed: what it may have of the chunk
///   goes once another member has shown a good copy
public record MissingReplica(int node, int pg, ChunkId chunk, boolean replace) implements Row {
  /// A copy that was never made.
  public MissingReplica(int node, int pg, ChunkId chunk) {
    this(node, pg, chunk, false);
  }

  public static RowKey<MissingReplica> key(int node, int pg, ChunkId chunk) {
    return new RowKey<>(
        Table.DEBT,
        new KeyBytes().int32(node).int32(pg).int64(chunk.high()).int64(chunk.low()).done());
  }

  /// All debts of a node.
  public static RowRange<MissingReplica> of(int node) {
    return RowRange.all(Table.DEBT, new KeyBytes().int32(node).done());
  }

  /// What a node owes to a placement group.
  public static RowRange<MissingReplica> of(int node, int pg) {
    return RowRange.all(Table.DEBT, new KeyBytes().int32(node).int32(pg).done());
  }

  /// What a node owes to a placement group, from a chunk on.
  public static RowRange<MissingReplica> from(int node, int pg, ChunkId chunk) {
    byte[] prefix = new KeyBytes().int32(node).int32(pg).done();
    return new RowRange<>(Table.DEBT, prefix, key(node, pg, chunk).bytes());
  }

  /// All debts of the group.
  public static RowRange<MissingReplica> all() {
    return RowRange.all(Table.DEBT, new byte[0]);
  }

  @Override
  public RowKey<MissingReplica> key() {
    return key(node, pg, chunk);
  }
}
