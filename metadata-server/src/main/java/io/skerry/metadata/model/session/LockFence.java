package io.skerry.metadata.model.session;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;

/// A session's fencing token for a file, valid from its first lock on the file until it releases
/// the last. Requests made under the locks carry the token and are rejected once this row is
/// deleted.
///
/// @param number the token, which is the fence of the first lock
/// @param locks number of the session's lock rows on the file
public record LockFence(long session, long number, int namespace, InodeId inode, int locks)
    implements Row {

  public static RowKey<LockFence> key(long session, long number) {
    return new KeyBytes().int64(session).int64(number).key(Table.LOCK_FENCE);
  }

  public static RowRange<LockFence> of(long session) {
    return new KeyBytes().int64(session).range(Table.LOCK_FENCE);
  }

  @Override
  public RowKey<LockFence> key() {
    return key(session, number);
  }
}
