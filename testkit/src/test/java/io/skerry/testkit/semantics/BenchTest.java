package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `skerry bench` bypasses client caches and removes its files.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class BenchTest {
  @TempDir Path home;

  @Test
  void benchmarkBypassesConfiguredContentCache(LocalCluster cluster) throws Exception {
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    cli.succeed("mkdir", "/demo/measured");
    Path config = home.resolve(".config/skerry/config.yaml");
    Path cache = home.resolve("kept");
    String cacheSettings = "    contentCacheSize: 64MiB\n    contentCacheDir: " + cache + "\n";
    Files.writeString(
        config, Files.readString(config).replace("identities:\n", cacheSettings + "identities:\n"));
    String command =
        "bench small --bytes 1048577 --threads 1 --seconds 1 --warm-up 0 --json"
            + " --path /demo/measured";

    String json = cli.succeed(command.split(" ", -1));

    assertFalse(Files.exists(cache));
    assertTrue(json.startsWith("{\"command\":\"skerry " + command + '"'), json);
    assertTrue(json.contains("\"op\":\"small_read1048577b\""), json);
    assertEquals("", cli.succeed("ls", "-a", "/demo/measured"));
    assertTrue(Files.exists(cache), "other commands must use the cache");
  }

  @Test
  void interruptedBenchmarkRemovesItsDirectory(LocalCluster cluster) throws Exception {
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    cli.succeed("mkdir", "/demo/broken-off");
    String dir = "/demo/broken-off/.bench-" + ProcessHandle.current().pid();
    String command = "bench meta --threads 1 --seconds 600 --warm-up 0 --path /demo/broken-off";
    FutureTask<CliRun.Result> bench =
        new FutureTask<>(() -> cli.run(List.of(command.split(" ", -1))));
    try (Skerry alice = cluster.connect("alice")) {
      Thread thread = Thread.ofPlatform().start(bench);
      try {
        await()
            .atMost(Duration.ofSeconds(60))
            .until(() -> alice.files().exists(dir + "/meta1/t0/d0"));
      } finally {
        thread.interrupt();
      }

      assertEquals(List.of("skerry: interrupted"), bench.get(60, TimeUnit.SECONDS).errorLines());
      assertFalse(alice.files().exists(dir));
    }
  }
}
