package io.skerry.testkit.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.TrashedFile;
import io.skerry.client.VersionStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.StoreSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.OpenObject;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.s3.S3Server;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.syncdaemon.jobs.Job;
import io.skerry.syncdaemon.jobs.JobOutput;
import io.skerry.syncdaemon.jobs.LocalJobs;
import io.skerry.testkit.mirror.TwoSites;
import io.skerry.testkit.s3.TestGateway;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.services.s3.S3Client;

/// Starts this build on the data of each release, and finds what [SampleGenerator] wrote.
final class ReleasedDataTest {
  static final JobOutput FAIL_ON_ERROR =
      new JobOutput() {
        @Override
        public void note(String line) {}

        @Override
        public void error(String line) {
          fail(line);
        }
      };

  @ParameterizedTest
  @MethodSource("io.skerry.testkit.release.ReleasedFormatsTest#releases")
  void dataOfTheReleaseIsUsable(Path release, @TempDir Path directory) throws Exception {
    Sample sample = new Sample(directory);
    try (RunningSample running = new RunningSample(release.resolve("data.zip"), sample)) {
      running.start("a");
      running.start("b");
      try (Skerry admin = running.connect("a", "admin");
          Skerry alice = running.connect("a", "alice");
          Skerry bob = running.connect("a", "bob");
          Skerry partner = running.connect("b", "admin")) {
        running.awaitStorageNodes(admin);
        running.awaitStorageNodes(partner);
        assertFiles(alice.files());
        assertContent(partner.files(), "/demo/last", "last", 50_000);
        assertContent(bob.files(), "/demo/dir/hardlink", "/demo/inline", 100);
        assertHistory(alice.files());
        assertObjects(alice.files().extension(Bucket.Source.class).at("/demo/bucket"));
        assertS3Key(sample, running, admin);
        assertStore(sample, admin);
        assertRetainedData(sample, alice.files(), admin.cluster());
        assertTrue(admin.cluster().fsckData(List.of(), it -> fail(it.toString())) > 0);
        assertFolder(sample, alice.files());
        assertOfflineReplica(sample, alice);
        assertMirror(sample, alice.files(), partner.files());
        assertUnusedId(admin);
        assertSharesConvert(admin, alice, bob);
        assertRemovalEndsAccess(alice.files(), bob.files());
      }
      running.restoreBackup();
      try (Skerry admin = running.connect("a", "admin");
          Skerry alice = running.connect("a", "alice");
          Skerry bob = running.connect("a", "bob")) {
        running.awaitStorageNodes(admin);
        SkerryException refused =
            assertThrows(SkerryException.class, () -> alice.files().stat("/demo"));
        assertEquals(ErrorCode.SUSPENDED, refused.errorCode());
        admin.cluster().rollbacks().endReview();
        assertFiles(alice.files());
        assertHistory(alice.files());
        try (FileReader inline = alice.files().open("/demo/inline")) {
          assertEquals(List.of(), inline.locations(0, 1).getFirst().nodes());
        }
        assertSharesConvert(admin, alice, bob);
      }
    }
  }

  /// The format of the release has no index of the IDs that files mention.
  private static void assertUnusedId(Skerry admin) throws IOException {
    int next = admin.cluster().createUser("newer", 0, List.of()).uid() + 1;
    Optional<String> owner = Optional.of(Integer.toString(next));
    admin.files().setOwner("/demo/last", owner, Optional.empty(), LinkPolicy.NO_FOLLOW);
    assertNotEquals(next, admin.cluster().createUser("newest", 0, List.of()).uid());
  }

  /// Finalizes the upgrade, which converts the shares.
  private static void assertSharesConvert(Skerry admin, Skerry alice, Skerry bob)
      throws IOException {
    ClusterAdmin cluster = admin.cluster();
    List<String> before = access(admin.files(), List.of(alice, bob));
    assertTrue(alice.files().stat("/demo/dir").hasAcl());
    assertTrue(notices(cluster).contains(NoticeCode.UPGRADE_NOT_FINALIZED));
    for (var node : cluster.describe().nodes()) {
      if (node.role() != Role.STORAGE && node.role() != Role.METADATA) {
        cluster.removeNode(node.name(), /* lost= */ true);
      }
    }
    await()
        .atMost(RunningSample.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(cluster::finalizeUpgrade);
    await()
        .atMost(RunningSample.TIMEOUT)
        .until(() ->
            !alice.files().stat("/demo/dir").hasAcl()
                && !notices(cluster).contains(NoticeCode.SHARE_CONVERSION));
    assertFalse(notices(cluster).contains(NoticeCode.UPGRADE_NOT_FINALIZED));
    assertEquals(before, access(admin.files(), List.of(alice, bob)));
    assertEquals(0700, alice.files().stat("/demo/dir").mode() & 0707);
    assertEquals("user:bob", alice.files().shares().list("/demo/dir").getFirst().grantee());
    assertHistory(alice.files());
  }

  private static List<NoticeCode> notices(ClusterAdmin cluster) throws IOException {
    HealthReport health = cluster.health();
    return Stream.concat(health.warnings().stream(), health.activities().stream())
        .map(HealthNotice::code)
        .toList();
  }

  /// Returns whether each user may read and write each entry, and search each directory.
  private static List<String> access(FileSystem admin, List<Skerry> users) throws IOException {
    List<String> results = new ArrayList<>();
    Deque<FileStatus> pending = new ArrayDeque<>(List.of(admin.stat("/demo")));
    while (!pending.isEmpty()) {
      FileStatus entry = pending.remove();
      if (entry.isDirectory()) {
        admin.list(entry.path()).forEach(pending::add);
      }
      for (Skerry user : users) {
        for (int bit : entry.isDirectory() ? List.of(4, 2, 1) : List.of(4, 2)) {
          try {
            var _ = user.files().access(entry.path(), bit);
            results.add(entry.path() + " allows " + bit);
          } catch (SkerryException e) {
            results.add(entry.path() + " refuses " + bit);
          }
        }
      }
    }
    return results;
  }

  private static void assertRemovalEndsAccess(FileSystem owner, FileSystem member)
      throws IOException {
    assertContent(member, "/demo/dir/hardlink", "/demo/inline", 100);
    owner.shares().remove(owner.shares().list("/demo/dir").getFirst(), _ -> {});
    assertThrows(SkerryException.class, () -> member.access("/demo/dir", 4));
  }

  private static void assertContent(FileSystem files, String path, String label, int size)
      throws IOException {
    assertArrayEquals(Sample.content(label, size), Contents.read(files, path), path);
  }

  private static void assertFiles(FileSystem files) throws IOException {
    for (var file : Sample.FILES.entrySet()) {
      assertContent(files, file.getKey(), file.getKey(), file.getValue());
    }
    assertEquals(Optional.of("inline"), files.stat("/demo/symlink").linkTarget());
    assertEquals(2, files.stat("/demo/inline").links());
    assertEquals("red", new String(files.attributes().get("/demo/inline", "user.color"), UTF_8));
    assertEquals("user:bob", files.shares().list("/demo/dir").getFirst().grantee());
  }

  private static void assertHistory(FileSystem files) throws IOException {
    assertContent(files, "/demo/edited", "second", 20_000);
    assertContent(files, "/demo/.snapshots/before/edited", "first", 20_000);
    VersionStatus first =
        files.versions().list("/demo/edited").stream()
            .filter(it -> !it.current() && it.size() > 0)
            .findFirst()
            .orElseThrow();
    try (FileReader reader = files.versions().open("/demo/edited", first.id())) {
      assertArrayEquals(Sample.content("first", 20_000), reader.stream().readAllBytes());
    }
  }

  private static void assertObjects(Bucket bucket) throws IOException {
    List<ObjectStatus> versions = bucket.listVersions("", "", "", "", 10).entries();
    assertEquals(List.of(true, false), versions.stream().map(ObjectStatus::deleteMarker).toList());
    try (OpenObject object = bucket.open("a/object", versions.getLast().versionId())) {
      assertEquals("tag", object.head().status().etag());
      assertEquals("k=v", object.head().metadata().tags());
      assertArrayEquals(
          Sample.content("object", 100), object.content().orElseThrow().stream().readAllBytes());
    }
  }

  private static void assertS3Key(Sample sample, RunningSample running, Skerry admin)
      throws IOException {
    List<String> key = Files.readAllLines(sample.s3Key());
    var credentials =
        StaticCredentialsProvider.create(AwsBasicCredentials.create(key.get(0), key.get(1)));
    try (Skerry gateway = running.connectGateway(admin);
        S3Server server =
            S3Server.start(
                gateway,
                new S3Server.Options(
                    ListenAddress.loopback(), Optional.empty(), Optional.empty(), ""));
        S3Client s3 = TestGateway.clientBuilder(server.endpoint(), credentials).build()) {
      await().atMost(RunningSample.TIMEOUT).until(server::isReady);
      assertArrayEquals(
          Sample.content("/demo/inline", 100),
          s3.getObjectAsBytes(it -> it.bucket("exported").key("hardlink")).asByteArray());
    }
  }

  private static void assertStore(Sample sample, Skerry admin) throws IOException {
    admin.cluster().stores().add(StoreSpec.of("cold", "file:" + sample.store()));
    await()
        .atMost(RunningSample.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () -> assertContent(admin.files(), Sample.TIERED, Sample.TIERED, Sample.TIERED_BYTES));
  }

  /// The servers correctly delete these after ten years.
  private static void assertRetainedData(Sample sample, FileSystem files, ClusterAdmin admin)
      throws IOException {
    Instant created = Instant.parse(Files.readString(sample.created()));
    if (Duration.between(created, Instant.now()).toDays() < Sample.RETENTION_DAYS - 1) {
      TrashedFile deleted = files.trash().list("/demo/deleted").iterator().next();
      assertContent(files, files.trash().restore(deleted).path(), "deleted", 100);
      var verification = admin.backups().verify(1, /* quick= */ false, _ -> {});
      assertEquals(List.of(), verification.damage());
      assertTrue(verification.bytes() > 0);
    }
  }

  /// Without the base in the sync state, both edits would be conflicts.
  private static void assertFolder(Sample sample, FileSystem files) throws IOException {
    Job job = new LocalJobs(sample.user(), FAIL_ON_ERROR).named("job").orElseThrow();
    assertEquals("/demo/folder", job.settings().path());
    new CliRun(sample.home()).succeed("sync", sample.folder().toString(), "/demo/folder");
    assertEquals("edited", Files.readString(sample.folder().resolve("remote")));
    assertEquals("edited locally", new String(Contents.read(files, "/demo/folder/local"), UTF_8));
    try (var entries = Files.list(sample.folder())) {
      assertEquals(3, entries.count());
    }
    assertFalse(Files.exists(sample.folder().resolve(".skerry-sync/state.db")));
  }

  private static void assertOfflineReplica(Sample sample, Skerry client) throws Exception {
    client.files().delete("/demo/replica/synced");
    try (var replica =
        OfflineReplica.open(sample.replica(), client, "/demo/replica", Sample.replicaKey())) {
      replica.awaitSynced(RunningSample.TIMEOUT);
      assertEquals(Optional.empty(), replica.stat("synced"));
    }
    assertContent(client.files(), "/demo/replica/pending", "pending", 100);
  }

  /// The renamed file keeps its inode at the replica only if the link's state is intact.
  private static void assertMirror(Sample sample, FileSystem primary, FileSystem replica)
      throws IOException {
    assertContent(replica, "/mirrored/file", "/mirrored/file", 150_000);
    long inode = replica.stat("/mirrored/file").inode();
    primary.rename("/mirrored/file", "/mirrored/renamed", false);
    try (var links = Files.list(sample.links())) {
      TwoSites.runOnce(links.filter(Files::isDirectory).findFirst().orElseThrow());
    }
    assertEquals(inode, replica.stat("/mirrored/renamed").inode());
  }
}
