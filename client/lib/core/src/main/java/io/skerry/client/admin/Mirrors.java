package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.SnapshotOriginal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// This cluster's sides of mirror links. Administrators may use every link; a mirror identity only
/// its own. Thread-safe. Methods fail as described in [ClusterAdmin], and with NOT_FOUND if the
/// link does not exist. The identity of a deleted link gets MIRROR_DELETED.
///
/// One client at a time holds the *fence* of a side; see [#acquire]. Calls that need the fence fail
/// with FENCED without it. A mirror identity also needs it for [#update] and to change files.
public interface Mirrors {
  /// Lists the sides that the caller may use, by name and namespace. A link between two namespaces
  /// of this cluster appears twice.
  @Routed(CLUSTER)
  List<MirrorLink> list() throws SkerryException;

  /// Lists the sides in one namespace that the caller may use, by name.
  @Routed(CLUSTER)
  List<MirrorLink> list(String namespace) throws SkerryException;

  /// Returns the current state of a side.
  @Routed(CLUSTER)
  MirrorLink get(String namespace, String id) throws SkerryException;

  /// Creates a side at epoch 1.
  ///
  /// @throws SkerryException ALREADY_EXISTS if the ID or name is taken; DIRECTORY_NOT_EMPTY if a
  ///   REPLICA would have files; NOT_PERMITTED if the namespace's sites or other links rule the
  ///   link out
  @Routed(CLUSTER)
  MirrorLink create(MirrorSpec spec) throws SkerryException;

  /// Stores the fields of `changed` that have `with` methods, if its revision is still current.
  ///
  /// Entering PROMOTING takes an administrator, whose client acquires the fence in the same step
  /// and needs it to leave that role. A mirror identity can demote a side only while a switchover
  /// or failback is pending that an administrator has requested on that side. Changing the
  /// principal revokes the fence.
  ///
  /// @throws SkerryException VERSION_CONFLICT if the revision is stale; NOT_PERMITTED if the change
  ///   of role is not allowed or the epoch decreases
  @Routed(CLUSTER)
  MirrorLink update(MirrorLink changed) throws SkerryException;

  /// Like [#update(MirrorLink)], for the changes that a mirror identity must justify: freezing a
  /// side whose partner was promoted, and promoting one whose partner has stepped down.
  ///
  /// @param partnerRole the result of [#stateRole] at the other side
  @Routed(CLUSTER)
  MirrorLink update(MirrorLink changed, byte[] partnerRole) throws SkerryException;

  /// Returns a side's role and epoch, signed by this cluster for the other side.
  @Routed(CLUSTER)
  byte[] stateRole(String namespace, String id) throws SkerryException;

  /// Takes the fence for this client. No change by the previous holder commits afterwards, even if
  /// it was already sent. The fence does not expire. A mirror identity that has no link yet may
  /// [#get] and acquire a link whose ID it knows, and thereby becomes its principal.
  ///
  /// @throws SkerryException FENCED for a mirror identity while the side is PROMOTING
  default MirrorLink acquire(String namespace, String id) throws SkerryException {
    return acquire(namespace, id, "");
  }

  /// Like [#acquire(String, String)], for a service that names itself to its standbys.
  @Routed(CLUSTER)
  MirrorLink acquire(String namespace, String id, String service) throws SkerryException;

  /// Takes a snapshot that belongs to the link and, in the same step, does [#releaseSnapshots].
  /// Users can read it but not delete or rename it. Needs the fence.
  ///
  /// @return the generated name and the time of the snapshot
  /// @throws SkerryException QUOTA_EXCEEDED if the link would have more than 8 snapshots
  @Routed(CLUSTER)
  MirrorRecoveryPoint createSnapshot(String namespace, String id, Set<String> retained)
      throws SkerryException;

  /// Deletes the link's snapshots other than `retained` and this side's recovery point. Needs the
  /// fence.
  @Routed(CLUSTER)
  void releaseSnapshots(String namespace, String id, Set<String> retained) throws SkerryException;

  /// Sets the recovery point and, in the same step, does [#releaseSnapshots]. A REPLICA, whose tree
  /// must equal the source's snapshot, first takes a snapshot of the same name, and its scheduled
  /// snapshots that are due. In any other role, the snapshot must exist. Idempotent; does not
  /// change the revision. Needs the fence.
  @Routed(CLUSTER)
  MirrorLink commitRecoveryPoint(
      String namespace, String id, MirrorRecoveryPoint point, Set<String> retained)
      throws SkerryException;

  /// Records that the replica's tree equals a snapshot of the primary. A REPLICA takes a snapshot
  /// with the same name, time and lock. The primary only notes that its snapshot has a copy.
  /// Idempotent. Needs the fence.
  @Routed(CLUSTER)
  void copySnapshot(String namespace, String id, SnapshotOriginal original) throws SkerryException;

  /// Deletes, renames and locks a REPLICA's snapshots to match all of the primary's. Affects only
  /// those that the link has copied, and of the locked ones only extends the locks. Needs the
  /// fence.
  @Routed(CLUSTER)
  void followSnapshots(String namespace, String id, List<SnapshotOriginal> originals)
      throws SkerryException;

  /// Replaces the status report without changing the revision. Report at least every 15 seconds;
  /// after a minute more than the link's interval, the service counts as silent. Needs the fence.
  ///
  /// @return the current state of the side
  @Routed(CLUSTER)
  MirrorLink report(String namespace, String id, MirrorReport report) throws SkerryException;

  /// Deletes a side and its snapshots. The files stay, and the link no longer restricts writes.
  /// Revokes the side's mirror identity, unless that identity is the caller and is still pairing.
  /// Once paired, a mirror identity can delete only a side of a two-way link.
  @Routed(CLUSTER)
  void delete(String namespace, String id) throws SkerryException;

  /// Creates a single-use token for a new mirror identity. For administrators only.
  ///
  /// @param namespace the only namespace that the identity can access; it must exist
  /// @param ttl how long the token can be used to pair; at most 30 days
  /// @return the token's text, which is a secret
  @Routed(CLUSTER)
  String createToken(String namespace, Duration ttl) throws SkerryException;

  /// Like [#createToken], for a mirror of all namespaces: the identity may also link the namespaces
  /// that are created from now on to the same partner, unless the upgrade is not finalized.
  @Routed(CLUSTER)
  String createTokenForAll(String namespace, Duration ttl) throws SkerryException;

  /// Returns the later namespaces that await a link to this link's partner, each with the ID for
  /// that link. A replica has none. For the identity of a token from [#createTokenForAll].
  ///
  /// @throws SkerryException NOT_PERMITTED for another identity, or while the link is paused or
  ///   changing roles
  @Routed(CLUSTER)
  Map<String, String> laterNamespaces(String namespace, String id) throws SkerryException;

  /// Creates a token whose identity can only call [#createLater], within a minute. Unless this side
  /// is a PRIMARY, a missing namespace is created.
  ///
  /// @param id the caller's own link
  /// @throws SkerryException NOT_PERMITTED if `later` cannot be linked; LOCKED within a minute of
  ///   another such token
  @Routed(CLUSTER)
  String createLaterToken(String id, String later) throws SkerryException;

  /// Creates the side of a later namespace, with the partner, role and settings of the link that
  /// obtained the caller's token. Takes over a side with this ID that no service has used.
  ///
  /// @param leaf whether the namespace must have no other link
  @Routed(CLUSTER)
  MirrorLink createLater(String namespace, String id, boolean leaf) throws SkerryException;

  /// Lists the valid mirror identities and unused tokens. For administrators only.
  @Routed(CLUSTER)
  List<MirrorIdentity> identities() throws SkerryException;

  /// Permanently revokes a mirror identity or its unused token. Its calls fail with UNAUTHENTICATED
  /// within a minute. A mirror identity may revoke itself and, while pairing, its predecessor.
  ///
  /// @throws SkerryException NOT_FOUND if the identity is unknown
  @Routed(CLUSTER)
  void revoke(String principal) throws SkerryException;

  /// Gives up the calling mirror identity's authority to create or take over a link, which
  /// otherwise lasts until its token expires. Idempotent.
  @Routed(CLUSTER)
  void endPairing() throws SkerryException;
}
