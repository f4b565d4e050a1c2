package io.skerry.s3.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// Signs requests with the AWS SDK, as the oracle for the gateway's own code.
public final class SdkSigner {
  public static final Instant NOW = Instant.parse("2026-05-24T12:00:00Z");
  public static final long SEED = Long.getLong("seed", new Random().nextLong());

  private static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";

  /// A request as it arrives.
  public record Sent(String method, String path, String query, Map<String, String> headers) {
    public static Sent of(SignedRequest signed) {
      SdkHttpRequest request = signed.request();
      Map<String, String> headers = new TreeMap<>();
      request.forEachHeader(
          (name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
      return new Sent(
          request.method().name(),
          request.encodedPath(),
          request.encodedQueryParameters().orElse(""),
          headers);
    }

    public S3Request parse() throws S3Exception {
      return S3Request.parse(method, path, query, headers, Optional.empty());
    }

    public Sent withHeader(String name, String value) {
      Map<String, String> changed = new TreeMap<>(headers);
      changed.put(name, value);
      return new Sent(method, path, query, changed);
    }

    /// Checks the signature as the gateway does once it has the signing key.
    public Signature verify(Instant now) throws S3Exception {
      Signature signature = Signature.of(parse(), now);
      if (!signature.proof().accessKeyId().equals("KEY")) {
        throw KeyCache.unknownKey();
      }
      signature.verify(signingKey(signature));
      return signature;
    }
  }

  private SdkSigner() {}

  public static SignedRequest sign(
      SdkHttpRequest request,
      byte[] body,
      Consumer<SignRequest.Builder<AwsCredentialsIdentity>> options) {
    var builder =
        SignRequest.builder(AwsCredentialsIdentity.create("KEY", SECRET))
            .request(request)
            .payload(ContentStreamProvider.fromByteArray(body))
            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
            .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-3")
            .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
            .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
            .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC));
    options.accept(builder);
    return AwsV4HttpSigner.create().sign(builder.build());
  }

  public static byte[] signingKey(Signature signature) {
    byte[] key = ("AWS4" + SECRET).getBytes(UTF_8);
    for (String part : signature.proof().scope().split("/", -1)) {
      key = hmac("HmacSHA256", key, part);
    }
    return key;
  }

  static String signV2(String text) {
    return Base64.getEncoder().encodeToString(hmac("HmacSHA1", SECRET.getBytes(UTF_8), text));
  }

  private static byte[] hmac(String algorithm, byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(key, algorithm));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Replaces, inserts, deletes or repeats a few characters, or truncates the text.
  public static String mutate(Random random, String text, int position) {
    String alphabet = "0123456789abcdefABXZ-+/%=&;:,. \r\n\0\u00e9";
    char c = alphabet.charAt(random.nextInt(alphabet.length()));
    int end =
        Math.min(text.length(), position + 1 + (random.nextBoolean() ? 0 : random.nextInt(100)));
    return switch (random.nextInt(5)) {
      case 0 ->
          text.substring(0, position) + c + text.substring(Math.min(position + 1, text.length()));
      case 1 -> text.substring(0, position) + c + text.substring(position);
      case 2 -> text.substring(0, position) + text.substring(end);
      case 3 -> text.substring(0, end) + text.substring(position);
      default -> text.substring(0, position);
    };
  }

  /// Returns a stream whose reads end at random places.
  public static InputStream fragmented(Random random, byte[] bytes) {
    int longest = 1 << random.nextInt(16);
    return new ByteArrayInputStream(bytes) {
      @Override
      public synchronized int read(byte[] target, int offset, int length) {
        return super.read(target, offset, Math.min(length, 1 + random.nextInt(longest)));
      }
    };
  }

  public static void assertError(S3Error expected, Executable call) {
    S3Exception actual = assertThrows(S3Exception.class, call);
    assertEquals(expected, actual.error(), actual.reason());
  }
}
