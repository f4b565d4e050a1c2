package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.folder.FolderSync;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A local folder that is paired with a cluster directory.
public final class SyncedFolder implements AutoCloseable {
  private final Path root;
  private final Endpoint local;
  private final ClusterEndpoint remote;
  private final SyncState state;

  SyncedFolder(Path root, Skerry client, String path) throws IOException {
    this(root, DiskBackend.LINUX, client, path);
  }

  SyncedFolder(Path root, DiskBackend backend, Skerry client, String path) throws IOException {
    this.root = Files.createDirectories(root);
    local = FolderEndpoint.open(root, backend, _ -> stateOf(root), "test", notice -> {});
    remote = new ClusterEndpoint(client, path);

    state = SyncState.inMemory();
  }

  /// Creates a state directory beside a folder.
  static Path stateOf(Path root) throws IOException {
    return Files.createDirectories(root.resolveSibling(root.getFileName() + "-state"));
  }

  Path file(String path) {
    return root.resolve(path);
  }

  Endpoint remote() {
    return remote;
  }

  /// Waits until the files that a test has closed have no writer, since a pass would skip them.
  /// While another test starts a process, that process holds copies of all our descriptors.
  public static void awaitClosed(Path root) throws IOException {
    try (Endpoint folder = FolderEndpoint.openReadOnly(root, DiskBackend.LINUX, Optional.empty())) {
      Files.walkFileTree(
          root,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              String path = root.relativize(file).toString();
              if (!path.startsWith(FolderSync.STATE_DIRECTORY) && folder.isBeingWritten(path)) {
                await().atMost(Duration.ofMinutes(1)).until(() -> !folder.isBeingWritten(path));
              }
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
              return FileVisitResult.CONTINUE; // The pass reports it.
            }
          });
    }
  }

  SyncReport attempt(SyncListener listener) throws IOException {
    awaitClosed(root);
    return new SyncPair(local, remote, state, SyncOptions.defaults("test"), listener)
        .sync(Scan.RETRY);
  }

  /// Runs a pass that must leave no problem.
  SyncReport sync() throws IOException {
    SyncReport report = attempt(SyncListener.NONE);
    assertEquals(List.of(), report.problems());
    return report;
  }

  @Override
  public void close() throws IOException {
    remote.close();
    local.close();
    state.close();
  }
}
