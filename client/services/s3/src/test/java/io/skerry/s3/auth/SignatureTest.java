package io.skerry.s3.auth;

import static io.skerry.s3.auth.SdkSigner.NOW;
import static io.skerry.s3.auth.SdkSigner.SEED;
import static io.skerry.s3.auth.SdkSigner.assertError;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.s3.auth.SdkSigner.Sent;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner.AuthLocation;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

final class SignatureTest {
  private static final List<String> PIECES =
      List.of(
          "a",
          "Z",
          "0",
          "/",
          "//",
          "..",
          ".",
          " ",
          "  ",
          "+",
          "%",
          "%2F",
          "&",
          "=",
          "?",
          "#",
          "~",
          "*",
          ";",
          ":",
          ",",
          "-",
          "é",
          "\uD83D\uDE00");

  private final Random random = new Random(SEED);

  private String text() {
    return IntStream.rangeClosed(0, random.nextInt(6))
        .mapToObj(_ -> PIECES.get(random.nextInt(PIECES.size())))
        .collect(Collectors.joining());
  }

  private static SdkHttpRequest.Builder put(String key) {
    return SdkHttpRequest.builder()
        .method(SdkHttpMethod.PUT)
        .protocol("https")
        .host("s3.test")
        .port(9000)
        .encodedPath("/bucket/" + SdkHttpUtils.urlEncodeIgnoreSlashes(key));
  }

  private Sent randomRequest(String key) {
    SdkHttpRequest.Builder request = put(key);
    for (int i = random.nextInt(4); i > 0; i--) {
      request.putRawQueryParameter("p" + text(), random.nextBoolean() ? text() : "");
      request.appendHeader("X-Amz-Meta-" + random.nextInt(2), ("v" + text() + "v"));
    }
    return sign(request, random.nextBoolean());
  }

  private static Sent sign(SdkHttpRequest.Builder request, boolean presigned) {
    return Sent.of(
        SdkSigner.sign(
            request.build(),
            new byte[3],
            it -> {
              if (presigned) {
                it.putProperty(AwsV4HttpSigner.AUTH_LOCATION, AuthLocation.QUERY_STRING)
                    .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                    .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1));
              }
            }));
  }

  @Test
  void acceptsWhatTheSdkSigns() throws IOException {
    for (int i = 0; i < 1000; i++) {
      String key = text();
      Sent sent = randomRequest(key);
      assertDoesNotThrow(() -> sent.verify(NOW), () -> "seed " + SEED + ": " + sent);
      assertEquals(key, sent.parse().key(), "seed " + SEED);
    }
  }

  @Test
  void aMutatedRequestIsRefusedOrMeansTheSame() throws IOException {
    int refused = 0;
    for (int i = 0; i < 200; i++) {
      Sent original = randomRequest(text());
      for (int j = 0; j < 100; j++) {
        Sent mutated = mutate(original);
        try {
          mutated.verify(NOW);
        } catch (S3Exception e) {
          refused++;
          continue;
        } catch (RuntimeException e) {
          throw new AssertionError("seed " + SEED + ": " + mutated, e);
        }
        assertEquals(meaning(original), meaning(mutated), () -> "seed " + SEED + ": " + mutated);
      }
    }
    assertTrue(refused > 15_000, "seed " + SEED + ": only " + refused + " were refused");
  }

  private Sent mutate(Sent sent) {
    List<String> names = List.copyOf(sent.headers().keySet());
    String name = names.get(random.nextInt(names.size()));
    return switch (random.nextInt(8)) {
      case 0 -> new Sent(mutate(sent.method()), sent.path(), sent.query(), sent.headers());
      case 1 -> new Sent(sent.method(), mutate(sent.path()), sent.query(), sent.headers());
      case 2, 3 -> new Sent(sent.method(), sent.path(), mutate(sent.query()), sent.headers());
      case 4 -> sent.withHeader("x-amz-" + random.nextInt(9), text());
      default -> sent.withHeader(name, mutate(sent.headers().getOrDefault(name, "")));
    };
  }

  private String mutate(String text) {
    return SdkSigner.mutate(random, text, random.nextInt(text.length() + 1));
  }

  /// Omits what Signature Version 4 does not cover: the spelling of escapes, and runs of spaces.
  private static List<Object> meaning(Sent sent) throws S3Exception {
    S3Request request = sent.parse();
    Map<String, String> headers = new TreeMap<>(request.headers());
    headers.remove("authorization");
    headers.replaceAll((_, value) -> value.trim().replaceAll(" +", " "));
    return List.of(request.method(), request.target(), request.query(), headers);
  }

  @Test
  void thePathMayBeSentWithOtherEscapes() throws IOException {
    Sent sent = sign(put("a=b:c~é"), false);
    new Sent("PUT", "/bucket/a=b:c%7E%c3%a9", "", sent.headers()).verify(NOW);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnsignedHeaderIsRefused(boolean presigned) throws IOException {
    Sent sent = sign(put("key"), presigned);
    sent.withHeader("content-type", "text/plain").verify(NOW);
    assertError(
        S3Error.ACCESS_DENIED, () -> sent.withHeader("x-amz-copy-source", "a/b").verify(NOW));
  }

  @Test
  void signaturesExpire() throws IOException {
    Sent header = sign(put("key"), false);
    header.verify(NOW.plusSeconds(900));
    assertError(S3Error.REQUEST_TIME_TOO_SKEWED, () -> header.verify(NOW.plusSeconds(901)));
    assertError(S3Error.REQUEST_TIME_TOO_SKEWED, () -> header.verify(NOW.minusSeconds(901)));
    Sent url = sign(put("key"), true);
    url.verify(NOW.plusSeconds(3599));
    assertError(S3Error.ACCESS_DENIED, () -> url.verify(NOW.plusSeconds(3600)));
    assertError(S3Error.ACCESS_DENIED, () -> url.verify(NOW.minusSeconds(901)));
    Sent tooLong =
        new Sent("PUT", url.path(), url.query().replace("=3600", "=604801"), url.headers());
    assertError(S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR, () -> tooLong.verify(NOW));
  }

  @Test
  void otherSchemesAreRefused() {
    Sent anonymous = new Sent("GET", "/bucket/key", "", Map.of("host", "s3.test"));
    assertError(S3Error.ACCESS_DENIED, () -> anonymous.verify(NOW));
    assertError(
        S3Error.INVALID_REQUEST,
        () -> anonymous.withHeader("authorization", "AWS KEY:abc=").verify(NOW));
    assertError(
        S3Error.INVALID_ARGUMENT,
        () -> sign(put("key"), true).withHeader("authorization", "x").verify(NOW));
  }

  /// The URL was presigned by botocore.
  @Test
  void version2CoversHeadersAndSubresources() throws IOException {
    Sent sent =
        new Sent(
            "PUT",
            "/bucket/a%20b",
            "AWSAccessKeyId=KEY&Signature=%2BLRTFgg%2Bhtr8034nMaP5bJzoOGY%3D"
                + "&content-type=text%2Fplain&x-amz-meta-a=b%20c&Expires=1799060686",
            Map.of("host", "s3.test"));
    assertTrue(isValidV2(sent));
    assertTrue(
        isValidV2(new Sent("PUT", "/a%20b", sent.query(), Map.of("host", "bucket.localhost"))));
    assertFalse(isValidV2(sent.withHeader("x-amz-copy-source", "a/b")));
    assertFalse(isValidV2(new Sent("PUT", sent.path(), sent.query() + "&tagging", sent.headers())));
    assertError(
        S3Error.ACCESS_DENIED, () -> isValidV2(sent.withHeader("content-type", "text/html")));
    assertError(S3Error.ACCESS_DENIED, () -> Signature.of(sent.parse(), Instant.MAX));
  }

  private static boolean isValidV2(Sent sent) throws S3Exception {
    var proof = Signature.of(sent.parse(), NOW).proof();
    return SdkSigner.signV2(proof.stringToSign()).equals(proof.signature());
  }
}
