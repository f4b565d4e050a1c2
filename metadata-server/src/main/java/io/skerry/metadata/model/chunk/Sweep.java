package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// The progress of a scan of a placement group's chunks for a joining or departing member. The scan
/// records missing replicas for a backfilling member and garbage for a surplus member. Persisted so
/// that it resumes after a leader change.
///
/// @param since the epoch in which the member entered the state that triggered the sweep
/// @param cursor the last chunk scanned
/// @param scanned number of chunks scanned in this pass
/// @param needsRetry whether a chunk was skipped, so that another pass must follow
public record Sweep(
    int pg, int node, int since, ChunkId cursor, long scanned, boolean needsRetry, boolean done)
    implements Row {
  private static final ChunkId BEGINNING = new ChunkId(0, 0);

  public static Sweep begin(int pg, int node, int since) {
    return new Sweep(pg, node, since, BEGINNING, 0, false, false);
  }

  public static RowKey<Sweep> key(int pg, int node) {
    return new KeyBytes().int32(pg).int32(node).key(Table.SWEEP);
  }

  public static RowRange<Sweep> all() {
    return RowRange.all(Table.SWEEP);
  }

  @Override
  public RowKey<Sweep> key() {
    return key(pg, node);
  }

  public Sweep advance(ChunkId last, int chunks) {
    return new Sweep(pg, node, since, last, scanned + chunks, needsRetry, false);
  }

  public Sweep withRetry() {
    return new Sweep(pg, node, since, cursor, scanned, true, done);
  }

  /// Returns the state after a full pass: done, or restarted if a chunk was skipped.
  public Sweep finishPass() {
    return needsRetry
        ? begin(pg, node, since)
        : new Sweep(pg, node, since, cursor, scanned, false, true);
  }

  /// Returns whether this sweep belongs to the member's current state.
  public boolean appliesTo(PlacementGroup.Member member) {
    return node == member.node() && since == member.since();
  }
}
