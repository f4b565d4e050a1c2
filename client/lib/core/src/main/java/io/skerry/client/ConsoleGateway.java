package io.skerry.client;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.transport.security.PeerIdentity;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;

/// The calls of a shared console, whose client has the gateway role. The role has no file access:
/// it exchanges the secrets that browsers present for clients that act as their users (ADR 0051).
/// Obtained from [FileSystem#extension]. Thread-safe.
public interface ConsoleGateway {
  /// Records the URL at which people reach this console, which invitations and links then contain.
  @Routed(CLUSTER)
  void register(String url) throws SkerryException;

  /// Redeems a user's join token for a browser session.
  ///
  /// @param note describes the browser in listings
  /// @return the session's secret, which only the browser should keep
  /// @throws SkerryException TOKEN_REFUSED if the token is malformed, expired or already used
  @Routed(CLUSTER)
  String signIn(String joinToken, String note) throws SkerryException;

  /// Starts a sign-in through the identity provider (ADR 0052). Nothing is stored.
  ///
  /// @return empty if no provider is configured
  /// @throws SkerryException TOKEN_REFUSED if the provider is not available
  @Routed(CLUSTER)
  Optional<Authorization> beginSignIn(String redirectUri) throws SkerryException;

  /// Redeems the provider's code for a browser session, and creates the account if it is new. The
  /// browser must first check that the provider returned the state that it has kept.
  ///
  /// @return the session's secret, which only the browser should keep
  /// @throws SkerryException TOKEN_REFUSED or NOT_PERMITTED, with a reason for the person
  @Routed(CLUSTER)
  String finishSignIn(String redirectUri, String code, String verifier, String note)
      throws SkerryException;

  /// The provider's login page, and the two secrets that the browser keeps while it is there.
  record Authorization(String url, String state, String verifier) {}

  /// Creates a client that acts for a session and caches no metadata. It shares this client's
  /// threads and memory budget, and renews its certificate by itself. Once the session has ended,
  /// its calls fail with UNAUTHENTICATED. The caller must close it before this client.
  ///
  /// @throws SkerryException NOT_FOUND if the secret is not that of a valid session; TOKEN_REFUSED
  ///   if the account is suspended
  @Routed(CLUSTER)
  Visitor connect(String secret) throws SkerryException;

  /// Ends a session, if it has not ended yet.
  @Routed(CLUSTER)
  void signOut(String secret) throws SkerryException;

  /// Checks the password of a share link.
  ///
  /// @param secret the last component of the link's URL
  /// @param visitor the visitor's address, for which wrong passwords are limited
  /// @return what the visitor presents to [#openLink] instead of the secret
  /// @throws SkerryException TOKEN_REFUSED if the password is wrong; QUOTA_EXCEEDED after too many
  ///   wrong ones; NOT_FOUND as for [#openLink]
  @Routed(CLUSTER)
  String unlockLink(String secret, String password, InetAddress visitor) throws SkerryException;

  /// Checks a password for a visitor whose address is unknown. All such visitors share one limit.
  @Routed(CLUSTER)
  String unlockLink(String secret, String password) throws SkerryException;

  /// Like [#connect], for the visitors of a share link. The client can only stat, list and read.
  ///
  /// @param token the link's secret, or the result of [#unlockLink]
  /// @throws SkerryException TOKEN_REFUSED if the link needs a password; NOT_FOUND if it is
  ///   unknown, revoked or expired, or its namespace forbids links
  @Routed(CLUSTER)
  OpenLink openLink(String token) throws SkerryException;

  /// The client of a share link's visitors.
  ///
  /// @param path the file or directory as that client names it, which hides its real location
  record OpenLink(Skerry client, String path, Instant expires) {}

  /// A browser's client, and the user and role with which it acts.
  ///
  /// @param userClient has the user role, for a person who is an operator through the identity
  ///   provider; must be closed too
  record Visitor(Skerry client, PeerIdentity identity, Optional<Skerry> userClient) {
    /// Returns the client for the person's own files and credentials.
    public Skerry personalClient() {
      return userClient.orElse(client);
    }
  }
}
