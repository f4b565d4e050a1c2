package io.skerry.s3.auth;

import io.skerry.client.s3.Gateway.Proof;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The signature of a request: well-formed and not expired, but not yet verified.
///
/// @param timestamp for Version 4, the signing time as `20130524T000000Z`; otherwise empty
public record Signature(Proof proof, String timestamp) {
  private static final String SESSION_TOKEN = "x-amz-security-token";

  /// Reads the signature from the `Authorization` header or the URL.
  ///
  /// @throws S3Exception if it is missing, malformed or expired, or does not cover every `x-amz-`
  ///   header
  public static Signature of(S3Request request, Instant now) throws S3Exception {
    return find(request, now).withSessionToken(request.header(SESSION_TOKEN), now);
  }

  private static Signature find(S3Request request, Instant now) throws S3Exception {
    boolean header = request.sentHeaders().containsKey("authorization");
    boolean urlV4 = request.query().containsKey("X-Amz-Algorithm");
    boolean urlV2 = request.query().containsKey("AWSAccessKeyId");
    if (header ? urlV4 || urlV2 : urlV4 && urlV2) {
      throw S3Error.INVALID_ARGUMENT.because("A request can have only one signature.");
    }
    if (header) {
      return SignatureV4.ofHeader(request, now);
    }
    if (urlV4) {
      return SignatureV4.ofUrl(request, now);
    }
    if (urlV2) {
      return SignatureV2.ofUrl(request, now);
    }
    throw anonymous();
  }

  /// Reads the signature of a POST form, which covers its policy.
  ///
  /// @param fields by lowercase name
  public static Signature ofForm(Map<String, String> fields, Instant now) throws S3Exception {
    return findInForm(fields).withSessionToken(fields.getOrDefault(SESSION_TOKEN, ""), now);
  }

  private static Signature findInForm(Map<String, String> fields) throws S3Exception {
    if (fields.containsKey("x-amz-algorithm")) {
      SignatureV4.requireAlgorithm(field(fields, "x-amz-algorithm"));
      String timestamp = field(fields, "x-amz-date");
      var credential =
          SignatureV4.Credential.parse(
              field(fields, "x-amz-credential"), timestamp, S3Error.INVALID_ARGUMENT);
      return new Signature(
          credential.proof(field(fields, "policy"), field(fields, "x-amz-signature")), timestamp);
    }
    if (!fields.containsKey("awsaccesskeyid") && !fields.containsKey("policy")) {
      throw anonymous();
    }
    return new Signature(
        new Proof(
            field(fields, "awsaccesskeyid"),
            "",
            field(fields, "policy"),
            field(fields, "signature")),
        "");
  }

  private Signature withSessionToken(String token, Instant now) throws S3Exception {
    if (token.isEmpty()) {
      return this;
    }
    Optional<TemporaryKey> key = TemporaryKey.parse(token);
    if (key.isEmpty()) {
      throw S3Error.INVALID_TOKEN.because(
          "The session token is not Skerry's. With a stored key, unset AWS_SESSION_TOKEN.");
    }
    if (!key.get().isValidAt(now.toEpochMilli())) {
      throw S3Error.EXPIRED_TOKEN.because("The provided token has expired.");
    }
    return new Signature(
        new Proof(proof.accessKeyId(), proof.scope(), proof.stringToSign(), proof.signature(), key),
        timestamp);
  }

  private static String field(Map<String, String> fields, String name) throws S3Exception {
    String value = fields.get(name);
    if (value == null) {
      throw S3Error.INVALID_ARGUMENT.because(
          "The form needs the field " + name + " before the file.");
    }
    return value;
  }

  private static S3Exception anonymous() {
    return S3Error.ACCESS_DENIED.because(
        "Requests must be signed. Create a key with: skerry s3 key create");
  }

  static S3Exception mismatch() {
    return S3Error.SIGNATURE_DOES_NOT_MATCH.because(
        "The signature does not match. Check the secret key, and any proxy on the way.");
  }

  /// Verifies a Version 4 signature.
  ///
  /// @param signingKey the key for the proof's scope
  public void verify(byte[] signingKey) throws S3Exception {
    if (!Hashes.isSignature(proof.signature(), signingKey, proof.stringToSign())) {
      throw mismatch();
    }
  }
}
