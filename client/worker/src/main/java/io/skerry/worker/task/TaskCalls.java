package io.skerry.worker.task;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.Sessions;
import io.skerry.proto.rpc.ClaimTaskReply;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.rpc.TaskServiceGrpc;
import java.util.Collection;

/// The worker's RPCs to metadata group leaders. A session is open only while there is work, so an
/// idle worker holds no allocations.
final class TaskCalls {
  private final MetadataRouter router;
  private final Sessions sessions;

  TaskCalls(MetadataRouter router, Sessions sessions) {
    this.router = router;
    this.sessions = sessions;
  }

  /// Checks for pending tasks without opening a session.
  ClaimTaskReply poll(int group) throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(
              Sessions.scope(group),
              TaskServiceGrpc.getClaimTaskMethod(),
              ClaimTaskRequest.newBuilder().setGroup(group).build(),
              /* mutation= */ false,
              router.deadline()));
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Claims the next task, if there is one.
  ///
  /// @param avoid storage nodes suspected to be unhealthy
  ClaimTaskReply claim(int group, Collection<Integer> avoid) throws SkerryException {
    try {
      return sessions.mutate(
          Sessions.scope(group),
          TaskServiceGrpc.getClaimTaskMethod(),
          id ->
              ClaimTaskRequest.newBuilder()
                  .setGroup(group)
                  .setId(id)
                  .addAllAvoidNodes(avoid)
                  .build());
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Commits a compaction, filling in the request ID.
  ///
  /// @throws SkerryException `VERSION_CONFLICT` if the range was written concurrently
  void commitCompaction(ReplaceExtentsRequest request) throws SkerryException {
    try {
      MutationReply _ =
          sessions.mutate(
              Sessions.scope(request.getGroup()),
              TaskServiceGrpc.getReplaceExtentsMethod(),
              id -> request.toBuilder().setId(id).build());
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Commits the shards of a chunk, filling in the request ID.
  ///
  /// @throws SkerryException `STALE` if the chunk was deleted or is already erasure-coded
  void commitErasureCoding(CommitShardsRequest request) throws SkerryException {
    try {
      MutationReply _ =
          sessions.mutate(
              Sessions.scope(request.getGroup()),
              TaskServiceGrpc.getCommitShardsMethod(),
              id -> request.toBuilder().setId(id).build());
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Ends the session, releasing any uncommitted allocations.
  void endSession(int group) {
    sessions.end(Sessions.scope(group));
  }
}
