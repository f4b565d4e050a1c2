package io.skerry.client.internal.admin;

import io.skerry.client.admin.ReportedSyncJob;
import io.skerry.client.admin.SyncJobs;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.ListSyncJobsReply;
import io.skerry.proto.rpc.ListSyncJobsRequest;
import io.skerry.proto.rpc.RemoveSyncJobRequest;
import io.skerry.proto.rpc.ReportSyncJobRequest;
import io.skerry.proto.rpc.SyncJobInfo;
import io.skerry.proto.rpc.SyncJobServiceGrpc;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.wire.SyncJobMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Implements [SyncJobs] with requests to the leader of the root group.
final class SyncJobCalls implements SyncJobs {
  private final MetadataCalls calls;

  SyncJobCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public void report(SyncJobStatus status) throws SkerryException {
    calls.queryCluster(
        SyncJobServiceGrpc.getReportSyncJobMethod(),
        ReportSyncJobRequest.newBuilder().setReport(SyncJobMessages.message(status)).build());
  }

  @Override
  public List<ReportedSyncJob> list() throws SkerryException {
    List<ReportedSyncJob> jobs = new ArrayList<>();
    ListSyncJobsRequest.Builder request = ListSyncJobsRequest.newBuilder();
    ListSyncJobsReply page;
    do {
      page = calls.queryCluster(SyncJobServiceGrpc.getListSyncJobsMethod(), request.build());
      for (SyncJobInfo job : page.getJobsList()) {
        jobs.add(
            new ReportedSyncJob(
                job.getUser(),
                SyncJobMessages.status(job.getReport()),
                Duration.ofMillis(job.getReportAgeMillis()),
                job.getOverdue()));
        request.setAfterUser(job.getUser()).setAfterJobId(job.getReport().getJobId());
      }
    } while (page.getMore());
    return List.copyOf(jobs);
  }

  @Override
  public void remove(String user, String id) throws SkerryException {
    var request = RemoveSyncJobRequest.newBuilder().setUser(user).setJobId(id);
    calls.administer(SyncJobServiceGrpc.getRemoveSyncJobMethod(), it -> request.setId(it).build());
  }
}
