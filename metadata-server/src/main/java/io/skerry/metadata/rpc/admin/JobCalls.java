package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.JobInfo;
import io.skerry.proto.rpc.ListJobsReply;
import io.skerry.proto.rpc.PauseJobRequest;
import io.skerry.proto.types.Job;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;

/// Lists, pauses and resumes background jobs.
final class JobCalls {
  private final RequestResolver resolver;
  private final Mutations mutations;

  JobCalls(RequestResolver resolver, Mutations mutations) {
    this.resolver = resolver;
    this.mutations = mutations;
  }

  ListJobsReply list() {
    RootGroupSnapshot rows = resolver.snapshot();
    ListJobsReply.Builder reply = ListJobsReply.newBuilder();
    for (Job job : Job.values()) {
      Duration remainingPause = rows.remainingPause(job, mutations.nowMillis());
      reply.addJobs(
          JobInfo.newBuilder()
              .setJob(WireEnum.JOB.encode(job))
              .setPausedMillis(remainingPause.toMillis())
              .setPausedByRollback(rows.rollback().pauses(job)));
    }
    return reply.build();
  }

  ListJobsReply pause(PauseJobRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    Job job =
        WireEnum.JOB
            .find(request.getJob())
            .orElseThrow(() -> RpcException.notFound("unknown job; see: skerry job list"));
    Duration pause = Duration.ofMillis(request.getDurationMillis());
    mutations.submit(
        root, caller, request.getId(), new PauseJob(caller, job, pause, mutations.nowMillis()));
    return list();
  }
}
