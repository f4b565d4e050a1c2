package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// What each worker was given last by this server. Nobody here can compare bytes, so a worker could
/// put nonsense in the place of any content whose numbers it guesses (P5).
///
/// @param <T> says what a task may replace
final class AssignedTasks<T> {
  /// A worker does one at a time, but several processes may have its name.
  private static final int REMEMBERED = 16;

  private final Map<String, Deque<T>> byWorker = new HashMap<>();

  synchronized void give(Caller worker, T task) {
    Deque<T> tasks = byWorker.computeIfAbsent(worker.principal(), any -> new ArrayDeque<>());
    tasks.addFirst(task);
    if (tasks.size() > REMEMBERED) {
      tasks.removeLast();
    }
  }

  /// @throws Failure STALE, as an honest worker gets it of a new leader
  synchronized void require(Caller worker, T task) {
    Deque<T> tasks = byWorker.get(worker.principal());
    if (tasks == null || !tasks.contains(task)) {
      throw new RpcException(ErrorCode.STALE, "this server has given the worker no such task");
    }
  }
}
