package io.skerry.metadata.model.account;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// Records a credential that was issued while the previous CA was still trusted, for the operator
/// to review, or one that readmitted a revoked identity (ADR 0038).
///
/// @param principal the identity that the credential authenticates, as `ROLE/NAME`
/// @param id depends on the kind
/// @param source the host that requested the credential, and for a token its creator
/// @param caVersion the newest CA at the time

public record IssuedCredential(String principal, Kind kind, String id, String source, int caVersion)
    implements Row {
  /// The type of credential. The numbers are persisted.
  public enum Kind {
    /// The ID is the SHA-256 of the public key, in hex.
    CERTIFICATE(1),
    /// The ID is the token's hash, in hex.
    JOIN_TOKEN(2),
    /// The ID is the token's hash, in hex.
    ACCESS_TOKEN(3),
    /// The first join after a revocation. The ID is the revocation time, and the source is empty.
    REJOIN(4);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "credential kind");
    }
  }

  public static IssuedCredential rejoin(String principal, long revokedAtMillis, int caVersion) {
    return new IssuedCredential(
        principal, Kind.REJOIN, Long.toString(revokedAtMillis), "", caVersion);
  }

  /// Returns the principal without its role.
  public String name() {
    return principal.substring(principal.indexOf('/') + 1);
  }

  public static RowRange<IssuedCredential> of(Kind kind) {
    return new KeyBytes().int32(kind.number).range(Table.ISSUED_CREDENTIAL);
  }

  public static RowRange<IssuedCredential> of(Kind kind, String principal) {
    return bytes(kind, principal).range(Table.ISSUED_CREDENTIAL);
  }

  public static RowRange<IssuedCredential> all() {
    return RowRange.all(Table.ISSUED_CREDENTIAL);
  }

  @Override
  public RowKey<IssuedCredential> key() {
    return bytes(kind, principal, id, source).key(Table.ISSUED_CREDENTIAL);
  }

  private static KeyBytes bytes(Kind kind, String... parts) {
    KeyBytes bytes = new KeyBytes().int32(kind.number);
    for (String part : parts) {
      bytes.raw(part.getBytes(StandardCharsets.UTF_8)).int8(0);
    }
    return bytes;
  }
}
