package io.skerry.client.admin;

import java.util.List;

/// The locations that may still contain an erased namespace key, wrapped by the master key in use
/// at the time.
///
/// @param backups known backups created before the erasure
/// @param servers metadata servers whose Raft logs and snapshots may temporarily contain the key
public record ErasedKeys(List<BackupStatus> backups, List<String> servers) {
  public ErasedKeys {
    backups = List.copyOf(backups);
    servers = List.copyOf(servers);
  }
}
