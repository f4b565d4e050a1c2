package io.skerry.testkit.s3;

import static io.skerry.testkit.s3.TestGateway.assertError;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.Contents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.Part;

/// Multipart uploads whose requests alternate between two gateways.
@Tag("e2e")
final class S3MultipartTest extends GatewayFixture {
  private final byte[] content = Contents.of(1, MIN_PART_BYTES + 1000);

  private CompleteMultipartUploadRequest.Builder upload(String algorithm, String type) {
    String id =
        s3.createMultipartUpload(
                it -> it.bucket(bucket).key("k").checksumAlgorithm(algorithm).checksumType(type))
            .uploadId();
    List<CompletedPart> parts = new ArrayList<>();
    for (S3Client client : List.of(secure, s3)) {
      int number = parts.size() + 1;
      byte[] bytes =
          Arrays.copyOfRange(
              content,
              (number - 1) * MIN_PART_BYTES,
              Math.min(number * MIN_PART_BYTES, content.length));
      var part =
          client.uploadPart(
              it ->
                  it.bucket(bucket)
                      .key("k")
                      .uploadId(id)
                      .partNumber(number)
                      .checksumAlgorithm(algorithm),
              RequestBody.fromBytes(bytes));
      parts.add(
          CompletedPart.builder()
              .partNumber(number)
              .eTag(part.eTag())
              .checksumCRC32(part.checksumCRC32())
              .build());
    }
    return CompleteMultipartUploadRequest.builder()
        .bucket(bucket)
        .key("k")
        .uploadId(id)
        .multipartUpload(it -> it.parts(parts));
  }

  private String abort(String id) {
    secure.abortMultipartUpload(it -> it.bucket(bucket).key("k").uploadId(id));
    return "aborted";
  }

  @Test
  void completionIsVerifiedAndCanBeRepeated() throws Exception {
    String crc =
        s3.putObject(it -> it.bucket(bucket).key("whole"), RequestBody.fromBytes(content))
            .checksumCRC32();
    var builder = upload("CRC32", "FULL_OBJECT");
    assertError(
        "BadDigest", () -> s3.completeMultipartUpload(builder.checksumCRC32("AAAAAA==").build()));
    assertError(
        "NoSuchKey",
        () -> s3.completeMultipartUpload(builder.checksumCRC32(crc).ifMatch("*").build()));
    var request = builder.ifMatch(null).ifNoneMatch("*").build();
    assertEquals(List.of("whole"), keys());
    List<Callable<String>> repetitions =
        List.of(
            () -> s3.completeMultipartUpload(request).checksumCRC32(),
            () -> secure.completeMultipartUpload(request).checksumCRC32());
    assertEquals(List.of(crc, crc), race(repetitions));
    assertEquals(List.of(crc, crc), race(repetitions));
    assertError("NoSuchUpload", () -> abort(request.uploadId()));
    var read =
        s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").checksumMode(ChecksumMode.ENABLED));
    assertArrayEquals(content, read.asByteArray());
    assertTrue(read.response().eTag().endsWith("-2\""));
  }

  @Test
  void partsCanBeListedAndReadBack() {
    var request = upload("SHA256", "COMPOSITE").build();
    var parts =
        secure
            .listPartsPaginator(
                it -> it.bucket(bucket).key("k").uploadId(request.uploadId()).maxParts(1))
            .parts()
            .stream()
            .toList();
    assertEquals(List.of((long) MIN_PART_BYTES, 1000L), parts.stream().map(Part::size).toList());
    assertEquals(
        request.uploadId(),
        secure.listMultipartUploads(it -> it.bucket(bucket)).uploads().getFirst().uploadId());
    assertTrue(s3.completeMultipartUpload(request).checksumSHA256().endsWith("=-2"));
    var last =
        secure.getObjectAsBytes(
            it -> it.bucket(bucket).key("k").partNumber(2).checksumMode(ChecksumMode.ENABLED));
    assertArrayEquals(
        Arrays.copyOfRange(content, MIN_PART_BYTES, content.length), last.asByteArray());
    assertEquals(2, last.response().partsCount());
    assertEquals(parts.getLast().checksumSHA256(), last.response().checksumSHA256());
    var attributes =
        s3.getObjectAttributes(
            it -> it.bucket(bucket).key("k").objectAttributes(ObjectAttributes.OBJECT_PARTS));
    assertEquals(1000, attributes.objectParts().parts().getLast().size());
  }

  @Test
  void copiedPartsGetChecksumsAndMustBeLargeEnough() {
    s3.putObject(it -> it.bucket(bucket).key("source"), RequestBody.fromBytes(content));
    String id =
        s3.createMultipartUpload(it ->
                it.bucket(bucket).key("k").checksumAlgorithm("CRC32C").checksumType("FULL_OBJECT"))
            .uploadId();
    List<CompletedPart> parts = new ArrayList<>();
    for (String range : Arrays.asList("bytes=0-0", null, "bytes=7-9")) {
      int number = parts.size() + 1;
      var result =
          secure.uploadPartCopy(it ->
              it.sourceBucket(bucket)
                  .sourceKey("source")
                  .copySourceRange(range)
                  .destinationBucket(bucket)
                  .destinationKey("k")
                  .uploadId(id)
                  .partNumber(number));
      parts.add(
          CompletedPart.builder().partNumber(number).eTag(result.copyPartResult().eTag()).build());
    }
    var request = CompleteMultipartUploadRequest.builder().bucket(bucket).key("k").uploadId(id);
    assertError(
        "EntityTooSmall",
        () -> s3.completeMultipartUpload(request.multipartUpload(it -> it.parts(parts)).build()));
    assertError(
        "InvalidPartOrder",
        () ->
            s3.completeMultipartUpload(
                request.multipartUpload(it -> it.parts(parts.reversed())).build()));
    s3.completeMultipartUpload(
        request.multipartUpload(it -> it.parts(parts.subList(1, 3))).build());
    byte[] expected = Arrays.copyOf(content, content.length + 3);
    System.arraycopy(content, 7, expected, content.length, 3);
    var read =
        s3.getObjectAsBytes(it -> it.bucket(bucket).key("k").checksumMode(ChecksumMode.ENABLED));
    assertArrayEquals(expected, read.asByteArray());
    assertNotNull(read.response().checksumCRC32C());
  }

  /// The gateway loses the cluster at some point of the completion, and the client then aborts.
  @Test
  void anAbortAfterAGatewayFailureNeverDamagesAPublishedObject() throws Exception {
    for (boolean finishFirst : List.of(false, true)) {
      var request = upload("CRC32", "COMPOSITE").build();
      try (TestGateway failing = TestGateway.http(cluster)) {
        S3Client client = failing.client(key);
        client.headBucket(it -> it.bucket(bucket));
        var completion =
            CompletableFuture.supplyAsync(() -> client.completeMultipartUpload(request))
                .handle((result, _) -> result != null);
        if (finishFirst) {
          assertTrue(completion.get());
        }
        failing.disconnect();
        boolean aborted = race(List.of(() -> abort(request.uploadId()))).equals(List.of("aborted"));
        assertFalse(aborted && completion.get());
        assertEquals(aborted ? List.of() : List.of("k"), keys());
      }
    }
    assertArrayEquals(content, get("k"));
  }
}
