package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;

/// Shows who uses the cluster, and evicts clients. Reading requires the admin or operator role.
/// Thread-safe. Errors are as in [ClusterAdmin].
public interface Clients {
  /// Returns the clients that have a session in any metadata group, ordered by user and host. A
  /// client opens a session when it first changes, opens or caches something.
  @Routed(CLUSTER)
  List<ClientStatus> list() throws SkerryException;

  /// Ends a client's sessions, and with them its locks, delegations and uncommitted data. Blocks
  /// until they have ended, which takes one `sessionLease` because the client may rely on them for
  /// that long. A client that is still running opens new sessions. Requires the admin role.
  ///
  /// @param id see [ClientProcess#id]
  /// @throws SkerryException NOT_FOUND if the client has no session; UNAVAILABLE if a session has
  ///   not ended in time, in which case the call can be repeated
  @Routed(CLUSTER)
  void evict(String id) throws SkerryException;

  /// Returns the busiest users, clients and namespaces of the last five seconds.
  ///
  /// @param limit the maximum length of each list, from 1 to 1,000
  @Routed(CLUSTER)
  ClusterLoad load(int limit) throws SkerryException;
}
