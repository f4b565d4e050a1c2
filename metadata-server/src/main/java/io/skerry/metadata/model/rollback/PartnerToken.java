package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// A progress token of a mirror link's other cluster, which makes this cluster its witness. Stored
/// in the root group.
///
/// @param identity the name of the link's identity in this cluster
/// @param token in Base64
public record PartnerToken(String identity, String token) implements Row {
  public static RowKey<PartnerToken> key(String identity) {
    return new KeyBytes().raw(identity.getBytes(StandardCharsets.UTF_8)).key(Table.PARTNER_TOKEN);
  }

  @Override
  public RowKey<PartnerToken> key() {
    return key(identity);
  }
}
