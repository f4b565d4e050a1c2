package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.maintenance.rekey.ReencryptionScheduler;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.permission.Caller;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// Tracks the tasks recently assigned to each worker. The metadata server cannot verify file data,
/// so without this check a worker could overwrite any data whose IDs it guesses (P5). Thread-safe.
///
/// @param <T> identifies the data that a task may replace
final class AssignedTasks<T> {
  /// A worker runs up to eight tasks or batches at a time, which finish in any order.
  static final int MAX_TASKS_PER_WORKER = 16 * ReencryptionScheduler.MAX_RANGES;

  private final Map<String, Deque<T>> byWorker = new HashMap<>();

  synchronized void assign(Caller worker, T task) {
    Deque<T> tasks = byWorker.computeIfAbsent(worker.principal(), any -> new ArrayDeque<>());
    tasks.addFirst(task);
    if (tasks.size() > MAX_TASKS_PER_WORKER) {
      tasks.removeLast();
    }
  }

  /// @throws RpcException `STALE` if the task was not assigned, which is normal after a leader
  ///   change
  synchronized void requireAssigned(Caller worker, T task) {
    Deque<T> tasks = byWorker.get(worker.principal());
    if (tasks == null || !tasks.contains(task)) {
      throw RpcException.stale("this server did not assign the task to this worker");
    }
  }
}
