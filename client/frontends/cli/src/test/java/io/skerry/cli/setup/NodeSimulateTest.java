package io.skerry.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Tests the planner input that `skerry node simulate` builds. Nodes s1 to s6 are assigned
/// round-robin to three sites.
class NodeSimulateTest {
  private static NodeSimulate.Spec spec(String options) throws IOException {
    CommandContext context = CommandContext.ofProcess();
    NodeSimulate command = new NodeSimulate();
    command.setContext(context);
    new CommandLine(command)
        .addMixin("globals", context.globals())
        .parseArgs(("--nodes 6 --sites 3 --capacity 1200 " + options).split(" ", -1));
    return command.spec();
  }

  @Test
  void countsOnlyDataAtConstrainedSites() throws IOException {
    NodeSimulate.Spec spec = spec("--site-replicas site1=2,site3=1");

    assertEquals("site1=2,site3=1", spec.sites().orElseThrow());
    assertEquals(4L * 600 / 3, spec.contentBytes());
  }

  @ParameterizedTest
  @CsvSource({
    "--add 3, site1/r1 site2/r1 site3/r1",
    "--add 3 --site-replicas site2=1, site2/r1 site2/r1 site2/r1",
    "--add 2 --site site3, site3/r1 site3/r1",
    "--add 2 --site oslo/r7, oslo/r7 oslo/r7"
  })
  void addsNodesAtRequestedLocations(String options, String locations) throws IOException {
    List<String> added =
        spec(options).nodes().stream()
            .filter(node -> "added".equals(node.change()))
            .map(node -> node.site() + "/" + node.rack())
            .toList();

    assertEquals(locations, String.join(" ", added));
  }

  @ParameterizedTest
  @CsvSource({
    "--site-replicas site1=2 --replicas 2, are mutually exclusive",
    "--site-replicas site1, invalid sites",
    "--site-replicas oslo=2, available sites: site1",
    "--site-replicas site1=1 --drain s2, no storage node s2 at these sites",
    "--site-replicas site1=1 --add 1 --site site2, would receive no data"
  })
  void rejectsInvalidOptions(String options, String expected) {
    String message =
        String.valueOf(assertThrows(CommandException.class, () -> spec(options)).getMessage());

    assertTrue(message.contains(expected), message);
  }
}
