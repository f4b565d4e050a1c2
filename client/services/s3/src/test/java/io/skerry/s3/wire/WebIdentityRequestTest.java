package io.skerry.s3.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebIdentityRequestTest {
  private static final String FORM =
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=job%401"
          + "&RoleArn=arn%3Aaws%3Aiam%3A%3A000000000000%3Arole%2Fetl&WebIdentityToken=t.o.ken%0A";

  private static WebIdentityRequest read(Map<String, String> query, byte[] body)
      throws IOException {
    return WebIdentityRequest.read(query, new ByteArrayInputStream(body));
  }

  @Test
  void parametersComeFromTheBodyOrTheQuery() throws IOException {
    var expected = new WebIdentityRequest("etl", "t.o.ken", Duration.ofHours(1), "job@1");
    assertEquals(expected, read(Map.of(), FORM.getBytes(UTF_8)));
    assertEquals(expected, read(UriCoding.decodeQuery(FORM), new byte[0]));
    assertEquals(
        Duration.ofMinutes(15), read(Map.of("DurationSeconds", "900"), FORM.getBytes(UTF_8)).ttl());
    assertThrows(S3Exception.class, () -> read(Map.of("RoleArn", "a"), FORM.getBytes(UTF_8)));
    byte[] large = (FORM + "a".repeat(32 << 10)).getBytes(UTF_8);
    assertThrows(S3Exception.class, () -> read(Map.of(), large));
  }

  @ParameterizedTest
  @CsvSource({
    "WithWebIdentity, '', INVALID_ACTION, only STS action",
    "2011, 2012, INVALID_ACTION, version",
    "$, &Policy=%7B%7D, VALIDATION_ERROR, Session policies",
    "$, &PolicyArns.member.1.arn=a, VALIDATION_ERROR, Session policies",
    "$, &ProviderId=a, VALIDATION_ERROR, ProviderId",
    "$, &DurationSeconds=3601, VALIDATION_ERROR, DurationSeconds",
    "$, &DurationSeconds=0, VALIDATION_ERROR, DurationSeconds",
    "$, &DurationSeconds=99999999999999999999, VALIDATION_ERROR, DurationSeconds",
    "$, &RoleArn=a, VALIDATION_ERROR, distinct",
    "$, %, VALIDATION_ERROR, URL-encoded",
    "role, user, VALIDATION_ERROR, RoleArn",
    "job, %0A, VALIDATION_ERROR, RoleSessionName",
    "t.o.ken, '', VALIDATION_ERROR, WebIdentityToken"
  })
  void nothingIsIgnored(String pattern, String replacement, S3Error error, String reason) {
    byte[] body = FORM.replaceFirst(pattern, replacement).getBytes(UTF_8);
    S3Exception refused = assertThrows(S3Exception.class, () -> read(Map.of(), body));
    assertEquals(error, refused.error());
    assertTrue(refused.reason().contains(reason), refused::reason);
  }

  @Test
  void damagedFormsGetAnErrorThatIsValidXml() throws IOException {
    long seed = 77;
    Random random = new Random(seed);
    byte[] alphabet = "&=%+0Af:/<\0\u00e9".getBytes(UTF_8);
    for (int i = 0; i < 20_000; i++) {
      byte[] body = FORM.getBytes(UTF_8);
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        body[random.nextInt(body.length)] = alphabet[random.nextInt(alphabet.length)];
      }
      int length = random.nextBoolean() ? body.length : random.nextInt(body.length);
      try {
        assertFalse(read(Map.of(), Arrays.copyOf(body, length)).token().isEmpty());
      } catch (S3Exception e) {
        assertTrue(e.reason().matches("[ -~]+"), () -> "seed " + seed + ": " + e.reason());
      }
    }
  }
}
