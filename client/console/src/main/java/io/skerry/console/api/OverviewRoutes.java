package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.console.http.Routes;

/// The API of the Overview page.
public final class OverviewRoutes {
  private final Skerry skerry;

  public OverviewRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/overview", _ -> skerry.cluster().health());
  }
}
