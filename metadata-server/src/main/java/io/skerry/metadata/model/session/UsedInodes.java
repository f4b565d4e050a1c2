package io.skerry.metadata.model.session;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.math.BigInteger;

/// One page of the bitmap of inode IDs that a write delegation has used. It prevents the reuse of
/// the ID of a deleted inode.
public record UsedInodes(int namespace, long delegation, long page, BigInteger bits)
    implements Row {
  private static final int PAGE_BITS = 4_096;

  /// Returns the page of an inode ID, with no bit set.
  public static UsedInodes emptyPage(int namespace, long delegation, long inode) {
    return new UsedInodes(namespace, delegation, inode / PAGE_BITS, BigInteger.ZERO);
  }

  public static RowRange<UsedInodes> of(int namespace, long delegation) {
    return new KeyBytes().int32(namespace).int64(delegation).range(Table.USED_INODES);
  }

  public boolean contains(long inode) {
    return bits.testBit((int) (inode % PAGE_BITS));
  }

  public UsedInodes plus(long inode) {
    return new UsedInodes(namespace, delegation, page, bits.setBit((int) (inode % PAGE_BITS)));
  }

  @Override
  public RowKey<UsedInodes> key() {
    return new KeyBytes().int32(namespace).int64(delegation).int64(page).key(Table.USED_INODES);
  }
}
