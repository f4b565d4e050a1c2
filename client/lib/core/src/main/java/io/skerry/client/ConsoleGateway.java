package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.transport.security.PeerIdentity;

/// The calls of a shared console, whose client has the gateway role. The role has no file access:
/// it exchanges the secrets that browsers present for clients that act as their users (ADR 0051).
/// Obtained from [FileSystem#extension]. Thread-safe.
public interface ConsoleGateway {
  /// Records the URL at which people reach this console, which invitations and links then contain.
  void register(String url) throws SkerryException;

  /// Redeems a user's join token for a browser session.
  ///
  /// @param note describes the browser in listings
  /// @return the session's secret, which only the browser should keep
  /// @throws SkerryException TOKEN_REFUSED if the token is malformed, expired or already used
  String signIn(String joinToken, String note) throws SkerryException;

  /// Creates a client that acts for a session and caches no metadata. It shares this client's
  /// threads and memory budget, and renews its certificate by itself. Once the session has ended,
  /// its calls fail with UNAUTHENTICATED. The caller must close it before this client.
  ///
  /// @throws SkerryException NOT_FOUND if the secret is not that of a valid session
  Visitor connect(String secret) throws SkerryException;

  /// Ends a session, if it has not ended yet.
  void signOut(String secret) throws SkerryException;

  /// A browser's client, and the user and role with which it acts.
  record Visitor(Skerry client, PeerIdentity identity) {}
}
