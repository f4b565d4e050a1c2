package io.skerry.client.admin;

import java.util.List;

/// Where the destroyed keys of a namespace are still to be found, wrapped by the master key of
/// their time.
///
/// @param backups that were taken before, as far as the cluster remembers them
/// @param servers metadata servers whose logs and snapshots may have them for a while
public record ErasedKeys(List<BackupStatus> backups, List<String> servers) {
  public ErasedKeys {
    backups = List.copyOf(backups);
    servers = List.copyOf(servers);
  }
}
