package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P6 while a namespace with default settings changes its replicas and sites, although it shares
/// its placement groups with `/demo`. Nodes s1, s3 and s5 are at site a; s2 and s4 are at b.
@Tag("e2e")
@Tag("long")
@Order(2)
class P6RelocationClusterTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> SITE_A = List.of("s1", "s3", "s5");
  private static final List<String> SITE_B = List.of("s2", "s4");
  private static final int LARGE = 400_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Map<String, byte[]> expected = new TreeMap<>();

  private static ClusterSpec spec(int metadata) {
    return new ClusterSpec(metadata, 5, 2, "256m")
        .withSetting("openFileLease", "2s")
        .withSetting("placement.groupsPerNode", "2");
  }

  @Test
  void constraintMovesAllKindsOfDataOfOneNamespace() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(spec(3), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      cli.succeed("namespace", "create", "lake", "--snapshots-daily=0");
      try (Skerry writer = cluster.connect("admin")) {
        writeShardsOfAFormerScheme(cluster, cli, writer);
        writeHistory(writer.files());
        long backup = admin.cluster().backups().create(directory.resolve("backup"), TIMEOUT).id();
        try (FileWriter open = create(writer.files(), "/lake/open", 20 << 20)) {
          cli.succeed("namespace", "set", "lake", "sites=a=2");
          String leader = cluster.awaitLeader(1);
          cluster.kill(leader);
          open.sync();
          cluster.restart(leader);
        }
        awaitPhase(admin, "older backups");
        assertTrue(cli.succeed("namespace", "show", "lake").contains("residency:      not met"));
        assertTrue(HealthQueries.hasProblem(admin.cluster(), ProblemCode.SITE_CONSTRAINT_PENDING));
        admin.cluster().backups().release(backup);
      }
      awaitMet(admin);

      assertTrue(
          cli.succeed("namespace", "show", "lake").contains("met; data is stored only at a"));
      assertTrue(cli.succeed("health").contains("only at the required sites: /lake"));
      assertEquals(0, bytes(cluster, SITE_B));
      assertEquals(3, admin.cluster().namespace("demo").get(NamespaceSetting.REPLICAS));
      SITE_B.forEach(cluster::kill);
      admin.files().trash().restore(admin.files().trash().list("/lake").iterator().next());
      assertIntact(admin);
      String version = admin.files().versions().list("/lake/edited").getLast().id();
      admin.files().versions().restore("/lake/edited", version);
      assertArrayEquals(Contents.of(7, LARGE), Contents.read(admin.files(), "/lake/edited"));
    }
  }

  @Test
  void loweringFreesSpaceAndSurvivesAReversalAndARestore() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(spec(1), directory.resolve("cluster"))) {
      Path backup = directory.resolve("backup");
      try (Skerry admin = cluster.connect("admin")) {
        CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
        cli.succeed("namespace", "create", "lake", "--snapshots-daily=0");
        try (Skerry writer = cluster.connect("admin")) {
          write(writer.files(), "/demo/other", LARGE);
          try (FileWriter open = create(writer.files(), "/lake/open", 40 << 20)) {
            cli.succeed("namespace", "set", "lake", "sites=b=2");
            cli.succeed("namespace", "set", "lake", "sites=none", "replicas=1");
            open.write(Contents.of(1, 60 << 20));
          }
          expected.remove("/lake/open");
          assertEquals(100 << 20, Contents.read(writer.files(), "/lake/open").length);
          write(writer.files(), "/lake/small", LARGE);
        }
        awaitMet(admin);
        awaitBytes(cluster, 4L * LARGE + (100 << 20));

        admin.files().truncate("/lake/open", 0);
        admin.files().versions().purge("/lake/open");
        awaitBytes(cluster, 4L * LARGE);
        admin.cluster().backups().create(backup, TIMEOUT);
        cli.succeed("namespace", "set", "lake", "replicas=3");
        awaitPhase(admin, "older backups");
      }
      cluster.restoreMetadata(backup);
      cluster.awaitStorageNodesUp(5);
      try (Skerry admin = cluster.connect("admin")) {
        assertIntact(admin);
        admin.cluster().backups().finalizeRestore();
        awaitBytes(cluster, 4L * LARGE);
      }
    }
  }

  private void writeShardsOfAFormerScheme(LocalCluster cluster, CliRun cli, Skerry writer)
      throws IOException {
    cli.succeed("namespace", "set", "lake", "erasure-coding=rs-2-1", "erasure-coding-after=1s");
    write(writer.files(), "/lake/coded", 2 << 20);
    cluster.addWorker("w1");
    await().atMost(TIMEOUT).until(() -> writer.cluster().namespace("lake").erasureCodedBytes() > 0);
    cli.succeed("namespace", "set", "lake", "erasure-coding=none", "compression=zstd");
  }

  private void writeHistory(FileSystem files) throws IOException {
    write(files, "/lake/inline", 10_000);
    expected.put("/lake/compressed-inline", Contents.compressible(1, 10_000));
    Contents.write(files, "/lake/compressed-inline", Contents.compressible(1, 10_000));
    files.createDirectory("/lake/old", 0755);
    Contents.write(files, "/lake/old/f", Contents.of(6, LARGE));
    expected.put(
        files.snapshots().create("lake", "before").path() + "/old/f", Contents.of(6, LARGE));
    files.deleteTreePermanently("/lake/old");
    Contents.write(files, "/lake/edited", Contents.of(7, LARGE));
    Contents.overwrite(files, "/lake/edited", Contents.of(8, LARGE));
    write(files, "/lake/trashed", LARGE + 1);
    files.cloneFile("/lake/trashed", "/lake/clone", 0644);
    expected.put("/lake/clone", Contents.of(LARGE + 1, LARGE + 1));
    files.delete("/lake/trashed");
  }

  private void write(FileSystem files, String path, int length) throws IOException {
    create(files, path, length).close();
  }

  private FileWriter create(FileSystem files, String path, int length) throws IOException {
    byte[] content = Contents.of(length, length);
    expected.put(path, content);
    FileWriter writer = files.create(path, CreateOptions.defaults());
    writer.write(content);
    return writer;
  }

  private void assertIntact(Skerry admin) throws IOException {
    for (Map.Entry<String, byte[]> file : expected.entrySet()) {
      assertArrayEquals(
          file.getValue(), Contents.read(admin.files(), file.getKey()), file.getKey());
    }
    List<FsckFinding> findings = new ArrayList<>();
    admin.cluster().fsck(findings::add);
    assertEquals(List.of(), findings);
  }

  private static void awaitPhase(Skerry admin, String text) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> admin.cluster().namespace("lake").relocation(),
            it -> it.filter(movement -> movement.phase().contains(text)).isPresent());
  }

  private static void awaitMet(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .until(() -> admin.cluster().namespace("lake").relocation(), Optional::isEmpty);
  }

  private static void awaitBytes(LocalCluster cluster, long total) {
    await()
        .atMost(TIMEOUT)
        .until(() -> bytes(cluster, SITE_A) + bytes(cluster, SITE_B), it -> it == total);
  }

  private static long bytes(LocalCluster cluster, List<String> nodes) {
    return nodes.stream()
        .mapToLong(node -> (long) StatusPages.metric(cluster, node, "skerry_storage_logical_bytes"))
        .sum();
  }
}
