package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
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

  /// Irreversibly destroys a namespace key, making all its file data unreadable. Directory entries
  /// remain until they are deleted.
  ///
  /// @param confirmation must equal `namespace`
  /// @return the backups and servers that may still contain the key
  ErasedKeys erase(String namespace, String confirmation) throws SkerryException;
}
