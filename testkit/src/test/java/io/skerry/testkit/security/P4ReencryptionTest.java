package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.OldKeyReport;
import io.skerry.client.admin.ReencryptionStatus;
import io.skerry.client.internal.ClusterConnection;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.FileKey;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StoppedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// P4: after a re-encryption, leaked file keys protect no current data, and the report names
/// everything that still uses them.
@Tag("e2e")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class P4ReencryptionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final byte[] DATA = Contents.of(1, 200_000);

  @TempDir static Path directory;
  private LocalCluster cluster;
  private Skerry admin;
  private FileSystem files;
  private Keys keys;
  private CliRun cli;

  @BeforeAll
  void startCluster() throws IOException {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "192m")
            .withCapacity(1L << 30)
            .withSetting("openFileLease", "4s")
            .withSetting("placement.groupsPerNode", "2");
    cluster = LocalCluster.start(spec, directory.resolve("cluster"));
    admin = Skerry.connect(cluster.config("admin", "a").withMemoryBytes(64L << 20));
    files = admin.files();
    keys = admin.cluster().keys();
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));

    Contents.write(files, "/demo/f", Contents.of(1, 10));
    String report = cli.succeed("key", "reencrypt", "/demo");
    assertTrue(report.contains("waiting for a worker"), report);
    assertTrue(cli.run(List.of("health")).out().contains("waiting for a worker"));
    cluster.addWorker("w1");
  }

  @AfterAll
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  @Test
  void replacesEveryKeyDespiteRestartAndFullQuota() throws IOException {
    List<String> paths = populate();
    Set<ByteString> leaked = keysOf(paths);
    Map<FileStatus, byte[]> before = new HashMap<>();
    for (String path : paths) {
      before.put(files.stat(path), Contents.read(files, path));
    }
    Contents.write(files, "/all/trashed", DATA);
    leaked.addAll(keysOf(List.of("/all/trashed")));
    files.delete("/all/trashed");
    files.quotas().set("/all/d", 1, 1);

    admin.cluster().pauseJob(Job.REENCRYPTION, Duration.ofHours(1));
    CliRun.Result paused =
        cli.run(List.of("key", "reencrypt", "/all", "--wait", "--stall-timeout", "1s"));
    assertEquals(1, paused.exitCode());
    assertTrue(paused.out().contains("skerry job resume reencryption"), paused::toString);
    cli.succeed("job", "resume", "reencryption");
    await().atMost(TIMEOUT).until(() -> status("all").rewrittenBytes() > 0);
    cluster.kill("m1");
    cluster.restart("m1");
    String report = finish("all");

    assertTrue(report.contains("No file, snapshot, file version or unreleased backup"), report);
    for (Map.Entry<FileStatus, byte[]> file : before.entrySet()) {
      assertEquals(file.getKey(), files.stat(file.getKey().path()));
      assertArrayEquals(file.getValue(), Contents.read(files, file.getKey().path()));
    }
    assertEquals(1, open("/all/d/small1").getInlineChunksCount());
    files.trash().restore(files.trash().list("/all").iterator().next());
    paths.add("/all/trashed");
    assertTrue(Collections.disjoint(leaked, keysOf(paths)));
    cli.succeed("fsck");
  }

  private List<String> populate() throws IOException {
    admin
        .cluster()
        .createNamespace(
            TestNamespaces.plain("all").withReplicas(2, 1).withSizes(1 << 16, 32 << 20));
    admin
        .cluster()
        .updateNamespace("all", NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1)));
    files.createDirectory("/all/d", 0755);
    List<String> paths = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      paths.add("/all/d/small" + i);
      Contents.write(files, paths.getLast(), Contents.of(i, 10 * i));
    }
    Contents.write(files, "/all/d/large", new byte[17 << 20]);
    Contents.write(files, "/all/d/sparse", DATA);
    files.punchHole("/all/d/sparse", 1_000, 100_000);
    files.cloneFile("/all/d/sparse", "/all/d/clone", 0600);
    files.createLink("/all/d/link", "/all/d/sparse");
    List.of("large", "sparse", "clone", "link").forEach(name -> paths.add("/all/d/" + name));
    return paths;
  }

  @Test
  void rewritesErasureCodedDataOfReadOnlyReplica() throws IOException {
    admin.cluster().createNamespace(TestNamespaces.plain("coded").withReplicas(1, 1));
    admin
        .cluster()
        .updateNamespace(
            "coded",
            NamespaceSettings.of(
                    NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(2, 1)))
                .with(NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofSeconds(1)));
    byte[] content = Contents.of(2, 2 << 20);
    Mirrors mirrors = admin.cluster().mirrors();
    mirrors.create(
        new MirrorSpec(
            "coded",
            "link",
            "link",
            MirrorConfig.Role.REPLICA,
            new MirrorConfig.Peer("c", "far", ""),
            "",
            MirrorConfig.Settings.DEFAULT,
            true,
            false));
    mirrors.acquire("coded", "link");
    Contents.write(files, "/coded/f", content);
    await().atMost(TIMEOUT).until(() -> open("/coded/f").getErasureCodedChunksCount() == 1);
    Set<ByteString> leaked = keysOf(List.of("/coded/f"));
    keys.reencrypt("coded");
    finish("coded");
    assertEquals(1, open("/coded/f").getErasureCodedChunksCount());
    assertTrue(Collections.disjoint(leaked, keysOf(List.of("/coded/f"))));
    assertArrayEquals(content, Contents.read(files, "/coded/f"));
  }

  @Test
  void unreadableFileIsReportedAndBlocksNoOther() throws Exception {
    admin.cluster().createNamespace(TestNamespaces.plain("damaged").withReplicas(1, 1));
    Contents.write(files, "/damaged/lost", DATA);
    Contents.write(files, "/damaged/intact", DATA);
    long lost = open("/damaged/lost").getExtents(0).getChunk().getLow();
    List<String> nodes = List.of("s1", "s2", "s3");
    for (String name : nodes) {
      cluster.stop(name);
      try (StoppedNode node = StoppedNode.open(cluster, name)) {
        node.keys().stream().filter(key -> key.chunk().low() == lost).forEach(node::forge);
      }
    }
    nodes.forEach(cluster::restart);
    keys.reencrypt("damaged");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          String report = cli.succeed("key", "reencrypt", "/damaged", "--status");
          assertTrue(
              report.contains("1 file(s) left")
                  && report.contains("/damaged/lost: cannot be rewritten"),
              report);
        });
    cli.succeed("rm", "--skip-trash", "/damaged/lost");
    finish("damaged");
    assertArrayEquals(DATA, Contents.read(files, "/damaged/intact"));
  }

  @Test
  void openWritersAreReportedAndLoseNothing() throws IOException {
    admin.cluster().createNamespace(TestNamespaces.plain("open"));
    Contents.write(files, "/open/read", DATA);
    List<String> paths = List.of("/open/log", "/open/late", "/open/staged");
    Set<ByteString> leaked;
    try (FileReader reader = files.openWithLease("/open/read");
        FileWriter log = files.create(paths.get(0), CreateOptions.defaults());
        FileWriter late = files.create(paths.get(1), CreateOptions.defaults().creatingOnCommit());
        StagedFile staged = files.stage(paths.get(2), "", false)) {
      for (FileWriter writer : List.of(log, late)) {
        writer.write(DATA, 0, 100_000);
        writer.sync();
      }
      leaked = keysOf(paths.subList(0, 2));
      keys.rotateMac(Duration.ofHours(1));
      keys.retireMac(/* force= */ true);
      keys.reencrypt("open");
      // The reader's file leaves the queue after one lease, which the writers must therefore renew.
      await()
          .atMost(TIMEOUT)
          .until(() -> !status("open").scanning() && status("open").pendingFiles() <= 3);
      String report = cli.succeed("key", "reencrypt", "/open");
      assertTrue(report.contains("/open/log: may be open for writing"), report);
      cli.succeed("fsck");
      log.write(DATA, 100_000, 100_000);
      late.write(DATA, 100_000, 100_000);
      staged.write(DATA, 0, DATA.length);
      staged.publish(EntryAttributes.ofMode(0600), false);
      assertEquals(1, reader.read(0, new byte[1], 0, 1));
    }
    finish("open");
    assertTrue(Collections.disjoint(leaked, keysOf(paths)));
    for (String path : paths) {
      assertArrayEquals(DATA, Contents.read(files, path), path);
    }
  }

  @Test
  void reportsHistoryAndBackupsUntilTheyAreRemoved() throws IOException {
    admin.cluster().createNamespace(TestNamespaces.plain("past"));
    admin.cluster().updateNamespace("past", NamespaceSettings.of(NamespaceSetting.VERSIONS, 5));
    Contents.write(files, "/past/f", Contents.of(3, 100_000));
    Contents.overwrite(files, "/past/f", DATA);
    files.snapshots().create("past", "old");
    Set<ByteString> leaked = keysOf(List.of("/past/f"));
    cli.succeed("key", "reencrypt", "/past", "--wait");
    files.snapshots().create("past", "new");
    long first = backup("first");

    files.cloneFile("/past/.snapshots/old/f", "/past/restored", 0600);
    String report = finish("past");
    assertTrue(report.contains("(skerry snapshot delete past NAME):\n  old\n"), report);
    assertTrue(Collections.disjoint(leaked, keysOf(List.of("/past/f", "/past/restored"))));
    assertEquals(
        new OldKeyReport(List.of("old"), List.of("/past/f"), List.of(first), 0),
        keys.oldKeys("past"));

    cli.succeed("snapshot", "delete", "past", "old");
    cli.succeed("version", "purge", "/past/f");
    Backups backups = admin.cluster().backups();
    await().atMost(TIMEOUT).until(() -> backups.retainedBytes() == DATA.length + 100_000);
    long second = backup("second");
    String json = cli.succeed("key", "reencrypt", "/past", "--status", "--json");
    assertTrue(
        json.contains("\"snapshots\":[],\"versionPaths\":[],\"backups\":[" + first + "]"), json);
    backups.release(first);
    await().atMost(TIMEOUT).until(() -> backups.retainedBytes() == 0);
    assertEquals(List.of(), keys.oldKeys("past").backups());
    backups.release(second);
  }

  private long backup(String name) throws IOException {
    return admin.cluster().backups().create(directory.resolve(name), Duration.ofDays(1)).id();
  }

  private String finish(String namespace) {
    return cli.succeed(
        "key", "reencrypt", namespace, "--status", "--wait", "--stall-timeout", "90s");
  }

  private ReencryptionStatus status(String namespace) throws IOException {
    return keys.reencryption(namespace).orElseThrow();
  }

  /// Returns the plaintext keys of all the files' data, as any reader could save them.
  private Set<ByteString> keysOf(List<String> paths) throws IOException {
    Set<ByteString> found = new HashSet<>();
    for (String path : paths) {
      open(path).getKeysList().stream().map(FileKey::getKey).forEach(found::add);
    }
    assertFalse(found.isEmpty());
    return found;
  }

  private OpenFileReply open(String path) throws IOException {
    return ((ClusterConnection) admin).data().calls().open(RemotePath.parse(path));
  }
}
