package io.skerry.testkit.mount;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.spi.CachedFiles;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a mount with a high-latency link to its metadata server (ADR 0030).
///
/// Open responses carry inline data, so the bytes that cross the proxy show how many files were
/// opened. Prefetching may miss on a busy machine, so those checks are retried; the data must be
/// correct on every attempt.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("e2e")
@Requires(Feature.FUSE)
class MountHighLatencyTest {
  private static final int FILES = 20;
  private static final int FILE_BYTES = 4_000;

  private LocalCluster cluster;
  private FaultProxy proxy;
  private Skerry alice;
  private MountProcess mount;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"));
    resources.push(cluster);
    try (Skerry admin = cluster.connect("admin")) {
      // A single metadata server stores data inline only if `minReplicas` is 1.
      admin
          .cluster()
          .createNamespace(TestNamespaces.plain("far").withOwner("alice").withReplicas(1, 1));
    }
    proxy = FaultProxy.inFrontOf(cluster.metadataServers().getFirst());
    resources.push(proxy);
    proxy.delayMillis(4);
    alice = cluster.connect("alice");
    resources.push(alice);
    CliRun bob = CliRun.of(cluster, directory, List.of("bob"), List.of(proxy.address()));
    mount = MountProcess.start(bob, directory.resolve("far"), "/far");
    resources.push(mount);
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private static String name(int number) {
    return "%02d".formatted(number);
  }

  private Path populate(String name, IntUnaryOperator size) throws IOException {
    alice.files().createDirectories("/far/" + name, 0755);
    for (int i = 0; i < FILES; i++) {
      Contents.write(
          alice.files(), "/far/" + name + "/" + name(i), Contents.of(i, size.applyAsInt(i)));
    }
    return mount.dir().resolve(name);
  }

  private static void read(Path dir, int from, int to, IntUnaryOperator size) throws IOException {
    for (int i = from; i < to; i++) {
      assertArrayEquals(
          Contents.of(i, size.applyAsInt(i)), Files.readAllBytes(dir.resolve(name(i))));
    }
  }

  private static void list(Path dir) throws IOException {
    try (Stream<Path> entries = Files.list(dir)) {
      assertTrue(entries.count() >= FILES);
    }
  }

  /// Reads the first half of the files and returns whether most of the rest were prefetched.
  private boolean prefetches(Path dir) throws IOException {
    list(dir);
    long before = proxy.replyBytes();
    read(dir, 0, FILES / 2, _ -> FILE_BYTES);
    return proxy.replyBytes() - before > 0.8 * FILES * FILE_BYTES;
  }

  /// Retries until files are prefetched and then read without a second fetch.
  private void awaitPrefetchHits(Path dir) {
    eventually(() -> {
      long before = proxy.replyBytes();
      boolean prefetched = prefetches(dir);
      read(dir, FILES / 2, FILES, _ -> FILE_BYTES);
      return prefetched && proxy.replyBytes() - before < 1.4 * FILES * FILE_BYTES;
    });
  }

  @Test
  void prefetchedFilesAreUsedUnlessModified() throws IOException {
    Path dir = populate("changing", _ -> FILE_BYTES);
    awaitPrefetchHits(dir);
    eventually(() -> {
      read(dir, FILES / 2, FILES, _ -> FILE_BYTES); // drain earlier prefetches
      return prefetches(dir);
    });

    Contents.overwrite(alice.files(), "/far/changing/10", Contents.of(99, FILE_BYTES));
    alice.files().setMode("/far/changing/11", 0600);
    alice.files().rename("/far/changing/19", "/far/changing/12", true);

    assertThrows(
        AccessDeniedException.class, () -> Files.newInputStream(dir.resolve("11")).close());
    assertArrayEquals(Contents.of(99, FILE_BYTES), Files.readAllBytes(dir.resolve("10")));
    assertArrayEquals(Contents.of(19, FILE_BYTES), Files.readAllBytes(dir.resolve("12")));
  }

  @Test
  void prefetchDoesNotPreventAbortingNewFile() throws IOException {
    alice.files().createDirectory("/far/given-up", 0755);
    FileWriter writer = alice.files().create("/far/given-up/05-new", CreateOptions.defaults());
    Path dir = populate("given-up", _ -> FILE_BYTES);
    assertTrue(Files.exists(dir.resolve("05-new")));
    awaitPrefetchHits(dir);
    writer.abort();
    assertFalse(Files.exists(dir.resolve("05-new")));
  }

  /// In some rounds, the link is created between the kernel's LOOKUP and CREATE requests.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createRacingWithLinkHonorsNofollowAndPermissions(boolean link) throws Exception {
    FileSystem files = alice.files();
    String victim = "/far/victim-" + link;
    Contents.write(files, victim, new byte[1]);
    files.setMode(victim, link ? 0666 : 0622);
    try (ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor()) {
      for (int millis = 0; millis < 40; millis++) {
        String directory = "race-" + link + millis;
        files.createDirectory("/far/" + directory, 0777, 0);
        String name = "/far/" + directory + "/x";
        Callable<?> createLink =
            () -> link ? files.createSymbolicLink(name, victim) : files.createLink(name, victim);
        Future<?> linked = executor.schedule(createLink, millis, TimeUnit.MILLISECONDS);
        Path path = mount.dir().resolve(directory + "/x");
        try (FileChannel channel =
            FileChannel.open(path, CREATE, READ, WRITE, LinkOption.NOFOLLOW_LINKS)) {
          assertEquals(0, channel.size());
          assertThrows(ExecutionException.class, linked::get);
        } catch (IOException e) {
          assertTrue(
              link ? e.toString().contains("NOFOLLOW") : e instanceof AccessDeniedException,
              e::toString);
          linked.get();
        }
      }
    }
  }

  @Test
  void readsFilesOfAllSizes() throws IOException {
    IntUnaryOperator size = number -> (FILES - 1 - number) * 40_001;
    Path dir = populate("sizes", size);
    awaitPrefetchHits(populate("younger", _ -> FILE_BYTES));
    list(dir);
    read(dir, 0, FILES, size);
  }

  @Test
  void newXattrIsVisibleBeforeAndAfterCaching() throws IOException {
    Path dir = populate("attributes", _ -> FILE_BYTES);
    var view = Files.getFileAttributeView(dir.resolve("05"), UserDefinedFileAttributeView.class);
    awaitPrefetchHits(dir);
    assertEquals(List.of(), view.list());
    alice
        .files()
        .attributes()
        .set("/far/attributes/05", "user.a", new byte[0], FileAttributes.SetMode.ANY);
    assertEquals(List.of("a"), view.list());
    awaitPrefetchHits(populate("later", _ -> FILE_BYTES));
    assertEquals(List.of("a"), view.list());
  }

  @Test
  void secondLookupPrefetchesListableDirectory() throws IOException {
    var _ = populate("unlisted", _ -> 0);
    alice.files().setMode("/far/unlisted", 0711);
    var _ = populate("names", _ -> 0);
    eventually(() -> {
      ClientConfig config =
          cluster
              .config("bob", "")
              .withServers(List.of(proxy.address()))
              .withLeaderHints(LeaderHints.inMemory());
      try (Skerry bob = Skerry.connect(config.withMetadataCacheBytes(8 << 20))) {
        CachedFiles cached = CachedFiles.of(bob.files());
        eventually(() -> bob.files().exists("/far") && cached.isHighLatency("/far"));
        for (String path : List.of("unlisted/00", "unlisted/01", "names/00", "names/01")) {
          assertEquals(0, bob.files().stat("/far/" + path).size());
        }
        assertFalse(cached.cachedStatus("/far/unlisted/19").isPresent());
        return cached.cachedStatus("/far/names/19").isPresent();
      }
    });
  }
}
