package io.skerry.localcluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalPlanTest {
  @TempDir Path dir = Path.of("");

  @Test
  void nodesGetNamesSitesAndDifferentPorts() throws IOException {
    List<LocalNode> nodes = new LocalPlan(3, 4, 1, 2).nodes();

    assertEquals(
        List.of("m1", "m2", "m3", "s1", "s2", "s3", "s4", "w1"),
        nodes.stream().map(LocalNode::name).toList());
    assertEquals(
        List.of("a", "b", "a", "a", "b", "a", "b", "a"),
        nodes.stream().map(LocalNode::site).toList());
    Set<Integer> ports = new HashSet<>();
    for (LocalNode node : nodes) {
      assertTrue(ports.add(node.statusPort()));
      assertTrue(node.port() == 0 || ports.add(node.port()));
      assertTrue(node.joinPort() == 0 || ports.add(node.joinPort()));
    }
  }

  @Test
  void descriptionRoundTrips() throws IOException {
    LocalLayout layout = new LocalLayout(dir);
    Description written = new Description("skerry-1", new LocalPlan(1, 2, 1, 1).nodes(), true);

    layout.write(written);

    assertEquals(written, layout.readOrFail());
  }

  @Test
  void deletePreservesUnrelatedFiles() throws IOException {
    Files.writeString(dir.resolve("mine.txt"), "keep");
    LocalLayout layout = new LocalLayout(dir);
    layout.beginCreation();
    Files.createDirectories(dir.resolve("nodes/m1/data"));

    layout.delete();

    assertTrue(Files.exists(dir.resolve("mine.txt")));
    assertTrue(Files.notExists(dir.resolve("nodes")));
  }

  @Test
  void rejectsOutOfRangeCounts() {
    assertThrows(ProvisionException.class, () -> new LocalPlan(0, 3, 1, 1));
    assertThrows(ProvisionException.class, () -> new LocalPlan(3, 27, 1, 1));
    assertThrows(ProvisionException.class, () -> new LocalPlan(3, 3, 1, 0));
  }
}
