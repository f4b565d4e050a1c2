package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.OfflineException;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Entry;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The simulated clients defer directories after two new entries.
class DeferredDirectoriesTest extends TwoClientFixture {
  private static final int DIRECTORIES = 100;

  private static void writeTree(MemoryTree tree, String name) {
    for (int i = 0; i < DIRECTORIES; i++) {
      tree.write("new/" + i + "/sub/" + name, "content " + i);
    }
  }

  @Test
  void scanStaysAheadOfTheCopiesByOnlyAFewDirectories() throws IOException {
    writeTree(laptop.disk, "f");
    AtomicInteger listed = new AtomicInteger();
    laptop.local.interceptor =
        (call, path) -> {
          if (call.equals("list") && path.endsWith("/sub")) {
            long copied =
                cluster.contents().keySet().stream().filter(it -> it.endsWith("/f")).count();
            assertTrue(listed.incrementAndGet() - copied <= 2);
          }
        };

    assertEquals(DIRECTORIES, laptop.sync().uploaded().files());
    assertEquals(DIRECTORIES, listed.get());
    assertEquals(laptop.disk.contents(), cluster.contents());
  }

  @Test
  void treesThatAreNewOnBothSidesAreCombinedWithoutConflicts() throws IOException {
    writeTree(laptop.disk, "both");
    writeTree(cluster, "both");
    writeTree(cluster, "remote");

    SyncReport report = laptop.sync();

    assertEquals(0, report.conflicts() + report.uploaded().files());
    assertEquals(DIRECTORIES, report.downloaded().files());
    assertEquals(cluster.contents(), laptop.disk.contents());
  }

  @Test
  void moveIntoANewTreeRemainsAMove() throws IOException {
    writeTree(laptop.disk, "f");
    laptop.disk.rename("d/g", "new/99/sub/g");

    SyncReport.Totals uploaded = laptop.sync().uploaded();

    assertEquals(List.of(1L, 0L), List.of(uploaded.moved(), uploaded.deleted()));
    assertEquals(laptop.disk.contents(), cluster.contents());
  }

  @Test
  void restrictedFileThatIsMovedIntoADeferredDirectoryIsRenamed() throws IOException {
    cluster.chmod("f", 0600);
    laptop.sync();
    Entry restricted = cluster.entry("f");
    writeTree(laptop.disk, "g");
    laptop.remote.once("Write", (call, path) -> laptop.disk.rename("f", "new/99/sub/f"));

    laptop.sync();

    assertEquals(restricted.id(), cluster.entry("new/99/sub/f").id());
  }

  @Test
  void interruptedPassResumesItsDeferredDirectoriesWithoutHints() throws IOException {
    writeTree(cluster, "f");
    laptop.remote.interceptor =
        (call, path) -> {
          if (path.equals("new/50/sub")) {
            throw new OfflineException("unreachable", new IOException());
          }
        };
    assertThrows(OfflineException.class, laptop::sync);

    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    laptop.restart(laptop.options);
    assertTrue(laptop.pair.sync(Scan.CHANGES).isComplete());
    assertEquals(cluster.contents(), laptop.disk.contents());
  }

  @Test
  void refusedDirectoryIsReportedAndRetried() throws IOException {
    writeTree(laptop.disk, "f");
    refuse(laptop.remote, "MakeDirectory", "new/50");

    SyncReport report = laptop.trySync();

    assertEquals(List.of("ERROR new/50"), problems(report));
    assertEquals(DIRECTORIES - 1, report.uploaded().files());
    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    assertEquals(1, laptop.sync().uploaded().files());
  }

  private static void refuse(MemoryEndpoint endpoint, String refusedCall, String refusedPath) {
    endpoint.interceptor =
        (call, path) -> {
          if (call.equals(refusedCall) && path.equals(refusedPath)) {
            throw new AccessDeniedException(path);
          }
        };
  }

  private boolean hasUploadedKey() {
    return cluster.contents().keySet().stream().anyMatch(path -> path.endsWith(".key"));
  }

  @Test
  void removedRuleStillProtectsADeferredDirectoryThatCouldNotBeCreated() throws IOException {
    laptop.disk.write(".skerryignore", "*.key");
    laptop.sync();
    writeTree(laptop.disk, "secret.key");
    cluster.write(".skerryignore", "");
    refuse(laptop.remote, "MakeDirectory", "new");
    laptop.trySync();
    laptop.pair.sync(Scan.CHANGES);

    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    assertEquals(DIRECTORIES, laptop.trySync().problems().size());
    assertFalse(hasUploadedKey());
  }

  @Test
  void remoteRuleAppliesToADirectoryThatOnlyTheSecondScanReaches() throws IOException {
    writeTree(laptop.disk, "f");
    laptop.disk.write("other/secret.key", "x");
    cluster.write(".skerryignore", "new");
    cluster.write("other/.skerryignore", "*.key");

    laptop.sync();

    assertFalse(hasUploadedKey());
  }

  @Test
  void remoteRuleAppliesToDeferredDirectoriesAlthoughItsDownloadFails() throws IOException {
    writeTree(laptop.disk, "secret.key");
    cluster.write(".skerryignore", "*.key");
    refuse(laptop.local, "Write", ".skerryignore");

    assertEquals(List.of("ERROR .skerryignore"), problems(laptop.trySync()));
    assertFalse(hasUploadedKey());
  }
}
