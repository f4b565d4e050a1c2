package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.metadata.store.Directories;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A metadata server refuses to run if its volume is missing or was rolled back to a snapshot (ADR
/// 0027).
@Tag("e2e")
class P1VolumeRollbackTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] CONTENT = Contents.of(1, 300_000);

  @TempDir Path directory;

  @Test
  void missingOrRolledBackMetadataIsNotServed() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            new ClusterSpec(1, 3, 1, "256m").withProcesses("m1"), directory.resolve("cluster"))) {
      ClusterNode server = cluster.server("m1");
      Path data = server.directory().resolve("data");
      cluster.kill("m1");
      Path snapshot = Files.move(data, directory.resolve("snapshot"));
      assertRefused(server, "mount its volume");
      Directories.copy(snapshot, data);
      cluster.restart("m1");
      advanceLog(cluster);

      cluster.killAll();
      Path newest = Files.move(data, directory.resolve("newest"));
      Files.move(snapshot, data);
      cluster.restart("s1");
      assertRefused(server, "node s1 has proof that it had reached index");
      assertRefused(server, "see " + data.resolve("set-back"));

      Files.move(data, snapshot);
      Directories.copy(newest, data);
      cluster.restart("m1");
      cluster.restart("s2");
      try (Skerry admin = cluster.connect("admin")) {
        assertArrayEquals(CONTENT, Contents.read(admin.files(), "/demo/later"));
        admin.cluster().keys().rotateMac(Duration.ZERO);
        admin.cluster().keys().retireMac(/* force= */ true);
        await().atMost(TIMEOUT).until(() -> !admin.cluster().keys().mac().rotating());
      }
      Path tokenFile = cluster.server("s1").directory().resolve("data/mark-1");
      await().atMost(TIMEOUT).until(() -> Files.size(tokenFile) > Long.BYTES + 32);

      cluster.kill("m1");
      Files.move(data, directory.resolve("rotated"));
      Files.move(newest, data);
      cluster.kill("s2");
      assertRefused(server, "has proof that it had been rotated");
    }
  }

  /// Appends more log entries than a restart does, and waits until s1 has saved a progress token
  /// that covers them.
  private static void advanceLog(LocalCluster cluster) throws IOException {
    Path tokenFile = cluster.server("s1").directory().resolve("data/mark-1");
    try (Skerry admin = cluster.connect("admin")) {
      Contents.write(admin.files(), "/demo/later", CONTENT);
      for (int i = 0; i < 200; i++) {
        admin.files().createDirectory("/demo/d" + i, 0755);
      }
    }
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> ByteBuffer.wrap(Files.readAllBytes(tokenFile)).getLong() > 200);
  }

  private static void assertRefused(ClusterNode server, String reason) {
    String stderr = server.startExpectingFailure().stderr().toString();
    assertTrue(stderr.contains(reason), stderr);
  }
}
