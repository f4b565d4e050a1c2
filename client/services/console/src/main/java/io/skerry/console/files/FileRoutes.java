package io.skerry.console.files;

import io.skerry.client.Skerry;
import io.skerry.console.http.Routes;

/// The API of the Files page. Thread-safe.
public final class FileRoutes implements AutoCloseable {
  private final Skerry skerry;
  private final String user;
  private final RestoreRoutes restores;
  private final MoveRoutes moves;

  /// @param user shares the memory for transfers with that user's other sessions
  public FileRoutes(Skerry skerry, String user) {
    this.skerry = skerry;
    this.user = user;
    this.restores = new RestoreRoutes(skerry);
    this.moves = new MoveRoutes(skerry);
  }

  /// Adds the endpoints.
  public void register(Routes routes) {
    new AccessRoutes(skerry).register(routes);
    new DirectoryRoutes(skerry).register(routes);
    new ShareRoutes(skerry).register(routes);
    new UploadRoutes(skerry, user).register(routes);
    new DownloadRoutes(skerry.files(), user).register(routes);
    new TextRoutes(skerry.files()).register(routes);
    new VersionRoutes(skerry).register(routes);
    new SnapshotRoutes(skerry.files().snapshots()).register(routes);
    new TrashRoutes(skerry).register(routes);
    new LinkRoutes(skerry).register(routes);
    restores.register(routes);
    moves.register(routes);
    routes.get(
        "/api/files/diagnosis",
        call -> skerry.diagnostics().diagnoseFile(ClusterPath.of(call).text()));
  }

  /// Interrupts the moves, copies and snapshot restores in progress.
  @Override
  public void close() {
    restores.stopAll();
    moves.stopAll();
  }
}
