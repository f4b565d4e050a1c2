package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.SyncJobStatus;
import java.util.List;

/// The cluster's record of sync jobs, which shows operators the overdue ones. It does not control
/// the jobs. Thread-safe. Methods fail as described in [ClusterAdmin], and with PERMISSION_DENIED
/// for an access token with a restricted scope.
public interface SyncJobs {
  /// Durably creates or replaces the record of one of the caller's jobs. Report about once a
  /// minute: a user may send a burst of 300 reports, and then two per second.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if a field is out of range; QUOTA_EXCEEDED if the
  ///   caller has 100 other jobs or reports too often
  @Routed(CLUSTER)
  void report(SyncJobStatus status) throws SkerryException;

  /// Lists the caller's jobs, or those of all users for an administrator, by user and ID.
  @Routed(CLUSTER)
  List<ReportedSyncJob> list() throws SkerryException;

  /// Removes the record of one of the caller's jobs; see [#remove(String, String)].
  default void remove(String id) throws SkerryException {
    remove("", id);
  }

  /// Removes the record of a job. It reappears if the job reports again.
  ///
  /// @param user empty for the caller; only administrators may name another user
  /// @throws SkerryException NOT_FOUND if the user has no job with this ID
  @Routed(CLUSTER)
  void remove(String user, String id) throws SkerryException;
}
