package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.ProviderSettings;
import java.util.Optional;

/// The identity provider through which people sign in, and its accounts (ADR 0052). [#provider]
/// requires the operator or admin role, and everything else the admin role. Thread-safe.
public interface SignOn {
  /// The path of the shared console to which the provider sends people back.
  String CALLBACK_PATH = "/login/callback";

  /// The configured provider.
  ///
  /// @param redirectUri to register at the provider; empty until a shared console has started
  /// @param accounts the number of users that depend on a provider
  /// @param problem why the leader's calls to the provider fail, if they do
  record Provider(
      ProviderSettings settings,
      Optional<String> redirectUri,
      int accounts,
      Optional<String> problem) {}

  /// Has the leader test a provider, and replaces the settings. Mappings that were removed end at
  /// once, and others apply as soon as the leader has asked the provider about each account.
  /// Creates the mapped user groups that are missing.
  ///
  /// @param clientSecret empty to keep the current one
  /// @throws SkerryException INVALID_ARGUMENT with the reason if the test fails or another issuer
  ///   is configured
  @Routed(CLUSTER)
  Provider configure(ProviderSettings settings, String clientSecret) throws SkerryException;

  @Routed(CLUSTER)
  Optional<Provider> provider() throws SkerryException;

  /// Removes the provider, which suspends its accounts.
  @Routed(CLUSTER)
  void remove() throws SkerryException;

  /// Lets a person sign in as an existing user, which from then on depends on the provider. Also
  /// allows a revoked user to sign in again.
  ///
  /// @param subject the person's `sub` claim; empty for the one that the user already has
  /// @return another user that had this subject, and is now revoked and local
  @Routed(CLUSTER)
  Optional<String> link(String user, String subject) throws SkerryException;

  /// Makes the provider responsible for the users who came from a mirror partner with the same
  /// provider. The credentials of each stop working unless the person signs in within one lease.
  ///
  /// @throws SkerryException NOT_FOUND if there are none
  @Routed(CLUSTER)
  void linkImported() throws SkerryException;

  /// Makes a user local. It loses the mapped groups and its admin and operator credentials.
  @Routed(CLUSTER)
  void unlink(String user) throws SkerryException;
}
