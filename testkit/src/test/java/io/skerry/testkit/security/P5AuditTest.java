package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: the audit log says who did what to which file, as far as the operator wants it.
@Tag("e2e")
class P5AuditTest {
  @TempDir static Path directory;

  private static List<String> audited(LocalCluster cluster) throws IOException {
    return Files.readAllLines(cluster.server("m1").log()).stream()
        .filter(line -> line.contains("\"audit\""))
        .toList();
  }

  private static void assertOnce(LocalCluster cluster, String... words) {
    await()
        .untilAsserted(
            () -> {
              List<String> lines = audited(cluster);
              long count =
                  lines.stream()
                      .filter(line -> List.of(words).stream().allMatch(line::contains))
                      .count();
              assertEquals(1, count, () -> List.of(words) + " in " + lines);
            });
  }

  @Test
  void permittedCallsAreWrittenWithTheirFiles() throws Exception {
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

      assertOnce(cluster, "alice", "directory=/demo/a%20b mode=0700", "done, inode " + inode);
      assertOnce(cluster, "alice", "Rename source=/demo/a%20b target=/demo/c", "done");
      assertOnce(cluster, "alice", "List directory=/demo/c", "done");
      assertOnce(cluster, "alice", "file=/demo/none", "failed: ");
      assertOnce(cluster, "bob", "List directory=/demo/c", "denied: ");
      assertOnce(cluster, "alice", "name=user.note");
      assertFalse(audited(cluster).toString().contains("hidden"));
    }
  }
}
