package io.skerry.metadata.rpc.identity;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.S3Proof;
import io.skerry.proto.rpc.AuthenticateKeyReply;
import io.skerry.proto.rpc.AuthenticateKeyRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TemporaryKey;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Verifies the signature of an S3 request for a gateway, and issues a short-lived certificate for
/// its key (ADR 0049). Nothing is written, so retries are safe.
final class S3KeyExchange {
  /// The secrets that have been used, so that a key service is called once per key.
  private final Map<String, String> secrets = new ConcurrentHashMap<>();

  private final HandlerDependencies shared;
  private final GatewayCertificateIssuer issuer;

  /// An S3 key and its secret, or a workload binding and the secret of one of its temporary keys.
  private record Signer(Credential credential, String secret) {}

  S3KeyExchange(HandlerDependencies shared, AdvertisedServers servers) {
    this.shared = shared;
    this.issuer = new GatewayCertificateIssuer(shared, servers);
  }

  AuthenticateKeyReply authenticate(AuthenticateKeyRequest request) {
    RequestResolver resolver = shared.resolver();
    var _ = resolver.root();
    // Read the clock before the key, so that a concurrent revocation postdates the certificate.
    long now = shared.mutations().nowMillis();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    resolver.caller();
    Signer signer =
        (request.getSessionToken().isEmpty()
                ? stored(rows, request)
                : temporary(rows, request, now))
            .filter(it -> it.credential().isValidAt(now))
            .orElseThrow(() -> RpcException.notFound("the S3 key is unknown, revoked or expired"));
    Credential key = signer.credential();
    S3Proof proof =
        new S3Proof(request.getScope(), request.getStringToSign(), request.getSignature());
    String secret = signer.secret();
    if (!proof.isSignedWith(secret)) {
      throw new RpcException(
          ErrorCode.TOKEN_REFUSED, "the signature does not match the secret of " + key.id());
    }
    if (!proof.isCurrent(Instant.ofEpochMilli(now))) {
      throw RpcException.invalid(
          "the signed request has expired, has no valid date or is not for the service s3");
    }
    Optional<String> suspension = rows.suspension(Role.USER, key.name(), now);
    if (suspension.isPresent()) {
      throw new RpcException(ErrorCode.SUSPENDED, suspension.get());
    }
    AuthenticateKeyReply.Builder reply =
        AuthenticateKeyReply.newBuilder()
            .setUser(key.name())
            .setSigningKey(ByteString.copyFrom(proof.signingKey(secret)));
    if (!request.getPublicKey().isEmpty()) {
      reply.setCertificate(issuer.issue(rows, key, request.getPublicKey(), now));
    }
    // Version 2 requests all come here, but disclose nothing unless they get a certificate.
    if (!request.getPublicKey().isEmpty() || !proof.scope().isEmpty()) {
      String action = "AuthenticateKey " + key.name() + ' ' + key.kind().label() + '/' + key.id();
      Audit.record(CurrentCall.identity().principal(), action, "done");
    }
    return reply.build();
  }

  private Optional<Signer> stored(RootGroupSnapshot rows, AuthenticateKeyRequest request) {
    return rows.credentials()
        .credential(CredentialKind.S3_KEY, request.getAccessKeyId())
        .map(key -> new Signer(key, secret(rows, key)));
  }

  private Optional<Signer> temporary(
      RootGroupSnapshot rows, AuthenticateKeyRequest request, long nowMillis) {
    TemporaryKey key = TemporaryKey.parse(request.getSessionToken()).orElse(null);
    if (key == null || !key.isValidAt(nowMillis)) {
      return Optional.empty();
    }
    return rows.keys().macSecrets().stream()
        .filter(mac -> mac.version() == key.macVersion())
        .findFirst()
        .map(mac -> shared.keys().temporaryS3Secret(mac, request.getAccessKeyId(), key))
        .flatMap(secret ->
            rows.credentials()
                .credential(CredentialKind.WORKLOAD, key.binding())
                .map(binding -> new Signer(binding, secret)));
  }

  private String secret(RootGroupSnapshot rows, Credential key) {
    String secret = secrets.get(key.id());
    if (secret == null) {
      secret = shared.keys().s3Secret(key.wrappedSecret());
      secrets
          .keySet()
          .removeIf(id -> rows.credentials().credential(CredentialKind.S3_KEY, id).isEmpty());
      secrets.put(key.id(), secret);
    }
    return secret;
  }
}
