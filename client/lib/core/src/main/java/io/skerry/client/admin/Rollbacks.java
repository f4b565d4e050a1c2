package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;

/// Handles a cluster whose metadata servers were started from older copies of their disks.
/// [ClusterAdmin#health] reports that, and whether the accounts need a review. Thread-safe.
public interface Rollbacks {
  /// Accepts the loss of the later changes and resumes garbage collection, which then deletes their
  /// data. Requires an administrator.
  ///
  /// @param force whether to give up the key changes that have not been repeated
  /// @throws SkerryException NOT_FOUND if no rollback is reported; INVALID_ARGUMENT if key changes
  ///   remain to be repeated; UNCONFIRMED if a store has backups of the lost changes
  @Routed(CLUSTER)
  void acknowledge(boolean force) throws SkerryException;

  /// Like [#acknowledge(boolean)].
  ///
  /// @param confirmed whether to delete the backups of the lost changes
  @Routed(CLUSTER)
  void acknowledge(boolean force, boolean confirmed) throws SkerryException;

  /// Admits all users again after a restore or a rollback that may have undone withdrawals of
  /// access. Requires an administrator, who should first have reviewed the accounts.
  ///
  /// @throws SkerryException NOT_FOUND if no review is needed
  @Routed(CLUSTER)
  void endReview() throws SkerryException;

  /// Presents the progress token that another cluster keeps for this one, and replaces it with a
  /// current one. Requires the two identities of a mirror link.
  @Routed(CLUSTER)
  void renewTokenAt(Rollbacks partner) throws SkerryException;

  /// Stores a progress token of the link's other cluster, unless it is empty.
  ///
  /// @return the stored token; empty if there is none
  @Routed(CLUSTER)
  byte[] keepPartnerToken(byte[] token) throws SkerryException;
}
