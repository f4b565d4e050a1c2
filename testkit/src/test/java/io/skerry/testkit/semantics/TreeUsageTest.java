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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests server-side tree usage through the library and `skerry du -s`.
@Tag("e2e")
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
          new TreeUsage(10, 2, 5_500, 15, 0), files.usage("/demo/summed", LinkPolicy.NO_FOLLOW));
      assertEquals(
          new TreeUsage(1, 0, 1_000, 2, 0), files.usage("/demo/summed/f1", LinkPolicy.NO_FOLLOW));

      CliRun cli = CliRun.of(cluster, home, List.of("alice", "bob"));
      assertEquals("5500\t/demo/summed\n", cli.run(List.of("du", "-sb", "/demo/summed")).out());
      CliRun.Result bobResult = cli.run(List.of("--as", "bob", "du", "-sb", "/demo/summed"));
      assertEquals("5000\t/demo/summed\n", bobResult.out());
      assertTrue(bobResult.err().contains("/demo/summed/private: "), bobResult::err);
      assertEquals(1, bobResult.exitCode());
      assertTrue(bobResult.err().contains("directories that you cannot read (1)"), bobResult::err);
    }
  }

  @Test
  void sizesAgreeWithCoreutils(LocalCluster cluster) throws Exception {
    String top = "/demo/accounted";
    String a = top + "/a";
    String b = top + "/b";
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    cli.succeed("mkdir", "-p", a, b);
    cli.succeed("touch", b + "/sparse");
    try (Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), a + "/f", Contents.of(1, 1_025));
      alice.files().truncate(b + "/sparse", 1 << 20);
    }
    cli.succeed("ln", a + "/f", b + "/link");

    assertEquals("2\t" + a + "\n0\t" + b + "\n2\t" + top, cli.succeed("du", top));
    assertEquals("2\t" + b + "\n0\t" + a, cli.succeed("du", "-s", b, a));
    assertEquals("2\t" + top, cli.succeed("du", "-s", top, a, top));
    assertEquals("3\t" + top, cli.succeed("du", "-sl", top));
    assertEquals("1026\t" + top, cli.succeed("du", "-s", "--apparent-size", top));
    assertEquals("1049601\t" + b + "\n0\t" + top, cli.succeed("du", "-sb", b, top));
    assertEquals(
        "1048576\t" + b + "/sparse\n1025\t" + b, cli.succeed("du", "-sb", b + "/sparse", b));
    assertEquals("total 2\n0 sparse\n2 link", cli.succeed("ls", "-sS", b));
    assertEquals("link\nsparse", cli.succeed("ls", "-rt", b));
    assertEquals("3 512", cli.succeed("stat", "-c", "%b %B", a + "/f"));
    for (String size : List.of("3", "2k", "1M", "1025c")) {
      assertEquals(a + "/f", cli.succeed("find", a, "-type", "f", "-size", size));
    }
  }
}
