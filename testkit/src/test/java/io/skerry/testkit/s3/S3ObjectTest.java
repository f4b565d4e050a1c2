package io.skerry.testkit.s3;

import static io.skerry.testkit.s3.TestGateway.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Buckets and objects through the AWS SDK, written on one gateway and read on another.
@Tag("e2e")
final class S3ObjectTest extends GatewayFixture {
  @ParameterizedTest
  @ValueSource(ints = {0, 4096, 300_001})
  void storesEveryFormOfBodyWithItsChecksum(int length) throws IOException {
    byte[] content = Contents.of(length, length);
    for (S3Client client : List.of(s3, secure)) {
      for (String algorithm : List.of("CRC32", "CRC32C", "SHA1", "SHA256")) {
        var put =
            client.putObject(
                it -> it.bucket(bucket).key("a/b").checksumAlgorithm(algorithm),
                RequestBody.fromBytes(content));
        var read =
            secure.getObjectAsBytes(
                it -> it.bucket(bucket).key("a/b").checksumMode(ChecksumMode.ENABLED));
        assertArrayEquals(content, read.asByteArray());
        assertEquals(md5(content), put.eTag());
        assertEquals(
            put.getValueForField("Checksum" + algorithm, String.class).orElseThrow(),
            read.response().getValueForField("Checksum" + algorithm, String.class).orElseThrow());
        assertNull(read.response().contentEncoding());
      }
    }
    assertArrayEquals(content, Contents.read(alice.files(), path("a/b")));
  }

  @Test
  void aBodyThatFailsVerificationChangesNothing() {
    put("key", "old");
    RequestBody body = RequestBody.fromBytes(Contents.of(1, 400_000));
    assertError(
        "BadDigest",
        () ->
            s3.putObject(
                it -> it.bucket(bucket).key("key").checksumCRC64NVME("AAAAAAAAAAA="), body));
    assertError(
        "BadDigest",
        () ->
            secure.putObject(
                it -> it.bucket(bucket).key("new/key").contentMD5("1B2M2Y8AsgTpgAmY7PhCfg=="),
                body));
    assertEquals("old", text("key"));
    assertEquals(
        List.of(), s3.listObjectsV2(it -> it.bucket(bucket).delimiter("/")).commonPrefixes());
  }

  @Test
  void readsRangesAndConditionsAndOverridesHeaders() {
    String etag =
        s3.putObject(
                it ->
                    it.bucket(bucket)
                        .key("k")
                        .contentType("text/HTML;  Charset=utf-8")
                        .metadata(Map.of("a", "B c"))
                        .tagging("x=1&y"),
                RequestBody.fromString("0123456789"))
            .eTag();
    var range =
        secure.getObjectAsBytes(it ->
            it.bucket(bucket)
                .key("k")
                .range("bytes=2-4")
                .ifMatch(etag)
                .responseCacheControl("no-cache"));
    assertEquals("234", range.asUtf8String());
    GetObjectResponse response = range.response();
    assertEquals(
        List.of("bytes 2-4/10", "no-cache", "text/HTML;  Charset=utf-8", Map.of("a", "B c"), 2),
        List.of(
            response.contentRange(),
            response.cacheControl(),
            response.contentType(),
            response.metadata(),
            response.tagCount()));
    assertTrue(
        response
            .sdkHttpResponse()
            .firstMatchingHeader("Content-Security-Policy")
            .orElseThrow()
            .startsWith("sandbox"));
    assertError(
        "InvalidRange",
        () -> s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").range("bytes=10-")));
    assertError(
        "PreconditionFailed",
        () -> s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").ifMatch("\"x\"")));
    assertEquals(
        304,
        assertThrows(
                S3Exception.class,
                () -> s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").ifNoneMatch(etag)))
            .statusCode());
  }

  @Test
  void oneOfSeveralConditionalWritersWins() throws Exception {
    for (String round : List.of("create", "replace")) {
      String etag = round.equals("create") ? null : md5(get("k"));
      List<Callable<String>> writers = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        S3Client client = i % 2 == 0 ? s3 : secure;
        RequestBody body = RequestBody.fromString(round + i);
        writers.add(() ->
            client
                .putObject(
                    it ->
                        it.bucket(bucket)
                            .key("k")
                            .ifMatch(etag)
                            .ifNoneMatch(etag == null ? "*" : null),
                    body)
                .eTag());
      }
      List<String> outcomes = race(writers);
      assertEquals(
          List.of(md5(get("k"))),
          outcomes.stream().filter(it -> !it.equals("PreconditionFailed")).toList());
    }
  }

  @Test
  void aReadThatRacesWithOverwritesSeesOneVersion() throws Exception {
    List<byte[]> contents =
        List.of(Contents.of(1, 10), Contents.of(2, 70_000), Contents.of(3, 900_000));
    put("k", "first");
    var writer =
        CompletableFuture.runAsync(() ->
            IntStream.range(0, 45)
                .forEach(i ->
                    s3.putObject(
                        it -> it.bucket(bucket).key("k"),
                        RequestBody.fromBytes(contents.get(i % 3)))));
    Set<String> seen = new HashSet<>();
    while (!writer.isDone()) {
      // The SDK verifies the length and the checksum.
      var read =
          secure.getObjectAsBytes(
              it -> it.bucket(bucket).key("k").checksumMode(ChecksumMode.ENABLED));
      assertEquals(md5(read.asByteArray()), read.response().eTag());
      seen.add(read.response().checksumCRC32());
    }
    writer.get();
    assertTrue(seen.size() > 1 && !seen.contains(null), seen::toString);
  }

  @Test
  void copiesWithOrWithoutMetadata() {
    byte[] content = Contents.of(1, 500_000);
    String other = TestGateway.newBucket(s3);
    s3.putObject(
        it -> it.bucket(other).key("a +?%é").metadata(Map.of("a", "1")).tagging("t=1"),
        RequestBody.fromBytes(content));
    var copy =
        CopyObjectRequest.builder()
            .sourceBucket(other)
            .sourceKey("a +?%é")
            .destinationBucket(bucket)
            .destinationKey("copy");
    assertEquals(md5(content), s3.copyObject(copy.build()).copyObjectResult().eTag());
    assertEquals(Map.of("a", "1"), s3.headObject(it -> it.bucket(bucket).key("copy")).metadata());
    copy.sourceBucket(bucket).sourceKey("copy");
    assertError("InvalidRequest", () -> s3.copyObject(copy.build()));
    secure.copyObject(
        copy.metadataDirective("REPLACE")
            .metadata(Map.of("b", "2"))
            .checksumAlgorithm("SHA1")
            .build());
    var read =
        s3.getObjectAsBytes(it -> it.bucket(bucket).key("copy").checksumMode(ChecksumMode.ENABLED));
    assertArrayEquals(content, read.asByteArray());
    assertEquals(Map.of("b", "2"), read.response().metadata());
    assertNotNull(read.response().checksumSHA1());
    assertEquals(
        "1", s3.getObjectTagging(it -> it.bucket(bucket).key("copy")).tagSet().getFirst().value());
    assertError("PreconditionFailed", () -> s3.copyObject(copy.copySourceIfMatch("x").build()));
    assertError(
        "NoSuchKey", () -> s3.copyObject(copy.sourceKey("../" + other + "/a +?%é").build()));
  }

  @Test
  void listsInByteOrderAcrossGatewaysAndDeletesInBatches() {
    List<String> names =
        List.of("a b+%;", "a.b/c", "a/", "a/b", "a0&<", "\uFF21", "\uD83D\uDE00/x");
    names.forEach(name -> put(name, ""));
    List<String> listed = new ArrayList<>();
    String token = null;
    do {
      var request =
          ListObjectsV2Request.builder()
              .bucket(bucket)
              .delimiter("/")
              .maxKeys(1)
              .encodingType("url")
              .continuationToken(token);
      var page = (listed.size() % 2 == 0 ? s3 : secure).listObjectsV2(request.build());
      page.contents().forEach(it -> listed.add(it.key()));
      page.commonPrefixes().forEach(it -> listed.add(it.prefix()));
      token = page.nextContinuationToken();
    } while (token != null);
    assertEquals(List.of("a b+%;", "a.b/", "a/", "a0&<", "\uFF21", "\uD83D\uDE00/"), listed);
    assertEquals(
        "a.b", s3.listObjects(it -> it.bucket(bucket).delimiter("b").maxKeys(2)).nextMarker());
    assertEquals(names, keys());
    var objects =
        names.stream()
            .map(name ->
                ObjectIdentifier.builder().key(name).eTag(name.equals("a/b") ? "x" : null).build())
            .toList();
    var result =
        s3.deleteObjects(it -> it.bucket(bucket).delete(delete -> delete.objects(objects)));
    assertEquals(6, result.deleted().size());
    assertEquals("PreconditionFailed", result.errors().getFirst().code());
    assertEquals(List.of("a/b"), keys());
  }

  /// A listing that descended into the subtree would fail there.
  @Test
  void aDelimitedListingDoesNotEnterSubtrees() throws IOException {
    put("tree/closed/file", "");
    alice.files().setMode(path("tree/closed"), 0);
    assertEquals(
        "tree/",
        s3.listObjectsV2(it -> it.bucket(bucket).delimiter("/"))
            .commonPrefixes()
            .getFirst()
            .prefix());
    assertError("AccessDenied", this::keys);
  }

  @Test
  void filesAreObjectsAndTheirDirectoriesStay() throws IOException {
    FileSystem files = alice.files();
    files.createDirectory(path("dir"), 0755);
    String etag = put("dir/file", "object").eTag();
    Contents.overwrite(files, path("dir/file"), "file".getBytes(UTF_8));
    var read =
        secure.getObjectAsBytes(it ->
            it.bucket(bucket).key("dir/file").ifNoneMatch(etag).checksumMode(ChecksumMode.ENABLED));
    assertEquals("file", read.asUtf8String());
    s3.deleteObject(it -> it.bucket(bucket).key("dir/file"));
    Contents.write(files, path("dir/next"), new byte[1]);
    assertError("BucketNotEmpty", () -> s3.deleteBucket(it -> it.bucket(bucket)));
    files.delete(path("dir/next"));
    s3.deleteBucket(it -> it.bucket(bucket));
    assertError("NoSuchBucket", () -> get("dir/next"));
    assertError("NoSuchBucket", () -> put("key", ""));
  }

  @Test
  void aKeyThatNoFileCanHaveIsRefused() {
    put("a", "");
    assertError("KeyConflict", () -> put("a/b", ""));
    assertError("KeyTooLongError", () -> put("x".repeat(256), ""));
    for (String name : List.of("b//c", "b/../c", "./c", "/c")) {
      assertError("InvalidArgument", () -> put(name, ""));
      assertError("NoSuchKey", () -> get(name));
    }
    assertError("InvalidArgument", () -> put("d/", "content"));
    assertError("InvalidRequest", () -> put("../../x", ""));
    assertEquals(List.of("a"), keys());
  }

  @Test
  void aVersionedBucketKeepsEveryWrite() {
    s3.putBucketVersioning(
        it -> it.bucket(bucket).versioningConfiguration(c -> c.status("Enabled")));
    String first = put("k", "first").versionId();
    String second = put("k", "second").versionId();
    String marker = secure.deleteObject(it -> it.bucket(bucket).key("k")).versionId();
    assertError("NoSuchKey", () -> get("k"));
    assertError(
        "MethodNotAllowed",
        () -> s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").versionId(marker)));
    assertError("BucketNotEmpty", () -> s3.deleteBucket(it -> it.bucket(bucket)));
    var pages = secure.listObjectVersionsPaginator(it -> it.bucket(bucket).maxKeys(1));
    assertEquals(
        List.of(second, first), pages.versions().stream().map(ObjectVersion::versionId).toList());
    assertEquals(
        List.of(marker), pages.deleteMarkers().stream().map(DeleteMarkerEntry::versionId).toList());
    s3.copyObject(it ->
        it.sourceBucket(bucket)
            .sourceKey("k")
            .sourceVersionId(first)
            .destinationBucket(bucket)
            .destinationKey("copy"));
    assertEquals("first", text("copy"));
    assertTrue(s3.deleteObject(it -> it.bucket(bucket).key("k").versionId(marker)).deleteMarker());
    assertEquals("second", text("k"));
  }

  @Test
  void unsupportedFeaturesAreRefusedAndCounted() {
    assertError("NotImplemented", () -> s3.putBucketPolicy(it -> it.bucket(bucket).policy("{}")));
    assertError(
        "NotImplemented",
        () ->
            secure.putObject(
                it -> it.bucket(bucket).key("k").acl("public-read"), RequestBody.empty()));
    s3.putObject(
        it -> it.bucket(bucket).key("k").acl("private").serverSideEncryption("AES256"),
        RequestBody.empty());
    assertEquals(
        "alice",
        s3.getObjectAcl(it -> it.bucket(bucket).key("k")).grants().getFirst().grantee().id());
    try (ServerMetrics metrics = new ServerMetrics()) {
      secureGateway.server().bindMetrics(metrics);
      String series = "skerry_s3_errors_total{code=\"NotImplemented\",operation=\"PutObject\"} 1";
      await().atMost(Duration.ofMinutes(1)).until(() -> metrics.scrape().contains(series));
    }
  }
}
