package io.skerry.console.api;

import io.skerry.client.ConsoleGateway;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;

/// Reports the console's identity from its certificate, so that signing in needs no server.
public final class SessionRoutes {
  /// @param files whether the session can access files
  record Session(String user, String role, String cluster, boolean files) {}

  private final Session session;

  public SessionRoutes(ConsoleGateway.Visitor visitor) {
    PeerIdentity identity = visitor.identity();
    boolean files = identity.role() != Role.OPERATOR || visitor.userClient().isPresent();
    session = new Session(identity.name(), identity.role().label(), identity.cluster(), files);
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/session", _ -> session);
  }
}
