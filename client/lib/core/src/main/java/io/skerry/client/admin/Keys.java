package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Manages the master key and namespace keys; key material is never returned. Requires the admin
/// role. Thread-safe. See [ClusterAdmin] for common errors.
public interface Keys {
  /// Returns the key status of every namespace.
  @Routed(CLUSTER)
  List<KeyStatus> list() throws SkerryException;

  /// Rotates a namespace key. New files use the new key immediately. Servers rewrap existing file
  /// keys in the background and then drop the retired key. File data is not rewritten, and clients
  /// are unaffected.
  @Routed(CLUSTER)
  KeyStatus rotate(String namespace) throws SkerryException;

  /// Returns the status of the certificate authority.
  @Routed(CLUSTER)
  CaStatus ca() throws SkerryException;

  /// Replaces the certificate authority, and waits up to 20 seconds for running servers to follow.
  /// Clients with writable identity files obtain new certificates automatically.
  ///
  /// @param overlap time until the previous CA is retired, from zero to 365 days; extended while
  ///   that would lock out a server or all administrators
  /// @throws SkerryException INVALID_ARGUMENT if a rotation is in progress
  @Routed(CLUSTER)
  CaStatus rotateCa(Duration overlap) throws SkerryException;

  /// Ends the overlap, and waits up to 20 seconds for running servers to follow. Certificates of
  /// the previous CA and tokens created before the rotation are then refused. Does nothing if no
  /// rotation is in progress.
  ///
  /// @param force proceed even if servers or the caller are locked out, except for a running
  ///   metadata server
  /// @throws SkerryException NOT_PERMITTED, naming those who would be locked out
  @Routed(CLUSTER)
  CaStatus retireCa(boolean force) throws SkerryException;

  /// Rotates a namespace key and starts rewriting all file data under new file keys, in the
  /// background. Supersedes a re-encryption in progress.
  ///
  /// @throws SkerryException KEY_DESTROYED if the namespace was erased
  @Routed(CLUSTER)
  void reencrypt(String namespace) throws SkerryException;

  /// Returns the progress of a namespace's latest re-encryption, or empty if there was none.
  @Routed(CLUSTER)
  Optional<ReencryptionStatus> reencryption(String namespace) throws SkerryException;

  /// Returns the snapshots, file versions and backups that use the keys that the latest
  /// re-encryption replaces. Takes time proportional to the namespace's history.
  @Routed(CLUSTER)
  OldKeyReport oldKeys(String namespace) throws SkerryException;

  /// Returns the status of the master key and which servers have it.
  @Routed(CLUSTER)
  MasterKeyStatus master() throws SkerryException;

  /// Rewraps all secrets with the newest master key that every metadata server has in its key
  /// store. Does nothing if there is no newer key. Afterwards, only earlier backups need the
  /// retired key.
  ///
  /// @param savedCopy the copy of the master key file that is kept outside the cluster, or a pipe;
  ///   only the names of its keys are sent
  /// @return the master key now in use
  /// @throws IOException if the copy is unreadable; INVALID_ARGUMENT if it lacks a key that the
  ///   servers have, or is in the directory of their own file
  @Routed(CLUSTER)
  MasterKeyStatus rotateMaster(Path savedCopy) throws IOException;

  /// Like [#rotateMaster(Path)], for a new version of the same key in a key service, which leaves
  /// the saved copy valid.
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the newest key is another one
  @Routed(CLUSTER)
  MasterKeyStatus rotateMaster() throws SkerryException;

  /// Returns the status of the MAC secret.
  @Routed(CLUSTER)
  MacSecretStatus mac() throws SkerryException;

  /// Starts replacing the MAC secret. The servers complete the rotation in the background. When
  /// they retire the previous secret, they revoke the join and access tokens derived from it.
  ///
  /// @param overlap how long the previous secret remains valid once the new one is in use; at most
  ///   365 days, and raised to one open-file lease if shorter
  /// @throws SkerryException INVALID_ARGUMENT if a rotation is in progress
  @Routed(CLUSTER)
  MacSecretStatus rotateMac(Duration overlap) throws SkerryException;

  /// Shortens the overlap of a MAC secret rotation to one open-file lease, within which clients
  /// renew their handles. Does not wait; poll [#mac]. Does nothing if no rotation is in progress.
  ///
  /// @param force ends the overlap now; open files may then have to be reopened
  @Routed(CLUSTER)
  MacSecretStatus retireMac(boolean force) throws SkerryException;

  /// Irreversibly destroys a namespace key, making all its file data unreadable. Directory entries
  /// remain until they are deleted.
  ///
  /// @param confirmation must equal `namespace`
  /// @return the backups and servers that may still contain the key
  @Routed(CLUSTER)
  ErasedKeys erase(String namespace, String confirmation) throws SkerryException;

  /// Waits until the previous MAC secret is no longer accepted, or another rotation has begun. The
  /// servers bound this wait; interrupt the thread to end it sooner.
  ///
  /// @param started the result of [#retireMac]
  /// @param onProgress called on the calling thread with each status that is not final
  @Routed(CLUSTER)
  MacSecretStatus awaitMacRetirement(MacSecretStatus started, Consumer<MacSecretStatus> onProgress)
      throws SkerryException;

  /// Waits until a namespace's re-encryption is complete or has made no progress for `stallLimit`.
  ///
  /// @param onProgress called on the calling thread, several times a second, until it is complete
  /// @return the last status; empty if no re-encryption was ever started
  @Routed(CLUSTER)
  Optional<ReencryptionStatus> awaitReencryption(
      String namespace, Duration stallLimit, Consumer<ReencryptionStatus> onProgress)
      throws SkerryException;
}
