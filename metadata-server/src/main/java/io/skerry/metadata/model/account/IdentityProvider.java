package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.proto.types.ProviderSettings;

/// The cluster's OpenID Connect provider (ADR 0052).
///
/// @param tokenKey wraps the client secret and the refresh tokens, so that using them or rotating
///   the master key takes one call to a key service
/// @param clientSecret wrapped by `tokenKey`, in base64
/// @param createdAtMillis identifies `tokenKey`
/// @param configuredAtMillis accounts that were confirmed earlier are confirmed again at once
public record IdentityProvider(
    ProviderSettings settings,
    WrappedKey tokenKey,
    String clientSecret,
    long createdAtMillis,
    long configuredAtMillis)
    implements Row {
  public IdentityProvider withTokenKey(WrappedKey changed) {
    return new IdentityProvider(
        settings, changed, clientSecret, createdAtMillis, configuredAtMillis);
  }

  public static RowKey<IdentityProvider> singletonKey() {
    return new KeyBytes().key(Table.IDENTITY_PROVIDER);
  }

  @Override
  public RowKey<IdentityProvider> key() {
    return singletonKey();
  }
}
