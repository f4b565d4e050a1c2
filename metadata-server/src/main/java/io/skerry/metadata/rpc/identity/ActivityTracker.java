package io.skerry.metadata.rpc.identity;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.metadata.model.account.Credential;
import io.skerry.proto.rpc.ActivityInfo;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.RecordActivityRequest;
import io.skerry.proto.rpc.RollbackServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.SyncJobServiceGrpc;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Notes which credentials this server's callers use, and reports the latest use of each at most
/// once in [#RESOLUTION]. Calls that an idle client makes do not count. Must run after
/// authentication. Thread-safe.
public final class ActivityTracker implements ServerInterceptor {
  /// How often [#report] should run, and thus the activity that a restart loses.
  public static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  static final Duration RESOLUTION = Duration.ofSeconds(10);

  private static final int MAX_PER_REPORT = 500;

  private static final Set<String> BACKGROUND_SERVICES =
      Set.of(
          CallServiceGrpc.SERVICE_NAME,
          SessionServiceGrpc.SERVICE_NAME,
          RollbackServiceGrpc.SERVICE_NAME,
          FeedServiceGrpc.SERVICE_NAME);

  private static final Set<String> BACKGROUND_METHODS =
      Set.of(
          ClusterServiceGrpc.getDescribeClusterMethod().getFullMethodName(),
          ClusterServiceGrpc.getListServersMethod().getFullMethodName(),
          ClusterServiceGrpc.getRenewCertificateMethod().getFullMethodName(),
          GatewayServiceGrpc.getFindBucketMethod().getFullMethodName(),
          GatewayServiceGrpc.getRegisterGatewayMethod().getFullMethodName(),
          SyncJobServiceGrpc.getReportSyncJobMethod().getFullMethodName());

  private record Source(PeerIdentity identity, Optional<PresentedCredential> credential) {}

  private final InstantSource clock;

  /// The time of each credential's latest use that has not been stored.
  private final Map<Source, Long> unreported = new ConcurrentHashMap<>();

  /// When each credential was last reported, if that was recently.
  private final Map<Source, Long> reported = new HashMap<>();

  public ActivityTracker(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    observe(
        call.getMethodDescriptor(),
        AuthorizationInterceptor.CALLER.get(),
        certificate.credential());
    return next.startCall(call, headers);
  }

  void observe(
      MethodDescriptor<?, ?> method,
      PeerIdentity identity,
      Optional<PresentedCredential> credential) {
    if ((identity.role().isUser() || credential.isPresent())
        && !BACKGROUND_SERVICES.contains(String.valueOf(method.getServiceName()))
        && !BACKGROUND_METHODS.contains(method.getFullMethodName())) {
      unreported.put(new Source(identity, credential), clock.millis());
    }
  }

  /// Sends the uses that are not stored yet, if there are any. Must not run concurrently.
  ///
  /// @param store returns whether it succeeded; otherwise the next call sends them again
  public void report(Predicate<RecordActivityRequest> store) {
    long now = clock.millis();
    reported.values().removeIf(it -> Math.abs(now - it) >= RESOLUTION.toMillis());
    Map<Source, Long> sent = new HashMap<>();
    RecordActivityRequest.Builder request = RecordActivityRequest.newBuilder();
    unreported.forEach((source, millis) -> {
      if (!reported.containsKey(source) && sent.size() < MAX_PER_REPORT) {
        sent.put(source, millis);
        request.addActivities(info(source, millis));
      }
    });
    if (!sent.isEmpty() && store.test(request.build())) {
      sent.forEach(unreported::remove);
      sent.keySet().forEach(source -> reported.put(source, now));
    }
  }

  private static ActivityInfo info(Source source, long millis) {
    ActivityInfo.Builder info =
        ActivityInfo.newBuilder()
            .setHolder(Credential.holder(source.identity().role(), source.identity().name()))
            .setAtMillis(millis);
    source
        .credential()
        .ifPresent(it ->
            info.setKind(WireEnum.CREDENTIAL_KIND.encode(it.kind())).setCredentialId(it.id()));
    return info.build();
  }
}
