package io.skerry.testkit.durability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription.MetadataGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// P1: inline files need only a metadata quorum. They can be written and read with all storage
/// nodes down, and survive a leader crash and a SIGKILL of all servers. An open reader keeps its
/// version.
@ExclusiveCluster
class P1InlineFilesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> STORAGE = List.of("s1", "s2", "s3", "s4");
  private static final List<String> METADATA = List.of("m1", "m2", "m3");
  private static final int FILES = 30;
  private static final int BATCH = 300;

  @Test
  void inlineFilesNeedOnlyMetadataQuorum(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      STORAGE.forEach(cluster::kill);
      write(alice, 0, 10);
      awaitDown(cluster);
      write(alice, 10, 20);
      assertBatchUsesFewLogEntries(cluster, alice);
      String leader = cluster.awaitLeader(1);
      var batch = CompletableFuture.runAsync(() -> createAll(alice, "/demo/during"));
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> alice.files().exists("/demo/during0"));
      cluster.kill(leader);
      batch.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      write(alice, 20, FILES);
      cluster.restart(leader);
      assertOpenReadersKeepVersion(alice);
    }
    METADATA.forEach(cluster::kill);
    METADATA.forEach(cluster::restart);
    cluster.awaitLeader(1);
    try (Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < FILES; i++) {
        assertArrayEquals(content(i), Contents.read(alice.files(), "/demo/f" + i), "f" + i);
      }
      for (int i = 0; i < BATCH; i++) {
        assertArrayEquals(content(i), Contents.read(alice.files(), "/demo/during" + i));
      }
    }
  }

  /// Creates a batch of files. A create that was applied twice would fail because the name exists
  /// (P8).
  private static void createAll(Skerry alice, String prefix) {
    List<NewEntry> files =
        IntStream.range(0, BATCH)
            .mapToObj(i ->
                NewEntry.file(
                    prefix + i, ByteBuffer.wrap(content(i)), EntryAttributes.ofMode(0644)))
            .toList();
    for (CreateOutcome outcome : alice.files().createAll(files)) {
      assertTrue(outcome instanceof CreateOutcome.Created, outcome::toString);
    }
  }

  private static void assertBatchUsesFewLogEntries(LocalCluster cluster, Skerry alice)
      throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      long before = appliedIndex(admin);
      createAll(alice, "/demo/before");
      long appended = appliedIndex(admin) - before;
      assertTrue(appended < BATCH / 2, appended + " log entries");
    }
  }

  private static long appliedIndex(Skerry admin) throws SkerryException {
    return admin.cluster().describe().groups().stream()
        .filter(group -> group.group() == 1)
        .mapToLong(MetadataGroup::appliedIndex)
        .sum();
  }

  private static byte[] content(int i) {
    return Contents.of(i, Math.min(4_096, 1 + 177 * i));
  }

  private static void write(Skerry alice, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      Contents.write(alice.files(), "/demo/f" + i, content(i));
    }
  }

  private static void awaitDown(LocalCluster cluster) throws SkerryException {
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(200))
          .until(() ->
              admin.cluster().describe().nodes().stream()
                  .filter(node -> STORAGE.contains(node.name()))
                  .noneMatch(node -> node.isUp()));
    }
  }

  private static void assertOpenReadersKeepVersion(Skerry alice) throws Exception {
    for (String path : List.of("/demo/replaced", "/demo/removed")) {
      Contents.write(alice.files(), path, content(25));
    }
    try (FileReader replaced = alice.files().open("/demo/replaced");
        FileReader removed = alice.files().open("/demo/removed")) {
      Contents.overwrite(alice.files(), "/demo/replaced", content(3));
      alice.files().delete("/demo/removed");
      for (FileReader reader : List.of(replaced, removed)) {
        byte[] read = new byte[content(25).length];
        assertEquals(read.length, reader.read(0, read, 0, read.length));
        assertArrayEquals(content(25), read);
      }
    }
    assertArrayEquals(content(3), Contents.read(alice.files(), "/demo/replaced"));
  }
}
