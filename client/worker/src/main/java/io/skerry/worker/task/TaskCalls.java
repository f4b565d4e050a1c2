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

/// What a worker asks the leaders of groups. It has a session only while it has something to do:
/// who has none holds nothing back.
final class TaskCalls {
  private final MetadataRouter router;
  private final Sessions sessions;

  TaskCalls(MetadataRouter router, Sessions sessions) {
    this.router = router;
    this.sessions = sessions;
  }

  /// Asks whether there is something to do.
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

  /// Takes the next task, if there is one.
  ///
  /// @param avoid storage nodes that seem not to be well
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

  /// @param request without its number
  /// @throws SkerryException VERSION_CONFLICT if somebody has written in between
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

  /// @param request without its number
  /// @throws SkerryException STALE if the chunk is gone meanwhile, or lies in fragments already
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

  /// Gives back whatever is left of tasks.
  void rest(int group) {
    sessions.end(Sessions.scope(group));
  }
}
