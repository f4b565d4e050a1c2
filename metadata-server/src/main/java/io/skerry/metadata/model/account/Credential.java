package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.WorkloadClaims;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/// A means of authenticating as a user or a gateway, which can be revoked singly (ADR 0049). Its ID
/// is in every certificate issued for it. Using a credential does not modify this row.
///
/// @param id public identifier, unique across all kinds
/// @param role the role of its certificates; `USER` except for devices and sessions
/// @param name the user or the gateway
/// @param expiresAtMillis [#NEVER] if it is valid until it is revoked
@RecordBuilder
public record Credential(
    String id,
    Role role,
    String name,
    long createdAtMillis,
    long expiresAtMillis,
    CredentialTerms terms,
    Detail detail)
    implements Row, CredentialBuilder.With {
  public static final long NEVER = Long.MAX_VALUE;

  private static final int ID_LENGTH = 16;
  private static final String ACCESS_KEY_PREFIX = "SKRY";

  /// The fields that depend on the kind.
  public sealed interface Detail {}

  /// An access token.
  ///
  /// @param hash SHA-256 of the secret, in hex
  /// @param macVersion version of the MAC secret from which the secret was derived
  public record AccessToken(String hash, int macVersion) implements Detail {}

  /// A machine that redeemed a join token.
  ///
  /// @param endpoint the S3 URL that a gateway registered; otherwise empty
  /// @param certificate the self-signed certificate of that endpoint, in PEM; may be empty
  /// @param consoleUrl the URL that a shared console registered; otherwise empty
  /// @param keyHash SHA-256 of the public key, in hex, by which a mirror partner recognizes it
  public record Device(
      String endpoint,
      String certificate,
      String consoleUrl,
      long registeredAtMillis,
      String keyHash)
      implements Detail {
    public static final Duration CERTIFICATE_TTL = Duration.ofDays(90);

    public static Device of(String keyHash) {
      return new Device("", "", "", 0, keyHash);
    }
  }

  /// A signed-in browser (ADR 0051).
  ///
  /// @param hash SHA-256 of the secret, in hex
  public record Session(String hash) implements Detail {}

  /// A share link. The scope names its directory.
  ///
  /// @param hash SHA-256 of the secret, in hex
  /// @param file the only accessible name in that directory; empty for the whole tree
  public record Link(String hash, Optional<Name> file, Optional<Password> password)
      implements Detail {
    /// @param salt in hex
    /// @param hash SHA-256 of the stretched password, in hex
    public record Password(String salt, String hash) {}
  }

  /// An S3 key.
  ///
  /// @param secret wrapped by the master key, because verifying a signature needs the secret itself
  public record S3Key(WrappedKey secret) implements Detail {}

  /// A workload binding.
  ///
  /// @param jwks the issuer's public keys as a JWK set; empty to use its discovery document
  /// @param issuerCas the CAs of the issuer's TLS certificate as PEM; empty for those of the JVM
  public record Workload(WorkloadClaims claims, String jwks, String issuerCas) implements Detail {}

  /// Returns the ID of an access token or a device.
  ///
  /// @param hash SHA-256 of the access token's or the join token's secret, in hex
  public static String idOf(String hash) {
    return hash.substring(0, ID_LENGTH);
  }

  /// Returns an ID of 20 capital letters and digits, as S3 clients expect.
  public static String accessKeyId(long number) {
    return ACCESS_KEY_PREFIX + HexFormat.of().withUpperCase().toHexDigits(number);
  }

  /// Returns the ID of the first administrator's device, whose certificate predates the cluster.
  public static String initialDeviceId(long incarnation) {
    return HexFormat.of().toHexDigits(incarnation);
  }

  /// Returns the digits of the ID, which fit in the outcome of a command.
  public long number() {
    return HexFormat.fromHexDigitsToLong(id, id.length() - ID_LENGTH, id.length());
  }

  public CredentialKind kind() {
    return switch (detail) {
      case AccessToken _ -> CredentialKind.TOKEN;
      case Device _ -> CredentialKind.DEVICE;
      case S3Key _ -> CredentialKind.S3_KEY;
      case Link _ -> CredentialKind.LINK;
      case Session _ -> CredentialKind.SESSION;
      case Workload _ -> CredentialKind.WORKLOAD;
    };
  }

  public boolean isValidAt(long nowMillis) {
    return nowMillis < expiresAtMillis;
  }

  /// Returns whether this is an access token whose secret has this hash.
  public boolean hasHash(String hash) {
    return detail instanceof AccessToken token && token.hash().equals(hash);
  }

  /// Returns the secret of an S3 key; must not be called for other kinds.
  public WrappedKey wrappedSecret() {
    return ((S3Key) detail).secret();
  }

  /// Returns the fields of a share link; must not be called for other kinds.
  public Link link() {
    return (Link) detail;
  }

  public Credential expiringAt(long millis) {
    return withExpiresAtMillis(millis);
  }

  public CredentialOrigin origin() {
    return terms.origin();
  }

  public Credential withOrigin(CredentialOrigin origin) {
    return withTerms(new CredentialTerms(terms.note(), terms.scope(), terms.createdBy(), origin));
  }

  /// Returns the detail of a workload binding; must not be called for other kinds.
  public Workload workload() {
    return (Workload) detail;
  }

  public static RowKey<Credential> key(CredentialKind kind, Role role, String name, String id) {
    return prefix(kind, role, name).raw(id.getBytes(StandardCharsets.UTF_8)).key(Table.CREDENTIAL);
  }

  /// Returns the range of a user's credentials of one kind, whatever their role.
  public static RowRange<Credential> of(CredentialKind kind, String user) {
    return prefix(kind, Role.USER, user).range(Table.CREDENTIAL);
  }

  public static RowRange<Credential> of(CredentialKind kind) {
    return new KeyBytes().int8(kind.number()).range(Table.CREDENTIAL);
  }

  public static RowRange<Credential> all() {
    return RowRange.all(Table.CREDENTIAL);
  }

  public String holder() {
    return holder(role, name);
  }

  /// Returns a user's name, or `gateway/NAME`, since a gateway may have the same name as a user.
  public static String holder(Role role, String name) {
    return role == Role.GATEWAY ? role.label() + '/' + name : name;
  }

  private static KeyBytes prefix(CredentialKind kind, Role role, String name) {
    String holder = holder(role, name);
    return new KeyBytes().int8(kind.number()).raw(holder.getBytes(StandardCharsets.UTF_8)).int8(0);
  }

  @Override
  public RowKey<Credential> key() {
    return key(kind(), role, name, id);
  }
}
