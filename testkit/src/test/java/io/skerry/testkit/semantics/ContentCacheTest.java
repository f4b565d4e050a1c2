package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ContentCache;
import io.skerry.client.error.SkerryException;
import io.skerry.client.stats.TransferStatistics.NodeTransfer;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Clients on one machine share the disk cache, subject to file permissions.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ContentCacheTest {
  private static final String PATH = "/demo/kept-contents";

  @TempDir Path directory;

  private ClientConfig config(LocalCluster cluster, String user) {
    return cluster.config(user, "a").withContentCache(new ContentCache(directory, 64 << 20));
  }

  private static long bytesReadFromNodes(Skerry skerry) {
    return skerry.statistics().nodes().stream().mapToLong(NodeTransfer::bytesRead).sum();
  }

  @Test
  void cacheAvoidsStorageReadsAndEnforcesPermissions(LocalCluster cluster) throws Exception {
    byte[] content = Contents.of(7, 20_000_000);
    try (Skerry alice = Skerry.connect(config(cluster, "alice"))) {
      Contents.write(alice.files(), PATH, content);
      alice.files().setMode(PATH, 0600);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            long before = bytesReadFromNodes(alice);
            assertArrayEquals(content, Contents.read(alice.files(), PATH));
            return bytesReadFromNodes(alice) == before;
          });
    }
    try (Skerry secondClient = Skerry.connect(config(cluster, "alice"));
        Skerry bob = Skerry.connect(config(cluster, "bob"))) {
      assertArrayEquals(content, Contents.read(secondClient.files(), PATH));
      assertEquals(0, bytesReadFromNodes(secondClient));
      SkerryException failure =
          assertThrows(SkerryException.class, () -> Contents.read(bob.files(), PATH));
      assertEquals(ErrorCode.PERMISSION_DENIED, failure.errorCode());
    }
  }
}
