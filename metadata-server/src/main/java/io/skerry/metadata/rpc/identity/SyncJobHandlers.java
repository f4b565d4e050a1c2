package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.RemoveSyncJob;
import io.skerry.metadata.command.identity.ReportSyncJob;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.admission.PerUserRateLimiter;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ListSyncJobsReply;
import io.skerry.proto.rpc.ListSyncJobsRequest;
import io.skerry.proto.rpc.RemoveSyncJobReply;
import io.skerry.proto.rpc.RemoveSyncJobRequest;
import io.skerry.proto.rpc.ReportSyncJobReply;
import io.skerry.proto.rpc.SyncJobInfo;
import io.skerry.proto.rpc.SyncJobReport;
import io.skerry.proto.rpc.SyncJobServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.SyncJobMessages;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.PeerCertificate;
import java.time.Duration;
import java.util.List;

/// gRPC handlers for the status reports of sync jobs.
public final class SyncJobHandlers implements BindableService {
  /// Keeps a response below 1 MiB.
  private static final int PAGE_SIZE = 50;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final PerUserRateLimiter reports = new PerUserRateLimiter(300, Duration.ofMillis(500));

  public SyncJobHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(SyncJobServiceGrpc.getServiceDescriptor())
        .unary(SyncJobServiceGrpc.getReportSyncJobMethod(), it -> report(it.getReport()))
        .unary(SyncJobServiceGrpc.getListSyncJobsMethod(), this::list)
        .unary(SyncJobServiceGrpc.getRemoveSyncJobMethod(), this::remove)
        .build();
  }

  private ReportSyncJobReply report(SyncJobReport report) {
    BlockingPolicy.requireBlockingThread(); // a later restart would count the report twice
    GroupReplica root = resolver.root();
    Caller caller = caller();
    String user = CurrentCall.identity().name();
    if (!reports.tryAcquire(user, System.nanoTime())) {
      throw new RpcException(
          ErrorCode.QUOTA_EXCEEDED, user + " reports sync jobs too often; retry later");
    }
    resolver.authorization().requireCarried(namespaceOf(report.getPath()));
    requireAccessible(root, user, report.getJobId());
    mutations.submitWithoutSession(
        root, caller, new ReportSyncJob(mutations.nowMillis(), user, status(report)));
    return ReportSyncJobReply.getDefaultInstance();
  }

  private ListSyncJobsReply list(ListSyncJobsRequest request) {
    GroupReplica root = resolver.root();
    String user = CurrentCall.identity().name();
    RowRange<SyncJob> range =
        caller().superuser() || CurrentCall.isOperator()
            ? SyncJob.all().after(SyncJob.key(request.getAfterUser(), request.getAfterJobId()))
            : SyncJob.of(user).after(SyncJob.key(user, request.getAfterJobId()));
    boolean limited = resolver.authorization().carriedNamespaces().isPresent();
    List<SyncJob> page =
        calls.read(root, view -> view.scan(range, limited ? Integer.MAX_VALUE : PAGE_SIZE)).stream()
            .filter(job -> resolver.authorization().isInScope(namespaceOf(job.status().path())))
            .limit(PAGE_SIZE)
            .toList();
    long now = mutations.nowMillis();
    return ListSyncJobsReply.newBuilder()
        .addAllJobs(page.stream().map(job -> info(job, now)).toList())
        .setMore(page.size() == PAGE_SIZE)
        .build();
  }

  private RemoveSyncJobReply remove(RemoveSyncJobRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = caller();
    String user = request.getUser().isEmpty() ? CurrentCall.identity().name() : request.getUser();
    requireAccessible(root, user, request.getJobId());
    mutations.submit(
        root, caller, request.getId(), new RemoveSyncJob(caller, user, request.getJobId()));
    Audit.record(caller.principal(), "RemoveSyncJob " + user + ' ' + request.getJobId(), "done");
    return RemoveSyncJobReply.getDefaultInstance();
  }

  /// Keeps a credential from a mirror partner away from the records of other namespaces.
  private void requireAccessible(GroupReplica root, String user, String id) {
    if (resolver.authorization().carriedNamespaces().isPresent()) {
      calls
          .read(root, view -> view.get(SyncJob.key(user, id)))
          .ifPresent(
              job -> resolver.authorization().requireCarried(namespaceOf(job.status().path())));
    }
  }

  private static String namespaceOf(String path) {
    return path.replaceFirst("(?s)^/*([^/]*).*", "$1");
  }

  /// Requires the user's full authority, because records name paths in any namespace.
  private Caller caller() {
    Caller caller = resolver.caller();
    boolean scoped =
        PeerCertificate.CURRENT
            .get()
            .credential()
            .filter(token -> !token.scope().equals(TokenScope.FULL))
            .isPresent();
    if (scoped || Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "limited credentials and impersonating callers cannot access sync job records");
    }
    return caller;
  }

  private static SyncJobStatus status(SyncJobReport report) {
    try {
      return SyncJobMessages.status(report);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid("unknown sync job state");
    }
  }

  private static SyncJobInfo info(SyncJob job, long now) {
    return SyncJobInfo.newBuilder()
        .setUser(job.user())
        .setReport(SyncJobMessages.message(job.statusAt(now)))
        .setReportAgeMillis(Math.max(0, now - job.lastReportMillis()))
        .setOverdue(job.isOverdue(now))
        .build();
  }
}
