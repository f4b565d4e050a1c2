package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Reads `.snapshots` through the library, the CLI and `java.nio.file`.
@ExtendWith(SharedCluster.class)
class SnapshotReadsTest {
  private static final byte[] DATA = Contents.of(1, 300_000);

  private final String root = "/reads-" + UUID.randomUUID().toString().substring(0, 8);
  private final String old = root + "/.snapshots/s/d";
  private Skerry alice;
  private FileSystem files;

  @BeforeEach
  void createSnapshot(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin
          .cluster()
          .createNamespace(
              TestNamespaces.plain(root.substring(1)).withOwner("alice").withMode(0755));
    }
    alice = cluster.connect("alice");
    files = alice.files();
    files.createDirectory(root + "/d", 0755);
    Contents.write(files, root + "/d/large", DATA);
    Contents.write(files, root + "/d/small", new byte[] {'a'});
    files.snapshots().create(root, "s");
    Contents.overwrite(files, root + "/d/large", new byte[1]);
    files.delete(root + "/d/small");
  }

  @AfterEach
  void disconnect() {
    alice.close();
  }

  private static String assertFails(ErrorCode code, Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(code, failure.errorCode(), failure::toString);
    return failure.toString();
  }

  @Test
  void commandsReadAndCopyButDoNotWrite(LocalCluster cluster, @TempDir Path home)
      throws IOException {
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    assertEquals("s", cli.succeed("ls", root + "/.snapshots"));
    assertFalse(cli.succeed("find", root).contains(".snapshots"));
    assertEquals(3, cli.succeed("find", old).lines().count());
    assertEquals("a", cli.succeed("cat", root + "/.snapshots/*/d/small"));
    assertTrue(cli.succeed("du", "--json", old).contains("300001"));
    cli.succeed("get", "-r", old);
    assertArrayEquals(DATA, Files.readAllBytes(home.resolve("d/large")));
    cli.succeed("cp", "-r", old, root + "/copy");
    cli.succeed("cp", "-r", "--reflink", old, root + "/clone");
    cli.succeed("cp", "-r", "--reflink", "-fT", root + "/.snapshots/s", root);
    for (String command :
        List.of(
            "rm -r @",
            "mv @/small " + root,
            "mkdir -p @/x/y",
            "touch @/small",
            "chmod 600 @/small",
            "put d/large @/x",
            "put d/small @/x",
            "put -r d @",
            "ln @/small " + root)) {
      CliRun.Result result = cli.run(List.of(command.replace("@", old).split(" ", -1)));
      assertEquals(1, result.exitCode(), command + result);
      assertTrue(result.err().contains("Read-only file system"), command + result);
    }
    files.snapshots().delete(root, "s");
    for (String directory : List.of("/copy", "/clone", "/d")) {
      assertArrayEquals(DATA, Contents.read(files, root + directory + "/large"));
      assertEquals("a", cli.succeed("cat", root + directory + "/small"));
    }
  }

  @Test
  void nioReadsAndReportsAccess(LocalCluster cluster) throws IOException {
    try (var nio =
        FileSystems.newFileSystem(
            URI.create("skerry://snapshot-reads/"),
            Map.of("client", cluster.config("alice", "a")))) {
      Path file = nio.getPath(old, "large");
      Path live = nio.getPath(root, "d/large");
      assertTrue(Files.isReadable(file));
      assertFalse(Files.isWritable(file));
      assertThrows(FileSystemException.class, () -> Files.write(file, DATA));
      try (Stream<Path> tree = Files.walk(nio.getPath(root, ".snapshots"))) {
        assertEquals(5, tree.count());
      }
      Files.copy(file, live, StandardCopyOption.REPLACE_EXISTING);
      assertEquals(-1, Files.mismatch(file, live));
      files.setMode(root + "/d", 0300);
      assertFalse(Files.isReadable(nio.getPath(old)));
    }
  }

  @Test
  void aCachingClientSeesEveryChange(LocalCluster cluster) throws IOException {
    try (Skerry bob = Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(1 << 20))) {
      CachedFiles cache = CachedFiles.of(bob.files());
      // Only the root's sibling digests can answer the lookup of a new name.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            assertFails(ErrorCode.NOT_FOUND, () -> cache.lookup(root + '/' + UUID.randomUUID()));
            return bob.metadataCache().hits() > 0;
          });
      assertTrue(cache.lookup(root + "/.snapshots").status().isDirectory());
      assertArrayEquals(DATA, Contents.read(bob.files(), old + "/large"));
      files.snapshots().rename(root, "s", "t");
      assertFalse(bob.files().exists(old));
      files.snapshots().create(root, "s");
      assertEquals(1, Contents.read(bob.files(), old + "/large").length);
      files.setMode(root + "/d/large", 0600);
      assertFails(ErrorCode.PERMISSION_DENIED, () -> bob.files().open(old + "/large"));
    }
  }

  @Test
  void aReaderSurvivesARenameAndReportsADeletion() throws IOException {
    assertFails(ErrorCode.NOT_SUPPORTED, () -> files.watch(old));
    assertEquals(files.space(root).inodes(), files.space(old).inodes());
    // Opened at the end, each reader must fetch the extents for its first read.
    try (FileReader first = files.openWithLease(old + "/large", DATA.length, 1);
        FileReader second = files.openWithLease(old + "/large", DATA.length, 1)) {
      first.tryLock(LockSpec.wholeFile(false)).orElseThrow().close();
      files.snapshots().rename(root, "s", "t");
      assertArrayEquals(DATA, first.stream().readAllBytes());
      files.snapshots().delete(root, "t");
      files.snapshots().create(root, "s");
      String message = assertFails(ErrorCode.STALE, () -> second.read(0, new byte[1], 0, 1));
      assertTrue(message.contains("snapshot"), message);
    }
  }
}
