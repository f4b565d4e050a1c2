package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.Direction;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.folder.FolderEndpoint;
import io.skerry.sync.internal.state.SyncState;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A deleted or recreated namespace never looks as if its files had been deleted, and its successor
/// does not receive them.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class DeletedNamespaceSyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final byte[] CONTENT = Contents.of(1, 100);

  private final String name = "gone-" + UUID.randomUUID();
  private final Skerry admin;
  private final Path directory;

  DeletedNamespaceSyncTest(LocalCluster cluster, @TempDir Path directory) throws IOException {
    this.directory = directory;
    admin = cluster.connect("admin");
    create();
    Contents.write(admin.files(), "/" + name + "/f", CONTENT);
  }

  @AfterEach
  void close() {
    admin.close();
  }

  private void create() throws IOException {
    admin.cluster().createNamespace(TestNamespaces.plain(name));
  }

  /// Returns an endpoint that runs an action before it first observes an entry.
  private static Endpoint beforeScan(Endpoint endpoint, Executable action) {
    AtomicBoolean pending = new AtomicBoolean(true);
    return (Endpoint)
        Proxy.newProxyInstance(
            Endpoint.class.getClassLoader(),
            new Class<?>[] {Endpoint.class},
            (_, method, arguments) -> {
              if (Set.of("stat", "list").contains(method.getName()) && pending.getAndSet(false)) {
                action.execute();
              }
              try {
                return method.invoke(endpoint, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @ParameterizedTest
  @CsvSource({"BOTH,false", "BOTH,true", "DOWN,true"})
  void folderKeepsItsFilesIfThePassHasAlreadyBegun(
      Direction direction, boolean recreate, @TempDir Path stateDirectory) throws IOException {
    SyncOptions options = SyncOptions.defaults("test").withDirection(direction);
    Contents.write(admin.files(), "/" + name + "/both", CONTENT);
    try (Endpoint local =
            FolderEndpoint.open(
                directory, DiskBackend.LINUX, _ -> stateDirectory, "test", _ -> {});
        Endpoint remote = new ClusterEndpoint(admin, "/" + name);
        SyncState state = SyncState.inMemory()) {
      SyncPair pair = new SyncPair(local, remote, state, options, SyncListener.NONE);
      pair.sync(Scan.FULL);
      admin.files().touch("/" + name + "/f");
      Endpoint vanishing =
          beforeScan(
              remote,
              () -> {
                admin.cluster().deleteNamespace(name, /* recursive= */ true);
                if (recreate) {
                  create();
                  // With one file left, the guard against mass deletions does not apply.
                  Contents.write(admin.files(), "/" + name + "/both", CONTENT);
                }
              });
      SyncPair interrupted = new SyncPair(local, vanishing, state, options, SyncListener.NONE);
      assertThrows(IOException.class, () -> interrupted.sync(Scan.CHANGES));
      assertThrows(IOException.class, () -> pair.sync(Scan.FULL));
      assertThrows(IOException.class, pair::dryRun);
      if (recreate) {
        assertFalse(admin.files().exists("/" + name + "/f"));
        pair.reset();
        pair.sync(Scan.FULL);
        assertEquals(direction == Direction.BOTH, admin.files().exists("/" + name + "/f"));
      }
      assertArrayEquals(CONTENT, Files.readAllBytes(directory.resolve("f")));
    }
  }

  @Test
  void runningOfflineReplicaKeepsItsFiles() throws Exception {
    byte[] key = OfflineReplica.generateKey();
    try (var replica = OfflineReplica.open(directory.resolve("r"), admin, "/" + name, key)) {
      replica.awaitSynced(TIMEOUT);
      admin.cluster().deleteNamespace(name, /* recursive= */ true);
      replica.write("later", CONTENT);
      await().atMost(TIMEOUT).until(() -> replica.status().state() == SyncStatus.State.FAILED);
      create();
      replica.write("latest", CONTENT);
      await()
          .atMost(TIMEOUT)
          .until(() -> replica.status().message().contains("different namespace"));
      assertFalse(admin.files().exists("/" + name + "/f"));
      assertArrayEquals(CONTENT, replica.read("f"));
    }
  }
}
