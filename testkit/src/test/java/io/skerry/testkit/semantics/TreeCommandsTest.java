package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.ByteArrayOutputStream;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests recursive CLI commands, which process entries in parallel.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class TreeCommandsTest {
  private final String root = "/demo/tree-" + UUID.randomUUID();
  private final List<String> directories = new ArrayList<>();
  private final List<String> files = new ArrayList<>();
  private final Skerry alice;
  private final CliRun cli;

  TreeCommandsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    alice = cluster.connect("alice");
    cli = CliRun.of(cluster, home, List.of("alice", "admin"));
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
  void recursiveChmodUpdatesDirectoriesBeforeDescending() throws IOException {
    cli.succeed("--as", "admin", "chmod", "-R", "0", root);
    cli.succeed("chmod", "-R", "u+rX", root);
    for (String file : files) {
      assertEquals(0400, alice.files().stat(file).mode(), file);
    }
  }

  @Test
  void aLinkThatIsSwappedInDoesNotRedirectATraversal() throws Exception {
    String outside = root + "-outside";
    alice.files().createDirectories(outside + "/0/secret", 0755);
    byte[] secret = "secret".getBytes(StandardCharsets.UTF_8);
    Contents.write(alice.files(), outside + "/0/0", secret);
    alice.files().createSymbolicLink(outside + "/link", outside);
    String digest = cli.succeed("checksum", outside + "/0/0").split(" ", 2)[0];
    AtomicBoolean done = new AtomicBoolean();
    try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
      Future<?> swaps =
          threads.submit(() -> {
            while (!done.get()) {
              alice.files().exchange(root + "/1", outside + "/link");
            }
            return null;
          });
      try {
        for (int i = 0; i < 15; i++) {
          for (String command : List.of("find", "du", "ls -R", "checksum -r", "getfacl -R")) {
            String out = cli.run(List.of((command + " " + root).split(" "))).out();
            assertFalse(out.contains("secret") || out.contains(digest), command + ": " + out);
          }
        }
      } finally {
        done.set(true);
      }
      swaps.get();
    }
  }

  @Test
  void nestedFailureIsReportedOnceAndTraversalContinues() throws IOException {
    cli.succeed("--as", "admin", "chown", "bob", root + "/1/1");
    assertFailsOnce("setfacl", "-R", "-m", "u:bob:r", root);
    for (String file : files) {
      assertTrue(alice.files().stat(file).hasAcl(), file);
    }
    assertFailsOnce("--as", "admin", "chown", "-R", "no-such-user", root);
  }

  @Test
  void outputIsInTreeOrderAndContinuesAfterFailure() throws Exception {
    List<String> digests = new ArrayList<>();
    for (String file : files) {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(file.getBytes(StandardCharsets.UTF_8));
      digests.add(HexFormat.of().formatHex(digest) + "  " + file);
    }
    assertEquals(digests, cli.succeed("checksum", "-r", root).lines().toList());
    assertEquals(
        directories.stream().map(path -> path + ":\n0\n1\n2").toList(),
        List.of(cli.succeed("ls", "-R", root).split("\n\n", -1)));

    alice.files().setMode(root + "/1", 0);
    digests.subList(9, 18).clear();
    assertEquals(digests, assertFailsOnce("checksum", "-r", root).lines().toList());
    assertTrue(assertFailsOnce("find", root).contains(files.getLast()));
    assertTrue(assertFailsOnce("ls", "-R", root).contains(directories.getLast() + ':'));
    assertTrue(assertFailsOnce("du", root).endsWith('\t' + root + '\n'));
    alice.files().setMode(root + "/1", 0755);
    alice.files().setMode(files.getFirst(), 0);
    assertEquals(files.size() - 1, assertFailsOnce("checksum", "-r", root).lines().count());
  }

  @Test
  void copyIntoItselfThroughSymlinkTerminates() throws IOException {
    alice.files().createSymbolicLink(root + "/link", "0");
    assertFailsOnce("cp", "-r", root + "/0", root + "/link/copy");
    assertEquals("0\n1\n2", cli.succeed("ls", root + "/0"));
    assertFailsOnce("cp", "-r", "-f", root + "/link/1", root + "/0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"find", "du", "ls -R", "checksum -r", "getfacl -R"})
  void overlongBranchIsReportedAndSiblingsFollow(String command) throws IOException {
    String half = ("/" + "d".repeat(250)).repeat(9);
    alice.files().createDirectories(root + "/0" + half, 0755);
    alice.files().createDirectories(root + "/tail" + half, 0755);
    alice.files().rename(root + "/tail", root + "/0" + half + "/tail", /* replace= */ false);
    CliRun.Result result = cli.run(List.of((command + " --json " + root).split(" ")));
    assertEquals(1, result.exitCode());
    assertTrue(result.err().startsWith("skerry: " + root + "/0/d"), result.err());
    assertTrue(result.out().contains(directories.getLast()));
    assertTrue(result.out().startsWith("[{") && result.out().endsWith("}]\n"));
    assertFailsOnce("chmod", "-R", "700", root);
    assertEquals(0700, alice.files().stat(files.getLast()).mode());
    alice.files().deleteTreePermanently(root);
  }

  /// The second operand exists only after the first byte of output.
  @ParameterizedTest
  @ValueSource(strings = {"find", "du", "ls -R", "checksum -r", "getfacl -R", "stat"})
  void jsonIsStreamed(String command) {
    String late = root + "-late";
    var out =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            if (size() == 0) {
              cli.succeed("touch", late);
            }
            super.write(bytes, offset, length);
          }
        };
    CliRun.Result result =
        cli.run(List.of((command + " --json " + root + ' ' + late).split(" ")), out);
    assertTrue(result.out().contains(",{\"path\":\"" + late), result.err());
  }

  @Test
  void outputFailureAndHeapExhaustionPrintTheirReasons() {
    var full =
        new ByteArrayOutputStream() {
          @Override
          public void flush() throws IOException {
            throw new IOException("No space left on device");
          }
        };
    CliRun.Result result = cli.run(List.of("find", root), full);
    assertEquals(1, result.exitCode());
    assertEquals("skerry: write error: No space left on device\n", result.err());

    var exhausted =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            throw new OutOfMemoryError("Java heap space");
          }
        };
    result = cli.run(List.of("find", root), exhausted);
    assertEquals(1, result.exitCode());
    assertTrue(result.err().startsWith("skerry: out of memory"), result.err());
  }

  /// Asserts that the command fails with exactly one error line, and returns its standard output.
  private String assertFailsOnce(String... arguments) {
    CliRun.Result result = cli.run(List.of(arguments));
    assertEquals(1, result.exitCode());
    assertEquals(1, result.errorLines().size(), result.err());
    return result.out();
  }

  @Test
  void getDownloadsFileReplacedAfterListing(@TempDir Path local) throws Exception {
    String dir = root + "/0/0";
    for (int i = 0; i < 100; i++) {
      alice.files().cloneFile(dir + "/0", dir + "/before-" + i, 0644);
    }
    alice.files().cloneFile(dir + "/0", dir + "/last", 0644);
    Path copy = local.resolve("copy");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> fetching =
          threads.submit(() -> cli.succeed("get", "-r", "--parallel=1", dir, copy.toString()));
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(Duration.ofSeconds(60))
          .until(() -> Files.exists(copy.resolve("0")));
      alice.files().rename(files.getLast(), dir + "/last", /* replace= */ true);
      fetching.get();
    }
    assertTrue(Files.exists(copy.resolve("last")));
  }

  /// A user repeatedly swaps a directory and a file with symbolic links to a protected directory
  /// and its file.
  @Test
  void p5SymlinkSwapCannotRedirectTraversal(@TempDir Path local) throws Exception {
    String secret = root + "-secret";
    cli.succeed("--as", "admin", "mkdir", secret);
    cli.succeed("--as", "admin", "touch", secret + "/0");
    cli.succeed("--as", "admin", "chmod", "700", secret);
    String bait = root + "/0";
    alice.files().createSymbolicLink(bait + "/link", secret);
    alice.files().createSymbolicLink(bait + "/1/link", secret + "/0");
    AtomicBoolean stopped = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Boolean> swapping =
          threads.submit(() -> {
            while (!stopped.get()) {
              alice.files().exchange(bait + "/0", bait + "/link");
              alice.files().exchange(bait + "/1/0", bait + "/1/link");
            }
            return true;
          });
      try {
        for (int round = 0; round < 8; round++) {
          cli.run(List.of("--as", "admin", "chmod", "-R", "777", bait));
          cli.run(List.of("--as", "admin", "get", "-r", bait, local + "/" + round));
        }
      } finally {
        stopped.set(true);
      }
      assertTrue(swapping.get());
    }
    assertTrue(cli.succeed("--as", "admin", "ls", "-l", secret).startsWith("-rw-"));
    assertEquals(0700, alice.files().stat(secret).mode());
    try (Stream<Path> fetched =
        Files.find(local, 9, (_, it) -> it.isRegularFile() && it.size() == 0)) {
      assertEquals(
          List.of(), fetched.toList(), "the protected file, the only empty one, was downloaded");
    }
  }

  /// During the copy, a user swaps the target with a symbolic link to a write-protected directory.
  @ParameterizedTest
  @ValueSource(strings = {"put", "cp"})
  void p5SymlinkSwapCannotRedirectCopyTarget(String command, @TempDir Path local) throws Exception {
    String protectedDir = root + "-closed";
    cli.succeed("--as", "admin", "mkdir", protectedDir);
    for (int i = 0; i < 100; i++) {
      Files.writeString(local.resolve("file-" + i), "text");
      alice.files().cloneFile(files.getFirst(), root + "/0/0/file-" + i, 0644);
    }
    alice.files().createSymbolicLink(root + "/link", protectedDir);
    Files.setPosixFilePermissions(local, PosixFilePermissions.fromString("rwxr-xr-x"));
    String source = command.equals("put") ? local.toString() : root + "/0/0";
    String target = root + "/copy";
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<String> arguments =
          List.of("--as", "admin", command, "-r", "--parallel=1", source, target);
      Future<CliRun.Result> copying = threads.submit(() -> cli.run(arguments));
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(Duration.ofSeconds(60))
          .ignoreException(SkerryException.class)
          .until(() -> alice.files().stat(target).isDirectory());
      alice.files().exchange(target, root + "/link");
      copying.get();
    }
    assertEquals("", cli.succeed("ls", protectedDir));
  }
}
