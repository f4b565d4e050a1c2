package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.util.List;

/// Manages the master key and namespace keys; key material is never returned. Requires the admin
/// role. Thread-safe. See [ClusterAdmin] for common errors.
public interface Keys {
  /// Returns the key status of every namespace.
  List<KeyStatus> list() throws SkerryException;

  /// Rotates a namespace key. New files use the new key immediately. Servers rewrap existing file
  /// keys in the background and then drop the retired key. File data is not rewritten, and clients
  /// are unaffected.
  KeyStatus rotate(String namespace) throws SkerryException;

  /// Returns the status of the master key and which servers have it.
  MasterKeyStatus master() throws SkerryException;

  /// Rewraps all secrets with the newest master key that every metadata server has in its key
  /// store. Does nothing if there is no newer key. Afterwards, only earlier backups need the
  /// retired key.
  ///
  /// @return the master key now in use
  MasterKeyStatus rotateMaster() throws SkerryException;

  /// Returns the status of the MAC secret.
  MacSecretStatus mac() throws SkerryException;

  /// Starts replacing the MAC secret. The servers complete the rotation in the background. When
  /// they retire the previous secret, they revoke the join and access tokens derived from it.
  ///
  /// @param overlap how long the previous secret remains valid once the new one is in use; at most
  ///   365 days, and raised to one open-file lease if shorter
  /// @throws SkerryException INVALID_ARGUMENT if a rotation is in progress
  MacSecretStatus rotateMac(Duration overlap) throws SkerryException;

  /// Shortens the overlap of a MAC secret rotation to one open-file lease, within which clients
  /// renew their handles. Does not wait; poll [#mac]. Does nothing if no rotation is in progress.
  ///
  /// @param force ends the overlap now; open files may then have to be reopened
  MacSecretStatus retireMac(boolean force) throws SkerryException;

  /// Irreversibly destroys a namespace key, making all its file data unreadable. Directory entries
  /// remain until they are deleted.
  ///
  /// @param confirmation must equal `namespace`
  /// @return the backups and servers that may still contain the key
  ErasedKeys erase(String namespace, String confirmation) throws SkerryException;
}
