package io.skerry.s3.auth;

import static io.skerry.s3.auth.SdkSigner.NOW;
import static io.skerry.s3.auth.SdkSigner.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PostPolicyTest {
  private static final String CONDITIONS =
      "{'bucket':'b'},['starts-with','$Key','in/'],['starts-with','$content-type','image/'],"
          + "['content-length-range',2,'5']";

  private static PostPolicy policy(String conditions) throws S3Exception {
    return parse("{'expiration':'2026-05-24T12:00:01.000Z','conditions':[" + conditions + "]}");
  }

  private static PostPolicy parse(String json) throws S3Exception {
    return new PostPolicy(
        Base64.getEncoder().encodeToString(json.replace('\'', '"').getBytes(UTF_8)));
  }

  private static Map<String, String> fields(String name, String value) {
    var fields = new HashMap<>(Map.of("bucket", "b", "key", "in/a", "content-type", "image/png"));
    fields.put(name, value);
    return fields;
  }

  @Test
  void holdsUntilItExpires() throws IOException {
    policy(CONDITIONS).check(fields("x-ignore-me", "1"), NOW);
    assertError(
        S3Error.ACCESS_DENIED,
        () -> policy(CONDITIONS).check(fields("x-ignore-me", "1"), NOW.plusSeconds(1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"bucket|bb", "key|out/a", "content-type|image/png,text/html", "x-amz-meta-a|1"})
  void everyFieldNeedsAConditionThatHolds(String name, String value) {
    assertError(S3Error.ACCESS_DENIED, () -> policy(CONDITIONS).check(fields(name, value), NOW));
  }

  @Test
  void limitsTheLength() throws IOException {
    PostPolicy policy = policy(CONDITIONS);
    policy.checkLength(1, false);
    policy.checkLength(2, true);
    policy.checkLength(5, true);
    assertError(S3Error.ENTITY_TOO_SMALL, () -> policy.checkLength(1, true));
    assertError(S3Error.ENTITY_TOO_LARGE, () -> policy.checkLength(6, false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "1",
        "['eq','key','a']",
        "['ne','$key','a']",
        "{'key':[]}",
        "['content-length-range',-1,0]",
        "]}{["
      })
  void refusesUnknownConditions(String condition) {
    assertError(S3Error.INVALID_POLICY_DOCUMENT, () -> policy(condition));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{'conditions':[]}", "{'expiration':'2030-01-01T00:00:00Z'}"})
  void refusesIncompleteDocuments(String json) {
    assertError(S3Error.INVALID_POLICY_DOCUMENT, () -> parse(json));
  }
}
