package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MasterKeyStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P4: the namespace key and the master key are rotated under client load while leaders crash. All
/// servers then restart without the retired master key, and every file stays readable. After the
/// namespace key is erased, only an earlier backup can recover the files.
@Tag("e2e")
@Tag("long")
class P4KeyRotationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int FILES = 60;

  @TempDir Path directory;

  @Test
  void keysRotateOnlineAndErasureMakesFilesUnreadable() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(3, 3, 1, "256m").withProcesses("m.").withSetting("nodeLease", "3s");
    Path backup = directory.resolve("backup");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"))) {
      Path keyFile = directory.resolve("cluster/keys/master.key");
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      try (Skerry alice = cluster.connect("alice");
          Skerry admin = cluster.connect("admin")) {
        for (int i = 0; i < FILES; i++) {
          Contents.write(alice.files(), path(i), content(i));
        }
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        CompletableFuture<Void> client =
            CompletableFuture.runAsync(() -> runWorkload(cluster, stop, written));

        rotateNamespace(cluster, cli, admin);
        rotateMaster(cluster, cli, admin, keyFile);

        int before = written.get();
        await().atMost(TIMEOUT).until(() -> written.get() > before || client.isDone());
        stop.set(true);
        client.join();
        cluster.killAll();
        cluster.servers().forEach(server -> cluster.restart(server.name()));
        cluster.awaitStorageNodesUp(3);
        readAll(alice);
        assertEquals(0, cli.run(List.of("backup", "create", backup.toString())).exitCode());
        assertTrue(cli.run(List.of("fsck")).out().endsWith(" 0 problems found\n"));
      }
      try (Skerry alice =
          Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(8 << 20))) {
        erase(cli, alice);
      }
      cluster.restoreMetadata(backup);
      cluster.awaitStorageNodesUp(3);
      try (Skerry alice = cluster.connect("alice")) {
        readAll(alice);
      }
    }
  }

  private static String path(int i) {
    return "/demo/f" + i;
  }

  /// Returns a mix of inline and chunk-sized data.
  private static byte[] content(int i) {
    return Contents.of(i, i % 2 == 0 ? 1 + 50 * i : 100_000 + i);
  }

  private static void readAll(Skerry alice) throws IOException {
    for (int i = 0; i < FILES; i++) {
      assertArrayEquals(content(i), Contents.read(alice.files(), path(i)), path(i));
    }
  }

  /// Reads and writes until stopped. Any error fails the test.
  private static void runWorkload(LocalCluster cluster, AtomicBoolean stop, AtomicInteger written) {
    try (Skerry alice = cluster.connect("alice")) {
      while (!stop.get()) {
        int i = written.get();
        Contents.overwrite(alice.files(), "/demo/work" + i % 7, content(i));
        assertArrayEquals(content(i), Contents.read(alice.files(), "/demo/work" + i % 7));
        assertArrayEquals(content(i % FILES), Contents.read(alice.files(), path(i % FILES)));
        written.incrementAndGet();
      }
    } catch (IOException e) {
      throw new IllegalStateException(
          "client request failed during key rotation: " + e.getMessage(), e);
    }
  }

  private static void rotateNamespace(LocalCluster cluster, CliRun cli, Skerry admin) {
    CliRun.Result rotated = cli.run(List.of("key", "rotate", "/demo"));
    assertTrue(rotated.out().startsWith("/demo: key version 2, active"), rotated::toString);
    String leader = cluster.awaitLeader(1);
    cluster.kill(leader);
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() ->
            demoKeyStatus(admin).equals(new KeyStatus("demo", 2, 0, 100, false, Optional.empty())));
    cluster.restart(leader);
  }

  private static KeyStatus demoKeyStatus(Skerry admin) throws SkerryException {
    return admin.cluster().keys().list().stream()
        .filter(key -> key.namespace().equals("demo"))
        .findFirst()
        .orElseThrow();
  }

  private void rotateMaster(LocalCluster cluster, CliRun cli, Skerry admin, Path keyFile)
      throws IOException {
    Path saved = Files.copy(keyFile, directory.resolve("saved.key"));
    List<String> rotate = List.of("key", "rotate", "--master", "--saved-key", saved.toString());
    assertTrue(
        cli.run(rotate).err().contains("is already active; add a new one with: skerry key add"));
    assertEquals(0, cli.run(List.of("key", "add", keyFile.toString())).exitCode());
    Files.copy(keyFile, saved, StandardCopyOption.REPLACE_EXISTING);
    KeyStoreText both = KeyStoreText.parse(Files.readString(keyFile));
    String retiredKey = both.entries().get(0).name();
    String newKey = both.entries().get(1).name();
    await().atMost(TIMEOUT).pollInterval(POLL).until(() -> rotationSucceeded(cli.run(rotate)));
    String leader = cluster.awaitLeader(0);
    cluster.kill(leader);
    List<String> drop = List.of("key", "drop", keyFile.toString());
    await().atMost(TIMEOUT).until(() -> masterKeyName(admin).filter(newKey::equals).isPresent());
    String refused = cli.run(drop).err();
    assertTrue(refused.contains("may still need a retired master key"), refused);
    cluster.restart(leader);
    await().atMost(TIMEOUT).pollInterval(POLL).until(() -> cli.run(drop).exitCode() == 0);
    String remaining = Files.readString(keyFile);
    assertEquals(
        List.of(both.entries().get(1)), KeyStoreText.parse(remaining).entries(), retiredKey);
  }

  /// Returns whether the rotation succeeded. It is rejected until every server has reloaded the key
  /// file.
  private static boolean rotationSucceeded(CliRun.Result rotated) {
    String reason = rotated.err();
    assertTrue(
        rotated.exitCode() == 0
            || reason.contains("is already active; add a new one")
            || reason.contains(" is down and needs the new key")
            || reason.contains(" does not have the new master key "),
        reason);
    return rotated.exitCode() == 0;
  }

  private static Optional<String> masterKeyName(Skerry admin) {
    try {
      return Optional.of(admin.cluster().keys().master()).map(MasterKeyStatus::name);
    } catch (SkerryException e) {
      return Optional.empty(); // no leader yet
    }
  }

  private static void erase(CliRun cli, Skerry alice) throws IOException {
    assertEquals(2, cli.run(List.of("key", "erase", "/demo")).exitCode());
    readAll(alice);
    long hits = alice.metadataCache().hits();
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          alice.files().open(path(0)).close();
          return alice.metadataCache().hits() > hits;
        });
    CliRun.Result erased = cli.run(List.of("key", "erase", "/demo", "--confirm", "demo"));
    assertEquals(0, erased.exitCode(), erased::toString);
    assertTrue(erased.out().contains("backup 1 created ") && erased.out().contains("m1, m2, m3"));
    for (int i = 0; i < FILES; i++) {
      String path = path(i);
      SkerryException lost =
          assertThrows(SkerryException.class, () -> Contents.read(alice.files(), path));
      assertEquals(ErrorCode.KEY_DESTROYED, lost.errorCode(), lost::getMessage);
    }
    assertTrue(cli.run(List.of("fsck", "/demo")).out().contains(" bytes was erased"));
    assertTrue(cli.run(List.of("explain", "/demo")).out().contains("/demo was erased"));
    assertThrows(SkerryException.class, () -> Contents.write(alice.files(), "/demo/n", content(1)));
    SkerryException noClone =
        assertThrows(
            SkerryException.class, () -> alice.files().cloneTree("/demo/d", "/demo/clone", false));
    assertEquals(ErrorCode.KEY_DESTROYED, noClone.errorCode(), noClone::getMessage);
    String again = cli.succeed("key", "erase", "/demo", "--confirm", "demo", "--json");
    assertTrue(again.startsWith("{\"namespace\":\"demo\",\"backups\":[{\"id\":1,"), again);
    assertEquals(0, cli.run(List.of("key", "rotate", "/demo")).exitCode());
    Contents.write(alice.files(), "/demo/n", content(1));
    assertArrayEquals(content(1), Contents.read(alice.files(), "/demo/n"));
  }
}
