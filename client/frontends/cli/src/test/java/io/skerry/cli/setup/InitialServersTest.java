package io.skerry.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.provision.join.NewCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class InitialServersTest {
  private static List<NewCluster.Server> servers(String tieBreaker) {
    InitialServers options = new InitialServers();
    new CommandLine(options)
        .parseArgs("--metadata=m1=h1@a", "--metadata=m2=h2@b", "--tie-breaker=" + tieBreaker);
    return options.servers();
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
