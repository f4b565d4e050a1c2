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
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.spi.CachedFiles;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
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

/// A mount whose metadata server lies behind a long line (ADR 0030). Small files come with their
/// opens, so the bytes on the line say how many were opened. What saves time may fail on a busy
/// machine and is tried again; what is read must be right each time.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("e2e")
@Requires(Feature.FUSE)
class MountFarTest {
  private static final int FILES = 20;
  private static final int SMALL = 4_000;

  private LocalCluster cluster;
  private FaultProxy line;
  private Skerry alice;
  private MountProcess mount;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    cluster = LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"));
    started.push(cluster);
    try (Skerry admin = cluster.connect("admin")) {
      // One metadata server keeps contents only where one copy will do.
      admin
          .cluster()
          .createNamespace(NamespaceSpec.of("far").withOwner("alice").withReplicas(1, 1));
    }
    line = FaultProxy.inFrontOf(cluster.metadataServers().getFirst());
    started.push(line);
    line.delayMillis(4);
    alice = cluster.connect("alice");
    started.push(alice);
    CliRun bob = CliRun.of(cluster, directory, List.of("bob"), List.of(line.address()));
    mount = MountProcess.start(bob, directory.resolve("far"), "/far");
    started.push(mount);
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable one : started) {
      one.close();
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private static String name(int number) {
    return "%02d".formatted(number);
  }

  private Path filled(String name, IntUnaryOperator size) throws IOException {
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

  /// Reads the first half; answers whether much of the second has come along.
  private boolean readsAhead(Path dir) throws IOException {
    list(dir);
    long before = line.replyBytes();
    read(dir, 0, FILES / 2, _ -> SMALL);
    return line.replyBytes() - before > 0.8 * FILES * SMALL;
  }

  /// Until files have come ahead, and not again.
  private void awaitUsed(Path dir) {
    eventually(
        () -> {
          long before = line.replyBytes();
          boolean ahead = readsAhead(dir);
          read(dir, FILES / 2, FILES, _ -> SMALL);
          return ahead && line.replyBytes() - before < 1.4 * FILES * SMALL;
        });
  }

  @Test
  void whatWasOpenedAheadIsUsedUnlessItHasChanged() throws IOException {
    Path dir = filled("changing", _ -> SMALL);
    awaitUsed(dir);
    eventually(
        () -> {
          read(dir, FILES / 2, FILES, _ -> SMALL); // what is left of the last attempt
          return readsAhead(dir);
        });

    Contents.overwrite(alice.files(), "/far/changing/10", Contents.of(99, SMALL));
    alice.files().setMode("/far/changing/11", 0600);
    alice.files().rename("/far/changing/19", "/far/changing/12", true);

    assertThrows(
        AccessDeniedException.class, () -> Files.newInputStream(dir.resolve("11")).close());
    assertArrayEquals(Contents.of(99, SMALL), Files.readAllBytes(dir.resolve("10")));
    assertArrayEquals(Contents.of(19, SMALL), Files.readAllBytes(dir.resolve("12")));
  }

  @Test
  void aWriterCanStillGiveUpHisNewFile() throws IOException {
    alice.files().createDirectory("/far/given-up", 0755);
    FileWriter writer = alice.files().create("/far/given-up/05-new", CreateOptions.defaults());
    Path dir = filled("given-up", _ -> SMALL);
    assertTrue(Files.exists(dir.resolve("05-new")));
    awaitUsed(dir);
    writer.abort();
    assertFalse(Files.exists(dir.resolve("05-new")));
  }

  /// Some rounds fall between the kernel's lookup and its wish to create.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatGetsTheNameMeanwhileIsNeitherFollowedNorReadWithoutTheRight(boolean link)
      throws Exception {
    FileSystem files = alice.files();
    String victim = "/far/victim-" + link;
    Contents.write(files, victim, new byte[1]);
    files.setMode(victim, link ? 0666 : 0622);
    try (ScheduledExecutorService other = Executors.newSingleThreadScheduledExecutor()) {
      for (int millis = 0; millis < 40; millis++) {
        String directory = "race-" + link + millis;
        files.createDirectory("/far/" + directory, 0777, 0);
        String name = "/far/" + directory + "/x";
        Callable<?> naming =
            () -> link ? files.createSymbolicLink(name, victim) : files.createLink(name, victim);
        Future<?> named = other.schedule(naming, millis, TimeUnit.MILLISECONDS);
        Path path = mount.dir().resolve(directory + "/x");
        try (FileChannel made =
            FileChannel.open(path, CREATE, READ, WRITE, LinkOption.NOFOLLOW_LINKS)) {
          assertEquals(0, made.size());
          assertThrows(ExecutionException.class, named::get);
        } catch (IOException e) {
          assertTrue(
              link ? e.toString().contains("NOFOLLOW") : e instanceof AccessDeniedException,
              e::toString);
          named.get();
        }
      }
    }
  }

  @Test
  void contentsOfAnySizeAreRight() throws IOException {
    IntUnaryOperator size = number -> (FILES - 1 - number) * 40_001;
    Path dir = filled("sizes", size);
    awaitUsed(filled("younger", _ -> SMALL));
    list(dir);
    read(dir, 0, FILES, size);
  }

  @Test
  void anExtendedAttributeShowsAtOnceAndWhenItHasRested() throws IOException {
    Path dir = filled("attributes", _ -> SMALL);
    var view = Files.getFileAttributeView(dir.resolve("05"), UserDefinedFileAttributeView.class);
    awaitUsed(dir);
    assertEquals(List.of(), view.list());
    alice
        .files()
        .attributes()
        .set("/far/attributes/05", "user.a", new byte[0], FileAttributes.SetMode.ANY);
    assertEquals(List.of("a"), view.list());
    awaitUsed(filled("later", _ -> SMALL));
    assertEquals(List.of("a"), view.list());
  }

  @Test
  void theSecondNameOfADirectoryBringsTheOthersIfItMayBeListed() throws IOException {
    var _ = filled("unlisted", _ -> 0);
    alice.files().setMode("/far/unlisted", 0711);
    var _ = filled("names", _ -> 0);
    eventually(
        () -> {
          ClientConfig far =
              cluster
                  .config("bob", "")
                  .withServers(List.of(line.address()))
                  .withLeaderHints(LeaderHints.inMemory());
          try (Skerry bob = Skerry.connect(far.withMetadataCacheBytes(8 << 20))) {
            CachedFiles kept = CachedFiles.of(bob.files());
            eventually(() -> bob.files().exists("/far") && kept.isHighLatency("/far"));
            for (String path : List.of("unlisted/00", "unlisted/01", "names/00", "names/01")) {
              assertEquals(0, bob.files().stat("/far/" + path).size());
            }
            assertFalse(kept.cachedStatus("/far/unlisted/19").isPresent());
            return kept.cachedStatus("/far/names/19").isPresent();
          }
        });
  }
}
