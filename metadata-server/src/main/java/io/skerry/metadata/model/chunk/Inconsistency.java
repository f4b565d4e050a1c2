package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// Records that a storage node's digests for a placement group do not match this metadata group's
/// rows, or that the node cannot currently be verified. Deleted once they match.
///
/// @param sinceMillis when the condition was first recorded
/// @param differs false if only quarantined chunks remain or the node is unverified
/// @param quarantined unreferenced chunks on the node that must not be deleted automatically,
///   because they belong to an older incarnation or another placement group
/// @param searches number of full scans of the ID space for differences
public record Inconsistency(
    int pg, int node, long sinceMillis, boolean differs, int quarantined, int searches)
    implements Row {

  /// Maximum number of quarantined chunks tracked. Any more are reported as a persistent
  /// inconsistency.
  public static final int MAX_QUARANTINED = 1_024;

  /// Creates the row for a node that is not being queried or does not respond.
  public static Inconsistency unverified(int pg, int node, long sinceMillis) {
    return new Inconsistency(pg, node, sinceMillis, false, 0, 0);
  }

  public boolean isUnverified() {
    return !differs && quarantined == 0;
  }

  /// Returns whether the node may be missing chunks. False if the quarantine limit is reached, as
  /// after a restore, because that mismatch can last indefinitely.
  public boolean mayBeMissingChunks() {
    return differs && quarantined < MAX_QUARANTINED;
  }

  public static RowKey<Inconsistency> key(int pg, int node) {
    return new KeyBytes().int32(pg).int32(node).key(Table.INCONSISTENCY);
  }

  public static RowRange<Inconsistency> all() {
    return RowRange.all(Table.INCONSISTENCY);
  }

  @Override
  public RowKey<Inconsistency> key() {
    return key(pg, node);
  }
}
