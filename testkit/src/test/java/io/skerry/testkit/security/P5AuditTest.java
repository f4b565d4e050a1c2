package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: the audit log records the principal, action and path of requests at the configured level.
@Tag("e2e")
class P5AuditTest {
  @TempDir static Path directory;

  private static List<String> auditLines(LocalCluster cluster) throws IOException {
    return Files.readAllLines(cluster.server("m1").log()).stream()
        .filter(line -> line.contains("\"audit\""))
        .toList();
  }

  private static void assertAuditedOnce(LocalCluster cluster, String... parts) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          List<String> lines = auditLines(cluster);
          long count =
              lines.stream()
                  .filter(line -> List.of(parts).stream().allMatch(line::contains))
                  .count();
          assertEquals(1, count, () -> List.of(parts) + " in " + lines);
        });
  }

  private static void assertDeletionsAudited(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().deleteNamespace("demo", /* recursive= */ true);
      admin.cluster().deleteUser("bob");
      assertThrows(SkerryException.class, () -> admin.cluster().deleteGroup("alice"));
    }
    assertAuditedOnce(cluster, "admin", "DeleteNamespace demo recursive", "done");
    assertAuditedOnce(cluster, "admin", "DeleteUser bob", "done");
    assertAuditedOnce(cluster, "admin", "DeleteGroup alice", "NOT_PERMITTED");
  }

  private static void assertBatchedOpensAudited(
      LocalCluster cluster, FileSystem owner, FileSystem other) throws IOException {
    owner.createAll(
        List.of(
            NewEntry.file("/demo/public", ByteBuffer.allocate(0), EntryAttributes.ofMode(0644))));
    other.openAll(List.of("/demo/public", "/demo/c/private")).forEach(OpenOutcome::close);
    long inode = owner.stat("/demo/public").inode();
    assertAuditedOnce(cluster, "bob", "OpenFiles file=/demo/public\"", "done, inode " + inode);
    assertAuditedOnce(cluster, "bob", "OpenFiles file=/demo/c/private\"", "denied: ");
  }

  @Test
  void requestsAreAuditedWithPathsAndResults() throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 0, 1, "192m").withProcesses().withSetting("audit", "all");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      FileSystem files = alice.files();
      long inode = files.createDirectory("/demo/a b", 0700).inode();
      files.rename("/demo/a b", "/demo/c", /* replace= */ false);
      byte[] value = "hidden".getBytes(StandardCharsets.UTF_8);
      files.attributes().set("/demo/c", "user.note", value, FileAttributes.SetMode.ANY);
      assertEquals(List.of(), files.list("/demo/c").toList());
      assertThrows(SkerryException.class, () -> files.delete("/demo/none"));
      assertThrows(SkerryException.class, () -> bob.files().list("/demo/c").toList());

      assertAuditedOnce(
          cluster, "alice", "directory=/demo/a%20b mode=0700", "done, inode " + inode);
      assertAuditedOnce(cluster, "alice", "Rename source=/demo/a%20b target=/demo/c", "done");
      assertAuditedOnce(cluster, "alice", "List directory=/demo/c", "done");
      assertAuditedOnce(cluster, "alice", "file=/demo/none", "failed: ");
      assertAuditedOnce(cluster, "bob", "List directory=/demo/c", "denied: ");
      assertAuditedOnce(cluster, "alice", "name=user.note");
      EntryAttributes mode = EntryAttributes.ofMode(0500);
      files.createAll(
          List.of(NewEntry.directory("/demo/e", mode), NewEntry.directory("/demo/e/f", mode)));
      assertAuditedOnce(cluster, "ApplyBatch file=/demo/e ", "mode=0500", "done, inode ");
      assertAuditedOnce(cluster, "ApplyBatch file=/demo/e/f ", "denied: ");
      assertBatchedOpensAudited(cluster, files, bob.files());
      files.snapshots().create("demo", "s");
      assertAuditedOnce(cluster, "alice", "CreateSnapshot namespace=demo name=s", "done");
      assertFalse(auditLines(cluster).toString().contains("hidden"));
      assertDeletionsAudited(cluster);
    }
  }
}
