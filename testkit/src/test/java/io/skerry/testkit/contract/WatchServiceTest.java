package io.skerry.testkit.contract;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `WatchService` contract while another client modifies the watched directories.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WatchServiceTest {
  private FileSystem watching;
  private FileSystem writing;
  private Path home;

  @BeforeAll
  void connect(LocalCluster shared) throws Exception {
    watching = openFileSystem(shared, "alice", "watching");
    writing = openFileSystem(shared, "alice", "writing");
    home = Files.createDirectory(writing.getPath("/demo/watched"));
  }

  private static FileSystem openFileSystem(LocalCluster cluster, String user, String name)
      throws Exception {
    return FileSystems.newFileSystem(
        URI.create("skerry://" + name + "/"), Map.of("client", cluster.config(user, "a")));
  }

  @AfterAll
  void stop() throws Exception {
    watching.close();
    writing.close();
  }

  private Path watcherPath(Path path) {
    return watching.getPath(path.toString());
  }

  /// Collects events until at least `count` have arrived.
  private static List<String> take(WatchService service, int count) throws Exception {
    List<String> events = new ArrayList<>();
    while (events.size() < count) {
      WatchKey key = service.poll(60, TimeUnit.SECONDS);
      assertTrue(key != null, () -> "timed out after receiving " + events);
      for (WatchEvent<?> event : key.pollEvents()) {
        events.add(event.kind().name().substring("ENTRY_".length()) + " " + event.context());
      }
      key.reset();
    }
    return events;
  }

  @Test
  void reportsCreateModifyAndDelete() throws Exception {
    Path dir = Files.createDirectory(home.resolve("entries"));
    Path other = Files.createDirectory(home.resolve("other"));
    Files.createDirectory(dir.resolve("below"));
    try (WatchService service = watching.newWatchService()) {
      WatchKey key = watcherPath(dir).register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
      assertNull(service.poll());

      Path file = Files.createFile(dir.resolve("f"));
      assertEquals(List.of("CREATE f"), take(service, 1));
      Files.createFile(dir.resolve("below/not"));
      Files.writeString(file, "text");
      assertEquals("MODIFY f", take(service, 1).get(0));
      Files.move(file, dir.resolve("g"));
      Files.move(dir.resolve("g"), other.resolve("g"));
      Files.delete(other.resolve("g"));
      List<String> events = take(service, 3);
      events.remove("MODIFY f"); // one write may produce two events
      while (events.size() < 3) {
        events.addAll(take(service, 1));
      }
      assertEquals(List.of("DELETE f", "CREATE g", "DELETE g"), events);
      assertSame(key, watcherPath(dir).register(service, ENTRY_DELETE));
      assertEquals(watcherPath(dir), key.watchable());
    }
  }

  @Test
  void keyCoalescesRepeatedEventsUntilReset() throws Exception {
    Path dir = Files.createDirectory(home.resolve("reset"));
    Path file = Files.createFile(dir.resolve("f"));
    try (WatchService service = watching.newWatchService()) {
      WatchKey key = watcherPath(dir).register(service, ENTRY_MODIFY);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      assertSame(key, service.poll(60, TimeUnit.SECONDS));
      key.pollEvents();
      for (String bits : List.of("rw-r--r--", "rw-------", "rw-rw----")) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(bits));
      }
      assertNull(service.poll(1, TimeUnit.SECONDS), "the key must not be queued before reset");
      assertTrue(key.reset());
      assertSame(key, service.poll(60, TimeUnit.SECONDS));
      List<WatchEvent<?>> events = key.pollEvents();
      assertEquals(1, events.size());
      assertEquals(3, events.get(0).count());
      key.cancel();
      assertFalse(key.isValid());
      assertFalse(key.reset());
    }
  }

  @Test
  void fileTreeModifierWatchesRecursively() throws Exception {
    Path dir = Files.createDirectories(home.resolve("tree/a/b"));
    try (WatchService service = watching.newWatchService()) {
      watcherPath(home.resolve("tree"))
          .register(service, new WatchEvent.Kind<?>[] {ENTRY_CREATE, ENTRY_DELETE}, fileTree());
      Files.createFile(dir.resolve("deep"));
      Files.move(dir.resolve("deep"), home.resolve("tree/high"));
      assertEquals(List.of("CREATE a/b/deep", "DELETE a/b/deep", "CREATE high"), take(service, 3));
    }
  }

  /// Returns the JDK's `FILE_TREE` modifier. Reflection avoids an internal-API compiler warning.
  private static WatchEvent.Modifier fileTree() throws ReflectiveOperationException {
    return (WatchEvent.Modifier)
        Class.forName("com.sun.nio.file.ExtendedWatchEventModifier")
            .getField("FILE_TREE")
            .get(null);
  }

  @Test
  void deletingDirectoryInvalidatesKey() throws Exception {
    Path dir = Files.createDirectory(home.resolve("gone"));
    try (WatchService service = watching.newWatchService()) {
      WatchKey key = watcherPath(dir).register(service, ENTRY_CREATE);
      Files.delete(dir);
      assertSame(key, service.poll(60, TimeUnit.SECONDS));
      assertFalse(key.reset());
    }
  }

  @Test
  void closeUnblocksTake() throws Exception {
    WatchService service = watching.newWatchService();
    watcherPath(home).register(service, ENTRY_CREATE);
    CompletableFuture<WatchKey> waiting =
        CompletableFuture.supplyAsync(() -> {
          try {
            return service.take();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    service.close();
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> waiting.get(60, TimeUnit.SECONDS));
    assertInstanceOf(ClosedWatchServiceException.class, failure.getCause());
    assertThrows(ClosedWatchServiceException.class, service::poll);
  }

  @Test
  void rejectsFilesAndUnreadableDirectories(LocalCluster shared) throws Exception {
    Path file = Files.createFile(home.resolve("file"));
    Path secret = Files.createDirectory(home.resolve("secret"));
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rwx------"));
    try (WatchService service = watching.newWatchService()) {
      assertThrows(
          NotDirectoryException.class, () -> watcherPath(file).register(service, ENTRY_CREATE));
    }
    try (FileSystem bob = openFileSystem(shared, "bob", "bob-watching");
        WatchService service = bob.newWatchService()) {
      assertThrows(
          AccessDeniedException.class,
          () -> bob.getPath(secret.toString()).register(service, ENTRY_CREATE));
    }
  }

  @Test
  void cancellingKeyStopsItsThread() throws Exception {
    try (WatchService service = watching.newWatchService()) {
      watcherPath(home).register(service, ENTRY_CREATE).cancel();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              Thread.getAllStackTraces().keySet().stream()
                  .noneMatch(it -> it.getName().startsWith("skerry-watch")));
    }
  }

  /// Renames and replaces entries of `dir`, and returns the events of `watched`, its alias.
  private static List<String> eventsOfRenames(Path dir, Path watched) throws Exception {
    for (String name : List.of("a", "b", "c", "../outside", "../other")) {
      Files.writeString(dir.resolve(name).normalize(), name);
    }
    Files.createDirectory(dir.resolve("d"));
    Files.createDirectory(dir.resolve("e"));
    try (WatchService service = watched.getFileSystem().newWatchService()) {
      watched.register(service, ENTRY_CREATE, ENTRY_DELETE);
      Files.move(dir.resolve("a"), dir.resolve("b"), ATOMIC_MOVE);
      Files.move(dir.resolveSibling("outside"), dir.resolve("c"), ATOMIC_MOVE);
      Files.move(dir.resolve("b"), dir.resolveSibling("other"), ATOMIC_MOVE);
      Files.move(dir.resolve("d"), dir.resolve("e"), ATOMIC_MOVE);
      Files.createLink(dir.resolve("link"), dir.resolve("c"));
      Files.delete(dir.resolve("c"));
      Files.createFile(dir.resolve("c"));
      return take(service, 9);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void renamesAreReportedAsByTheDefaultFileSystem(@TempDir Path local) throws Exception {
    Path expected = Files.createDirectory(local.resolve("watched"));
    Path dir = Files.createDirectories(home.resolve("renames/watched"));
    assertEquals(eventsOfRenames(expected, expected), eventsOfRenames(dir, watcherPath(dir)));
  }

  @Test
  void nameThatNeverCeasesToExistIsReportedAsCreated(LocalCluster shared) throws Exception {
    Path dir = Files.createDirectory(home.resolve("replaced"));
    Path source = Files.writeString(dir.resolve("a"), "a");
    Path target = Files.writeString(dir.resolve("b"), "b");
    try (WatchService service = watching.newWatchService();
        Skerry client = shared.connect("alice")) {
      watcherPath(dir).register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
      client.files().exchange(source.toString(), target.toString());
      assertEquals(List.of("CREATE a", "CREATE b"), take(service, 2));
      Files.copy(source, target, REPLACE_EXISTING);
      assertEquals(List.of("CREATE b", "MODIFY b"), take(service, 2));
      client.files().renameWithWhiteout(source.toString(), target.toString(), true);
      assertEquals(List.of("DELETE a", "CREATE b", "CREATE a"), take(service, 3));
      Files.copy(target, dir.resolve("c"));
      assertEquals(List.of("CREATE c", "MODIFY c"), take(service, 2));
    }
  }
}
