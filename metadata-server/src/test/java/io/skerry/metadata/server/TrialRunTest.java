package io.skerry.metadata.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `skerry node simulate` for a cluster of more than 10,000 nodes. They have few placement groups,
/// so that it is cheap.
class TrialRunTest {
  private static final int NODES = 12_000;
  private static final int DRAINED = 1_000;
  private static final long CAPACITY = 10L << 40;

  @TempDir Path directory;

  @Test
  @Timeout(60)
  void whatDrainedNodesHoldMovesOnce() throws Exception {
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(
          Map.of(
              "name", "s" + i,
              "site", "site" + i % 3,
              "rack", "r" + i / 3 % 10,
              "capacityBytes", CAPACITY,
              "change", i < DRAINED ? "drained" : "none"));
    }
    long each = CAPACITY / 10;
    Map<String, Object> spec =
        Map.of(
            "groupsPerNode", 2, "contentBytes", NODES / 3 * each, "output", "json", "nodes", nodes);
    ObjectMapper json = new ObjectMapper();
    Path file = Files.write(directory.resolve("spec.json"), json.writeValueAsBytes(spec));

    JsonNode then = json.readTree(TrialRun.lines(file).getFirst()).get("then");

    assertEquals(NODES - DRAINED, then.get("nodes").asInt());
    assertEquals(DRAINED * each, then.get("movedBytes").asLong());
    assertEquals(15, then.get("usedPercentMax").asDouble(), 0.1, "none gets two groups");
  }
}
