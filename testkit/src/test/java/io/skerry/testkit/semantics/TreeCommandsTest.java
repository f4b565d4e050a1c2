package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    alice.files().createDirectory(directory, 0755);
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
  void aRefusalDeepInsideIsToldOnceAndAllElseIsChanged() throws IOException {
    commands.succeed("--as", "admin", "chown", "bob", root + "/1/1");
    refusedOnce("setfacl", "-R", "-m", "u:bob:r", root);
    for (String file : files) {
      assertTrue(alice.files().stat(file).hasAcl(), file);
    }
    refusedOnce("--as", "admin", "chown", "-R", "no-such-user", root);
  }

  @Test
  void linesComeInTheOrderOfTheTreeAndGoOnBehindAFailure() throws Exception {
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
    digests.subList(9, 18).clear();
    assertEquals(digests, refusedOnce("checksum", "-r", root).lines().toList());
    assertTrue(refusedOnce("find", root).contains(files.getLast()));
    assertTrue(refusedOnce("ls", "-R", root).contains(directories.getLast() + ':'));
    assertTrue(refusedOnce("du", root).endsWith('\t' + root + '\n'));
    alice.files().setMode(root + "/1", 0755);
    alice.files().setMode(files.getFirst(), 0);
    assertEquals(files.size() - 1, refusedOnce("checksum", "-r", root).lines().count());
  }

  @Test
  void aCopyThatLiesInItsSourceBehindALinkEnds() throws IOException {
    alice.files().createSymbolicLink(root + "/link", "0");
    refusedOnce("cp", "-r", root + "/0", root + "/link/copy");
    assertEquals("0\n1\n2", commands.succeed("ls", root + "/0/copy"));
    refusedOnce("cp", "-r", "-f", root + "/link/1", root + "/0");
  }

  /// @return what it has printed all the same
  private String refusedOnce(String... words) {
    CliRun.Result result = commands.run(List.of(words));
    assertEquals(1, result.exitCode());
    assertEquals(1, result.errorLines().size(), result.err());
    return result.out();
  }

  @Test
  void aFileThatIsReplacedAfterItsListingIsFetchedAllTheSame(@TempDir Path local) throws Exception {
    String dir = root + "/0/0";
    for (int i = 0; i < 100; i++) {
      alice.files().cloneFile(dir + "/0", dir + "/before-" + i, 0644);
    }
    alice.files().cloneFile(dir + "/0", dir + "/last", 0644);
    Path copy = local.resolve("copy");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> fetching =
          threads.submit(() -> commands.succeed("get", "-r", "--parallel=1", dir, copy.toString()));
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(Duration.ofSeconds(60))
          .until(() -> Files.exists(copy.resolve("0")));
      alice.files().rename(files.getLast(), dir + "/last", /* replace= */ true);
      fetching.get();
    }
    assertTrue(Files.exists(copy.resolve("last")));
  }

  /// Alice keeps changing a directory and a file of hers for links to what she may not read.
  @Test
  void p5NoAdministratorIsLedOutOfATree(@TempDir Path local) throws Exception {
    String secret = root + "-secret";
    commands.succeed("--as", "admin", "mkdir", secret);
    commands.succeed("--as", "admin", "touch", secret + "/0");
    commands.succeed("--as", "admin", "chmod", "700", secret);
    String bait = root + "/0";
    alice.files().createSymbolicLink(bait + "/link", secret);
    alice.files().createSymbolicLink(bait + "/1/link", secret + "/0");
    AtomicBoolean over = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Boolean> swapping =
          threads.submit(
              () -> {
                while (!over.get()) {
                  alice.files().exchange(bait + "/0", bait + "/link");
                  alice.files().exchange(bait + "/1/0", bait + "/1/link");
                }
                return true;
              });
      try {
        for (int round = 0; round < 8; round++) {
          commands.run(List.of("--as", "admin", "chmod", "-R", "777", bait));
          commands.run(List.of("--as", "admin", "get", "-r", bait, local + "/" + round));
        }
      } finally {
        over.set(true);
      }
      assertTrue(swapping.get());
    }
    assertTrue(commands.succeed("--as", "admin", "ls", "-l", secret).startsWith("-rw-"));
    assertEquals(0700, alice.files().stat(secret).mode());
    try (Stream<Path> fetched =
        Files.find(local, 9, (_, it) -> it.isRegularFile() && it.size() == 0)) {
      assertEquals(List.of(), fetched.toList(), "only the secret is empty");
    }
  }

  /// Alice changes the directory that is being filled for a link to one that she may not write.
  @ParameterizedTest
  @ValueSource(strings = {"put", "cp"})
  void p5NoCopyIsLedOutOfItsTarget(String command, @TempDir Path local) throws Exception {
    String closed = root + "-closed";
    commands.succeed("--as", "admin", "mkdir", closed);
    for (int i = 0; i < 100; i++) {
      Files.writeString(local.resolve("file-" + i), "text");
      alice.files().cloneFile(files.getFirst(), root + "/0/0/file-" + i, 0644);
    }
    alice.files().createSymbolicLink(root + "/link", closed);
    Files.setPosixFilePermissions(local, PosixFilePermissions.fromString("rwxr-xr-x"));
    String source = command.equals("put") ? local.toString() : root + "/0/0";
    String target = root + "/copy";
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<String> words = List.of("--as", "admin", command, "-r", "--parallel=1", source, target);
      Future<CliRun.Result> copying = threads.submit(() -> commands.run(words));
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(Duration.ofSeconds(60))
          .ignoreException(SkerryException.class)
          .until(() -> alice.files().stat(target).isDirectory());
      alice.files().exchange(target, root + "/link");
      copying.get();
    }
    assertEquals("", commands.succeed("ls", closed));
  }
}
