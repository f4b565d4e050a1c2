package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import java.util.List;

/// The keys that protect the keys of files, for administrators. None of them is ever shown.
public interface Keys {
  /// The key of every namespace.
  List<KeyStatus> list() throws SkerryException;

  /// Gives a namespace another key. New files are under it when this returns; the servers put the
  /// keys of all others under it by themselves, and then forget the former one. No file is read or
  /// written for that, and nobody who works with them notices.
  KeyStatus rotate(String namespace) throws SkerryException;

  /// The master key, and which servers have it.
  MasterKeyStatus master() throws SkerryException;

  /// Puts everything under the newest master key that is in the key store of every metadata server.
  /// If there is no newer one, nothing changes. From then on the former one is needed only for
  /// backups that were taken before.
  ///
  /// @return the master key that is in use now
  MasterKeyStatus rotateMaster() throws SkerryException;

  /// Destroys the key of a namespace: no byte of its files can be read any more, by anybody. Names
  /// stay until somebody removes them. It cannot be taken back.
  ///
  /// @param confirmation the name of the namespace again
  ErasedKeys erase(String namespace, String confirmation) throws SkerryException;
}
