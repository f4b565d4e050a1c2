package io.skerry.client.internal.rpc;

import io.grpc.Status;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.security.PeerIdentity;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLException;

/// Classifies a failed attempt and decides how to retry.
///
/// @param leader the leader hint, if the server gave one
/// @param mayHaveRun whether the attempt may have been executed despite the failure
/// @param servers the metadata servers known to the responding server
public record RetryDecision(
    Next next,
    ErrorCode code,
    String message,
    Optional<String> leader,
    boolean mayHaveRun,
    ServerList servers) {
  private RetryDecision(
      Next next, ErrorCode code, String message, Optional<String> leader, boolean mayHaveRun) {
    this(next, code, message, leader, mayHaveRun, ServerList.getDefaultInstance());
  }

  /// What to do after a failed attempt.
  public enum Next {
    /// The error is final.
    GIVE_UP,
    /// Retry the same server after a delay.
    SAME_SERVER,
    /// Try another server.
    OTHER_SERVER,
    /// Try another server, but give up once all have failed this way.
    OTHER_SERVER_ONCE
  }

  public static RetryDecision of(Throwable failure) {
    Optional<ErrorDetail> detail = ErrorTrailer.detail(failure);
    return detail.isPresent() ? ofDetail(detail.get()) : ofTransport(failure);
  }

  /// Attributes a failure to the user's certificate if it has expired. A server then closes the
  /// connection, which looks like an outage. Servers and access tokens have other remedies.
  RetryDecision explainingExpiry(X509Certificate certificate) {
    Instant expiry = certificate.getNotAfter().toInstant();
    if ((code != ErrorCode.UNAUTHENTICATED && code != ErrorCode.UNAVAILABLE)
        || expiry.isAfter(Instant.now())
        || PeerIdentity.credential(certificate).filter(it -> !it.isDevice()).isPresent()
        || PeerIdentity.of(certificate).filter(it -> !it.role().isServer()).isEmpty()) {
      return this;
    }
    String advice =
        "your certificate expired at "
            + expiry
            + "; ask an administrator for a join token and run: skerry join";
    Next limited = next == Next.GIVE_UP ? next : Next.OTHER_SERVER_ONCE;
    return new RetryDecision(
        limited, ErrorCode.UNAUTHENTICATED, advice, leader, mayHaveRun, servers);
  }

  /// Returns whether the request was rejected for its certificate or role before duplicate
  /// detection ran.
  static boolean isRejectedBeforeDeduplication(Throwable failure) {
    return of(failure).code() == ErrorCode.UNAUTHENTICATED
        || ErrorTrailer.detail(failure).filter(ErrorDetail::getRejectedBeforeDedup).isPresent();
  }

  /// Returns why a server that may be running is unavailable, if known.
  static Optional<String> reason(Throwable failure) {
    return ErrorTrailer.detail(failure)
        .filter(detail -> ErrorCode.ofNumber(detail.getCode()) == ErrorCode.UNAVAILABLE)
        .map(ErrorDetail::getMessage)
        .filter(message -> !message.isEmpty())
        .or(() ->
            cause(failure, UnknownHostException.class).map(e -> "cannot resolve the host name"))
        .or(() -> cause(failure, CertificateException.class).map(ErrorTrailer::reason));
  }

  private static RetryDecision ofDetail(ErrorDetail detail) {
    ErrorCode code = ErrorCode.ofNumber(detail.getCode());
    String message = detail.getMessage();
    Optional<String> leader =
        Optional.of(detail.getLeaderAddress()).filter(address -> !address.isEmpty());
    return switch (code) {
      case NOT_LEADER ->
          new RetryDecision(Next.OTHER_SERVER, code, message, leader, false, detail.getServers());
      case UNAVAILABLE -> new RetryDecision(Next.OTHER_SERVER, code, message, leader, true);
      case RETRY -> new RetryDecision(Next.SAME_SERVER, code, message, leader, true);
      case BUSY, THROTTLED -> new RetryDecision(Next.SAME_SERVER, code, message, leader, false);
      default -> new RetryDecision(Next.GIVE_UP, code, message, leader, false);
    };
  }

  private static RetryDecision ofTransport(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    String message = ErrorTrailer.reason(failure);
    Optional<String> noLeader = Optional.empty();
    Optional<SSLException> tls = cause(failure, SSLException.class);
    if (tls.filter(ChannelPool::isHandshakeTimeout).isPresent()) {
      return new RetryDecision(Next.OTHER_SERVER, ErrorCode.UNAVAILABLE, message, noLeader, false);
    }
    if (tls.isPresent()) {
      String description = "TLS connection failed: " + ErrorTrailer.reason(tls.get());
      return new RetryDecision(
          Next.OTHER_SERVER_ONCE, ErrorCode.UNAUTHENTICATED, description, noLeader, true);
    }
    // gRPC reports a connection that closed during a write as UNKNOWN or INTERNAL.
    boolean connectionLost = cause(failure, ClosedChannelException.class).isPresent();
    return switch (connectionLost ? Status.Code.UNAVAILABLE : status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED ->
          new RetryDecision(
              Next.OTHER_SERVER, ErrorCode.UNAVAILABLE, message, noLeader, !neverSent(failure));
      case UNKNOWN, INTERNAL ->
          new RetryDecision(Next.OTHER_SERVER_ONCE, ErrorCode.INTERNAL, message, noLeader, true);
      case UNAUTHENTICATED ->
          new RetryDecision(Next.GIVE_UP, ErrorCode.UNAUTHENTICATED, message, noLeader, false);
      case PERMISSION_DENIED ->
          new RetryDecision(Next.GIVE_UP, ErrorCode.PERMISSION_DENIED, message, noLeader, false);
      default -> new RetryDecision(Next.GIVE_UP, ErrorCode.INTERNAL, message, noLeader, true);
    };
  }

  private static boolean neverSent(Throwable failure) {
    return cause(failure, ConnectException.class).isPresent()
        || cause(failure, NoRouteToHostException.class).isPresent()
        || cause(failure, UnknownHostException.class).isPresent()
        || cause(failure, UnresolvedAddressException.class).isPresent();
  }

  private static <T extends Throwable> Optional<T> cause(Throwable failure, Class<T> type) {
    Throwable current = failure;
    for (int depth = 0; current != null && depth < 16; depth++) {
      if (type.isInstance(current)) {
        return Optional.of(type.cast(current));
      }
      current = current.getCause();
    }
    return Optional.empty();
  }
}
