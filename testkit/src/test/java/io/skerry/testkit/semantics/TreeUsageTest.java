package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.TreeUsage;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests server-side tree usage through the library and `skerry du -s`.
@ExtendWith(SharedCluster.class)
class TreeUsageTest {
  @TempDir Path home;

  @Test
  void usageExcludesUnreadableDirectories(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      files.createDirectories("/demo/summed/private", 0755);
      for (int i = 0; i < 5; i++) {
        Contents.write(files, "/demo/summed/f" + i, Contents.of(i, 1_000));
        Contents.write(files, "/demo/summed/private/f" + i, Contents.of(i, 100));
      }
      files.setMode("/demo/summed/private", 0700);

      assertEquals(
          new TreeUsage(10, 2, 5_500, 0), files.usage("/demo/summed", LinkPolicy.NO_FOLLOW));
      assertEquals(
          new TreeUsage(1, 0, 1_000, 0), files.usage("/demo/summed/f1", LinkPolicy.NO_FOLLOW));

      CliRun cli = CliRun.of(cluster, home, List.of("alice", "bob"));
      assertEquals("5500\t/demo/summed\n", cli.run(List.of("du", "-sb", "/demo/summed")).out());
      CliRun.Result bobResult = cli.run(List.of("--as", "bob", "du", "-sb", "/demo/summed"));
      assertEquals("5000\t/demo/summed\n", bobResult.out());
      assertEquals(1, bobResult.exitCode());
      assertTrue(bobResult.err().contains("directories that you cannot read (1)"), bobResult::err);
    }
  }
}
