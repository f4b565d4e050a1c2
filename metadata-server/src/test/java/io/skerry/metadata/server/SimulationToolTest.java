package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skerry.daemon.runtime.StartRefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What `skerry node simulate` answers.
class SimulationToolTest {
  private static final int NODES = 12_000;
  private static final int DRAINED = 1_000;
  private static final long CAPACITY = 10L << 40;
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path directory;

  /// The nodes have few placement groups, so that it is cheap.
  @Test
  @Timeout(60)
  void whatDrainedNodesHoldMovesOnce() throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(node(i, "site" + i % 3, "r" + i / 3 % 10, i < DRAINED ? "drained" : "none"));
    }
    long each = CAPACITY / 10;
    Map<String, Object> spec =
        Map.of(
            "groupsPerNode", 2, "contentBytes", NODES / 3 * each, "output", "json", "nodes", nodes);

    JsonNode then = answer(spec).get("then");

    assertEquals(NODES - DRAINED, then.get("nodes").asInt());
    assertEquals(DRAINED * each, then.get("movedBytes").asLong());
    assertEquals(15, then.get("usedPercentMax").asDouble(), 0.1, "none gets two groups");
  }

  @Test
  void boundContentsFillTheirSitesByTheirCopiesAndNoOthers() throws Exception {
    JsonNode now = answer("a=2,b=1", "a", "a", "a", "a", "b", "b", "b", "b", "c").get("now");

    assertEquals(8, now.get("nodes").asInt());
    assertEquals(25, now.get("usedPercentMin").asDouble(), 4, "one copy on four nodes");
    assertEquals(50, now.get("usedPercentMax").asDouble(), 4, "two copies on four nodes");
  }

  @Test
  void boundContentsOfADrainedNodeStayAtItsSite() throws Exception {
    JsonNode then = answer("a=2,b=1", "a", "a", "a", "a drained", "b", "b", "b", "b").get("then");

    assertEquals(25, then.get("usedPercentMin").asDouble(), 4);
    assertEquals(67, then.get("usedPercentMax").asDouble(), 6, "though b has more room");
  }

  @Test
  void aDrainThatDoesNotFitShowsHowMuchIsLacking() throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      nodes.add(node(i, "a", "r", i == 0 ? "drained" : "none"));
    }

    List<String> lines = lines(Map.of("contentBytes", CAPACITY / 10 * 12, "nodes", nodes));

    assertTrue(lines.get(2).contains("120.0 - 120.0"), lines::toString);
    assertTrue(lines.getLast().contains("do not fit"), lines::toString);
  }

  @Test
  void whatCannotBeDoneIsSaid() {
    assertRefused("site b has 1 storage nodes and needs 2", "a=1,b=2", "a", "a", "b");
    assertRefused("1 of the nodes could not be drained", "a=2", "a", "a drained", "b", "b");
    assertRefused("left for 3 copies", "", "a", "a", "a drained");
    assertRefused("invalid sites", "a", "a");
  }

  private void assertRefused(String words, String sites, String... nodes) {
    String line = assertThrows(StartRefusedException.class, () -> answer(sites, nodes)).line();
    assertTrue(line.contains(words), line);
  }

  /// With as much content as one node has room for.
  ///
  /// @param places of each node its site, and after a blank what becomes of it
  private JsonNode answer(String sites, String... places) throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (String place : places) {
      String[] words = place.split(" ", -1);
      nodes.add(node(nodes.size(), words[0], "r", words.length > 1 ? words[1] : "none"));
    }
    Map<String, Object> spec =
        new TreeMap<>(Map.of("contentBytes", CAPACITY, "output", "json", "nodes", nodes));
    if (!sites.isEmpty()) {
      spec.put("sites", sites);
    }
    return answer(spec);
  }

  private JsonNode answer(Map<String, Object> spec) throws Exception {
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
