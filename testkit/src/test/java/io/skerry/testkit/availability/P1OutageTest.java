package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// An outage that outlasts the session lease and the call timeout loses no writes (ADR 0039).
@Tag("e2e")
@Timeout(180)
final class P1OutageTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int CHUNK_BYTES = 1 << 20;

  /// Enough for a stored chunk, one that awaits its receipts and one that is half streamed.
  private static final byte[] DATA = Contents.of(1, 5 * CHUNK_BYTES / 2);

  private static final byte[] LINE = Contents.of(2, 100);
  private static final LockSpec LOCK = LockSpec.wholeFile(/* exclusive= */ true);
  private static final CreateOptions NEW = CreateOptions.defaults();
  private static final List<String> NODES = List.of("s1", "s2", "s3");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private static LocalCluster cluster;
  private static Skerry admin;

  private FaultProxy proxy;

  @BeforeAll
  static void start() throws IOException {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m")
            .withSetting("sessionLease", "4s")
            .withSetting("openFileLease", "2s");
    cluster = LocalCluster.start(spec, directory);
    admin = cluster.connect("admin");
    admin
        .cluster()
        .createNamespace(
            TestNamespaces.plain("out").withMode(0777).withSizes(64 << 10, CHUNK_BYTES));
    admin
        .cluster()
        .createNamespace(TestNamespaces.plain("inline").withMode(0777).withReplicas(1, 1));
    Contents.write(admin.files(), "/out/existing", DATA);
    Contents.write(admin.files(), "/inline/existing", LINE);
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  @BeforeEach
  void startProxy() {
    proxy = FaultProxy.inFrontOf(cluster.metadataServers().getFirst());
  }

  @AfterEach
  void closeProxy() {
    proxy.close();
  }

  @Test
  void onlyTheLockedFileIsFencedAfterAPartition() throws Exception {
    Contents.write(admin.files(), "/out/foreign", new byte[0]);
    admin.files().setMode("/out/foreign", 0666);
    try (Skerry client = Skerry.connect(proxied("alice"))) {
      FileSystem files = client.files();
      Map<String, FileWriter> writers =
          Map.of(
              "/out/read-only", files.create("/out/read-only", NEW.withMode(0444)),
              "/out/foreign", files.create("/out/foreign", NEW.appending()),
              "/out/on-commit", files.create("/out/on-commit", NEW.creatingOnCommit()));
      for (FileWriter writer : writers.values()) {
        writer.write(DATA);
      }
      StagedFile staged = files.stage("/out/staged", "", false);
      staged.write(DATA, 0, DATA.length);
      FileEditor locked = files.edit("/out/locked", NEW);
      FileLock lock = locked.tryLock(LOCK).orElseThrow();
      locked.write(0, DATA, 0, DATA.length);

      proxy.disconnect();
      awaitLockExpiry("/out/locked");
      proxy.restore();

      assertFalse(lock.isValid());
      files.locks().release(locked.inodePath(), lock.spec()); // does not make the old data valid
      for (Map.Entry<String, FileWriter> writer : writers.entrySet()) {
        writer.getValue().write(DATA);
        writer.getValue().close();
        assertContent(writer.getKey(), DATA, DATA);
      }
      staged.publish(EntryAttributes.ofMode(0644), false);
      assertContent("/out/staged", DATA);
      assertEquals(ErrorCode.LOCK_LOST, errorOf(locked::close));
      assertContent("/out/locked");
      try (FileEditor again = files.edit("/out/locked", NEW.updating())) {
        assertTrue(again.tryLock(LOCK).orElseThrow().isValid());
      }
    }
  }

  @Test
  void p8AppendWithLostResponseIsAppliedOnce() throws Exception {
    try (Skerry client = Skerry.connect(proxied("alice"))) {
      assertTrue(client.files().edit("/inline/lock", NEW).tryLock(LOCK).isPresent());
      FileWriter log = client.files().create("/inline/log", NEW.appending());
      log.write(LINE);

      proxy.dropReplies();
      assertThrows(SkerryException.class, log::sync);
      proxy.disconnect();
      assertThrows(SkerryException.class, log::sync);
      awaitLockExpiry("/inline/lock");
      proxy.restore();

      log.write(LINE);
      log.close();
      assertContent("/inline/log", LINE, LINE);
    }
  }

  @Test
  void failedCallsLoseNothingWhenTheClusterRestarts() throws Exception {
    try (Skerry client = Skerry.connect(proxied("alice"))) {
      FileWriter writer = client.files().create("/out/restart", NEW);
      FileWriter replacement = client.files().create("/out/incomplete", NEW.creatingOnCommit());
      List<byte[]> accepted = new ArrayList<>(List.of(DATA));
      writer.write(DATA);

      cluster.killAll();
      try {
        writeUntilFailure(writer, accepted);
        writeUntilFailure(replacement, new ArrayList<>());
        assertThrows(SkerryException.class, writer::sync);
      } finally {
        cluster.restart("m1");
        NODES.forEach(cluster::restart);
        Contents.write(admin.files(), "/out/restarted", DATA);
      }

      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(writer::sync);
      writer.close();
      assertContent("/out/restart", accepted.toArray(byte[][]::new));
      assertThrows(SkerryException.class, replacement::close);
      assertEquals(ErrorCode.NOT_FOUND, errorOf(() -> admin.files().stat("/out/incomplete")));
    }
  }

  @Test
  void p5UserRevokedDuringTheOutageIsRefused() throws Exception {
    try (Skerry client = Skerry.connect(proxied("bob"))) {
      FileWriter writer = client.files().create("/out/revoked", NEW);
      writer.write(DATA);
      proxy.disconnect();
      admin.cluster().revokeUser("bob");
      assertThrows(SkerryException.class, writer::sync);
      proxy.restore();

      assertThrows(SkerryException.class, writer::close);
      assertContent("/out/revoked");
    }
  }

  @Test
  void hardClientWaitsForMetadataServersAndStorageNodes() throws Exception {
    List<String> log = new CopyOnWriteArrayList<>();
    ClientConfig config = proxied("alice").withCallTimeout(Duration.ofSeconds(1));
    try (ExecutorService threads = Executors.newCachedThreadPool();
        Skerry client = Skerry.connect(config.withHardRetries(log::add))) {
      FileSystem files = client.files();
      proxy.disconnect();
      NODES.forEach(cluster::kill);
      Future<byte[]> read = threads.submit(() -> Contents.read(files, "/out/existing"));
      Future<?> write =
          threads.submit(() -> {
            Contents.write(files, "/out/hard", DATA);
            return true;
          });
      try {
        await().atMost(TIMEOUT).until(client::isWaitingForCluster);
        proxy.restore();
        await()
            .atMost(TIMEOUT)
            .until(() -> log.toString().contains("storage nodes not responding"));
      } finally {
        NODES.forEach(cluster::restart);
      }

      assertArrayEquals(DATA, read.get());
      write.get();
      assertContent("/out/hard", DATA);
      assertTrue(
          log.containsAll(List.of("metadata servers OK", "storage nodes OK")), log::toString);
      assertFalse(client.isWaitingForCluster());
      assertEquals(
          ErrorCode.PERMISSION_DENIED,
          errorOf(() -> Contents.overwrite(files, "/out/existing", LINE)));
      cluster.awaitStorageNodesUp(NODES.size());
    }
  }

  private static void writeUntilFailure(FileWriter writer, List<byte[]> accepted) {
    assertThrows(
        SkerryException.class,
        () -> {
          for (int seed = 0; seed < 10; seed++) {
            byte[] bytes = Contents.of(seed, DATA.length);
            writer.write(bytes);
            accepted.add(bytes);
          }
        });
  }

  private static ErrorCode errorOf(Executable call) {
    return assertThrows(SkerryException.class, call).errorCode();
  }

  private static void awaitLockExpiry(String path) throws Exception {
    try (FileEditor editor = admin.files().edit(path, NEW.updating())) {
      editor.lock(LOCK, TIMEOUT).orElseThrow().close();
    }
  }

  private static void assertContent(String path, byte[]... parts) throws IOException {
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    Stream.of(parts).forEach(expected::writeBytes);
    assertArrayEquals(expected.toByteArray(), Contents.read(admin.files(), path), path);
  }

  private ClientConfig proxied(String user) {
    return cluster
        .config(user, "a")
        .withServers(List.of(proxy.address()))
        .withLeaderHints(new NoDiscovery())
        .withCallTimeout(Duration.ofSeconds(4));
  }

  /// Makes a client ignore the advertised addresses, which would bypass the proxy.
  private static final class NoDiscovery implements LeaderHints {
    @Override
    public Optional<String> leader(String scope) {
      return Optional.empty();
    }

    @Override
    public void saveLeader(String scope, String address) {}

    @Override
    public LeaderHints.Servers servers() {
      return new LeaderHints.Servers(Long.MAX_VALUE, List.of());
    }
  }
}
