package io.skerry.proto.health;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.Units;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What would be lost if all of a cluster's servers were destroyed. Immutable. The two texts are
/// for people and may change.
///
/// @param lastBackup the newest backup that contains file data and is not on a server's own disk
/// @param singleMachine whether all metadata servers and storage nodes have the same host
/// @param unprotectedBytes file data that is neither in that backup's store nor in a mirrored
///   namespace
/// @param atRisk what would be lost
/// @param operatorAction the commands that take a complete backup
public record DataProtection(
    Optional<CompleteBackup> lastBackup,
    boolean singleMachine,
    long unprotectedBytes,
    String atRisk,
    String operatorAction) {

  /// A backup in an external store.
  ///
  /// @param store the name of the store
  /// @param created the backup contains all changes that were made before this time
  /// @param age the time since then, by the cluster's clock
  public record CompleteBackup(
      @JsonAs(PLAIN) long id, String store, Instant created, Duration age) {}

  /// Describes the last backup, what would be lost and what to run, in one line each.
  public List<String> lines() {
    return List.of(
        "last complete backup: " + lastBackup.map(DataProtection::describe).orElse("none"),
        "lost with this " + (singleMachine ? "machine: " : "cluster: ") + atRisk,
        "to back up, run: " + operatorAction);
  }

  private static String describe(CompleteBackup backup) {
    return "%s ago (backup %d in store %s)"
        .formatted(Units.formatRoundedDuration(backup.age()), backup.id(), backup.store());
  }
}
