package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.EntrySharing;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.internal.endpoint.Attributes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Intermediate states of a pair of two clusters, whose entries have owners.
class ClusterPairTest {
  private final MemoryTree hub = MemoryTree.cluster();
  private final MemoryTree branch = MemoryTree.cluster();
  private SimulatedClient link;

  @BeforeEach
  void open() throws IOException {
    hub.user = "alice";
    branch.user = "alice";
    link = new SimulatedClient("branch", branch, hub);
  }

  @AfterEach
  void close() throws IOException {
    link.close();
  }

  /// Runs a pass during which others can never read `d/secret` at the hub.
  private void syncWithoutExposure() throws IOException {
    link.remote.interceptor =
        (call, path) ->
            assertEquals(
                0,
                hub.entry("d").attributes().mode() & hub.entry("d/secret").attributes().mode() & 4,
                call + " " + path);
    link.sync();
    assertEquals(branch.contents(), hub.contents());
    assertEquals(branch.entry("d").attributes(), hub.entry("d").attributes());
  }

  @Test
  void aDirectoryIsRestrictedFirstAndOpenedLast() throws IOException {
    hub.makeDirectories("d");
    branch.write("d/secret", "x");
    branch.chmod("d", 0700);
    syncWithoutExposure();
    branch.delete("d/secret");
    branch.chmod("d", 0755);
    syncWithoutExposure();
  }

  @Test
  void aFileIsRestrictedBeforeItEntersAnotherDirectory() throws IOException {
    branch.makeDirectories("d");
    branch.write("private/secret", "x");
    link.sync();
    branch.chmod("private/secret", 0600);
    branch.rename("private/secret", "d/secret");
    syncWithoutExposure();
  }

  @ParameterizedTest
  @ValueSource(strings = {"withheld", "deleted", "private"})
  void aDirectoryEntersAShareOnlyInItsFinalState(String change) throws IOException {
    branch.makeDirectories("d");
    var grant =
        new EntrySharing.Grant(
            1, 0, false, "bob", "admin", EntrySharing.Authority.ADMINISTRATOR, false);
    branch.share("d", EntrySharing.NONE.withPublication(List.of(grant), List.of()));
    branch.write("x/secret", "secret");
    branch.write("x/other", "other");
    link.sync();

    switch (change) {
      case "withheld" ->
          branch.share(
              "x",
              new EntrySharing(
                  EntrySharing.NONE.origin(),
                  EntrySharing.Offer.WITHHELD,
                  List.of(),
                  List.of(),
                  false));
      case "deleted" -> branch.delete("x/secret");
      default -> branch.chmod("x/secret", 0600);
    }
    branch.rename("x", "d/x");
    link.remote.interceptor =
        (call, path) -> {
          for (String moved : List.of("d/x", "d/x/secret")) {
            if (hub.entry(moved).isPresent()) {
              assertFalse(branch.entry(moved).isAbsent(), call + " " + path);
              Attributes expected = branch.entry(moved).attributes();
              assertFalse(
                  expected.differsInAccess(hub.entry(moved).attributes()), call + " " + path);
            }
          }
        };
    link.sync();
    assertEquals(branch.contents(), hub.contents());
  }

  @Test
  void theWinnerOfAConflictDoesNotGetWhatWasGrantedOnTheLoser() throws IOException {
    branch.write("f", "old");
    branch.chmod("f", 0600);
    link.sync();
    branch.write("f", "secret");
    hub.write("f", "published");
    hub.chmod("f", 0644);
    link.restart(link.options.withConflicts(path -> ConflictPolicy.LOCAL));
    link.sync();
    for (MemoryTree site : List.of(hub, branch)) {
      assertEquals("secret", site.read("f"));
      assertEquals(0600, site.entry("f").attributes().mode());
    }
  }

  @Test
  void aLargeCopyIsRecognizedAfterACrashAlthoughItsSourceHasGrown() throws IOException {
    String content = SimulatedUser.filler(1, 300_000);
    branch.write("log", content);
    link.remote.interceptor =
        (call, path) -> {
          if (call.equals("applied")) {
            throw new SimulatedClient.Crash();
          }
        };
    assertThrows(SimulatedClient.Crash.class, link::sync);
    link.remote.interceptor = (call, path) -> {};
    link.restart(link.options);
    branch.write("log", content + "more");
    assertEquals(0, link.sync().conflicts());
    assertEquals(content + "more", hub.read("log"));
  }

  @Test
  void aRollbackAfterAnUnfinishedFirstPassDeletesNothing() throws IOException {
    branch.write("f", "x");
    branch.write("large", "y".repeat(2 << 20));
    int position = Integer.parseInt(hub.position("").orElseThrow());
    link.remote.interceptor =
        (call, path) -> {
          if (hub.entry("large").isFile()) {
            throw new SimulatedClient.Crash();
          }
        };
    assertThrows(SimulatedClient.Crash.class, link::sync);
    link.remote.interceptor = (call, path) -> {};
    link.restart(link.options);
    hub.rollBack(Map.of(), position);
    link.sync();
    assertEquals("x", hub.read("f"));
  }
}
