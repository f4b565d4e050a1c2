package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.OfflineException;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.engine.MemoryEndpoint.Interceptor;
import io.skerry.sync.internal.engine.SimulatedClient.Crash;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Situations in which other synchronization tools have lost data, according to public reports.
class DataLossScenariosTest extends TwoClientFixture {
  @Test
  void scenario01DriveDisconnectsDuringOrBeforeScan() throws IOException {
    laptop.local.interceptor = (call, path) -> laptop.disk.mounted &= !path.equals("d");
    assertThrows(IOException.class, () -> laptop.pair.sync(Scan.FULL));
    assertThrows(IOException.class, laptop.pair::confirm);
    laptop.local.interceptor = Interceptor.NONE;
    laptop.disk.mounted = true;
    assertEquals(INITIAL, converge());
  }

  @Test
  void scenario02OtherContentsAppearAtTheRoot() throws IOException {
    laptop.disk.restore(Map.of());
    laptop.disk.write("f", "unrelated");
    assertEquals(List.of("DELETION d", "DELETION d/g"), problems(laptop.trySync()));
    laptop.pair.restoreDeletions();
    assertTrue(converge().entrySet().containsAll(INITIAL.entrySet()));
    assertEquals(List.of("unrelated"), copiesOf("f"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scenario03DirectoryBecomesUnreadable(boolean local) throws IOException {
    MemoryTree tree = local ? laptop.disk : cluster;
    tree.denyAccess("d");
    laptop.disk.write("f", "new");
    assertEquals(List.of("ERROR d"), problems(laptop.trySync()));
    assertEquals("new", cluster.read("f"));
    tree.allowAccess();
    assertEquals("child", converge().get("d/g"));
  }

  @Test
  void scenario04DeletionHitsUnscannedEdit() throws IOException {
    cluster.delete("f");
    laptop.local.once("Delete", (call, path) -> laptop.disk.write("f", "edit"));
    assertEquals("edit", converge().get("f"));
  }

  @Test
  void scenario04RenameHitsUnscannedEdit() throws IOException {
    cluster.rename("f", "h");
    laptop.local.once("Move", (call, path) -> laptop.disk.write("f", "edit"));
    assertTrue(converge().containsValue("edit"));
  }

  @Test
  void scenario05BothSidesCreateOneName() throws IOException {
    cluster.write("n", "remote");
    laptop.local.once("Write", (call, path) -> laptop.disk.write("n", "local"));
    assertEquals("remote", converge().get("n"));
    assertEquals(List.of("local"), copiesOf("n"));
  }

  @Test
  void scenario06RenameChangesOnlyCase() throws IOException {
    laptop.disk.ignoresCase = true;
    cluster.rename("f", "F");
    assertEquals(new SyncReport.Totals(0, 0, 0, 1, 0, 0), laptop.sync().downloaded());
    cluster.write("f", "collides");
    assertEquals(List.of("ERROR f"), problems(laptop.trySync()));
    assertEquals(List.of("ERROR f"), problems(laptop.trySync()));
    assertEquals("old", laptop.disk.read("F"));
    assertEquals("collides", cluster.read("f"));
  }

  @Test
  void scenario07DirectoryBecomesLinkToSibling() throws IOException {
    laptop.disk.write("e/g", "sibling");
    converge();
    laptop.disk.delete("d");
    laptop.disk.link("d", "e");
    assertEquals(Map.of("d", "-> e", "e", "/", "e/g", "sibling", "f", "old"), converge());
  }

  @Test
  void scenario08FileStopsBeingIgnored() throws IOException {
    laptop.disk.write(".skerryignore", "*.log\n");
    cluster.write("d/a.log", "log");
    laptop.sync();
    assertTrue(laptop.disk.entry("d/a.log").isAbsent());
    laptop.disk.delete(".skerryignore");
    assertEquals("log", converge().get("d/a.log"));
  }

  @Test
  void scenario09DiskFillsDuringDownload() throws IOException {
    cluster.write("f", LARGE);
    laptop.local.interceptor = failHalfway(laptop.local, new IOException("no space left"));
    assertEquals(List.of("ERROR f"), problems(laptop.trySync()));
    assertEquals(INITIAL, laptop.disk.contents());
    laptop.local.interceptor = Interceptor.NONE;
    assertTrue(laptop.sync().downloaded().bytes() < LARGE.length() * 0.6, "resumes");
    assertEquals(LARGE, converge().get("f"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scenario10PowerFailsAfterDownload(boolean beforeFlush) throws IOException {
    cluster.write("f", "new");
    cluster.write("n", "created");
    Map<String, String> expected = cluster.contents();
    if (beforeFlush) {
      laptop.local.interceptor =
          (call, path) -> {
            if (call.equals("flush") && laptop.disk.entry("n").isFile()) {
              throw new Crash();
            }
          };
      assertThrows(Crash.class, laptop::sync);
      laptop.local.interceptor = Interceptor.NONE;
    } else {
      laptop.sync();
    }
    laptop.disk.cutPower(0);
    laptop.restart(laptop.options);
    assertEquals(expected, converge());
  }

  @Test
  void scenario11EditPreservesSizeAndMtime() throws IOException {
    laptop.disk.putFile("f", "new", laptop.disk.entry("f").attributes(), Layout.EMPTY, true);
    assertEquals("new", converge().get("f"));
  }

  @Test
  void scenario11ContentIsCheckedBeforeReplacement() throws IOException {
    laptop.disk.overwriteKeepingStamp("f", "new");
    cluster.write("f", "remote");
    assertEquals("remote", converge().get("f"));
    assertEquals(List.of("new"), copiesOf("f"));
  }

  @Test
  void scenario12FileChangesDuringPass() throws IOException {
    laptop.disk.write("f", "first");
    laptop.remote.once("applied", (call, path) -> laptop.disk.write("f", "second"));
    laptop.sync();
    assertEquals("second", converge().get("f"));
    assertEquals(List.of(), copiesOf("f"));
  }

  @Test
  void scenario13DirectoryIsRenamedTwiceDuringOfflineEdit() throws IOException {
    desktop.disk.write("d/g", "edit");
    laptop.disk.rename("d", "e");
    laptop.sync();
    laptop.disk.rename("e", "final");
    assertEquals(Map.of("f", "old", "final", "/", "final/g", "edit"), converge());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scenario14ClusterIsRestoredFromBackupOfUnknownAge(boolean newIdentity) throws IOException {
    Map<String, MemoryTree.Node> backup = cluster.subtree("");
    laptop.disk.write("f", "newer");
    laptop.disk.write("n", "created");
    converge();
    if (newIdentity) {
      cluster.restore(backup);
    } else {
      cluster.rollBack(backup);
    }
    assertEquals("created", converge().get("n"));
    assertEquals(Set.of("newer"), Set.copyOf(copiesOf("f")));
  }

  @Test
  void scenario15NewFileReusesInodeOfDeletedFile() throws IOException {
    long inode = laptop.disk.entry("f").id();
    laptop.disk.delete("f");
    laptop.disk.write("n", "new");
    assertEquals(inode, laptop.disk.entry("n").id());
    assertEquals(new SyncReport.Totals(1, 3, 0, 0, 1, 0), laptop.sync().uploaded());
    assertEquals(Map.of("d", "/", "d/g", "child", "n", "new"), converge());
  }

  @Test
  void scenario16TargetIsDownWhileFeedAdvances() throws IOException {
    cluster.write("f", "new");
    laptop.local.interceptor =
        (call, path) -> {
          if (call.equals("Write")) {
            throw new IOException("read-only file system");
          }
        };
    assertEquals(List.of("ERROR f"), problems(laptop.trySync()));
    assertFalse(laptop.pair.sync(Scan.CHANGES).isComplete());
    laptop.local.interceptor = Interceptor.NONE;
    laptop.restart(laptop.options);
    assertEquals("new", converge().get("f"));
  }

  @Test
  void scenario17NameAndContentAppearTogether() throws IOException {
    laptop.disk.write("n", LARGE);
    laptop.remote.interceptor = failHalfway(laptop.remote, new OfflineException("down", null));
    assertThrows(OfflineException.class, laptop::sync);
    assertEquals(INITIAL, cluster.contents());
    laptop.remote.interceptor = Interceptor.NONE;
    assertTrue(laptop.sync().uploaded().bytes() < LARGE.length() * 0.6, "resumes");
    assertEquals(LARGE, converge().get("n"));
  }

  private static Interceptor failHalfway(MemoryEndpoint endpoint, IOException failure) {
    return (call, path) -> {
      if (call.equals("append") && endpoint.traffic > LARGE.length() / 2) {
        throw failure;
      }
    };
  }
}
