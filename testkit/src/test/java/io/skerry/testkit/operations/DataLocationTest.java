package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.StoreSpec;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.StandaloneDirectory;
import io.skerry.standalone.StandaloneServer;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that say where data is, bring it back from a store, and find what is lost there.
@Tag("e2e")
class DataLocationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] CONTENT = Contents.of(1, 100 << 10);

  @TempDir Path home;

  @Test
  void recalledFileSurvivesTheLossOfTheStoreAndFsckListsTheOther() throws Exception {
    Path dir = home.resolve(".skerry");
    Path first = Files.createDirectory(home.resolve("first"));
    Path store = home.resolve("second");
    var options =
        new StandaloneDirectory.Options(Optional.empty(), Optional.of(0), Optional.empty(), false);
    try (StandaloneServer server = new StandaloneServer(new LocalLayout(dir), options, _ -> {})) {
      // A recall waits until the evicted replicas have been deleted, which takes one lease.
      Path config = new LocalLayout(dir).config(server.metadataNode());
      Files.writeString(
          config,
          Files.readString(config).replaceFirst("(?m)^openFileLease:.*", "openFileLease: 2s"));
      server.start();
      LocalClusterFile file = new LocalClusterFile(dir);
      file.trust(new ProcessEnvironment(Map.of(), home, home));
      CliRun cli = new CliRun(home);
      try (Skerry admin = Skerry.connect(file.profile().clientConfig(Optional.empty()))) {
        cli.succeed("mkdir", "/data/needed");
        Contents.write(admin.files(), "/data/needed/file", CONTENT);
        Contents.write(admin.files(), "/data/old", CONTENT);
        assertEquals(2L * CONTENT.length, server.protection().orElseThrow().unprotectedBytes());
        assertPrints(cli, "health", "lost with this machine: everything, including 200 KiB");
        assertPrints(cli, "stat /data/old", "Data: local only");

        admin.cluster().stores().add(StoreSpec.of("cold", "file:" + first));
        cli.succeed("namespace", "set", "data", "store=cold", "keep-local=0s");
        await().atMost(TIMEOUT).until(() -> admin.files().dataLocation("/data").localBytes() == 0);
        assertPrints(cli, "stat /data/old", "Data: only in store cold");
        assertPrints(cli, "stat --json /data/old", "\"dataLocation\":{\"localBytes\":0,");

        Files.move(first, store);
        assertPrints(cli, "store add cold file:" + store, "added store cold at file:" + store);
        assertPrints(cli, "fsck --data", "0 problems");

        assertPrints(cli, "recall /data/needed", "/data/needed: recalled 100 KiB");
        assertPrints(cli, "recall /data/needed", "already local");
        assertPrints(cli, "recall -n /data/needed", "local and in store cold");
        assertPrints(cli, "namespace show data", "100 KiB local, 100 KiB not local");
        assertPrints(cli, "fsck", "0 problems");

        for (Path pack : packs(store)) {
          Files.write(pack, new byte[(int) Files.size(pack)]);
        }
        assertOnlyOldFileIsLost(admin);
        for (Path pack : packs(store)) {
          Files.delete(pack);
        }
        assertOnlyOldFileIsLost(admin);
        assertArrayEquals(CONTENT, Contents.read(admin.files(), "/data/needed/file"));
      }
    }
  }

  private static List<Path> packs(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      return files.filter(it -> it.toString().contains("/packs/")).toList();
    }
  }

  private static void assertOnlyOldFileIsLost(Skerry admin) throws IOException {
    List<FsckFinding> findings = new ArrayList<>();
    admin.cluster().fsckData(List.of(), findings::add);
    assertEquals(
        List.of(new FsckFinding("/data/old", "102400 bytes are missing or corrupt in store cold")),
        findings);
  }

  private static void assertPrints(CliRun cli, String command, String text) {
    String output = cli.succeed(command.split(" "));
    assertTrue(output.contains(text), output);
  }
}
