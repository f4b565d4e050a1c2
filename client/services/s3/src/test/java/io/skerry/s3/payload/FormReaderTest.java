package io.skerry.s3.payload;

import static io.skerry.s3.auth.SdkSigner.SEED;
import static io.skerry.s3.auth.SdkSigner.assertError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.s3.auth.SdkSigner;
import io.skerry.s3.wire.S3Error;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class FormReaderTest {
  private static final String TYPE = "multipart/form-data; charset=utf-8; boundary=\"XyZ\"";
  private static final String KEY =
      "--XyZ\r\nContent-Disposition: form-data; name=\"Key\"\r\n\r\na\r\nb\r\n";
  private static final String FILE =
      "--XyZ\r\ncontent-disposition: form-data; filename=\"x; name=y\"; name=file\r\nA: b\r\n\r\n";
  private static final String END = "\r\n--XyZ--\r\n";

  private final Random random = new Random(SEED);

  private FormReader.Form read(String body) throws IOException {
    return FormReader.read(TYPE, SdkSigner.fragmented(random, body.getBytes(ISO_8859_1)));
  }

  @Test
  void theFileMayContainPartsOfTheBoundary() throws IOException {
    for (int i = 0; i < 200; i++) {
      String content =
          random
              .ints(random.nextInt(1 << random.nextInt(14)), 0, 7)
              .mapToObj(it -> "\r\n--XyZ".substring(0, it))
              .collect(Collectors.joining());
      FormReader.Form form = read(KEY + FILE + content + END);
      assertEquals(Map.of("key", "a\r\nb"), form.fields());
      assertEquals("x; name=y", form.fileName());
      assertEquals(content, new String(form.file().readAllBytes(), ISO_8859_1), "seed " + SEED);
    }
  }

  @Test
  void aTruncatedFormIsRefused() {
    String body = KEY + FILE + "content\r\n--XyZ";
    for (int length = 0; length < body.length(); length++) {
      String truncated = body.substring(0, length);
      assertError(S3Error.MALFORMED_POST_REQUEST, () -> read(truncated).file().readAllBytes());
    }
  }

  @Test
  void fieldsAreBoundedAndUniqueAndPrecedeAFile() {
    assertError(
        S3Error.MALFORMED_POST_REQUEST, () -> read(KEY + "x".repeat(40_000) + "\r\n" + FILE + END));
    assertError(S3Error.MALFORMED_POST_REQUEST, () -> read(KEY + KEY + FILE + END));
    assertError(S3Error.INVALID_ARGUMENT, () -> read(KEY + END));
  }
}
