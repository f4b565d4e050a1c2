package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Backlog;
import io.skerry.sync.Direction;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.engine.MemoryEndpoint.Interceptor;
import io.skerry.sync.internal.state.RecordCipher;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SyncPairTest extends TwoClientFixture {
  @ParameterizedTest
  @CsvSource({"UP", "DOWN"})
  void oneWaySyncNeverModifiesTheSender(Direction direction) throws IOException {
    MemoryTree sender = direction == Direction.UP ? laptop.disk : cluster;
    MemoryTree receiver = direction == Direction.UP ? cluster : laptop.disk;
    laptop.restart(laptop.options.withDirection(direction));
    sender.write("f", "sent");
    receiver.write("f", "loser");
    receiver.write("d/g", "held back");
    Map<String, MemoryTree.Node> before = sender.subtree("");
    assertTrue(laptop.trySync().isComplete());
    assertEquals(before, sender.subtree(""));
    assertEquals("sent", receiver.read("f"));
    laptop.restart(laptop.options.withDirection(Direction.BOTH));
    assertEquals("held back", converge().get("d/g"));
    assertEquals(List.of("loser"), copiesOf("f"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"d/g", "d"})
  void entryThatIsRenamedDuringItsUploadArrivesWithItsAcl(String from) throws IOException {
    cluster.addAcl(from);
    laptop.sync();
    laptop.disk.write("d/g", "edited");
    laptop.local.once("verify", (call, path) -> laptop.disk.rename(from, "moved"));

    laptop.sync();

    assertEquals(laptop.disk.contents(), cluster.contents());
    assertTrue(cluster.entry("moved").attributes().hasAcl());
  }

  @Test
  void deselectedFilesAreNeitherCopiedNorDeleted() throws IOException {
    laptop.restart(laptop.options.withSubtrees(List.of("e/in")));
    cluster.write("e/in/a", "selected");
    cluster.write("e/out", "excluded");
    laptop.disk.delete("d");
    laptop.sync();
    assertEquals(Set.of("e", "e/in", "e/in/a", "f"), laptop.disk.contents().keySet());
    laptop.restart(laptop.options.withSubtrees(List.of()));
    assertEquals("excluded", converge().get("e/out"));
    assertEquals("child", cluster.read("d/g"));
  }

  @ParameterizedTest
  @CsvSource({
    "true,true,true",
    "true,false,true",
    "false,true,true",
    "false,false,true",
    "true,true,false",
    "true,false,false"
  })
  void massDeletionWaitsForDecision(boolean local, boolean confirm, boolean unlink)
      throws IOException {
    for (int i = 0; i < 30; i++) {
      cluster.write("many/" + i, "file " + i);
    }
    Map<String, String> before = converge();
    MemoryTree origin = local ? laptop.disk : cluster;
    MemoryTree target = local ? cluster : laptop.disk;
    for (int i = 0; i < 30; i++) {
      origin.write("many/" + i, "");
    }
    if (unlink) {
      origin.delete("many");
    }
    Map<String, String> after = origin.contents();
    for (Scan scan : Scan.values()) {
      assertEquals(Problem.Kind.DELETION, laptop.pair.sync(scan).problems().get(0).kind());
      assertEquals(before, target.contents());
    }
    SyncReport report = confirm ? laptop.pair.confirm() : laptop.pair.restoreDeletions();
    assertEquals(List.of(), report.problems());
    assertEquals(confirm ? after : before, origin.contents());
    assertEquals(origin.contents(), target.contents());
  }

  @Test
  void deletionsAddUpAcrossPasses() throws IOException {
    for (int i = 0; i < 40; i++) {
      cluster.write("n" + i, "file " + i);
    }
    converge();
    for (int i = 0; i < 40; i++) {
      laptop.disk.delete("n" + i);
      laptop.pair.sync(Scan.CHANGES);
    }
    assertTrue(cluster.entry("n10").isAbsent());
    assertTrue(cluster.entry("n25").isFile());
    assertTrue(cluster.entry("n39").isFile());
  }

  @Test
  void dryRunPredictsThePassAndChangesNothing() throws IOException {
    laptop.disk.write("e/n", "new");
    laptop.disk.rename("d", "moved");
    cluster.write("f", "edit");
    List<?> before = List.of(laptop.disk.subtree(""), cluster.subtree(""));
    SyncReport predicted = laptop.pair.dryRun();
    assertEquals(before, List.of(laptop.disk.subtree(""), cluster.subtree("")));
    assertEquals(new SyncReport.Totals(1, 3, 1, 1, 0, 0), predicted.uploaded());
    assertEquals(predicted, laptop.sync());
  }

  @Test
  void verifyFindsDifferencesThatStampsHide() throws IOException {
    assertEquals(new Verification(2, 8, List.of()), laptop.pair.verify());
    laptop.disk.overwriteKeepingStamp("f", "rot");
    cluster.overwriteKeepingStamp("d/g", "chilD");
    cluster.write("n", "new");
    assertEquals(
        List.of("d/g", "f", "n"),
        laptop.pair.verify().differences().stream().map(Problem::path).sorted().toList());
  }

  @Test
  void backlogIsAvailableOffline() throws IOException {
    laptop.remote.interceptor =
        (call, path) -> {
          throw new OfflineException("down", null);
        };
    laptop.disk.write("f", "12345");
    assertThrows(OfflineException.class, laptop::sync);
    assertEquals(new Backlog(1, 5), laptop.pair.localBacklog());
    laptop.remote.interceptor = Interceptor.NONE;
    assertEquals("12345", converge().get("f"));
    assertEquals(new Backlog(0, 0), laptop.pair.localBacklog());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4096, 8192, Integer.MAX_VALUE})
  void onlyIntactStateLeadsToDeletions(int intactBytes, @TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("state.db");
    laptop.replaceState(SyncState.open(file, RecordCipher.NONE));
    laptop.sync();
    laptop.replaceState(SyncState.inMemory());
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, Math.min(intactBytes, bytes.length), bytes.length, (byte) 0x55);
    Files.write(file, bytes);
    laptop.replaceState(SyncState.open(file, RecordCipher.NONE));
    laptop.disk.delete("f");
    assertEquals(intactBytes < bytes.length, converge().containsKey("f"));
  }
}
