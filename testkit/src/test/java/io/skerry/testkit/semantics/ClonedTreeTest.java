package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.TreeClone;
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

/// Tests tree cloning through the library and `skerry cp -r --reflink`.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ClonedTreeTest {
  private static final int FILES = 50;

  /// Makes the tree too large to clone in a single metadata command.
  private static final int DIRECTORIES = 45;

  @TempDir Path home;

  @Test
  void treesOfAnySizeAreClonedAndOutliveTheirOriginals(LocalCluster cluster) throws Exception {
    byte[] large = Contents.of(1, 200_000);
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      files.createDirectories("/demo/cloned/original/0/below", 0755);
      Contents.write(files, "/demo/cloned/original/0/below/large", large);
      for (int i = 1; i < FILES; i++) {
        Contents.write(files, "/demo/cloned/original/0/" + i, Contents.of(i, i));
      }
      for (int i = 1; i < DIRECTORIES; i++) {
        String copy = "/demo/cloned/original/" + i;
        TreeClone result = files.cloneTree("/demo/cloned/original/0", copy, /* exact= */ false);
        assertEquals(FILES, result.files());
        assertEquals(2, result.directories());
      }
      CliRun cli = CliRun.of(cluster, home, List.of("alice"));
      CliRun.Result copied =
          cli.run(
              List.of(
                  "cp", "-r", "-p", "--reflink", "--json", "/demo/cloned/original", "/demo/again"));
      assertEquals(0, copied.exitCode(), copied.err());
      assertTrue(copied.out().contains("\"files\":" + DIRECTORIES * FILES), copied.out());
      assertEquals(
          files.usage("/demo/cloned/original", LinkPolicy.NO_FOLLOW),
          files.usage("/demo/again", LinkPolicy.NO_FOLLOW));

      FileStatus before = files.stat("/demo/cloned/original/7/below");
      files.deleteTreePermanently("/demo/cloned");
      assertEquals(before.mtime(), files.stat("/demo/again/7/below").mtime());
      assertArrayEquals(large, Contents.read(files, "/demo/again/7/below/large"));
      assertArrayEquals(Contents.of(9, 9), Contents.read(files, "/demo/again/44/9"));
      files.deleteTreePermanently("/demo/again");
    }
  }
}
