package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.Yaml;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client reads from the replicas at its own site.
@Tag("e2e")
class NearestReplicaTest {
  @Test
  void mostBytesComeFromTheReadersSite(@TempDir Path home) throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 3, 3, "256m"), home.resolve("cluster"));
        Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < 60; i++) {
        Contents.writeToAll(alice.files(), "/demo/" + i, Contents.of(i, 50_000));
      }
      String summary =
          CliRun.of(cluster, home, List.of("bob"))
              .succeed("--site", "b", "get", "-r", "--json", "/demo", "copy");
      long localMinusRemote = 0;
      for (Yaml node : Yaml.parse("summary", summary).sections("nodes")) {
        localMinusRemote +=
            node.number("bytesRead") * (node.textOrFail("site").equals("b") ? 1L : -1L);
      }
      assertTrue(localMinusRemote > 0, summary); // a slow read is hedged to another site
    }
  }
}
