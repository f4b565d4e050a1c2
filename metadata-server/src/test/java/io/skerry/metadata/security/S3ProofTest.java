package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The signatures are the examples in the Amazon S3 documentation.
class S3ProofTest {
  private static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";
  private static final String SCOPE = "20130524/us-east-1/s3/aws4_request";
  private static final S3Proof V4 =
      new S3Proof(
          SCOPE,
          "AWS4-HMAC-SHA256\n20130524T000000Z\n"
              + SCOPE
              + "\n7344ae5b7ee6c3e7e6b0fe0640412a37625d1fbfff95c48bbb2dc43964946972",
          "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  private static final S3Proof V2 =
      new S3Proof(
          "", "GET\n\n\n1175139620\n/johnsmith/photos/puppy.jpg", "NpgCjnDzrM+WFzoENXmpNDUsSn8=");

  @Test
  void signatureBindsSecretTextAndScope() {
    for (S3Proof proof : List.of(V4, V2)) {
      assertTrue(proof.isSignedWith(SECRET));
      assertFalse(proof.isSignedWith(SECRET + "x"));
      assertFalse(
          new S3Proof(proof.scope(), proof.stringToSign() + "x", proof.signature())
              .isSignedWith(SECRET));
      assertFalse(new S3Proof(proof.scope(), proof.stringToSign(), "").isSignedWith(SECRET));
    }
    assertFalse(
        new S3Proof(SCOPE.replace("24", "25"), V4.stringToSign(), V4.signature())
            .isSignedWith(SECRET));
  }

  @Test
  void version2DisclosesNoKey() {
    assertEquals(0, V2.signingKey(SECRET).length);
  }

  @Test
  void scopeIsAcceptedOnlyWhileAPresignedUrlCanBeValid() {
    assertFalse(V4.isCurrent(Instant.parse("2013-05-22T23:00:00Z")));
    assertTrue(V4.isCurrent(Instant.parse("2013-05-23T23:50:00Z")));
    assertTrue(V4.isCurrent(Instant.parse("2013-05-31T23:59:59Z")));
    assertFalse(V4.isCurrent(Instant.parse("2013-06-02T00:00:00Z")));
  }

  @Test
  void otherScopesAreRefused() {
    Instant now = Instant.parse("2013-05-24T12:00:00Z");
    for (String scope :
        List.of(
            "20130524",
            "20130524/us-east-1",
            "20130524/us-east-1/s3",
            SCOPE + "/x",
            SCOPE.replace("s3", "sts"),
            SCOPE.replace("0524", "1345"))) {
      assertFalse(new S3Proof(scope, "", "").isCurrent(now), scope);
    }
  }

  @Test
  void version2IsAcceptedOnlyUntilItsExpiry() {
    Instant expiry = Instant.ofEpochSecond(1_175_139_620);
    String policy = "{\"expiration\": \"" + expiry + "\", \"conditions\": []}";
    S3Proof form =
        new S3Proof(
            "", Base64.getEncoder().encodeToString(policy.getBytes(StandardCharsets.UTF_8)), "");
    for (S3Proof proof : List.of(V2, form)) {
      assertTrue(proof.isCurrent(expiry));
      assertFalse(proof.isCurrent(expiry.plus(Duration.ofDays(1))));
    }
    for (String undated : List.of("", "e30=", "GET\n\n\nnever\n/bucket")) {
      assertFalse(new S3Proof("", undated, "").isCurrent(expiry), undated);
    }
  }
}
