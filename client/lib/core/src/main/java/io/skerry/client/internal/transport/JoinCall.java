package io.skerry.client.internal.transport;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.LocalHost;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import io.skerry.transport.security.TrustBundle;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// Exchanges a join token or access token for a certificate. The secret is sent only to a server
/// verified against the token's CA fingerprint.
public final class JoinCall {
  private static final String PROOF_CONTEXT = "skerry-join-v1";
  private static final long ATTEMPT_SECONDS = 5;
  private static final int MAX_ATTEMPT_GROWTH = 3;
  private static final long RETRY_DELAY_MILLIS = 200;

  private final JoinToken token;
  private final MethodDescriptor<JoinRequest, JoinReply> method;
  private final KeyPair key;
  private final JoinRequest request;
  private final Deadline deadline;

  private JoinCall(
      JoinToken token,
      MethodDescriptor<JoinRequest, JoinReply> method,
      KeyPair key,
      long timeoutMillis,
      UnaryOperator<JoinRequest.Builder> fields)
      throws GeneralSecurityException {
    this.token = token;
    this.method = method;
    this.deadline = Deadline.after(timeoutMillis, TimeUnit.MILLISECONDS);
    this.key = key;
    this.request = fields.apply(request()).build();
  }

  /// Creates a call that redeems a join token.
  public static JoinCall forJoin(
      JoinToken token, KeyPair key, List<String> hosts, long timeoutMillis)
      throws GeneralSecurityException {
    return new JoinCall(
        token,
        JoinServiceGrpc.getJoinMethod(),
        key,
        timeoutMillis,
        it -> it.addAllHosts(hosts).setHostName(LocalHost.name()));
  }

  /// Creates a call that exchanges an access token.
  public static JoinCall forToken(String user, JoinToken token, KeyPair key, long timeoutMillis)
      throws GeneralSecurityException {
    return new JoinCall(
        token, JoinServiceGrpc.getExchangeMethod(), key, timeoutMillis, it -> it.setUser(user));
  }

  /// @param workload has the workload's OIDC token as its secret
  public static JoinCall forWorkload(
      String user, JoinToken workload, KeyPair key, long timeoutMillis)
      throws GeneralSecurityException {
    return new JoinCall(
        workload.withSecret(hash(workload.secret())),
        JoinServiceGrpc.getExchangeWorkloadMethod(),
        key,
        timeoutMillis,
        it -> it.setUser(user).setWorkloadToken(workload.secret()));
  }

  /// Creates a call that obtains a certificate for a device's own key at a mirror partner.
  ///
  /// @param device has the device's ID as its secret
  public static JoinCall forDevice(JoinToken device, KeyPair key, long timeoutMillis)
      throws GeneralSecurityException {
    return new JoinCall(
        device.withSecret(hash(device.cluster() + '/' + device.secret())),
        JoinServiceGrpc.getExchangeDeviceMethod(),
        key,
        timeoutMillis,
        it -> it.setDeviceId(device.secret()));
  }

  private static String hash(String text) {
    return Base64.getUrlEncoder().encodeToString(Sha256.of(text));
  }

  private JoinRequest.Builder request() throws GeneralSecurityException {
    byte[] secret = secret();
    byte[] publicKey = key.getPublic().getEncoded();
    ByteArrayOutputStream signed = new ByteArrayOutputStream();
    signed.writeBytes(PROOF_CONTEXT.getBytes(StandardCharsets.US_ASCII));
    signed.writeBytes(secret);
    signed.writeBytes(publicKey);
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key.getPrivate());
    signature.update(signed.toByteArray());
    return JoinRequest.newBuilder()
        .setCluster(token.cluster())
        .setSecret(ByteString.copyFrom(secret))
        .setPublicKey(ByteString.copyFrom(publicKey))
        .setProof(ByteString.copyFrom(signature.sign()));
  }

  private byte[] secret() throws GeneralSecurityException {
    try {
      return Base64.getUrlDecoder().decode(token.secret());
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("the token's secret is malformed", e);
    }
  }

  /// Tries the token's servers, following leader hints, until the deadline.
  public JoinReply execute() throws SkerryException {
    Deque<String> servers = new ArrayDeque<>(token.servers());
    String lastError = "no server was contacted";
    Map<String, Integer> attempts = new HashMap<>();
    Map<String, String> untrusted = new HashMap<>();
    boolean anyTrusted = false;
    while (true) {
      String server = servers.remove();
      servers.addLast(server);
      boolean redirected = false;
      try {
        // Retries get longer timeouts, because a host name may resolve to several unreachable
        // addresses.
        int attempt = attempts.merge(server, 1, Integer::sum);
        return verify(execute(server, ATTEMPT_SECONDS * Math.min(MAX_ATTEMPT_GROWTH, attempt)));
      } catch (StatusRuntimeException e) {
        Optional<ErrorDetail> detail = ErrorTrailer.detail(e);
        lastError = server + ": " + certificateError(e).orElseGet(() -> ErrorTrailer.reason(e));
        Optional<String> leader = leader(detail);
        if (leader.isPresent() && !leader.get().equals(server)) {
          servers.remove(leader.get());
          servers.addFirst(leader.get());
          redirected = !attempts.containsKey(leader.get());
        }
        throwIfNotRetryable(detail);
        if (certificateError(e).isPresent()) {
          untrusted.put(server, lastError);
        }
        anyTrusted |= detail.isPresent();
      }
      // Do not wait for a minority that is down.
      if (!anyTrusted
          && attempts.keySet().containsAll(servers)
          && 2 * untrusted.size() > attempts.size()) {
        throw new SkerryException(
            ErrorCode.UNAUTHENTICATED,
            "",
            "could not join: " + untrusted.values().iterator().next());
      }
      if (!redirected) {
        sleepBeforeRetry();
      }
      if (deadline.isExpired() || Thread.currentThread().isInterrupted()) {
        throw new SkerryException(ErrorCode.UNAVAILABLE, "", "could not join: " + lastError);
      }
    }
  }

  private static Optional<String> leader(Optional<ErrorDetail> detail) {
    return detail.map(ErrorDetail::getLeaderAddress).filter(address -> !address.isEmpty());
  }

  static void throwIfNotRetryable(Optional<ErrorDetail> detail) throws SkerryException {
    if (detail.isEmpty()) {
      return;
    }
    ErrorCode code = ErrorCode.ofNumber(detail.get().getCode());
    if (!code.retryable() && code != ErrorCode.UNAVAILABLE) {
      String message = detail.get().getMessage();
      throw new SkerryException(code, "", code.reasonOrText(message));
    }
  }

  /// Returns the reason if the failure was caused by an untrusted server certificate.
  private static Optional<String> certificateError(StatusRuntimeException e) {
    Throwable cause = e;
    for (int depth = 0; cause != null && depth < 16; depth++) {
      if (cause instanceof CertificateException) {
        return Optional.of(String.valueOf(cause.getMessage()));
      }
      cause = cause.getCause();
    }
    return Optional.empty();
  }

  private void sleepBeforeRetry() {
    try {
      Thread.sleep(
          Math.min(RETRY_DELAY_MILLIS, Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS))));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private JoinReply execute(String server, long seconds) {
    long remaining = Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    long millis = Math.min(remaining, TimeUnit.SECONDS.toMillis(seconds));
    return send(server, new PinnedCaVerifier(token.caFingerprint()), method, request, millis);
  }

  /// Sends one request to a join port, on a connection of its own.
  static <Q, R> R send(
      String server, TrustManager trust, MethodDescriptor<Q, R> method, Q request, long millis) {
    ManagedChannel channel =
        ChannelPool.builder(server, ServerNames.ofRole(Role.METADATA))
            .sslContext(tlsContext(trust))
            .build();
    try {
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
      return ClientCalls.blockingUnaryCall(channel, method, options, request);
    } finally {
      channel.shutdownNow();
    }
  }

  private static SslContext tlsContext(TrustManager trust) {
    try {
      return GrpcSslContexts.configure(
              GrpcSslContexts.forClient().trustManager(trust), SslProvider.JDK)
          .protocols("TLSv1.3")
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM does not support TLS 1.3", e);
    }
  }

  /// Checks that the issued certificate matches the token's CA and this call's key.
  private JoinReply verify(JoinReply reply) throws SkerryException {
    try {
      TrustBundle trust = TrustBundle.parse(reply.getCaCertificate());
      X509Certificate issued = Pem.certificates(reply.getCertificateChain()).get(0);
      if (trust.certificates().stream()
              .map(JoinToken::fingerprint)
              .noneMatch(token.caFingerprint()::equals)
          || !issued.getPublicKey().equals(key.getPublic())) {
        throw new GeneralSecurityException("the certificate or CA does not match the request");
      }
      issued.verify(trust.newest().getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.TOKEN_REFUSED, "", "invalid response from the server: " + e.getMessage(), e);
    }
    return reply;
  }
}
