package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/// A join token. Only the SHA-256 hash of its secret is stored. The row is deleted some time after
/// it expires, but a redeemed server token remains until that server has registered.
///
/// @param macVersion version of the MAC secret from which the token was derived
/// @param terms those of the device that joins
/// @param grant that of the mirror identity that joins
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
@RecordBuilder
public record Token(
    byte[] hash,
    Role role,
    String name,
    Node.Location location,
    long expiresAtMillis,
    Optional<Use> use,
    int macVersion,
    CredentialTerms terms,
    MirrorGrant grant)
    implements Row, TokenBuilder.With {

  /// Creates a token without terms.
  public Token(
      byte[] hash,
      Role role,
      String name,
      Node.Location location,
      long expiresAtMillis,
      Optional<Use> use,
      int macVersion) {
    this(
        hash,
        role,
        name,
        location,
        expiresAtMillis,
        use,
        macVersion,
        CredentialTerms.NONE,
        MirrorGrant.NONE);
  }

  /// Records the redemption of a token, timed by the leader's clock.
  ///
  /// @param key SHA-256 of the applicant's public key
  public record Use(byte[] key, long atMillis) {
    public boolean matchesKey(byte[] other) {
      return Arrays.equals(key, other);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Use u && matchesKey(u.key) && atMillis == u.atMillis;
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(key);
    }

    @Override
    public String toString() {
      return "Use[" + atMillis + "]";
    }
  }

  public static RowKey<Token> key(byte[] hash) {
    return new RowKey<>(Table.TOKEN, hash.clone());
  }

  public static RowRange<Token> all() {
    return RowRange.all(Table.TOKEN);
  }

  public Token usedBy(Use applicant) {
    return withUse(Optional.of(applicant));
  }

  public Token expiringAt(long millis) {
    return withExpiresAtMillis(millis);
  }

  /// Returns the key of the device that redeems this token. Servers and mirror identities have
  /// none.
  public Optional<RowKey<Credential>> deviceKey() {
    return role.isServer() || role == Role.MIRROR
        ? Optional.empty()
        : Optional.of(Credential.key(CredentialKind.DEVICE, role, name, deviceId()));
  }

  /// See [Credential#holder(Role, String)].
  public String holder() {
    return Credential.holder(role, name);
  }

  /// Returns whether the mirror identity of this token may choose its partner, role and accounts.
  public boolean authorizesPairing(long nowMillis) {
    return expiresAtMillis > nowMillis && grant.sponsor().isEmpty();
  }

  public String deviceId() {
    return Credential.idOf(HexFormat.of().formatHex(hash));
  }

  /// Returns whether the token is unexpired and is either unused or was redeemed by the same
  /// applicant, which may be retrying after a lost response.
  public boolean isRedeemableBy(byte[] applicant, long nowMillis) {
    return expiresAtMillis > nowMillis
        && use.map(first -> first.matchesKey(applicant)).orElse(true);
  }

  @Override
  public RowKey<Token> key() {
    return key(hash);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Token t
        && Arrays.equals(hash, t.hash)
        && role == t.role
        && name.equals(t.name)
        && location.equals(t.location)
        && expiresAtMillis == t.expiresAtMillis
        && macVersion == t.macVersion
        && terms.equals(t.terms)
        && grant.equals(t.grant)
        && use.equals(t.use);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(hash);
  }

  @Override
  public String toString() {
    return "Token[" + role + " " + name + "]";
  }
}
