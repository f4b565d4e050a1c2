package io.skerry.console.api;

import io.skerry.client.Skerry;
import io.skerry.console.http.Routes;

/// The API of the Files page.
public final class FileRoutes {
  private final Skerry skerry;

  public FileRoutes(Skerry skerry) {
    this.skerry = skerry;
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    routes.get("/api/files", _ -> skerry.cluster().namespaces());
  }
}
