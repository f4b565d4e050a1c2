package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// Counts a node's outstanding tasks in a placement group. Absent if there are none, which saves a
/// scan over the tombstones of completed tasks.
///
/// @param missing number of [MissingReplica] rows
/// @param corrupt how many of those [report corruption][MissingReplica#reportsCorruption]
/// @param deletions number of [PendingDeletion] rows
public record MemberBacklog(int node, int pg, long missing, long corrupt, long deletions)
    implements DerivedRow {
  public static RowKey<MemberBacklog> key(int node, int pg) {
    return new KeyBytes().int32(node).int32(pg).key(Table.MEMBER_BACKLOG);
  }

  public static RowRange<MemberBacklog> of(int node) {
    return new KeyBytes().int32(node).range(Table.MEMBER_BACKLOG);
  }

  public static RowRange<MemberBacklog> all() {
    return RowRange.all(Table.MEMBER_BACKLOG);
  }

  @Override
  public RowKey<MemberBacklog> key() {
    return key(node, pg);
  }
}
