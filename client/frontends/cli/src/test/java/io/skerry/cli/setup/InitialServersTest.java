package io.skerry.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.provision.join.NewCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InitialServersTest {
  private static List<NewCluster.Server> servers(String tieBreaker) {
    return InitialServers.servers(List.of("m1=h1@a", "m2=h2@b"), Optional.of(tieBreaker));
  }

  @Test
  void tieBreakerIsAFurtherServerAtItsOwnSite() {
    assertEquals(
        List.of(false, false, true),
        servers("m3=h3@c").stream().map(NewCluster.Server::tieBreaker).toList());
    assertThrows(CommandException.class, () -> servers("m3=h3@b"));
    assertThrows(CommandException.class, () -> servers("m3=h3"));
  }
}
