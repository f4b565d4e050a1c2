package io.skerry.sync.replica;

import io.skerry.sync.Conflict;

/// Receives the events of a replica in order and at least once, also across restarts.
///
/// Calls come from one dedicated thread. They may block and may use the replica. If a call throws,
/// the exception is logged and the call is repeated with backoff, before any later event.
@FunctionalInterface
public interface ReplicaListener {
  /// Reports a change that is already visible. The application's own writes are not reported.
  void changed(OfflineReplica replica, ReplicaChange change) throws Exception;

  /// Reports a new conflict. It may have been resolved since, here or on another device.
  default void conflict(OfflineReplica replica, Conflict conflict) throws Exception {}
}
