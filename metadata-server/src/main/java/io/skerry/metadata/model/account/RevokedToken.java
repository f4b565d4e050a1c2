package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// A revoked access token. The row remains until all certificates issued for the token have
/// expired.
public record RevokedToken(long atMillis, String id) implements Row {
  /// Returns the range of all revoked tokens, oldest first.
  public static RowRange<RevokedToken> all() {
    return RowRange.all(Table.REVOKED_TOKEN);
  }

  @Override
  public RowKey<RevokedToken> key() {
    byte[] name = id.getBytes(StandardCharsets.US_ASCII);
    return new KeyBytes().int64(atMillis).raw(name).key(Table.REVOKED_TOKEN);
  }
}
