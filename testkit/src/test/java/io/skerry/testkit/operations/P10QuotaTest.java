package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.DirectoryQuotaStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// P10: quotas are enforced to the byte with concurrent writers and across leader failover.
@FaultCluster
class P10QuotaTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int WRITERS = 4;
  private static final int FILE_BYTES = 20_011;
  private static final long QUOTA = 25L * FILE_BYTES + 5_000;

  @Test
  void namespaceQuotaIsExactAcrossFailover(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      admin.cluster().createNamespace(TestNamespaces.plain("full").withOwner("alice"));
      admin
          .cluster()
          .updateNamespace(
              "full",
              NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, QUOTA)
                  .with(NamespaceSetting.QUOTA_INODES, 0L));
      Contents.write(alice.files(), "/full/first", Contents.of(0, FILE_BYTES));

      try (ExecutorService pool = Executors.newFixedThreadPool(WRITERS)) {
        List<Future<Integer>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          int writer = i;
          writers.add(pool.submit(() -> fill(alice.files(), writer)));
        }
        cluster.kill(cluster.awaitLeader(1));
        int written = 1;
        for (Future<Integer> writer : writers) {
          written += writer.get(120, TimeUnit.SECONDS);
        }
        assertEquals(25, written);
      }
      assertUsage(alice.files(), 25L * FILE_BYTES);

      Contents.write(alice.files(), "/full/rest", Contents.of(1, 5_000));
      assertQuotaExceeded(() -> Contents.write(alice.files(), "/full/more", Contents.of(1, 1)));
      assertUsage(alice.files(), QUOTA);

      alice.files().delete("/full/first");
      await()
          .atMost(TIMEOUT)
          .until(() -> alice.files().space("full").contentBytes() == QUOTA - FILE_BYTES);
      Contents.write(alice.files(), "/full/again", Contents.of(2, FILE_BYTES));
      admin
          .cluster()
          .updateNamespace(
              "full",
              NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 0L)
                  .with(NamespaceSetting.QUOTA_INODES, 1L));
      assertQuotaExceeded(() -> alice.files().createDirectory("/full/directory", 0755));
      admin
          .cluster()
          .updateNamespace(
              "full",
              NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 0L)
                  .with(NamespaceSetting.QUOTA_INODES, 0L));
      assertDirectoryQuotaEnforced(alice.files(), admin.files());
    }
  }

  @Test
  void firstQuotaOnLargeDirectoryTriggersScan(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().pauseJob(Job.QUOTA_SCAN, TIMEOUT.multipliedBy(5));
      FileSystem files = admin.files();
      files.createDirectory("/demo/grown", 0755);
      files.createDirectory("/demo/grown/0", 0755);
      for (int i = 0; i < 9; i++) {
        files.cloneTree("/demo/grown/0", "/demo/grown/twin", /* exact= */ false);
        files.rename("/demo/grown/twin", "/demo/grown/0/" + i, /* replace= */ false);
      }
      for (int i = 1; i < 9; i++) {
        files.cloneTree("/demo/grown/0", "/demo/grown/" + i, /* exact= */ false);
      }

      files.quotas().set("/demo/grown", 0, 100);
      await().atMost(TIMEOUT).until(() -> isScanReported(admin));
      admin.cluster().pauseJob(Job.QUOTA_SCAN, Duration.ZERO);

      DirectoryQuotaStatus scanned =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> files.quotas().lookup("/demo/grown").orElseThrow(), it -> !it.scanning());
      assertEquals(1 + 9 * 512, scanned.inodes());
      assertQuotaExceeded(() -> files.createDirectory("/demo/grown/8/8/more", 0755));
      await().atMost(TIMEOUT).until(() -> !isScanReported(admin));
    }
  }

  private static boolean isScanReported(Skerry admin) throws SkerryException {
    return HealthQueries.hasActivity(
        admin.cluster(), NoticeCode.QUOTA_SCAN, Subject.namespace("demo"));
  }

  private static void assertDirectoryQuotaEnforced(FileSystem files, FileSystem admin)
      throws IOException {
    files.createDirectory("/demo/d", 0755);
    assertThrows(SkerryException.class, () -> files.quotas().set("/demo/d", 1, 0));
    admin.quotas().set("/demo/d", 2 * FILE_BYTES, 0);
    Contents.write(files, "/demo/d/one", Contents.compressible(1, FILE_BYTES));
    Contents.write(files, "/demo/d/two", Contents.compressible(2, FILE_BYTES));
    assertQuotaExceeded(() -> Contents.write(files, "/demo/d/more", Contents.of(3, 1)));
    files.rename("/demo/d/one", "/demo/out", /* replace= */ false);
    Contents.write(files, "/demo/d/again", Contents.of(4, FILE_BYTES));
    assertQuotaExceeded(() -> files.rename("/demo/out", "/demo/d/back", false));
    DirectoryQuotaStatus status = files.quotas().lookup("/demo/d/two").orElseThrow();
    assertEquals("d", status.name());
    assertEquals(2 * FILE_BYTES, status.contentBytes());
    assertEquals(0, files.space("/demo/d").contentFreeBytes());
  }

  /// Writes files until the quota is exceeded and returns the number acknowledged.
  private static int fill(FileSystem files, int writer) throws IOException {
    for (int i = 0; ; i++) {
      try {
        Contents.write(files, "/full/w" + writer + '-' + i, Contents.of(i, FILE_BYTES));
      } catch (SkerryException e) {
        assertEquals(ErrorCode.QUOTA_EXCEEDED, e.errorCode(), e::getMessage);
        return i;
      }
    }
  }

  private static void assertUsage(FileSystem files, long expected) throws IOException {
    long sizes = 0;
    for (FileStatus file : files.list("/full")) {
      sizes += file.size();
    }
    SpaceStatus space = files.space("full");
    assertEquals(expected, sizes);
    assertEquals(expected, space.contentBytes());
    assertEquals(QUOTA, space.quotaBytes());
    assertTrue(space.contentFreeBytes() <= QUOTA - expected);
  }

  private static void assertQuotaExceeded(Executable write) {
    SkerryException refused = assertThrows(SkerryException.class, write);
    assertEquals(ErrorCode.QUOTA_EXCEEDED, refused.errorCode(), refused::getMessage);
  }
}
