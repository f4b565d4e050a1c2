package io.skerry.client.admin;

import java.util.List;

/// What, apart from current files, uses the file keys that a re-encryption replaces. The lists can
/// grow until the re-encryption is complete.
///
/// @param snapshots names of snapshots with data under old keys
/// @param versionPaths paths that have file versions with such data
/// @param backups IDs of unreleased backups that may have such data
/// @param reservedKeys number of old keys that connected clients have preallocated; a file created
///   with one is re-encrypted in turn
public record OldKeyReport(
    List<String> snapshots, List<String> versionPaths, List<Long> backups, long reservedKeys) {
  /// Copies the lists.
  public OldKeyReport {
    snapshots = List.copyOf(snapshots);
    versionPaths = List.copyOf(versionPaths);
    backups = List.copyOf(backups);
  }
}
