package io.skerry.worker.task;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.Sessions;
import io.skerry.proto.rpc.CodeChunkRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.rpc.TakeTaskReply;
import io.skerry.proto.rpc.TakeTaskRequest;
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
  TakeTaskReply ask(int group) throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(
              Sessions.scope(group),
              TaskServiceGrpc.getTakeTaskMethod(),
              TakeTaskRequest.newBuilder().setGroup(group).build(),
              /* mutation= */ false,
              router.deadline()));
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Claims the next task, if there is one.
  ///
  /// @param avoid storage nodes suspected to be unhealthy
  TakeTaskReply take(int group, Collection<Integer> avoid) throws SkerryException {
    try {
      return sessions.mutate(
          Sessions.scope(group),
          TaskServiceGrpc.getTakeTaskMethod(),
          id ->
              TakeTaskRequest.newBuilder()
                  .setGroup(group)
                  .setId(id)
                  .addAllAvoidNodes(avoid)
                  .build());
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Commits a compaction, filling in the request ID.
  ///
  /// @throws SkerryException `VERSION_CONFLICT` if the range was written concurrently
  void replace(ReplaceExtentsRequest request) throws SkerryException {
    try {
      MutationReply unused =
          sessions.mutate(
              Sessions.scope(request.getGroup()),
              TaskServiceGrpc.getReplaceExtentsMethod(),
              id -> request.toBuilder().setId(id).build());
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Commits the shards of a chunk, filling in the request ID.
  ///
  /// @throws SkerryException `STALE` if the chunk was deleted or is already erasure-coded
  void code(CodeChunkRequest request) throws SkerryException {
    try {
      MutationReply unused =
          sessions.mutate(
              Sessions.scope(request.getGroup()),
              TaskServiceGrpc.getCodeChunkMethod(),
              id -> request.toBuilder().setId(id).build());
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Ends the session, releasing any uncommitted allocations.
  void rest(int group) {
    sessions.end(Sessions.scope(group));
  }
}
