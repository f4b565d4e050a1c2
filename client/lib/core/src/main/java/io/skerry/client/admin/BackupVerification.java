package io.skerry.client.admin;

import java.util.List;
import java.util.Optional;

/// The progress or result of checking a backup in an external store. Immutable.
///
/// @param backup the backup ID
/// @param packs the number of objects with file data that were checked
/// @param bytes their total size
/// @param damage what a restore would lack; empty if the backup is intact
public record BackupVerification(long backup, long packs, long bytes, List<Damage> damage) {
  /// A missing or corrupt part of a backup.
  ///
  /// @param namespace whose file data is affected; empty for metadata, without which nothing can be
  ///   restored
  public record Damage(Optional<String> namespace, String description) {}

  public BackupVerification {
    damage = List.copyOf(damage);
  }
}
