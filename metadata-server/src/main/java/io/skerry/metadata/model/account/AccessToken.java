package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.TokenScope;
import java.util.HexFormat;

/// A reusable, expiring token with which a program authenticates as a user. Only the SHA-256 hash
/// of its secret is stored, and using the token does not modify this row.
///
/// @param uid the user that the token authenticates
/// @param hash SHA-256 of the secret, in hex
/// @param note description supplied by the token's creator
/// @param scope the subset of the user's permissions that the token grants
/// @param macVersion version of the MAC secret from which the token was derived
public record AccessToken(
    int uid,
    String hash,
    long createdAtMillis,
    long expiresAtMillis,
    String note,
    TokenScope scope,
    int macVersion)
    implements Row {
  private static final int ID_LENGTH = 16;

  /// Returns the short ID used in listings, certificates and logs.
  public String id() {
    return hash.substring(0, ID_LENGTH);
  }

  public boolean isValidAt(long nowMillis) {
    return nowMillis < expiresAtMillis;
  }

  public static RowKey<AccessToken> key(int uid, String hash) {
    return new RowKey<>(Table.ACCESS_TOKEN, bytes(uid, hash));
  }

  /// Returns the range of a user's tokens whose hash starts with `hash`, which may be empty.
  ///
  /// @throws IllegalArgumentException if `hash` is not an even number of hex digits
  public static RowRange<AccessToken> of(int uid, String hash) {
    return RowRange.all(Table.ACCESS_TOKEN, bytes(uid, hash));
  }

  private static byte[] bytes(int uid, String hash) {
    return new KeyBytes().int32(uid).raw(HexFormat.of().parseHex(hash)).build();
  }

  @Override
  public RowKey<AccessToken> key() {
    return key(uid, hash);
  }
}
