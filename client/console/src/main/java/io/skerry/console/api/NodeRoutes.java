package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.console.http.Routes;

/// The API of the Nodes page.
public final class NodeRoutes {
  private final Skerry skerry;

  public NodeRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/nodes", _ -> skerry.cluster().describe());
  }
}
