package io.skerry.metadata.model.session;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.List;

/// The write delegations of a namespace. They share a row, so that a request finds them in one
/// cached lookup. The row exists only while there are any.
public record WriteDelegations(int namespace, List<WriteDelegation> held) implements Row {
  public WriteDelegations {
    held = List.copyOf(held);
  }

  public static RowKey<WriteDelegations> key(int namespace) {
    return new KeyBytes(Integer.BYTES).int32(namespace).key(Table.WRITE_DELEGATIONS);
  }

  public static RowRange<WriteDelegations> all() {
    return RowRange.all(Table.WRITE_DELEGATIONS);
  }

  @Override
  public RowKey<WriteDelegations> key() {
    return key(namespace);
  }
}
