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
import io.skerry.proto.rpc.PartnerServiceGrpc;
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

/// Notes which credentials this server's callers use, and reports each at most once in
/// [#RESOLUTION]. Calls that an idle client makes do not count. Must run after authentication.
/// Thread-safe.
public final class ActivityTracker implements ServerInterceptor {
  /// How often [#report] should run, and thus the activity that a restart loses.
  public static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  static final Duration RESOLUTION = Duration.ofMinutes(10);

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

  /// Always reported, so that a use after a link's creation shows that a device knows the partner.
  private static final String LOCATE =
      PartnerServiceGrpc.getLocateNamespacesMethod().getFullMethodName();

  private record Source(PeerIdentity identity, Optional<PresentedCredential> credential) {}

  private record Use(long atMillis, boolean reported) {}

  private final InstantSource clock;
  private final Map<Source, Use> recent = new ConcurrentHashMap<>();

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
      Source source = new Source(identity, credential);
      if (method.getFullMethodName().equals(LOCATE)) {
        recent.put(source, new Use(clock.millis(), /* reported= */ false));
      } else if (!recent.containsKey(source)) {
        recent.putIfAbsent(source, new Use(clock.millis(), /* reported= */ false));
      }
    }
  }

  /// Sends the uses that are not stored yet, if there are any. Must not run concurrently.
  ///
  /// @param store returns whether it succeeded; otherwise the next call sends them again
  public void report(Predicate<RecordActivityRequest> store) {
    long now = clock.millis();
    recent
        .values()
        .removeIf(it -> it.reported() && Math.abs(now - it.atMillis()) >= RESOLUTION.toMillis());
    Map<Source, Use> sent = new HashMap<>();
    RecordActivityRequest.Builder request = RecordActivityRequest.newBuilder();
    recent.forEach((source, use) -> {
      if (!use.reported() && sent.size() < MAX_PER_REPORT) {
        sent.put(source, new Use(use.atMillis(), /* reported= */ true));
        request.addActivities(info(source, use));
      }
    });
    if (!sent.isEmpty() && store.test(request.build())) {
      recent.putAll(sent);
    }
  }

  private static ActivityInfo info(Source source, Use use) {
    ActivityInfo.Builder info =
        ActivityInfo.newBuilder()
            .setHolder(Credential.holder(source.identity().role(), source.identity().name()))
            .setAtMillis(use.atMillis());
    source
        .credential()
        .ifPresent(it ->
            info.setKind(WireEnum.CREDENTIAL_KIND.encode(it.kind())).setCredentialId(it.id()));
    return info.build();
  }
}
