package io.skerry.testkit.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `put`, `get` and `cp` on directory trees that another user may have tampered with.
@Tag("e2e")
@FaultCluster
class HostileTreesTest {
  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static CliRun cli;

  @BeforeAll
  static void start(LocalCluster given) throws IOException {
    cluster = given;
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("alice"));
  }

  private static Path local(String name) throws IOException {
    return Files.createDirectories(cli.home().resolve(name));
  }

  @Test
  void getDoesNotWriteThroughPreviouslyDownloadedSymlink() throws IOException {
    Path secrets = local("secrets");
    local("out");
    cli.succeed("mkdir", "/demo/t");
    cli.succeed("ln", "-s", secrets.toString(), "/demo/t/x");
    cli.succeed("get", "-r", "/demo/t", "out");
    cli.succeed("rm", "/demo/t/x");
    cli.succeed("mkdir", "/demo/t/x");
    cli.succeed("touch", "/demo/t/x/keys");
    assertEquals(1, cli.run(List.of("get", "-rf", "/demo/t", "out")).exitCode());
    assertFalse(Files.exists(secrets.resolve("keys")));
  }

  @Test
  void putReplacesSymlinkNotItsTarget() throws IOException {
    Files.writeString(local("site").resolve("index"), "page");
    cli.succeed("mkdir", "-p", "/demo/shared/site");
    cli.succeed("touch", "/demo/ledger");
    cli.succeed("ln", "-s", "/demo/ledger", "/demo/shared/site/index");
    cli.succeed("put", "-rf", "site", "/demo/shared");
    assertEquals("", cli.succeed("cat", "/demo/ledger"));
    assertEquals("page", cli.succeed("cat", "/demo/shared/site/index"));
  }

  @Test
  void copyingDropsSetuidAndSetgid() throws IOException {
    cli.succeed("mkdir", "/demo/bin");
    cli.succeed("touch", "/demo/bin/sh");
    cli.succeed("chmod", "6755", "/demo/bin/sh");
    cli.succeed("get", "/demo/bin/sh");
    assertEquals(0100755, Files.getAttribute(cli.home().resolve("sh"), "unix:mode"));
    cli.succeed("cp", "-r", "/demo/bin", "/demo/copied");
    cli.succeed("cp", "-r", "--reflink", "/demo/bin", "/demo/cloned");
    for (String copy : List.of("/demo/copied/sh", "/demo/cloned/sh")) {
      assertTrue(cli.succeed("ls", "-l", copy).startsWith("-rwxr-xr-x"), copy);
    }
  }

  @Test
  void trailingSlashFollowsSymlink() throws IOException {
    Files.writeString(local("release").resolve("f"), "7");
    Files.createSymbolicLink(cli.home().resolve("current"), Path.of("release"));
    cli.succeed("put", "-r", "current/", "/demo");
    assertEquals("7", cli.succeed("cat", "/demo/current/f"));
  }

  @Test
  void forcedCopyReplacesTargetsButNeverItsSource() {
    cli.succeed("mkdir", "/demo/from", "/demo/to");
    cli.succeed("touch", "/demo/from/f");
    cli.succeed("ln", "-s", "f", "/demo/from/l");
    cli.succeed("cp", "-r", "/demo/from", "/demo/to");
    cli.succeed("cp", "-rf", "--reflink", "/demo/from", "/demo/to");
    assertEquals(
        "[{\"path\":\"/demo/to/from/l\",\"target\":\"f\"}]",
        cli.succeed("readlink", "--json", "/demo/to/from/l"));
    cli.succeed("ln", "-s", "from", "/demo/alias");
    List<String> ontoItself = List.of("cp", "-f", "--reflink", "/demo/from/f", "/demo/alias/f");
    assertTrue(cli.run(ontoItself).err().contains("the same file"));
    List<String> linkOntoItsFile = List.of("cp", "-f", "/demo/from/l", "/demo/from/f");
    assertTrue(cli.run(linkOntoItsFile).err().contains("the same file"));
    cli.succeed("cat", "/demo/from/f");
  }

  @Test
  void uriDoesNotRedirectOtherPathsToItsCluster() throws IOException {
    Path config = cli.home().resolve(".config/skerry/config.yaml");
    Files.writeString(
        config,
        Files.readString(config)
            .replace(
                "clusters:\n",
                "clusters:\n  far: {servers: [\"127.0.0.1:1\"], identity: alice}\n"));
    cli.succeed("touch", "/demo/a");
    assertEquals(2, cli.run(List.of("mv", "/demo/a", "skerry://far/demo/b")).exitCode());
    assertEquals(
        2, cli.run(List.of("-C", "far", "rm", "/demo/a", "skerry://test/demo/b")).exitCode());
    cli.succeed("mv", "/demo/a", "skerry://test/demo/b");
  }

  @Test
  void abortedWriterKeepsNewFileThatOthersHaveOpen() throws IOException {
    CreateOptions force = CreateOptions.defaults().overwriting();
    try (Skerry one = cluster.connect("alice");
        Skerry other = cluster.connect("alice")) {
      FileWriter first = one.files().create("/demo/both", force);
      try (FileWriter second = other.files().create("/demo/both", force)) {
        first.abort();
        second.write(new byte[] {'x'});
      }
    }
    assertEquals("x", cli.succeed("cat", "/demo/both"));
  }
}
