package io.skerry.testkit.s3;

import static io.skerry.testkit.s3.TestGateway.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Restrictions;
import io.skerry.client.Skerry;
import io.skerry.client.TrashedFile;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import io.skerry.s3.BucketExports;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Objects and files are two views of the same data, with the same permissions, and S3 requests
/// stay inside their bucket and their key's scope.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class S3ViewsTest {
  private static TestGateway gateway;
  private static Skerry alice;
  private static FileSystem files;
  private static S3Client s3;

  private String bucket;
  private String root;

  @BeforeEach
  void createBucket() {
    bucket = TestGateway.newBucket(s3);
    root = "/s3/" + bucket;
  }

  @BeforeAll
  static void start(LocalCluster cluster) throws IOException {
    gateway = TestGateway.http(cluster);
    alice = cluster.connect("alice");
    files = alice.files();
    s3 = gateway.client(gateway.newKey("alice"));
  }

  @AfterAll
  static void stop() {
    s3.close();
    alice.close();
    gateway.close();
  }

  private static S3Client limitedTo(String path, boolean readOnly) throws IOException {
    return gateway.client(gateway.newKey("alice", Scopes.of(files, path, readOnly)));
  }

  private PutObjectResponse put(S3Client client, String key, String text) {
    return client.putObject(it -> it.bucket(bucket).key(key), RequestBody.fromString(text));
  }

  private String get(S3Client client, String key) {
    return client.getObjectAsBytes(it -> it.bucket(bucket).key(key)).asUtf8String();
  }

  private void copy(S3Client client, String sourceBucket, String source, String target) {
    client.copyObject(it ->
        it.sourceBucket(sourceBucket)
            .sourceKey(source)
            .destinationBucket(bucket)
            .destinationKey(target));
  }

  private List<String> keys(S3Client client, String prefix) {
    return client.listObjectsV2(it -> it.bucket(bucket).prefix(prefix)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  private static String read(FileSystem user, String path) throws IOException {
    return new String(Contents.read(user, path), UTF_8);
  }

  private static void assertDenied(Executable call) {
    assertError("AccessDenied", call);
  }

  private static void assertClientError(Executable call) {
    S3Exception error = assertThrows(S3Exception.class, call);
    assertEquals(4, error.statusCode() / 100, error::getMessage);
  }

  @Test
  void writeByAnotherClientChangesTheObjectAndItsEtagAtOnce() throws IOException {
    String before = put(s3, "dir/file", "one").eTag();
    assertEquals("one", read(files, root + "/dir/file"));

    Contents.overwrite(files, root + "/dir/file", "two".getBytes(UTF_8));
    var object = s3.getObjectAsBytes(it -> it.bucket(bucket).key("dir/file"));
    assertEquals("two", object.asUtf8String());
    assertNotEquals(before, object.response().eTag());
    assertEquals(
        object.response().eTag(),
        s3.listObjectsV2(it -> it.bucket(bucket)).contents().getFirst().eTag());
    assertError(
        "PreconditionFailed",
        () ->
            s3.putObject(
                it -> it.bucket(bucket).key("dir/file").ifMatch(before),
                RequestBody.fromString("lost update")));
  }

  @Test
  void membersOfAnExportedDirectoryEditEachOthersObjects(LocalCluster cluster) throws IOException {
    String team = "/s3-views/private/team";
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(NamespaceSpec.of("s3-views").withOwner("alice"));
    }
    files.createDirectories(team, 0700);
    files.shares().add(team, "user:bob", NamespaceRole.WRITER, _ -> {});
    files.removeDirectory(root);
    files.createSymbolicLink(root, team);

    try (Skerry bob = cluster.connect("bob");
        S3Client bobs = gateway.client(gateway.newKey("bob"));
        S3Client limited = limitedTo(root, /* readOnly= */ false)) {
      put(limited, "a/b/by-alice", "one");
      Contents.overwrite(bob.files(), team + "/a/b/by-alice", "two".getBytes(UTF_8));
      Contents.write(bob.files(), team + "/a/b/beside", new byte[1]);
      assertEquals("two", get(limited, "a/b/by-alice"));

      put(bobs, "c/by-bob", "three");
      Contents.overwrite(files, team + "/c/by-bob", "four!".getBytes(UTF_8));
      assertEquals("four!", get(bobs, "c/by-bob"));
    }
  }

  private void copyInParts(String sourceBucket, String source, String target) {
    String id = s3.createMultipartUpload(it -> it.bucket(bucket).key(target)).uploadId();
    String first =
        s3.uploadPart(
                it -> it.bucket(bucket).key(target).uploadId(id).partNumber(1),
                RequestBody.fromBytes(new byte[5 << 20]))
            .eTag();
    String second =
        s3.uploadPartCopy(it ->
                it.sourceBucket(sourceBucket)
                    .sourceKey(source)
                    .destinationBucket(bucket)
                    .destinationKey(target)
                    .uploadId(id)
                    .partNumber(2))
            .copyPartResult()
            .eTag();
    s3.completeMultipartUpload(it ->
        it.bucket(bucket)
            .key(target)
            .uploadId(id)
            .multipartUpload(upload ->
                upload.parts(
                    CompletedPart.builder().partNumber(1).eTag(first).build(),
                    CompletedPart.builder().partNumber(2).eTag(second).build())));
  }

  @Test
  void aCopyWithholdsWhatItsSourceAndItsDirectoriesDo() throws IOException {
    String elsewhere =
        new BucketExports(alice)
            .export(files.createDirectory("/demo/" + bucket, 0700).path(), TestGateway.uniqueName())
            .name();
    files.shares().add(root, "user:bob", NamespaceRole.READER, _ -> {});
    try (S3Client bobs = gateway.client(gateway.newKey("bob"))) {
      for (String from : List.of(bucket, elsewhere)) {
        String directory = from.equals(bucket) ? root : "/demo/" + bucket;
        files.createDirectory(directory + "/hidden", 0700);
        List<String> keys = List.of("open", "private", "excluding", "hidden/file");
        for (String key : keys) {
          Contents.write(files, directory + "/" + key, new byte[1]);
        }
        files.setMode(directory + "/private", 0600);
        var excludingBob =
            new Restrictions(false, List.of(new AclEntry(AclEntry.Tag.USER, "bob", 0)));
        files
            .attributes()
            .setAcl(
                directory + "/excluding", excludingBob.applyTo(EntryAttributes.ofMode(0644)).acl());
        for (String key : keys) {
          String copy = "copies/" + from + "/" + key;
          put(s3, copy + "-existing", "old");
          copy(s3, from, key, copy);
          copy(s3, from, key, copy + "-existing");
          copyInParts(from, key, copy + "-parts");
          for (String target : List.of(copy, copy + "-existing", copy + "-parts")) {
            if (key.equals("open")) {
              assertFalse(get(bobs, target).isEmpty());
            } else {
              assertDenied(() -> get(bobs, target));
            }
          }
        }
      }
      assertEquals(List.of(), keys(bobs, "hidden"));
      copy(s3, bucket, "hidden/file", "moved/away/file");
      assertFalse(files.stat(root + "/moved").isPrivate());
      assertEquals(List.of(), keys(bobs, "moved/"));
      assertTrue(keys(bobs, "").contains("open"));
    }
    copy(s3, bucket, "hidden/file", "hidden/renamed");
    assertFalse(files.stat(root + "/hidden/renamed").isPrivate());
  }

  @Test
  void theGranteeOfOneFileReadsAndReplacesIt() throws IOException {
    put(s3, "d/shared", "one");
    put(s3, "d/other", "one");
    files.shares().add(root + "/d/shared", "user:bob", NamespaceRole.WRITER, _ -> {});
    try (S3Client bobs = gateway.client(gateway.newKey("bob"))) {
      assertEquals(List.of("d/shared"), keys(bobs, ""));
      for (String text : List.of("two", "large".repeat(100_000))) {
        put(bobs, "d/shared", text);
        assertEquals(text, get(bobs, "d/shared"));
      }
      assertDenied(() -> get(bobs, "d/other"));
      assertDenied(() -> put(bobs, "d/new", "x"));
      assertDenied(() -> bobs.deleteObject(it -> it.bucket(bucket).key("d/shared")));
    }
  }

  @Test
  void aMemberOfABucketCannotDeletePermanently(LocalCluster cluster) throws IOException {
    s3.putBucketVersioning(it ->
        it.bucket(bucket).versioningConfiguration(versioning -> versioning.status("Enabled")));
    files.shares().add(root, "user:bob", NamespaceRole.WRITER, _ -> {});
    String first = put(s3, "d/k", "one").versionId();
    String second = put(s3, "d/k", "two").versionId();
    try (Skerry bob = cluster.connect("bob");
        S3Client bobs = gateway.client(gateway.newKey("bob"))) {
      String own = "/s3/" + TestGateway.newBucket(bobs);
      for (String version : List.of(first, second)) {
        assertDenied(
            () -> bobs.deleteObject(it -> it.bucket(bucket).key("d/k").versionId(version)));
      }
      assertRefused(ErrorCode.PERMISSION_DENIED, () -> bob.files().versions().purge(root + "/d/k"));
      assertRefused(
          ErrorCode.PERMISSION_DENIED, () -> bob.files().deleteTreePermanently(root + "/d"));
      assertRefused(
          ErrorCode.CROSS_NAMESPACE, () -> bob.files().rename(root + "/d", own + "/d", false));
      bob.files().rename(root + "/d", root + "/e", false);
      bob.files().deleteTree(root + "/e");
      TrashedFile deleted = bob.files().trash().list(root).iterator().next();
      assertRefused(
          ErrorCode.CROSS_NAMESPACE, () -> bob.files().trash().restore(deleted, own + "/e"));
      assertEquals(0, bob.files().trash().purge("s3", List.of(deleted)));
    }
    s3.deleteObject(it -> it.bucket(bucket).key("e/k").versionId(first));
    assertEquals(
        List.of(second),
        s3.listObjectVersions(it -> it.bucket(bucket)).versions().stream()
            .map(it -> it.versionId())
            .toList());
  }

  private static void assertRefused(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  @Test
  void aBrokenLinkDoesNotHideOtherBuckets() throws IOException {
    String broken = TestGateway.uniqueName();
    files.createSymbolicLink(root + "/outside", "/demo");
    files.createSymbolicLink("/s3/" + broken, root + "/outside/x");

    assertTrue(s3.listBuckets().buckets().stream().anyMatch(it -> it.name().equals(bucket)));
    assertError("NoSuchBucket", () -> s3.listObjectsV2(it -> it.bucket(broken)));
  }

  @Test
  void anExportFollowsItsDirectoryAndServesNoOther() throws IOException {
    put(s3, "sub/one", "one");
    BucketExports exports = new BucketExports(alice);
    String name = exports.export(root + "/sub", TestGateway.uniqueName()).name();

    files.rename(root + "/sub", root + "/moved", false);
    put(s3, "sub/other", "other");
    assertEquals("one", s3.listObjectsV2(it -> it.bucket(name)).contents().getFirst().key());
    assertEquals(
        Optional.of(root + "/moved"), files.stat("/s3/" + name, LinkPolicy.NO_FOLLOW).linkTarget());

    files.delete(root + "/moved/one");
    files.removeDirectory(root + "/moved");
    files.rename(root + "/sub", root + "/moved", false);
    assertError("NoSuchBucket", () -> s3.listObjectsV2(it -> it.bucket(name)));
    assertThrows(SkerryException.class, () -> Scopes.of(files, "/s3/" + name, true));
    exports.export(root + "/moved", name);
    assertEquals("other", s3.listObjectsV2(it -> it.bucket(name)).contents().getFirst().key());
  }

  @Test
  void aFreedNameStaysWithItsOwner(LocalCluster cluster) throws IOException {
    s3.deleteBucket(it -> it.bucket(bucket));
    String own = "/s3/" + TestGateway.uniqueName();

    try (Skerry bob = cluster.connect("bob");
        S3Client bobs = gateway.client(gateway.newKey("bob"))) {
      assertError("BucketAlreadyExists", () -> bobs.createBucket(it -> it.bucket(bucket)));
      bob.files().createDirectory(own, 0777);
      List<Executable> attempts =
          List.of(
              () -> new BucketExports(bob).export(own, bucket),
              () -> bob.files().rename(own, root, false),
              () -> Contents.write(bob.files(), root, new byte[1]));
      for (Executable attempt : attempts) {
        assertEquals(
            ErrorCode.ALREADY_EXISTS, assertThrows(SkerryException.class, attempt).errorCode());
      }
    }
    s3.createBucket(it -> it.bucket(bucket));
  }

  @Test
  void anExportOutlastsTheObjectsInIt() throws IOException {
    put(s3, "sub/one", "one");
    String exported =
        new BucketExports(alice).export(root + "/sub", TestGateway.uniqueName()).name();

    s3.deleteObject(it -> it.bucket(bucket).key("sub/one"));

    assertEquals(0, s3.listObjectsV2(it -> it.bucket(exported)).keyCount());
  }

  @Test
  void aKeyThatExpiresWhileInUseIsRefused() throws Exception {
    try (S3Client client =
        gateway.client(
            alice
                .cluster()
                .credentials()
                .createS3Key("", "", Duration.ofSeconds(4), TokenScope.FULL))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertError("InvalidAccessKeyId", () -> keys(client, "")));
    }
  }

  @Test
  void noKeyLinkOrCopySourceLeavesTheBucket() throws IOException {
    String other = TestGateway.newBucket(s3);
    Contents.write(files, "/s3/" + other + "/secret", "secret".getBytes(UTF_8));
    files.createSymbolicLink(root + "/directory", "../" + other);
    files.createSymbolicLink(root + "/file", "/s3/" + other + "/secret");

    assertEquals(List.of(), keys(s3, ""));
    for (String key : List.of("file", "directory/secret", "../" + other + "/secret")) {
      assertEquals(List.of(), keys(s3, key));
      assertClientError(() -> get(s3, key));
      assertClientError(() -> put(s3, key, "changed"));
      assertClientError(() -> copy(s3, bucket, key, "copy"));
      s3.deleteObject(it -> it.bucket(bucket).key(key));
    }
    assertEquals("secret", read(files, "/s3/" + other + "/secret"));
    assertFalse(files.exists(root + "/copy"));
  }

  @Test
  void keyThatIsLimitedToABucketUsesNoOther() throws IOException {
    String other = TestGateway.newBucket(s3);
    Contents.write(files, "/s3/" + other + "/secret", new byte[1]);
    try (S3Client limited = limitedTo(root, /* readOnly= */ false);
        S3Client reader = limitedTo(root, /* readOnly= */ true)) {
      put(limited, "a/b", "text");
      assertEquals("text", get(reader, "a/b"));
      assertDenied(() -> put(reader, "a/b", "changed"));

      assertEquals(
          List.of(bucket), limited.listBuckets().buckets().stream().map(it -> it.name()).toList());
      assertDenied(() -> limited.getObjectAsBytes(it -> it.bucket(other).key("secret")));
      assertDenied(() -> limited.listObjectsV2(it -> it.bucket(other)));
      assertDenied(() -> copy(limited, other, "secret", "copy"));
      assertDenied(() -> TestGateway.newBucket(limited));
      limited.deleteObject(it -> it.bucket(bucket).key("a/b"));
      assertDenied(() -> limited.deleteBucket(it -> it.bucket(bucket)));
    }
  }

  @Test
  void keyThatIsLimitedToAPrefixSeesOnlyKeysBelowIt() throws IOException {
    List.of("up/in/old", "up/in.txt", "up/out/secret", "top").forEach(it -> put(s3, it, it));
    try (S3Client limited = limitedTo(root + "/up/in", /* readOnly= */ false)) {
      limited.headBucket(it -> it.bucket(bucket));
      copy(limited, bucket, "up/in/old", "up/in/d/copy");
      assertEquals("up/in/old", get(limited, "up/in/d/copy"));
      assertEquals(List.of("up/in/d/copy", "up/in/old"), keys(limited, ""));
      var top = limited.listObjectsV2(it -> it.bucket(bucket).delimiter("/"));
      assertEquals(List.of(), top.contents());
      assertEquals(
          List.of("up/"), top.commonPrefixes().stream().map(CommonPrefix::prefix).toList());

      for (String key : List.of("top", "absent", "up/in.txt", "up/out/secret", "up/in")) {
        assertDenied(() -> put(limited, key, "changed"));
        assertDenied(() -> limited.deleteObject(it -> it.bucket(bucket).key(key)));
        assertClientError(() -> get(limited, key));
        assertClientError(() -> copy(limited, bucket, key, "up/in/copy"));
      }
      assertDenied(() -> limited.deleteBucketTagging(it -> it.bucket(bucket)));
      assertDenied(() -> enableVersioning(limited));

      // The key outlives the last object of its directory.
      limited.deleteObject(it -> it.bucket(bucket).key("up/in/d/copy"));
      s3.deleteObject(it -> it.bucket(bucket).key("up/in/old"));
      put(limited, "up/in/new", "text");
    }
  }

  private void enableVersioning(S3Client client) {
    client.putBucketVersioning(it ->
        it.bucket(bucket).versioningConfiguration(to -> to.status(BucketVersioningStatus.ENABLED)));
  }

  @Test
  void versionIdsDoNotLeadOutOfTheScope() throws IOException {
    enableVersioning(s3);
    // A file had the name of the scope's directory.
    String former = put(s3, "in", "secret").versionId();
    s3.deleteObject(it -> it.bucket(bucket).key("in"));
    String outside = put(s3, "out/file", "secret").versionId();
    put(s3, "out/file", "newer");
    String inside = put(s3, "in/file", "first").versionId();

    try (S3Client limited = limitedTo(root + "/in", /* readOnly= */ false)) {
      String second = put(limited, "in/file", "second").versionId();
      var listing = limited.listObjectVersions(it -> it.bucket(bucket));
      assertEquals(
          List.of(second, inside),
          listing.versions().stream().map(ObjectVersion::versionId).toList());
      assertEquals(List.of(), listing.deleteMarkers());
      for (String key : List.of("in", "in/file", "out/file")) {
        for (String id : List.of(former, outside)) {
          assertClientError(
              () -> limited.getObjectAsBytes(it -> it.bucket(bucket).key(key).versionId(id)));
        }
      }
      assertDenied(() -> limited.deleteObject(it -> it.bucket(bucket).key("in").versionId(former)));
      limited.deleteObject(it -> it.bucket(bucket).key("in/file").versionId(second));
      assertEquals("first", get(limited, "in/file"));
    }
  }

  private String startUpload(S3Client client, String key) {
    return client.createMultipartUpload(it -> it.bucket(bucket).key(key)).uploadId();
  }

  private CompletedPart uploadPart(S3Client client, String key, String upload) {
    var part =
        client.uploadPart(
            it -> it.bucket(bucket).key(key).uploadId(upload).partNumber(1),
            RequestBody.fromBytes(Contents.of(1, 3 << 20)));
    return CompletedPart.builder().partNumber(1).eTag(part.eTag()).build();
  }

  @Test
  void uploadIdsDoNotLeadOutOfTheScope() throws IOException {
    files.createDirectory(root + "/in", 0755);
    String outside = startUpload(s3, "out/file");
    try (S3Client limited = limitedTo(root + "/in", /* readOnly= */ false)) {
      put(limited, "in/d/pruned", "text");
      String own = startUpload(limited, "in/d/file");
      CompletedPart part = uploadPart(limited, "in/d/file", own);
      limited.deleteObject(it -> it.bucket(bucket).key("in/d/pruned"));

      assertEquals(
          List.of("in/d/file"),
          limited.listMultipartUploads(it -> it.bucket(bucket)).uploads().stream()
              .map(MultipartUpload::key)
              .toList());
      for (String key : List.of("out/file", "in/d/file")) {
        assertClientError(
            () -> limited.listParts(it -> it.bucket(bucket).key(key).uploadId(outside)));
        assertClientError(
            () -> limited.abortMultipartUpload(it -> it.bucket(bucket).key(key).uploadId(outside)));
      }
      limited.completeMultipartUpload(it ->
          it.bucket(bucket).key("in/d/file").uploadId(own).multipartUpload(to -> to.parts(part)));
    }
    assertEquals(3 << 20, files.stat(root + "/in/d/file").size());
  }
}
