package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// A revoked credential. The row remains until all certificates issued for it have expired.
///
/// @param untilMillis when the row may be deleted
public record RevokedCredential(long atMillis, String id, long untilMillis) implements Row {
  /// Returns the range of all rows, in the order in which they may be deleted.
  public static RowRange<RevokedCredential> all() {
    return RowRange.all(Table.REVOKED_CREDENTIAL);
  }

  @Override
  public RowKey<RevokedCredential> key() {
    byte[] name = id.getBytes(StandardCharsets.US_ASCII);
    return new KeyBytes().int64(untilMillis).raw(name).key(Table.REVOKED_CREDENTIAL);
  }
}
