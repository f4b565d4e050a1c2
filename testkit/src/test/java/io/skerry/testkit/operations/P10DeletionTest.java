package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.skerry.client.ChangeFeed;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceContents;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P10: the servers complete the deletion of a namespace, and nothing carries over to its
/// successor.
@Tag("e2e")
class P10DeletionTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] CONTENT = Contents.of(1, 200_000);

  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static Skerry client;
  private static ClusterAdmin admin;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            new ClusterSpec(3, 3, 1, "256m").withSetting("openFileLease", "2s"),
            directory.resolve("cluster"));
    client = cluster.connect("admin");
    admin = client.cluster();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static void assertFails(ErrorCode expected, Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(expected, failure.errorCode(), failure::getMessage);
  }

  private static boolean isPurging() throws SkerryException {
    admin.fsck(finding -> fail(finding.toString()));
    return HealthQueries.hasActivity(
        admin, NoticeCode.NAMESPACE_PURGE, Subject.namespace("doomed"));
  }

  private static boolean hasGroupsOfTwo() throws SkerryException {
    return admin.describe().placementGroups().stream().anyMatch(it -> it.replicas() == 2);
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(condition);
  }

  @Test
  void purgeSurvivesFailoverAndFreesEverything() throws IOException {
    NamespaceSpec spec = TestNamespaces.plain("doomed").withReplicas(2, 2).withDedicatedGroup(true);
    int group = admin.createNamespace(spec).metadataGroup();
    eventually(P10DeletionTest::hasGroupsOfTwo);
    admin.updateNamespace(
        "doomed",
        NamespaceSettings.of(NamespaceSetting.VERSIONS, 3).with(NamespaceSetting.TRASH, TIMEOUT));
    FileSystem files = client.files();
    Contents.write(files, "/doomed/f", CONTENT);
    Contents.write(files, "/doomed/trashed", CONTENT);
    files.snapshots().create("doomed", "s");
    Contents.overwrite(files, "/doomed/f", CONTENT);
    files.delete("/doomed/trashed");
    assertTrue(
        files.locks().tryAcquire("/doomed/f", LockSpec.wholeFile(true).withOwner(1)).isPresent());
    admin.keys().reencrypt("doomed");
    admin.pauseJob(Job.GC, TIMEOUT);

    assertFails(ErrorCode.DIRECTORY_NOT_EMPTY, () -> admin.deleteNamespace("doomed", false));
    admin.deleteNamespace("doomed", true);
    assertTrue(isPurging());
    String leader = cluster.awaitLeader(group);
    cluster.kill(leader);
    admin.pauseJob(Job.GC, Duration.ZERO);
    eventually(() -> !isPurging());
    cluster.restart(leader);

    // A placement group is removed only after its nodes have confirmed every deletion.
    eventually(() -> !hasGroupsOfTwo() && admin.health().problems().isEmpty());
    assertEquals(group, admin.createNamespace(spec).metadataGroup());
    Contents.write(files, "/doomed/f", CONTENT);
  }

  @Test
  void clientStateDoesNotReachASuccessor() throws IOException {
    NamespaceSpec spec = TestNamespaces.plain("reused").withOwner("alice");
    admin.createNamespace(spec);
    String token =
        admin.createAccessToken("alice", "", TIMEOUT, new TokenScope(false, "reused")).text();
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      Contents.write(files, "/reused/f", CONTENT);
      String byInode = InodePath.of("/reused", files.stat("/reused/f").inode());
      FileWriter writer = files.create("/reused/f", CreateOptions.defaults().appending());
      writer.write(CONTENT);
      NamespaceContents old = admin.inspectNamespace("reused");
      try (ChangeFeed feed = files.watch("/reused");
          FileReader reader = files.open("/reused/f")) {
        admin.deleteNamespace(old, true);
        assertFails(ErrorCode.NOT_FOUND, () -> files.stat("/reused/f"));
        admin.createNamespace(spec);
        Contents.write(files, "/reused/f", Contents.of(2, 100_000));

        assertFails(ErrorCode.STALE, () -> feed.next(Duration.ZERO));
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertFails(ErrorCode.VERSION_CONFLICT, () -> reader.read(0, new byte[1], 0, 1)));
      }
      assertThrows(SkerryException.class, writer::close);
      assertFails(ErrorCode.STALE, () -> files.truncate(byInode, 0));
      assertFails(ErrorCode.TOKEN_REFUSED, () -> TokenLogin.login(token, TIMEOUT));
      admin.deleteNamespace(old, true);
      assertArrayEquals(Contents.of(2, 100_000), Contents.read(files, "/reused/f"));
    }
  }

  @Test
  void commandsNeedAnAdministratorAndConfirmation() throws IOException {
    CliRun cli = CliRun.of(cluster, directory.resolve("admin"), List.of("admin"));
    CliRun operator = CliRun.ofNewOperator(cluster, directory.resolve("operator"), "watcher");
    admin.createUser("temp", 0, List.of());
    admin.createGroup("team", 0);
    admin.createNamespace(TestNamespaces.plain("scratch").withOwner("temp"));
    Contents.write(client.files(), "/scratch/f", CONTENT);
    try (Skerry alice = cluster.connect("alice")) {
      NamespaceContents contents = admin.inspectNamespace("scratch");
      assertFails(ErrorCode.ROLE_REFUSED, () -> alice.cluster().deleteNamespace(contents, true));
    }

    assertRefused(cli, "user delete temp -y", "/scratch would have no owner");
    assertRefused(cli, "namespace delete scratch -y", "add --recursive");
    String preview = cli.succeed("namespace", "delete", "/scratch", "-rn", "--json");
    assertTrue(preview.startsWith("{\"deleted\":false,"), preview);
    assertTrue(preview.contains("\"inodes\":1,\"bytes\":200000"), preview);
    for (String command :
        List.of("namespace delete scratch -r", "user delete temp", "group delete team")) {
      assertRefused(operator, command + " -y", "operator");
      assertRefused(cli, command, "confirm with --yes");
      assertTrue(cli.succeed((command + " -y").split(" ")).startsWith("deleted "));
      assertRefused(cli, command + " -y", "no such");
    }
  }

  private static void assertRefused(CliRun cli, String command, String reason) {
    CliRun.Result result = cli.run(List.of(command.split(" ")));
    assertTrue(result.exitCode() == 1 && result.err().contains(reason), result::toString);
  }
}
