package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.fault.CliRun;
import io.skerry.testkit.promise.Contents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Commands that work on many entries of a tree at a time.
@ExtendWith(SharedCluster.class)
class TreeCommandsTest {
  private final String root = "/demo/tree-" + UUID.randomUUID();
  private final List<String> directories = new ArrayList<>();
  private final List<String> files = new ArrayList<>();
  private final Skerry alice;
  private final CliRun commands;

  TreeCommandsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    alice = cluster.connect("alice");
    commands = CliRun.of(cluster, home, List.of("alice", "admin"));
    fill(root, 2);
  }

  private void fill(String directory, int levels) throws IOException {
    alice.files().makeDirectory(directory, 0755);
    directories.add(directory);
    for (int i = 0; i < 3; i++) {
      String path = directory + "/" + i;
      if (levels > 0) {
        fill(path, levels - 1);
      } else {
        Contents.write(alice.files(), path, path.getBytes(StandardCharsets.UTF_8));
        files.add(path);
      }
    }
  }

  @AfterEach
  void close() {
    alice.close();
  }

  @Test
  void closedDirectoriesAreOpenedOnTheWayAndNoEntryIsLeftOut() throws IOException {
    commands.succeed("--as", "admin", "chmod", "-R", "0", root);
    commands.succeed("chmod", "-R", "u+rX", root);
    for (String file : files) {
      assertEquals(0400, alice.files().stat(file).mode(), file);
    }
  }

  @Test
  void aRefusalDeepInsideIsToldOnce() {
    commands.succeed("--as", "admin", "chown", "bob", root + "/1/1/1");
    CliRun.Result result = commands.run(List.of("setfacl", "-R", "-m", "u:bob:r", root));
    assertEquals(1, result.exitCode());
    assertEquals(1, result.errorLines().size());
    assertTrue(result.err().contains("/1/1/1: "), result.err());
  }

  @Test
  void linesComeInTheOrderOfTheTreeUpToAFailure() throws Exception {
    List<String> digests = new ArrayList<>();
    for (String file : files) {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(file.getBytes(StandardCharsets.UTF_8));
      digests.add(HexFormat.of().formatHex(digest) + "  " + file);
    }
    assertEquals(digests, commands.succeed("checksum", "-r", root).lines().toList());
    assertEquals(
        directories.stream().map(path -> path + ":\n0\n1\n2").toList(),
        List.of(commands.succeed("ls", "-R", root).split("\n\n", -1)));

    alice.files().setMode(root + "/1", 0);
    CliRun.Result result = commands.run(List.of("checksum", "-r", root));
    assertEquals(1, result.exitCode());
    assertEquals(digests.subList(0, 9), result.out().lines().toList());
  }
}
