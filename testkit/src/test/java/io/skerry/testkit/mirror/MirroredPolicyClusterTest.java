package io.skerry.testkit.mirror;

import static io.skerry.proto.settings.NamespaceSetting.INLINE_THRESHOLD;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_WEEKLY;
import static io.skerry.proto.settings.NamespaceSetting.TRASH;
import static io.skerry.proto.types.NamespaceRole.NONE;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static io.skerry.testkit.mirror.TwoSites.TIMEOUT;
import static io.skerry.testkit.mirror.TwoSites.runOnce;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.Snapshots;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.WriteCondition;
import io.skerry.client.spi.Scopes;
import io.skerry.metadata.store.Directories;
import io.skerry.mirror.ChangePreview;
import io.skerry.mirror.MirrorOperations;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.SiteOperations;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.SyncListener;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.sync.namespace.SnapshotReplicator;
import io.skerry.testkit.mirror.TwoSites.Site;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Links carry roles, shares, settings, quotas and snapshots. Both sites have a user mallory.
@Tag("e2e")
class MirroredPolicyClusterTest {
  private static TwoSites sites;
  private static Site paris;
  private static Site lyon;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory);
    paris = sites.a();
    lyon = sites.b();
    for (Site site : List.of(paris, lyon)) {
      admin(site).createUser("mallory", 5_000, List.of());
    }
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  private static ClusterAdmin admin(Site site) {
    return site.admin().cluster();
  }

  private static FileSystem files(Site site) {
    return site.admin().files();
  }

  private static FileSystem as(Site site, String name) throws IOException {
    UserAccount user =
        admin(site).users().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
    return files(site).impersonate(new PosixUser(user.uid(), user.gid(), List.of()));
  }

  private static void write(FileSystem files, String path, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    if (files.exists(path)) {
      Contents.overwrite(files, path, content);
    } else {
      Contents.write(files, path, content);
    }
  }

  private static String read(FileSystem files, String path) throws IOException {
    return new String(Contents.read(files, path), StandardCharsets.UTF_8);
  }

  private static String assertFails(ErrorCode code, Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(code, failure.errorCode(), failure::toString);
    return String.valueOf(failure.getMessage());
  }

  private static void assertDenied(Site site, String user, String path) {
    assertFails(ErrorCode.PERMISSION_DENIED, () -> read(as(site, user), path));
  }

  private static List<String> snapshots(Site site, String namespace) throws IOException {
    return files(site).snapshots().list(namespace).stream()
        .filter(it -> !it.name().matches("(mirror|auto-daily)-.*")) // Each side has its own.
        .sorted(Comparator.comparingLong(SnapshotStatus::generation))
        .map(it -> it.name() + ' ' + it.created() + ' ' + it.lockedUntil() + ' ' + it.schedule())
        .toList();
  }

  @Test
  void replicaIsNeverMoreOpenThanThePrimary() throws IOException {
    Path link = sites.mirror("hr");
    admin(paris).grantRole("hr", "user:alice", WRITER);
    write(as(paris, "alice"), "/hr/pay", "salaries");
    runOnce(link);
    assertEquals("salaries", read(as(lyon, "alice"), "/hr/pay"));
    assertDenied(lyon, "mallory", "/hr/pay");
    String refusal =
        assertFails(ErrorCode.READ_ONLY, () -> admin(lyon).grantRole("hr", "everybody", READER));
    assertTrue(refusal.contains("/hr at a"), refusal);

    admin(paris).grantRole("hr", "everybody", READER);
    runOnce(link);
    assertEquals("salaries", read(as(lyon, "mallory.a"), "/hr/pay"));
    var _ = TwoSites.at(lyon, link).failover(false);
    assertDenied(lyon, "mallory", "/hr/pay");
    assertEquals(READER, admin(lyon).namespace("hr").roles().get("everybody@a"));
    admin(lyon).grantRole("hr", "everybody", READER);
    assertEquals("salaries", read(as(lyon, "mallory"), "/hr/pay"));
  }

  @Test
  void aNewUidAndATransferReachTheReplica() throws IOException {
    Path link = sites.mirror("estate");
    for (String user : List.of("testator", "heir")) {
      admin(paris).createUser(user, 0, List.of());
      admin(paris).grantRole("estate", "user:" + user, WRITER);
    }
    write(as(paris, "testator"), "/estate/will", "all");
    as(paris, "testator").setMode("/estate/will", 0600);
    runOnce(link);

    admin(paris).setUid("testator", 5_101);
    admin(lyon).setUid("testator", 5_102);
    runOnce(link);
    assertEquals("all", read(as(lyon, "testator"), "/estate/will"));

    assertTrue(admin(lyon).transferFiles("testator", "heir").skippedReplicas().contains("estate"));
    assertDenied(lyon, "heir", "/estate/will");
    admin(paris).transferFiles("testator", "heir");
    runOnce(link);
    assertEquals("all", read(as(lyon, "heir"), "/estate/will"));
    assertDenied(lyon, "testator", "/estate/will");
  }

  @Test
  void shareStaysWithItsDirectoryWhileRoundsArePaused() throws IOException {
    Path link = sites.mirror("team");
    for (String directory : List.of("/team/open", "/team/secret")) {
      files(paris).createDirectory(directory, 0755);
      write(files(paris), directory + "/f", directory);
    }
    files(paris).shares().add("/team/open", "user:bob", READER, _ -> {});
    runOnce(link);
    assertEquals("/team/open", read(as(lyon, "bob"), "/team/open/f"));
    assertFails(
        ErrorCode.READ_ONLY,
        () -> files(lyon).shares().add("/team/secret", "user:bob", READER, _ -> {}));

    TwoSites.at(paris, link).pause();
    files(paris).exchange("/team/open", "/team/secret");
    admin(paris).grantRole("team", "user:alice", READER);
    sites.startService(link);
    await()
        .atMost(TIMEOUT)
        .until(() -> admin(lyon).namespace("team").roles().containsKey("user:alice"));
    assertEquals("/team/open", read(as(lyon, "bob"), "/team/open/f"));
    assertDenied(lyon, "bob", "/team/secret/f");

    files(paris).shares().remove(files(paris).shares().list("/team/secret").getFirst(), _ -> {});
    await().atMost(TIMEOUT).until(() -> files(lyon).shares().list("/team/open").isEmpty());
    assertDenied(lyon, "bob", "/team/open/f");
    sites.stopService(link);
  }

  @Test
  void memberNeverReadsMoreAtTheReplica(@TempDir Path directory) throws IOException {
    Path link = sites.mirror("steps");
    admin(paris).grantRole("steps", "user:alice", WRITER);
    FileSystem alice = as(paris, "alice");
    for (String name : List.of("open", "later", "closing", "moved")) {
      alice.createDirectory("/steps/" + name, 0755);
    }
    files(paris).shares().add("/steps/open", "user:bob", READER, _ -> {});
    runOnce(link);
    var tree =
        new SharedTreeRounds(
            "/steps",
            alice,
            new SharedTreeRounds.Views(files(paris), as(paris, "bob")),
            new SharedTreeRounds.Views(files(lyon), as(lyon, "bob")));
    try (Skerry from = Skerry.connect(LinkDirectory.read(link).local().config());
        Skerry to = Skerry.connect(LinkDirectory.read(link).remote().config());
        var replicator =
            SnapshotReplicator.open(
                new MirrorSide(from, "steps"),
                new MirrorSide(to, "steps"),
                directory.resolve("cache"),
                0,
                tree)) {
      to.cluster().mirrors().acquire("steps", lyon.link("steps").id());
      removeSecretsAndShare(tree, alice, replicator);
      long seed = Long.getLong("seed", 1);
      Random random = new Random(seed);
      for (int round = 0; round < 8; round++) {
        for (int i = 0; i < 8; i++) {
          tree.changeRandomly(random);
        }
        tree.round(replicator, "-Dseed=" + seed + ", round " + round);
      }
    }
  }

  private static void removeSecretsAndShare(
      SharedTreeRounds tree, FileSystem alice, SnapshotReplicator replicator) throws IOException {
    for (String name : List.of("later/edited", "later/closed", "later/deleted", "moved/edited")) {
      tree.write("/steps/" + name);
    }
    tree.round(replicator, "secrets");
    tree.write("/steps/later/edited");
    alice.setMode("/steps/later/closed", 0600);
    alice.delete("/steps/later/deleted");
    tree.share("/steps/later");
    tree.write("/steps/moved/edited");
    alice.rename("/steps/moved", "/steps/open/moved", false);
    tree.round(replicator, "shared without the secrets");
    assertFalse(as(lyon, "bob").trash().list("/steps/later").iterator().hasNext());
  }

  @Test
  void sharesOfFilesUmasksAndOtherIdsSurviveRoleChanges() throws IOException {
    Path link = sites.mirror("mixed");
    admin(paris).grantRole("mixed", "user:alice", WRITER);
    FileSystem alice = as(paris, "alice");
    alice.createDirectory("/mixed/team", 0755);
    write(alice, "/mixed/single", "one");
    files(paris).shares().add("/mixed/team", "user:mallory", WRITER, _ -> {});
    files(paris).shares().add("/mixed/single", "user:bob", READER, _ -> {});
    write(as(paris, "mallory"), "/mixed/team/theirs", "offered");
    alice.createDirectories("/mixed/team/umask", 0777, 077);
    alice.createDirectory("/mixed/team/private", 0700);
    for (String name : List.of("umask", "private")) {
      write(alice, "/mixed/team/" + name + "/f", name);
    }
    runOnce(link);
    write(alice, "/mixed/single", "two");
    runOnce(link);
    assertEquals(0, TwoSites.at(lyon, link).verify().divergent());
    assertEquals(2, files(lyon).shares().list("/mixed").size());
    assertDenied(lyon, "mallory", "/mixed/team/theirs");

    failOverAfterMoving(link, "/mixed/team");
    assertMixedAccess(lyon, "mallory.a");
    var _ = TwoSites.at(paris, link).failback();
    assertTrue(TwoSites.at(lyon, link).failback().complete());
    assertMixedAccess(paris, "mallory");
    unshare(paris, "/mixed/single");
    runOnce(link);
    assertDenied(lyon, "bob", "/mixed/single");
  }

  private static void assertMixedAccess(Site site, String member) throws IOException {
    assertEquals(2, files(site).shares().list("/mixed").size());
    assertEquals("two", read(as(site, "bob"), "/mixed/single"));
    assertEquals("offered", read(as(site, member), "/mixed/team/theirs"));
    assertEquals("umask", read(as(site, member), "/mixed/team/umask/f"));
    assertDenied(site, member, "/mixed/team/private/f");
    assertDenied(site, "bob", "/mixed/team/theirs");
  }

  private static void share(Site site, String directory, String grantee) throws IOException {
    files(site).createDirectories(directory, 0700);
    write(files(site), directory + "/f", directory);
    files(site).shares().add(directory, grantee, READER, _ -> {});
  }

  private static void unshare(Site site, String directory) throws IOException {
    files(site).shares().remove(files(site).shares().list(directory).getFirst(), _ -> {});
  }

  private static List<String> shared(Site site, String namespace) throws IOException {
    return files(site).shares().list("/" + namespace).stream()
        .flatMap(it -> it.path().stream())
        .sorted()
        .toList();
  }

  @Test
  void failbackMergesTheAccessOfBothSites() throws IOException {
    Path link = sites.mirror("back");
    admin(paris).grantRole("back", "user:alice", WRITER);
    admin(paris).grantRole("back", "user:mallory", READER);
    for (String name : List.of("kept", "gone-a", "gone-b")) {
      share(paris, "/back/" + name, "user:bob");
    }
    runOnce(link);
    // The service exports this removal, and is cut off before it can deliver it.
    admin(paris).grantRole("back", "user:mallory", NONE);
    MirrorLink row = paris.link("back");
    String point = row.recoveryPoint().orElseThrow().snapshot();
    admin(paris)
        .mirroredAccess()
        .export("back", row.id(), new MirroredAccess.Selection(0, point, false));
    var _ = TwoSites.at(lyon, link).failover(false);

    unshare(paris, "/back/gone-a");
    share(paris, "/back/new-a", "user:bob");
    admin(paris).createUser("isolated", 5_001, List.of());
    admin(paris).grantRole("back", "user:isolated", READER);
    admin(lyon).grantRole("back", "user:alice", READER);
    admin(paris).grantRole("back", "user:alice", NamespaceRole.OWNER);
    admin(paris).updateNamespace("back", NamespaceSettings.of(QUOTA_BYTES, 500_000L));
    unshare(lyon, "/back/gone-b");
    share(lyon, "/back/new-b", "user:bob");
    write(files(lyon), "/back/gone-a/later", "text");
    files(lyon).rename("/back/kept", "/back/moved", false);
    admin(lyon).updateNamespace("back", NamespaceSettings.of(TRASH, Duration.ofDays(3)));
    var _ = TwoSites.at(paris, link).failback();
    String result = TwoSites.at(lyon, link).failback().message();
    runOnce(link);

    for (Site site : List.of(paris, lyon)) {
      NamespaceStatus namespace = admin(site).namespace("back");
      assertEquals(READER, namespace.roles().get("user:alice"));
      assertEquals(READER, namespace.roles().get("user:isolated"));
      assertFalse(namespace.roles().toString().contains("mallory"), namespace::toString);
      assertEquals(500_000, namespace.settings().get(QUOTA_BYTES));
      assertEquals(Duration.ofDays(3), namespace.settings().get(TRASH));
      assertEquals(List.of("/back/moved", "/back/new-a", "/back/new-b"), shared(site, "back"));
      assertEquals("/back/new-a", read(as(site, "bob"), "/back/new-a/f"));
      assertDenied(site, "alice", "/back/gone-a/f");
      assertEquals(0700, files(site).stat("/back/gone-a").mode());
    }
    assertTrue(result.contains("user:alice: reader (conflict: owner at a, reader at b)"), result);
    assertFalse(result.contains("not merged"), result);
  }

  @Test
  void failbackMistakesNoRollbackForAChange(@TempDir Path directory) throws IOException {
    Path link = sites.mirror("old");
    admin(paris).grantRole("old", "user:alice", READER);
    admin(paris).grantRole("old", "user:mallory", READER);
    share(paris, "/old/removed", "user:bob");
    runOnce(link);
    Path data = paris.cluster().server("m1").directory().resolve("data");
    paris.cluster().kill("m1");
    Directories.copy(data, directory.resolve("copy"));
    paris.cluster().restart("m1");
    admin(paris).grantRole("old", "user:alice", NONE);
    unshare(paris, "/old/removed");
    share(paris, "/old/added", "user:bob");
    runOnce(link);
    paris.cluster().kill("m1");
    Files.move(data, directory.resolve("lost"));
    Files.move(directory.resolve("copy"), data);
    paris.cluster().restart("m1");

    admin(paris).grantRole("old", "user:mallory", NONE);
    assertThrows(IOException.class, () -> runOnce(link));
    var _ = TwoSites.at(lyon, link).failover(false);
    var _ = TwoSites.at(paris, link).failback();
    assertTrue(TwoSites.at(lyon, link).failback().complete());
    runOnce(link);

    for (Site site : List.of(paris, lyon)) {
      assertEquals(List.of("/old/added"), shared(site, "old"));
      String roles = admin(site).namespace("old").roles().toString();
      assertFalse(roles.contains("alice") || roles.contains("mallory"), roles);
    }
  }

  @Test
  void longPathsAreCarriedOrReported() throws IOException {
    Path link = sites.mirror("deep");
    String directory = "/deep" + ("/" + "d".repeat(250)).repeat(15);
    share(paris, directory, "user:bob");
    share(paris, "/deep/short", "user:bob");
    runOnce(link);
    assertEquals(directory, read(as(lyon, "bob"), directory + "/f"));
    assertEquals(List.of(), lyon.link("deep").status().omissions());

    // Together, these exceed what a document may spend on long paths.
    String top = "/deep/top";
    files(paris).createDirectory(top, 0755);
    for (int i = 0; i < 40; i++) {
      share(paris, top + '/' + i, "user:bob");
      admin(paris)
          .createAccessToken(
              "bob",
              "deep",
              TIMEOUT.multipliedBy(10),
              Scopes.of(files(paris), top + '/' + i, true));
    }
    for (int i = 0; i < 4; i++) {
      String below = "/deep/next" + directory.substring("/deep".length());
      files(paris).createDirectories(below, 0755);
      files(paris).rename(top, below + "/top", false);
      files(paris).rename("/deep/next", top, false);
    }
    runOnce(link);
    assertTrue(
        admin(lyon).credentials().listAll(CredentialKind.TOKEN).stream()
            .anyMatch(it -> it.note().equals("deep")));
    MirrorLink replica = lyon.link("deep");
    assertTrue(replica.status().omissions().getFirst().contains("too long"));
    assertTrue(admin(lyon).health().toString().contains("mirror deep omits"));
    assertTrue(
        ChangePreview.of(
                lyon.admin(), List.of(replica), SiteOperations.Change.FAILOVER, false, false)
            .toString()
            .contains("not mirrored: credential"));
    assertEquals(42, files(lyon).shares().list("/deep").size());
    assertEquals("/deep/short", read(as(lyon, "bob"), "/deep/short/f"));
  }

  /// Moves a directory as an incomplete round does, and fails over.
  private static void failOverAfterMoving(Path link, String directory) throws IOException {
    MirrorLink row = lyon.link(LinkDirectory.read(link).remote().namespace());
    try (Skerry service = Skerry.connect(LinkDirectory.read(link).remote().config())) {
      service.cluster().mirrors().acquire(row.namespace(), row.id());
      service.files().rename(directory, directory + "-moved", false);
    }
    var _ = new MirrorOperations(lyon.admin(), row, Optional.empty(), _ -> {}).failover(false);
  }

  @Test
  void settingsQuotasAndObjectsSurviveAFailover() throws IOException {
    Path link = sites.mirror("apps");
    admin(paris).grantRole("apps", "everybody", WRITER);
    admin(paris)
        .updateNamespace(
            "apps",
            NamespaceSettings.of(QUOTA_BYTES, 500_000L)
                .with(TRASH, Duration.ofDays(3))
                .with(INLINE_THRESHOLD, 7));
    files(paris).createDirectory("/apps/bucket", 0777);
    Bucket bucket = files(paris).extension(Bucket.Source.class).at("/apps/bucket");
    for (int size : List.of(5, 300_000)) {
      try (ObjectWriter writer = bucket.write("dir/" + size, size)) {
        writer.write(new byte[size], 0, size);
        writer.publish(new ContentTag("tag " + size, ""), ObjectMetadata.NONE, WriteCondition.NONE);
      }
    }
    runOnce(link);
    bucket.setVersioning(true);
    files(paris).shares().add("/apps/bucket", "user:bob", READER, _ -> {});
    files(paris).quotas().set("/apps/bucket", 400_000, 0);
    runOnce(link);
    assertEquals(0, TwoSites.at(lyon, link).verify().divergent());
    assertFails(
        ErrorCode.READ_ONLY,
        () -> admin(lyon).updateNamespace("apps", NamespaceSettings.of(QUOTA_BYTES, 0L)));
    admin(lyon).updateNamespace("apps", NamespaceSettings.of(SNAPSHOTS_WEEKLY, 4));
    runOnce(link);

    failOverAfterMoving(link, "/apps/bucket");

    assertEquals(List.of("/apps/bucket"), shared(lyon, "apps"));
    NamespaceSettings settings = admin(lyon).namespace("apps").settings();
    assertEquals(500_000, settings.get(QUOTA_BYTES));
    assertEquals(Duration.ofDays(3), settings.get(TRASH));
    assertEquals(4, settings.get(SNAPSHOTS_WEEKLY));
    assertNotEquals(7, settings.get(INLINE_THRESHOLD));
    Bucket copy = files(lyon).extension(Bucket.Source.class).at("/apps/bucket");
    assertEquals(Bucket.Versioning.ENABLED, copy.versioning());
    assertEquals(
        List.of("tag 300000", "tag 5"),
        copy.list("", "", "", 9).entries().stream().map(it -> it.etag()).toList());
    assertEquals(List.of(), files(lyon).attributes().list("/apps/bucket"));
    assertFails(
        ErrorCode.QUOTA_EXCEEDED,
        () -> write(as(lyon, "alice"), "/apps/bucket/more", "x".repeat(150_000)));
  }

  @Test
  void nothingThatAUserWritesStopsARoundOrARoleChange() throws IOException {
    Path link = sites.mirror("home");
    admin(paris).grantRole("home", "everybody", WRITER);
    admin(paris).updateNamespace("home", NamespaceSettings.of(QUOTA_BYTES, 500_000L));
    FileSystem user = as(paris, "alice");
    String home = "/home/alice/";
    user.createDirectory("/home/.skerry-mirror-1", 0);
    user.createDirectories(home + "d", 0700);
    files(paris).quotas().set(home, 450_000, 0);
    write(user, home + "big", "a".repeat(400_000));
    user.createLink(home + "d/link", home + "big");
    HostileTree.create(user, home + "tree");
    for (int i = 0; i < 70; i++) {
      write(user, home + i, "");
      for (String name : List.of("user.a", "user.b")) {
        user.attributes().set(home + i, name, new byte[65_400], FileAttributes.SetMode.ANY);
      }
    }
    assertFails(ErrorCode.NAME_TOO_LONG, () -> user.stat(home + "d/".repeat(2_048)));
    files(paris).snapshots().create("home", "copied");
    runOnce(link);
    assertEquals(snapshots(paris, "home"), snapshots(lyon, "home"));

    // The replica needs space for both versions, and moves the directory out of its quota and back.
    user.truncate(home + "big", 0);
    write(user, home + "big", "b".repeat(400_000));
    user.rename(home + "d", home + "e", false);
    runOnce(link);
    assertEquals("b".repeat(400_000), read(files(lyon), home + "big"));
    assertTrue(files(lyon).exists(home + "e/link"));
    failOverAndBack(link, user, home);
  }

  private static void failOverAndBack(Path link, FileSystem user, String home) throws IOException {
    // An incomplete round.
    admin(lyon).mirrors().acquire("home", lyon.link("home").id());
    files(lyon).rename(home + "tree", home + "held", false);
    var _ = TwoSites.at(lyon, link).failover(false);
    HostileTree.assertIntact(files(lyon), home + "tree");

    // Both quotas are exceeded at the new primary.
    files(lyon).quotas().set(home, 1, 0);
    admin(lyon).updateNamespace("home", NamespaceSettings.of(QUOTA_BYTES, 1L));
    write(user, home + "at-paris", "p".repeat(45_000));
    write(user, "/home/outside", "o".repeat(45_000));
    HostileTree.create(user, home + "new");
    assertFalse(TwoSites.at(lyon, link).failback().complete());
    assertFails(ErrorCode.QUOTA_EXCEEDED, () -> write(as(lyon, "alice"), home + "more", "x"));
    String result = TwoSites.at(paris, link).failback().message();
    assertTrue(result.contains("conflict copies: 0") && result.contains("new/pipe"), result);
    HostileTree.assertIntact(files(paris), home + "new");
    assertEquals(45_000, files(paris).stat(home + "at-paris").size());
  }

  @Test
  void snapshotsAreCopiedInOrderAndFollowTheirOriginals() throws IOException {
    MirrorPairing.createNamespaceIfMissing(admin(paris), "books");
    Snapshots originals = files(paris).snapshots();
    for (String day : List.of("monday", "tuesday", "wednesday")) {
      write(files(paris), "/books/ledger", day);
      originals.create("books", day);
    }
    originals.lock("books", "monday", Instant.now().plus(Duration.ofDays(1)));
    write(files(paris), "/books/ledger", "today");
    Path link = sites.mirror("books");
    runOnce(link);
    assertEquals(snapshots(paris, "books"), snapshots(lyon, "books"));
    assertEquals("tuesday", read(files(lyon), "/books/.snapshots/tuesday/ledger"));
    assertEquals("today", read(files(lyon), "/books/ledger"));

    sites.startService(link);
    originals.delete("books", "tuesday");
    originals.rename("books", "wednesday", "closing");
    admin(paris).updateNamespace("books", NamespaceSettings.of(SNAPSHOTS_WEEKLY, 5));
    await()
        .atMost(TIMEOUT)
        .until(() ->
            snapshots(paris, "books").size() >= 3
                && snapshots(paris, "books").equals(snapshots(lyon, "books")));

    var _ = TwoSites.at(paris, link).switchover();
    files(lyon).snapshots().delete("books", "closing");
    files(lyon).snapshots().create("books", "moved");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertEquals(snapshots(lyon, "books"), snapshots(paris, "books")));
    sites.stopService(link);
  }

  @Test
  void twoWayLinkMergesRolesSharesAndQuotas() throws IOException {
    MirrorPairing.createNamespaceIfMissing(admin(paris), "both");
    MirrorPairing.createNamespaceIfMissing(admin(lyon), "both");
    admin(lyon).grantRole("both", "everybody", WRITER);
    files(paris).createDirectory("/both/d", 0755);
    write(files(paris), "/both/d/f", "text");
    files(paris).shares().add("/both/d", "user:bob", READER, _ -> {});
    files(paris).quotas().set("/both/d", 1_000, 0);
    Path link = sites.pair(paris, lyon, "both", MirrorPairing.Mode.TWO_WAY).directory().path();
    sites.startService(link);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> read(as(lyon, "bob"), "/both/d/f").equals("text"));
    assertDenied(lyon, "mallory", "/both/d/f");
    assertEquals(NONE, admin(paris).namespace("both").roles().get("everybody"));
    assertTrue(files(lyon).quotas().lookup("/both/d").isPresent());

    files(lyon).shares().remove(files(lyon).shares().list("/both/d").getFirst(), _ -> {});
    admin(paris).grantRole("both", "user:alice", READER);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            files(paris).shares().list("/both/d").isEmpty()
                && admin(lyon).namespace("both").roles().containsKey("user:alice"));
    sites.stopService(link);
    assertEquals(List.of(), files(lyon).shares().list("/both/d"));
  }

  @Test
  void fileWithInvalidContentIsLeftOut(@TempDir Path directory) throws IOException {
    for (String namespace : List.of("from", "to")) {
      MirrorPairing.createNamespaceIfMissing(admin(paris), namespace);
    }
    List<String> omitted = new CopyOnWriteArrayList<>();
    SyncListener listener =
        new SyncListener() {
          @Override
          public void omitted(String path, String reason) {
            omitted.add(path);
          }
        };
    var source = new MirrorSide(HostileTree.withInvalidContent(paris.admin()), "from");
    try (var replicator =
        SnapshotReplicator.open(
            source, new MirrorSide(paris.admin(), "to"), directory.resolve("cache"), 0, listener)) {
      for (String content : List.of("valid", "invalid", "valid again")) {
        write(files(paris), "/from/victim", content);
        write(files(paris), "/from/other", content + " too");
        files(paris).snapshots().create("from", content);
        assertTrue(replicator.replicate(content, Optional.empty()).isComplete());
        assertEquals(content + " too", read(files(paris), "/to/other"));
        assertEquals(!content.equals("invalid"), files(paris).exists("/to/victim"));
      }
    }
    assertEquals(List.of("victim"), omitted);
  }
}
