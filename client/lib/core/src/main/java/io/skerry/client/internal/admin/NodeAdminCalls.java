package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.ListJobsRequest;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.rpc.PauseJobRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.util.List;

/// The part of [AdminCalls] for servers and background jobs.
interface NodeAdminCalls extends ClusterAdmin {
  Duration REMOVAL_TIMEOUT = Duration.ofSeconds(60);

  MetadataCalls calls();

  @Override
  default int drainNode(String name) throws SkerryException {
    return sendNodeRequest(name, ClusterServiceGrpc.getDrainNodeMethod(), false)
        .getPlacementGroups();
  }

  private NodeReply sendNodeRequest(
      String name, MethodDescriptor<NodeRequest, NodeReply> method, boolean lost)
      throws SkerryException {
    return calls()
        .administer(
            method, id -> NodeRequest.newBuilder().setId(id).setName(name).setLost(lost).build());
  }

  @Override
  default void startNodeMaintenance(String name, Duration duration) throws SkerryException {
    var request = NodeRequest.newBuilder().setName(name).setMaintenanceMillis(duration.toMillis());
    calls().administer(ClusterServiceGrpc.getMaintainNodeMethod(), id -> request.setId(id).build());
  }

  @Override
  default void setNodeVote(String name, boolean voter) throws SkerryException {
    calls()
        .administer(
            ClusterServiceGrpc.getSetNodeVoteMethod(),
            id -> NodeRequest.newBuilder().setId(id).setName(name).setVoter(voter).build());
  }

  @Override
  default List<BackgroundJob> jobs() throws SkerryException {
    ListJobsRequest request = ListJobsRequest.getDefaultInstance();
    return calls()
        .queryCluster(ClusterServiceGrpc.getListJobsMethod(), request)
        .getJobsList()
        .stream()
        .flatMap(info ->
            WireEnum.JOB
                .find(info.getJob())
                .map(job ->
                    new BackgroundJob(
                        job,
                        job.description(),
                        Duration.ofMillis(info.getPausedMillis()),
                        info.getPausedByRollback()))
                .stream())
        .toList();
  }

  @Override
  default void pauseJob(Job job, Duration duration) throws SkerryException {
    var request =
        PauseJobRequest.newBuilder()
            .setJob(WireEnum.JOB.encode(job))
            .setDurationMillis(duration.toMillis());
    calls().administer(ClusterServiceGrpc.getPauseJobMethod(), id -> request.setId(id).build());
  }

  @Override
  default NodeRevocation revokeNode(String name) throws SkerryException {
    NodeReply reply = sendNodeRequest(name, ClusterServiceGrpc.getRevokeNodeMethod(), false);
    return WireEnum.REVOCATION.decode(reply.getRevocation());
  }

  @Override
  default void resumeNode(String name) throws SkerryException {
    sendNodeRequest(name, ClusterServiceGrpc.getResumeNodeMethod(), false);
  }

  @Override
  default void removeNode(String name, boolean lost) throws SkerryException {
    NodeReply reply = sendNodeRequest(name, ClusterServiceGrpc.getRemoveNodeMethod(), lost);
    if (reply.getNode().getRole() == WireEnum.ROLE.encode(Role.METADATA)) {
      awaitRemoval(name);
    }
  }

  private void awaitRemoval(String name) throws SkerryException {
    long deadlineNanos = System.nanoTime() + REMOVAL_TIMEOUT.toNanos();
    while (describe().nodes().stream()
        .map(ClusterDescription.Node::subject)
        .anyMatch(Subject.metadataServer(name)::equals)) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new SkerryException(
            ErrorCode.UNAVAILABLE,
            "",
            "removal of %s is still in progress after %d s; see: %s"
                .formatted(
                    name, REMOVAL_TIMEOUT.toSeconds(), ShellCommand.of("skerry explain %s", name)));
      }
      Polling.pause("removal of " + name);
    }
  }
}
