package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.StoreSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.metadata.store.Directories;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.mirror.TwoSites;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A metadata server refuses to run without its volume. If the volume was rolled back, its
/// witnesses report that and supply the lost withdrawals. The newer data is kept until an
/// administrator gives it up (ADR 0055).
@Tag("e2e")
class P1VolumeRollbackTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final byte[] CONTENT = Contents.of(1, 300_000);

  @TempDir Path directory;

  @Test
  void aNodeAndTheMirrorPartnerReportARollback() throws Exception {
    try (TwoSites sites = new TwoSites(directory)) {
      LocalCluster cluster = sites.a().cluster();
      Skerry admin = sites.a().admin();
      Path link = sites.mirror("kept");
      Path store = Files.createDirectory(directory.resolve("store"));
      admin.cluster().stores().add(StoreSpec.of("cold", "file:" + store));
      admin.cluster().grantRole("demo", "user:bob", NamespaceRole.WRITER);
      Path snapshot = copyVolume(cluster);
      backUp(admin);
      FileTime copied = FileTime.from(Instant.now());
      Path lostBackup = manifests(store).getFirst();
      String manifest = Files.readString(lostBackup);
      int lostUid = admin.cluster().createUser("lost", 0, List.of()).uid();
      Contents.write(admin.files(), "/demo/later", CONTENT);
      admin.cluster().grantRole("demo", "user:bob", NamespaceRole.READER);
      admin.cluster().revokeUser("bob");
      renewPartnerToken(link);
      Path token = cluster.server("s1").directory().resolve("data/progress");
      await().atMost(TIMEOUT).until(() -> Files.getLastModifiedTime(token).compareTo(copied) > 0);

      cluster.killAll();
      cluster.server("m1").configure("openFileLease", "3s"); // delays deletions after a start
      restore(cluster, snapshot);
      // The store is the only witness so far.
      assertWithdrawn(sites.a());
      cluster.restart("s1");
      awaitProblem(admin, "storage/s1 has proof");
      sites.startService(link);
      awaitProblem(admin, "mirror/");
      sites.stopService(link);
      assertGarbageCollectionPaused(admin);

      assertNotEquals(lostUid, admin.cluster().createUser("new", 0, List.of()).uid());
      backUpWithTheLostId(admin);

      // The chunk of the lost file is an orphan now.
      Contents.write(admin.files(), "/demo/other", CONTENT);
      await().atMost(TIMEOUT).during(Duration.ofSeconds(8)).until(() -> deleted(cluster) == 0);
      assertEquals(manifest, Files.readString(lostBackup));
      SkerryException unconfirmed =
          assertThrows(
              SkerryException.class,
              () -> admin.cluster().rollbacks().acknowledge(/* force= */ false));
      assertEquals(ErrorCode.UNCONFIRMED, unconfirmed.errorCode());
      assertTrue(unconfirmed.reason().contains("deletes backup "), unconfirmed::reason);
      admin.cluster().rollbacks().acknowledge(/* force= */ false, /* confirmed= */ true);
      await().atMost(TIMEOUT).until(() -> deleted(cluster) > 0 && Files.notExists(lostBackup));
      assertArrayEquals(CONTENT, Contents.read(admin.files(), "/demo/other"));

      loseStore(sites.a(), store, snapshot);
      loseMacRotation(sites.a(), link, snapshot);
    }
  }

  private static void assertWithdrawn(TwoSites.Site site) throws IOException {
    try (Skerry bob = site.cluster().connect("bob")) {
      SkerryException refused =
          assertThrows(SkerryException.class, () -> bob.files().stat("/demo"));
      assertEquals(ErrorCode.UNAUTHENTICATED, refused.errorCode());
    }
    assertEquals(
        NamespaceRole.READER, site.admin().cluster().namespace("demo").roles().get("user:bob"));
  }

  private static void assertGarbageCollectionPaused(Skerry admin) throws IOException {
    assertEquals(
        List.of(Job.GC),
        admin.cluster().jobs().stream()
            .filter(BackgroundJob::pausedByRollback)
            .map(BackgroundJob::name)
            .toList());
  }

  /// The storage node's token alone has the withdrawals, and all of them.
  private void loseStore(TwoSites.Site site, Path store, Path snapshot) throws IOException {
    site.cluster().kill("m1");
    Files.move(store, directory.resolve("unmounted"));
    restore(site.cluster(), snapshot);
    awaitProblem(site.admin(), "storage/s1 has proof");
    assertWithdrawn(site);
    try (Skerry alice = site.cluster().connect("alice")) {
      assertTrue(alice.files().stat("/demo").isDirectory());
    }
  }

  private static void backUpWithTheLostId(Skerry admin) throws IOException {
    SkerryException released = assertThrows(SkerryException.class, () -> backUp(admin));
    assertEquals(ErrorCode.NOT_FOUND, released.errorCode());
    awaitProblem(admin, "newer backups");
    backUp(admin);
  }

  private void loseMacRotation(TwoSites.Site site, Path link, Path snapshot) throws IOException {
    Skerry admin = site.admin();
    admin.cluster().keys().rotateMac(Duration.ZERO);
    admin.cluster().keys().retireMac(/* force= */ true);
    await().atMost(TIMEOUT).until(() -> !admin.cluster().keys().mac().rotating());
    renewPartnerToken(link);
    // The storage node would start the review first, which shuts out the partner.
    site.cluster().killAll();
    restore(site.cluster(), snapshot);
    renewPartnerToken(link);
    awaitProblem(admin, "skerry key rotate --mac");
    awaitProblem(admin, "skerry user review");
  }

  private Path copyVolume(LocalCluster cluster) throws Exception {
    Path data = cluster.server("m1").directory().resolve("data");
    cluster.kill("m1");
    Path snapshot = Files.move(data, directory.resolve("snapshot"));
    String refusal = cluster.server("m1").startExpectingFailure().stderr().toString();
    assertTrue(refusal.contains("mount its volume"), refusal);

    Directories.copy(snapshot, data);
    cluster.restart("m1");
    return snapshot;
  }

  /// Presents the token that the partner keeps, and gives it a new one.
  private static void renewPartnerToken(Path link) throws IOException {
    LinkDirectory sides = LinkDirectory.read(link);
    try (Skerry local = Skerry.connect(sides.local().config());
        Skerry partner = Skerry.connect(sides.remote().config())) {
      local.cluster().rollbacks().renewTokenAt(partner.cluster().rollbacks());
    }
  }

  private static void backUp(Skerry admin) throws IOException {
    Backups backups = admin.cluster().backups();
    assertTrue(
        backups.await(backups.begin("cold", Duration.ZERO).id(), TIMEOUT, _ -> {}).complete());
  }

  private static List<Path> manifests(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      return files.filter(it -> it.endsWith("manifest")).toList();
    }
  }

  private void restore(LocalCluster cluster, Path snapshot) throws IOException {
    Path data = cluster.server("m1").directory().resolve("data");
    Files.move(data, Files.createTempDirectory(directory, "lost").resolve("data"));
    Directories.copy(snapshot, data);
    cluster.restart("m1");
  }

  private static double deleted(LocalCluster cluster) {
    return StatusPages.metric(cluster, "s1", "skerry_storage_chunks_deleted");
  }

  private static void awaitProblem(Skerry admin, String text) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> {
          String problems = admin.cluster().health().problems().toString();
          assertTrue(problems.contains(text), problems);
        });
  }
}
