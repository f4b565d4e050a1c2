package io.skerry.console.api;

import io.skerry.console.http.Routes;
import io.skerry.transport.security.PeerIdentity;

/// Reports the console's identity from its certificate, so that signing in needs no server.
public final class SessionRoutes {
  record Session(String user, String role, String cluster) {}

  private final Session session;

  public SessionRoutes(PeerIdentity identity) {
    session = new Session(identity.name(), identity.role().label(), identity.cluster());
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/session", _ -> session);
  }
}
