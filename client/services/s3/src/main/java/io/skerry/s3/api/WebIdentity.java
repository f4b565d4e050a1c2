package io.skerry.s3.api;

import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.s3.Gateway.IssuedKey;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.WebIdentityRequest;
import io.skerry.s3.wire.XmlWriter;
import io.skerry.web.ConcurrencyLimit;
import java.io.IOException;
import java.time.Instant;

/// AssumeRoleWithWebIdentity: exchanges the OIDC token of a workload for a temporary key. The
/// request is not signed. Thread-safe.
public final class WebIdentity {
  /// Protects the root leader, and the logins of S3 keys, from a flood of invalid tokens.
  private static final int MAX_CONCURRENT_EXCHANGES = 8;

  private final Gateway gateway;
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(MAX_CONCURRENT_EXCHANGES, S3Exception::busy);

  public WebIdentity(Gateway gateway) {
    this.gateway = gateway;
  }

  void assumeRole(S3Request http, Exchange exchange) throws IOException {
    exchange.useStsErrors();
    WebIdentityRequest request = WebIdentityRequest.read(http.query(), exchange.body());
    IssuedKey key = limit.run(() -> issue(request));
    String session = request.sessionName();
    XmlWriter document =
        XmlWriter.stsDocument("AssumeRoleWithWebIdentityResponse")
            .start("AssumeRoleWithWebIdentityResult")
            .start("Credentials")
            .add("AccessKeyId", key.accessKeyId())
            .add("SecretAccessKey", key.secretAccessKey())
            .add("SessionToken", key.session().sessionToken())
            .add("Expiration", Instant.ofEpochMilli(key.session().expiresAtMillis()))
            .end()
            .start("AssumedRoleUser")
            .add("Arn", "arn:aws:sts::000000000000:assumed-role/" + request.user() + '/' + session)
            .add("AssumedRoleId", key.session().binding() + ':' + session)
            .end()
            .add("SubjectFromWebIdentityToken", key.claims().subject())
            .add("Audience", key.claims().audience())
            .add("Provider", key.claims().issuer())
            .end()
            .start("ResponseMetadata")
            .add("RequestId", exchange.id());
    exchange.header("Cache-Control", "no-store").send(document);
  }

  private IssuedKey issue(WebIdentityRequest request) throws IOException {
    try {
      return gateway.issueTemporaryKey(
          request.user(), request.token(), request.ttl(), request.sessionName());
    } catch (SkerryException e) {
      S3Error error =
          e.errorCode() == ErrorCode.TOKEN_REFUSED
              ? S3Error.INVALID_IDENTITY_TOKEN
              : S3Error.SERVICE_UNAVAILABLE;
      throw error.because(e.reason());
    }
  }
}
