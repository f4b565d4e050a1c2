package io.skerry.metadata.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The signature of an S3 request, as a gateway presents it (ADR 0049).
///
/// A gateway can repeat a proof, and with a Version 4 signing key it can forge others for the same
/// scope. A proof is therefore accepted only while its request could be valid.
///
/// @param scope `DATE/REGION/s3/aws4_request` for Signature Version 4; empty for Version 2
/// @param signature hexadecimal for Version 4, base64 for Version 2
public record S3Proof(String scope, String stringToSign, String signature) {
  /// Covers clock skew, and transfers that outlast the expiry of their request.
  private static final Duration GRACE = Duration.ofDays(1);

  /// From the start of a scope's date to the expiry of the last URL presigned on that day.
  private static final Duration SCOPE_LIFETIME = Duration.ofDays(8);

  private static final Pattern SCOPE = Pattern.compile("(\\d{8})/[^/\\n]{0,64}/s3/aws4_request");

  /// In a Version 2 URL, the expiry follows the method, Content-MD5 and Content-Type.
  private static final Pattern URL_EXPIRY = Pattern.compile("(?:[^\\n]*\\n){3}(\\d{1,16})\\n");

  private static final Pattern POLICY_EXPIRY =
      Pattern.compile("\"expiration\"\\s*:\\s*\"([^\"]{1,40})\"");

  /// Returns whether the proof is well-formed and its request can be valid around this time.
  public boolean isCurrent(Instant now) {
    try {
      if (scope.isEmpty()) {
        return expiry().filter(it -> it.isAfter(now.minus(GRACE))).isPresent();
      }
      Matcher match = SCOPE.matcher(scope);
      if (!match.matches()) {
        return false;
      }
      Instant date =
          LocalDate.parse(match.group(1), DateTimeFormatter.BASIC_ISO_DATE)
              .atStartOfDay(ZoneOffset.UTC)
              .toInstant();
      return date.isBefore(now.plus(GRACE)) && date.plus(SCOPE_LIFETIME).isAfter(now.minus(GRACE));
    } catch (DateTimeParseException | IllegalArgumentException e) {
      return false;
    }
  }

  /// Returns the expiry of a Version 2 URL or POST policy.
  private Optional<Instant> expiry() {
    Matcher url = URL_EXPIRY.matcher(stringToSign);
    if (url.lookingAt()) {
      return Optional.of(Instant.ofEpochSecond(Long.parseLong(url.group(1))));
    }
    byte[] json = Base64.getDecoder().decode(stringToSign.replaceAll("\\s", ""));
    Matcher policy = POLICY_EXPIRY.matcher(new String(json, StandardCharsets.UTF_8));
    return policy.find() ? Optional.of(Instant.parse(policy.group(1))) : Optional.empty();
  }

  /// Returns whether the signature was made with this secret. Takes constant time.
  public boolean isSignedWith(String secret) {
    String expected =
        scope.isEmpty()
            ? Base64.getEncoder().encodeToString(hmac("HmacSHA1", utf8(secret), stringToSign))
            : HexFormat.of().formatHex(hmac("HmacSHA256", signingKey(secret), stringToSign));
    return MessageDigest.isEqual(utf8(expected), utf8(signature));
  }

  /// Derives the key that signs requests in this scope. Empty for Version 2, which signs with the
  /// secret itself.
  public byte[] signingKey(String secret) {
    if (scope.isEmpty()) {
      return new byte[0];
    }
    byte[] key = utf8("AWS4" + secret);
    for (String part : scope.split("/", -1)) {
      key = hmac("HmacSHA256", key, part);
    }
    return key;
  }

  private static byte[] hmac(String algorithm, byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(key, algorithm));
      return mac.doFinal(utf8(text));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + algorithm, e);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// Omits the signature, which authorizes a request.
  @Override
  public String toString() {
    return "S3Proof[" + scope + ']';
  }
}
