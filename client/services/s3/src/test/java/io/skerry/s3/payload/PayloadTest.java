package io.skerry.s3.payload;

import static io.skerry.s3.auth.SdkSigner.NOW;
import static io.skerry.s3.auth.SdkSigner.SEED;
import static io.skerry.s3.auth.SdkSigner.assertError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.s3.auth.ChunkSignatures;
import io.skerry.s3.auth.SdkSigner;
import io.skerry.s3.auth.SdkSigner.Sent;
import io.skerry.s3.auth.Signature;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/// Decodes and verifies bodies that the AWS SDK has framed and signed.
final class PayloadTest {
  private static final int SDK_CHUNK_BYTES = 128 << 10;

  private final Random random = new Random(SEED);

  enum Form {
    HASHED,
    SIGNED_CHUNKS,
    SIGNED_CHUNKS_WITH_TRAILER,
    UNSIGNED_CHUNKS_WITH_TRAILER
  }

  /// @param body one character per byte
  private record Encoded(Sent request, String body) {}

  private Encoded encode(Form form, byte[] content) throws IOException {
    var algorithms =
        List.of(
            DefaultChecksumAlgorithm.CRC32,
            DefaultChecksumAlgorithm.CRC32C,
            DefaultChecksumAlgorithm.SHA1,
            DefaultChecksumAlgorithm.SHA256);
    var request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .uri(URI.create("https://s3.test/bucket/key"))
            .putHeader("Content-Length", Integer.toString(content.length));
    var signed =
        SdkSigner.sign(
            request.build(),
            content,
            it -> {
              it.putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, form != Form.HASHED);
              it.putProperty(
                  AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED,
                  form != Form.UNSIGNED_CHUNKS_WITH_TRAILER);
              if (form.name().endsWith("TRAILER")) {
                it.putProperty(
                    AwsV4HttpSigner.CHECKSUM_ALGORITHM,
                    algorithms.get(random.nextInt(algorithms.size())));
              }
            });
    return new Encoded(
        Sent.of(signed),
        new String(signed.payload().orElseThrow().newStream().readAllBytes(), ISO_8859_1));
  }

  private byte[] decode(Sent sent, String body) throws IOException {
    Signature signature = sent.verify(NOW);
    var signatures = Optional.of(new ChunkSignatures(signature, SdkSigner.signingKey(signature)));
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    new Payload(
            sent.parse(), SdkSigner.fragmented(random, body.getBytes(ISO_8859_1)), signatures, true)
        .transferTo(content::write, Optional.empty());
    return content.toByteArray();
  }

  private byte[] content(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @ParameterizedTest
  @EnumSource
  void decodesWhatTheSdkEncodes(Form form) throws IOException {
    for (int length :
        new int[] {0, 1, 4096, SDK_CHUNK_BYTES - 1, SDK_CHUNK_BYTES, 2 * SDK_CHUNK_BYTES + 1}) {
      byte[] content = content(length);
      Encoded encoded = encode(form, content);
      assertEquals(form == Form.HASHED, encoded.body.length() == length);
      assertArrayEquals(content, decode(encoded.request, encoded.body), "seed " + SEED);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aMutatedBodyIsRefusedOrHasTheSameContent(Form form) throws IOException {
    int refused = 0;
    for (int i = 0; i < 30; i++) {
      byte[] content = content(random.nextInt(200) + (i < 2 ? SDK_CHUNK_BYTES : 1));
      Encoded encoded = encode(form, content);
      int length = encoded.body.length();
      for (int j = 0; j < 100; j++) {
        int distance = random.nextInt(Math.min(length, 600)); // the framing is near the ends
        String body =
            SdkSigner.mutate(
                random, encoded.body, random.nextBoolean() ? distance : length - distance);
        try {
          assertArrayEquals(content, decode(encoded.request, body), "seed " + SEED);
        } catch (S3Exception e) {
          refused++;
        } catch (RuntimeException e) {
          throw new AssertionError("seed " + SEED, e);
        }
      }
    }
    assertTrue(refused > 2500, "seed " + SEED + ": only " + refused + " were refused");
  }

  @Test
  void signedChunksCannotBeReordered() throws IOException {
    Encoded encoded = encode(Form.SIGNED_CHUNKS, content(2 * SDK_CHUNK_BYTES));
    int size = encoded.body.indexOf('\n') + 1 + SDK_CHUNK_BYTES + 2;
    String swapped =
        encoded.body.substring(size, 2 * size)
            + encoded.body.substring(0, size)
            + encoded.body.substring(2 * size);
    assertError(S3Error.SIGNATURE_DOES_NOT_MATCH, () -> decode(encoded.request, swapped));
  }

  @Test
  void aSignedTrailerNeedsItsSignature() throws IOException {
    Encoded encoded = encode(Form.SIGNED_CHUNKS_WITH_TRAILER, content(0));
    String forged = encoded.body.replaceFirst("(trailer-signature:)\\w{8}", "$100000000");
    assertError(S3Error.SIGNATURE_DOES_NOT_MATCH, () -> decode(encoded.request, forged));
    String missing = encoded.body.replaceFirst("x-amz-trailer-signature.*\r\n", "");
    assertError(S3Error.MALFORMED_TRAILER_ERROR, () -> decode(encoded.request, missing));
    // minio-go ends the checksum's line differently.
    assertEquals(
        0, decode(encoded.request, encoded.body.replace("=\r\nx-amz-t", "=\n\r\nx-amz-t")).length);
  }

  @ParameterizedTest
  @CsvSource({
    "content-md5, 1B2M2Y8AsgTpgAmY7PhCfg==, BAD_DIGEST",
    "content-md5, abc, INVALID_DIGEST",
    "x-amz-checksum-crc32, AAAAAA==, BAD_DIGEST",
    "x-amz-checksum-crc64nvme, AAAAAAAAAAA=, BAD_DIGEST",
    "x-amz-sdk-checksum-algorithm, MD4, INVALID_REQUEST",
    "content-length, 4, INCOMPLETE_BODY",
    "content-encoding, aws-chunked, INVALID_REQUEST",
    "x-amz-trailer, x-amz-checksum-crc32, INVALID_REQUEST",
    "x-amz-content-sha256, abc, INVALID_ARGUMENT",
    "x-amz-content-sha256, STREAMING-UNSIGNED-PAYLOAD-TRAILER, INVALID_REQUEST",
    "x-amz-content-sha256, STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD, NOT_IMPLEMENTED"
  })
  void refusesABodyThatContradictsAHeader(String name, String value, S3Error error) {
    assertError(error, () -> read(new Sent("PUT", "/bucket/key", "", Map.of(name, value))));
  }

  @Test
  void thePlaceholderChecksumOfAPresignedUrlIsNotVerified() throws IOException {
    var digests =
        read(new Sent("PUT", "/bucket/key", "x-amz-checksum-crc32=AAAAAA%3D%3D", Map.of()));
    assertEquals("900150983cd24fb0d6963f7d28e17f72", digests.md5());
    assertError(
        S3Error.BAD_DIGEST,
        () -> read(new Sent("PUT", "/bucket/key", "x-amz-checksum-crc32=BAAAAA%3D%3D", Map.of())));
  }

  private static Payload.Digests read(Sent sent) throws IOException {
    return new Payload(
            sent.parse(), new ByteArrayInputStream("abc".getBytes(UTF_8)), Optional.empty(), true)
        .transferTo((_, _, _) -> {}, Optional.empty());
  }
}
