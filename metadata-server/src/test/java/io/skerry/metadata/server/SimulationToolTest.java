package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.daemon.runtime.StartRefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Tests the output of `skerry node simulate`.
@Tag("e2e")
@Tag("long")
class SimulationToolTest {
  private static final int NODES = 12_000;
  private static final int DRAINED = 1_000;
  private static final long CAPACITY = 10L << 40;
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path directory;

  /// Uses few placement groups per node to keep the test fast.
  @Test
  @Timeout(60)
  void drainedDataMovesOnlyOnce() throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(node(i, "site" + i % 3, "r" + i / 3 % 10, i < DRAINED ? "drained" : "none"));
    }
    long bytesPerNode = CAPACITY / 10;
    Map<String, Object> spec =
        Map.of(
            "groupsPerNode",
            2,
            "contentBytes",
            NODES / 3 * bytesPerNode,
            "output",
            "json",
            "nodes",
            nodes);

    JsonNode after = simulate(spec).get("after");

    assertEquals(NODES - DRAINED, after.get("nodes").asInt());
    assertEquals(DRAINED * bytesPerNode, after.get("movedBytes").asLong());
    assertEquals(
        15, after.get("usedPercentMax").asDouble(), 0.1, "no node receives two placement groups");
  }

  @Test
  void siteConstraintDeterminesUtilization() throws Exception {
    JsonNode before =
        simulate("a=2,b=1", "a", "a", "a", "a", "b", "b", "b", "b", "c").get("before");

    assertEquals(8, before.get("nodes").asInt());
    assertEquals(25, before.get("usedPercentMin").asDouble(), 4, "one replica across four nodes");
    assertEquals(50, before.get("usedPercentMax").asDouble(), 4, "two replicas across four nodes");
  }

  @Test
  void drainHonorsSiteConstraint() throws Exception {
    JsonNode after =
        simulate("a=2,b=1", "a", "a", "a", "a drained", "b", "b", "b", "b").get("after");

    assertEquals(25, after.get("usedPercentMin").asDouble(), 4);
    assertEquals(
        67, after.get("usedPercentMax").asDouble(), 6, "even though site b has more free space");
  }

  @Test
  void drainBeyondCapacityReportsShortfall() throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      nodes.add(node(i, "a", "r", i == 0 ? "drained" : "none"));
    }

    List<String> lines = lines(Map.of("contentBytes", CAPACITY / 10 * 12, "nodes", nodes));

    assertTrue(lines.get(2).contains("120.0 - 120.0"), lines::toString);
    assertTrue(lines.getLast().contains("does not fit"), lines::toString);
  }

  @Test
  void impossibleScenariosAreRejected() {
    assertRefused("site b has 1 storage nodes but needs 2", "a=1,b=2", "a", "a", "b");
    assertRefused("cannot drain 1 of the nodes", "a=2", "a", "a drained", "b", "b");
    assertRefused("too few or too full for 3 replicas", "", "a", "a", "a drained");
    assertRefused("invalid sites", "a", "a");
  }

  private void assertRefused(String expected, String sites, String... nodes) {
    String line = assertThrows(StartRefusedException.class, () -> simulate(sites, nodes)).line();
    assertTrue(line.contains(expected), line);
  }

  /// Simulates a cluster whose logical data size equals the capacity of one node.
  ///
  /// @param nodeSpecs the site of each node, optionally followed by a space and its change
  private JsonNode simulate(String sites, String... nodeSpecs) throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (String nodeSpec : nodeSpecs) {
      String[] fields = nodeSpec.split(" ", -1);
      nodes.add(node(nodes.size(), fields[0], "r", fields.length > 1 ? fields[1] : "none"));
    }
    Map<String, Object> spec =
        new TreeMap<>(Map.of("contentBytes", CAPACITY, "output", "json", "nodes", nodes));
    if (!sites.isEmpty()) {
      spec.put("sites", sites);
    }
    return simulate(spec);
  }

  private JsonNode simulate(Map<String, Object> spec) throws Exception {
    return JSON.readTree(lines(spec).getFirst());
  }

  private List<String> lines(Map<String, Object> spec) throws Exception {
    return SimulationTool.lines(
        Files.write(directory.resolve("spec.json"), JSON.writeValueAsBytes(spec)));
  }

  private static Map<String, Object> node(int number, String site, String rack, String change) {
    return Map.of(
        "name", "s" + number,
        "site", site,
        "rack", rack,
        "capacityBytes", CAPACITY,
        "change", change);
  }
}
