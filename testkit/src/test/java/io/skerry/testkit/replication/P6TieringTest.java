package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.StoreSpec;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.store.StoreKeys;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P6: replicated and erasure-coded data moves to an external store and back, and loses its
/// replicas only while the store has an intact copy.
@Tag("e2e")
@Tag("long")
class P6TieringTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final List<String> NODES = List.of("s1", "s2", "s3");
  private static final int SMALL_FILES = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Map<String, byte[]> files = new TreeMap<>();
  private LocalCluster cluster;
  private Skerry admin;
  private Path store;

  @BeforeEach
  void startCluster() throws IOException {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "192m")
            .withSetting("openFileLease", "2s")
            .withSetting("placement.groupsPerNode", "2");
    store = Files.createDirectory(directory.resolve("nas"));
    cluster = LocalCluster.start(spec, directory.resolve("cluster"));
    admin = cluster.connect("admin");
    cluster.addWorker("w1");
  }

  @AfterEach
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  @Test
  void dataMovesToTheStoreAndBack() throws Exception {
    admin.cluster().stores().add(StoreSpec.of("cold", "file:" + store));
    writeFiles();
    evictDespiteDamage();
    readDuringOutage();
    deleteWhileReading();

    set("store", "none");
    eventually().until(() -> packs().isEmpty() && chunksOnNodes() >= 2L * files.size());
    assertReadable();
    assertEquals(List.of(), findings());
    eventually().untilAsserted(() -> admin.cluster().stores().remove("cold", false));
  }

  private void writeFiles() throws IOException {
    admin
        .cluster()
        .createNamespace(
            TestNamespaces.plain("lake").withReplicas(2, 2).withSizes(1 << 16, 64 << 20));
    set("erasure-coding", "rs-2-1", "erasure-coding-after", "1s");
    files.put("/lake/large", Contents.of(1, 9 << 20));
    files.put("/lake/text", Contents.compressible(2, 3 << 20));
    for (int i = 0; i < SMALL_FILES; i++) {
      files.put("/lake/small" + i, Contents.of(i, 100_000));
    }
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Contents.write(admin.files(), file.getKey(), file.getValue());
    }
    eventually()
        .until(() ->
            admin.cluster().namespaces().stream()
                .anyMatch(it -> it.erasureCodedBytes() == 12 << 20));
  }

  /// A node is down during the upload. Then one pack is deleted, and the other corrupted.
  private void evictDespiteDamage() throws IOException {
    cluster.stop("s1");
    set("store", "cold", "keep-local", "1h");
    eventually()
        .until(() -> packBytes() > (9 << 20) + SMALL_FILES * 100_000 && packs().size() == 2);
    cluster.restart("s1");
    List<Path> packs = packs();
    byte[] first = Files.readAllBytes(packs.getFirst());
    byte[] second = Files.readAllBytes(packs.getLast());
    byte[] corrupt = second.clone();
    corrupt[corrupt.length / 2] ^= 1;
    Files.delete(packs.getFirst());
    Files.write(packs.getLast(), corrupt);

    set("keep-local", "0s");
    eventually().until(() -> chunksOnNodes() == 0);
    assertArrayEquals(first, Files.readAllBytes(packs.getFirst()));
    assertArrayEquals(second, Files.readAllBytes(packs.getLast()));
  }

  private void readDuringOutage() throws IOException {
    Path unmounted = directory.resolve("unmounted");
    DurableFiles.rename(store, unmounted);
    files.put("/lake/new", Contents.of(3, 100_000));
    Contents.write(admin.files(), "/lake/new", files.get("/lake/new"));
    try (Skerry reader =
        Skerry.connect(cluster.config("admin", "a").withCallTimeout(Duration.ofSeconds(8)))) {
      assertArrayEquals(files.get("/lake/new"), Contents.read(reader.files(), "/lake/new"));
      String error =
          assertThrows(IOException.class, () -> Contents.read(reader.files(), "/lake/small0"))
              .getMessage();
      assertTrue(String.valueOf(error).contains("store cold"), error);
    }
    assertEquals(2, chunksOnNodes());
    DurableFiles.rename(unmounted, store);
    eventually().until(() -> chunksOnNodes() == 0);
    assertReadable();
  }

  /// A reader keeps its version, and a pack that is mostly deleted is replaced by a smaller one.
  private void deleteWhileReading() throws IOException {
    try (FileReader reader = admin.files().open("/lake/large")) {
      byte[] expected = files.put("/lake/large", Contents.of(4, 100_000));
      Contents.overwrite(admin.files(), "/lake/large", files.get("/lake/large"));
      for (int i = 1; i < SMALL_FILES; i++) {
        files.remove("/lake/small" + i);
        admin.files().delete("/lake/small" + i);
      }
      files.remove("/lake/text");
      admin.files().delete("/lake/text");
      eventually().until(() -> packBytes() < (9 << 20) + 500_000);

      byte[] read = new byte[9 << 20];
      for (int offset = 0; offset < read.length; ) {
        offset += reader.read(offset, read, offset, read.length - offset);
      }
      assertArrayEquals(expected, read);
    }
    eventually().until(() -> packBytes() < 500_000);
    assertReadable();
  }

  private void assertReadable() throws IOException {
    try (Skerry reader = cluster.connect("admin")) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        assertArrayEquals(
            file.getValue(), Contents.read(reader.files(), file.getKey()), file.getKey());
      }
    }
  }

  private List<FsckFinding> findings() throws IOException {
    List<FsckFinding> findings = new ArrayList<>();
    admin.cluster().fsck(findings::add);
    return findings;
  }

  private void set(String... namesAndValues) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      texts.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    admin.cluster().updateNamespace("lake", NamespaceSettings.parse(texts));
  }

  private List<Path> packs() throws IOException {
    try (Stream<Path> all = Files.walk(store)) {
      return all.filter(it -> StoreKeys.parsePack("packs/" + it.getFileName()).isPresent())
          .sorted()
          .toList();
    }
  }

  private long packBytes() throws IOException {
    long bytes = 0;
    for (Path pack : packs()) {
      bytes += Files.size(pack);
    }
    return bytes;
  }

  private long chunksOnNodes() throws IOException {
    long chunks = 0;
    for (String node : NODES) {
      chunks += (long) StatusPages.metric(cluster, node, "skerry_storage_chunks ");
    }
    return chunks;
  }

  private static ConditionFactory eventually() {
    return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).ignoreExceptions();
  }
}
