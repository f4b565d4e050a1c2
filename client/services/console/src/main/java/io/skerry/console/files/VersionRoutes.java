package io.skerry.console.files;

import io.skerry.client.FileVersions;
import io.skerry.client.Skerry;
import io.skerry.client.VersionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Routes;
import io.skerry.proto.settings.NamespaceSetting;
import java.util.List;

/// Lists and restores file versions.
final class VersionRoutes {

  /// @param enabled whether the namespace keeps versions
  record History(boolean enabled, List<VersionStatus> versions) {}

  record Restore(String path, String id) {}

  private final Skerry skerry;
  private final FileVersions versions;

  VersionRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.versions = skerry.files().versions();
  }

  void register(Routes routes) {
    routes.get("/api/versions", call -> history(ClusterPath.of(call)));
    routes.action(
        "/api/versions/restore",
        call -> {
          Restore request = call.json(Restore.class);
          versions.restore(ClusterPath.parse(request.path()).text(), request.id());
        });
  }

  private History history(ClusterPath path) throws SkerryException {
    return new History(
        path.settings(skerry).get(NamespaceSetting.VERSIONS) > 0, versions.list(path.text()));
  }
}
