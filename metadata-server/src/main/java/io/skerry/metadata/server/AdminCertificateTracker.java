package io.skerry.metadata.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.PeerCertificate;
import java.util.concurrent.atomic.LongAccumulator;

/// Exports when the last administrator's certificate expires. The cluster does not store user
/// certificates, so this observes them on calls, and must run after authentication. Thread-safe.
final class AdminCertificateTracker implements ServerInterceptor {
  private final LongAccumulator latestExpirySeconds = new LongAccumulator(Math::max, 0);

  AdminCertificateTracker(ServerMetrics metrics) {
    metrics.gauge(
        "skerry_admin_certificate_expiry_timestamp_seconds",
        "Latest expiry of the administrator certificates seen since the server started; 0 if none.",
        latestExpirySeconds::doubleValue);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    if (certificate.identity().filter(it -> it.role() == Role.ADMIN).isPresent()) {
      latestExpirySeconds.accumulate(certificate.notAfter().getEpochSecond());
    }
    return next.startCall(call, headers);
  }
}
