package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests persistence of leader hints and server lists between CLI invocations.
class LeaderHintFileTest {
  @TempDir private Path directory;

  @Test
  void persistsLeadersAndServers() {
    Path file = directory.resolve("hints");
    LeaderHintFile first = new LeaderHintFile(file);
    first.saveLeader("demo", "h:1");
    first.saveServers(new LeaderHints.Servers(12, List.of("h:1", "h:2")));
    first.saveLeader("", "h:2");
    LeaderHintFile next = new LeaderHintFile(file);
    assertEquals(Optional.of("h:1"), next.leader("demo"));
    assertEquals(Optional.of("h:2"), next.leader(""));
    assertEquals(new LeaderHints.Servers(12, List.of("h:1", "h:2")), next.servers());
  }

  @Test
  void anOlderClientKeepsTheServersThatAnotherHasDiscovered() {
    Path file = directory.resolve("hints");
    LeaderHintFile older = new LeaderHintFile(file);
    var grown = new LeaderHints.Servers(3, List.of("h:1", "h:2", "h:3"));
    new LeaderHintFile(file).saveServers(grown);
    older.saveLeader("demo", "h:1");
    assertEquals(grown, new LeaderHintFile(file).servers());
  }

  @Test
  void skipsMalformedLines() throws IOException {
    Path file = directory.resolve("hints");
    Files.writeString(file, "=x h:1\n= \n=\nnonsense\nh:1 demo\n");
    LeaderHintFile hints = new LeaderHintFile(file);
    assertEquals(List.of(), hints.servers().addresses());
    assertEquals(Optional.of("h:1"), hints.leader("demo"));
  }
}
