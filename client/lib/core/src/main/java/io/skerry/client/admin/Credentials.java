package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Access tokens, devices and S3 keys. Users manage their own, and administrators those of any
/// user. Thread-safe; errors are as for [ClusterAdmin].
///
/// Tokens come from [ClusterAdmin#createAccessToken], and devices from redeeming a join token.
public interface Credentials {
  /// Creates a key with which S3 clients act as a user.
  ///
  /// @param user empty for the caller
  /// @param note a description shown in listings
  /// @param ttl validity period; zero for a key that does not expire
  /// @throws SkerryException PERMISSION_DENIED if `scope` exceeds that of the caller's device
  @Routed(CLUSTER)
  NewS3Key createS3Key(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException;

  /// Lets the holders of an OIDC token act as a user, without a stored secret. Requires the admin
  /// role, because the metadata servers contact the issuer.
  ///
  /// @param user empty for the caller
  /// @param note a description shown in listings
  /// @throws SkerryException INVALID_ARGUMENT if the issuer's keys cannot be obtained;
  ///   ALREADY_EXISTS if the user has a binding with the same claims and another scope
  @Routed(CLUSTER)
  CredentialStatus bindWorkload(String user, String note, TokenScope scope, WorkloadTrust trust)
      throws SkerryException;

  /// Creates the namespace of S3 buckets if it is missing, as [#createS3Key] does. A cluster whose
  /// users never ask for S3 does not have it.
  ///
  /// @throws SkerryException PERMISSION_DENIED if the caller's credential is limited
  @Routed(CLUSTER)
  void prepareBuckets() throws SkerryException;

  /// Returns the address of the S3 gateway; empty if none has ever run.
  @Routed(CLUSTER)
  Optional<S3GatewayAddress> s3Gateway() throws SkerryException;

  /// Returns the URL of the shared console, without a final slash; empty if none has ever run.
  @Routed(CLUSTER)
  Optional<String> consoleUrl() throws SkerryException;

  /// Returns the URL at which a user's join token signs in a browser instead of a device; empty if
  /// there is no shared console. The URL is a secret.
  default Optional<String> signInLink(String joinToken) throws SkerryException {
    return consoleUrl().map(url -> url + "/#/login?token=" + joinToken);
  }

  /// Lists a user's valid credentials of one kind, oldest first.
  ///
  /// @param user empty for the caller
  @Routed(CLUSTER)
  List<CredentialStatus> list(CredentialKind kind, String user) throws SkerryException;

  /// Like [#list], for all users and gateways. Requires the admin role.
  @Routed(CLUSTER)
  List<CredentialStatus> listAll(CredentialKind kind) throws SkerryException;

  /// Revokes a credential; clients that use it lose access within a minute. Revoking a device or a
  /// browser session also revokes the credentials and unused join tokens that were created from it,
  /// and so on. The caller's own device or session and the devices of other users remain.
  ///
  /// @param id see [CredentialStatus#id]
  /// @throws SkerryException NOT_FOUND if there is none that the caller may revoke; NOT_PERMITTED
  ///   if an administrator names the device that makes the call
  @Routed(CLUSTER)
  CredentialRevocation revoke(CredentialKind kind, String id) throws SkerryException;

  /// Returns a sentence for each site at which a change would not take effect, or which would undo
  /// it, with the command to run there. Call it before the change, and show the result after it.
  /// Empty if the caller may not make the change.
  @Routed(CLUSTER)
  List<String> mirrorWarnings(AccountChange change) throws SkerryException;

  /// Returns what [#revoke] would revoke, and changes nothing.
  @Routed(CLUSTER)
  CredentialRevocation previewRevocation(CredentialKind kind, String id) throws SkerryException;
}
