package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.oidc.ProviderException;
import io.skerry.metadata.oidc.WorkloadVerifier;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.admission.PerUserRateLimiter;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.proto.rpc.IssueTemporaryKeyReply;
import io.skerry.proto.rpc.IssueTemporaryKeyRequest;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.TemporaryKey;
import io.skerry.proto.wire.WorkloadMessages;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Exchanges the OIDC token of a workload for a short-lived certificate or a temporary S3 key.
/// Neither is stored, so retries are safe.
final class WorkloadExchange {
  private static final int AUDITED_FAILURES_PER_SECOND = 20;
  private static final int MAX_SESSION_NAME_LENGTH = 64;

  private final HandlerDependencies shared;
  private final TokenExchange certificates;
  private final WorkloadVerifier verifier = new WorkloadVerifier(InstantSource.system());
  private final PerUserRateLimiter auditedFailures =
      PerUserRateLimiter.perSecond(AUDITED_FAILURES_PER_SECOND);
  private final SecureRandom random = new SecureRandom();

  WorkloadExchange(HandlerDependencies shared, AdvertisedServers servers) {
    this.shared = shared;
    this.certificates = new TokenExchange(shared, servers);
  }

  /// A binding that accepted a token, and a linearizable snapshot in which it is valid.
  ///
  /// @param nowMillis read before the snapshot, so that a concurrent revocation is later
  private record Accepted(Credential binding, RootGroupSnapshot rows, long nowMillis) {}

  /// @param key a public key whose possession the caller has proved for the request's secret
  JoinReply issueCertificate(JoinRequest request, PublicKey key) {
    byte[] hash = Sha256.of(request.getWorkloadToken());
    if (!MessageDigest.isEqual(hash, request.getSecret().toByteArray())) {
      throw RpcException.invalid("the proof of possession is for another token");
    }
    Accepted accepted = accept("ExchangeWorkload", request.getUser(), request.getWorkloadToken());
    Credential binding = accepted.binding();
    long revokedAtMillis = accepted.rows().revokedAtMillis(Role.USER, binding.name());
    JoinReply reply = certificates.issue(binding, revokedAtMillis, key, accepted.nowMillis());
    Audit.record(
        Role.USER.label() + '/' + binding.name(), "ExchangeWorkload " + name(binding), "done");
    return reply;
  }

  IssueTemporaryKeyReply issueTemporaryKey(IssueTemporaryKeyRequest request) {
    GroupReplica root = shared.resolver().root();
    var _ = shared.resolver().caller();
    long ttlMillis = TimeUnit.SECONDS.toMillis(request.getTtlSeconds());
    if (ttlMillis <= 0
        || ttlMillis > TemporaryKey.MAX_TTL.toMillis()
        || request.getSessionName().length() > MAX_SESSION_NAME_LENGTH) {
      throw RpcException.invalid("the TTL or the session name is too long");
    }
    Accepted accepted = accept("IssueTemporaryKey", request.getUser(), request.getWorkloadToken());
    Credential binding = accepted.binding();
    var _ = DefaultNamespaceCreator.forBuckets(shared).createIfMissing(root);
    Secret mac = accepted.rows().keys().newestMacSecret();
    long expires = Math.min(accepted.nowMillis() + ttlMillis, binding.expiresAtMillis());
    TemporaryKey key = new TemporaryKey(binding.id(), mac.version(), expires);
    // Some SDKs cache signing keys by access key ID, so each secret needs its own.
    String accessKeyId = "SKRT" + HexFormat.of().withUpperCase().toHexDigits(random.nextLong());
    Audit.record(
        CurrentCall.identity().principal(),
        "IssueTemporaryKey %s %s %s"
            .formatted(binding.name(), name(binding), request.getSessionName()),
        "done");
    return IssueTemporaryKeyReply.newBuilder()
        .setAccessKeyId(accessKeyId)
        .setSecretAccessKey(shared.keys().temporaryS3Secret(mac, accessKeyId, key))
        .setSessionToken(key.sessionToken())
        .setClaims(WorkloadMessages.message(binding.workload().claims()))
        .build();
  }

  /// Failures are not rate-limited, so that one misconfigured job cannot lock out the others.
  private Accepted accept(String method, String user, String token) {
    BlockingPolicy.requireBlockingThread();
    try {
      Credential verified = verify(user, token);
      // Fetching the issuer's keys may have taken seconds.
      long now = shared.mutations().nowMillis();
      RootGroupSnapshot rows = shared.resolver().linearizableSnapshot();
      Optional<String> suspension = rows.suspension(Role.USER, verified.name(), now);
      if (suspension.isPresent()) {
        throw new RpcException(ErrorCode.TOKEN_REFUSED, suspension.get());
      }
      return rows.credentials()
          .credential(CredentialKind.WORKLOAD, verified.id())
          .filter(it -> it.isValidAt(now))
          .map(it -> new Accepted(it, rows, now))
          .orElseThrow(
              () -> new RpcException(ErrorCode.TOKEN_REFUSED, "the binding is revoked or expired"));
    } catch (RpcException e) {
      if (!e.code().retryable() && auditedFailures.tryAcquire("", System.nanoTime())) {
        Audit.record("unknown", method, "refused: " + e.getMessage());
      }
      throw e;
    }
  }

  private Credential verify(String user, String token) {
    try {
      RootGroupSnapshot rows = shared.resolver().linearizableSnapshot();
      List<Credential> bindings = new ArrayList<>(rows.credentials().workloads(user));
      rows.accounts().namesAtOtherSites(user).stream()
          .flatMap(name -> rows.credentials().workloads(name).stream())
          .filter(it -> it.origin().isImported())
          .forEach(bindings::add);
      return verifier.verify(bindings, token);
    } catch (ProviderException e) {
      throw new RpcException(ErrorCode.TOKEN_REFUSED, e.reason());
    }
  }

  private static String name(Credential binding) {
    return binding.kind().label() + '/' + binding.id();
  }
}
