package io.skerry.console.http;

import java.io.IOException;

/// Decides what a browser's bearer token gives access to. Failures that mean that the browser must
/// sign in are thrown as [ApiException#noSession]. Thread-safe.
public interface Authenticator {
  /// Exchanges a one-time token for that of a session.
  String logIn(String loginToken, Browser browser) throws IOException;

  /// Returns the endpoints of a session, which stay usable until the result is closed.
  Access open(String token) throws IOException;

  void logOut(String token) throws IOException;

  /// One request's use of a session.
  interface Access extends AutoCloseable {
    Routes routes();

    /// Reports that the cluster refuses the session's client, so that [#open] checks it again.
    default void refused() {}

    @Override
    default void close() {}
  }
}
