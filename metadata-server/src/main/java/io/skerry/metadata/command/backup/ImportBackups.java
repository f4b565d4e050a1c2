package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.BackupPins.Pin;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Imports the root group's backups into a data group as {@link BackupPins}. A backup in progress
/// pins all chunks; a complete one does not pin chunks allocated later.
///
/// @param mapVersion the root group's map version for this list; the command does nothing if a
///   newer one has been imported
/// @param backups all backups, oldest first
public record ImportBackups(int group, long mapVersion, List<Backup> backups) implements Command {
  public ImportBackups {
    backups = List.copyOf(backups);
  }

  /// Returns whether the data group's pins differ from these backups.
  public static boolean isDue(StateReader state, List<Backup> backups) {
    List<Pin> pins = state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE).pins();
    if (pins.size() != backups.size()) {
      return true;
    }
    for (int i = 0; i < pins.size(); i++) {
      boolean inProgress = pins.get(i).upTo().equals(BackupPins.UNBOUNDED);
      if (pins.get(i).backup() != backups.get(i).id()
          || inProgress == backups.get(i).complete()
          || pins.get(i).retainsChunks() != backups.get(i).retainsChunks()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Outcome execute(Overlay state) {
    if (mapVersion < state.mapVersion()) {
      return Outcome.done();
    }
    Optional<BackupPins> existing = state.get(BackupPins.singletonKey());
    ClusterIdentity cluster = state.clusterIdentity();
    long last = state.counter(Counter.Kind.CHUNK, 0);
    ChunkId newest = ChunkId.of(cluster.incarnation(), group, last);
    List<Pin> pins = new ArrayList<>();
    for (Backup backup : backups) {
      Optional<Pin> pin =
          existing.stream()
              .flatMap(row -> row.pins().stream())
              .filter(it -> it.backup() == backup.id() && !it.upTo().equals(BackupPins.UNBOUNDED))
              .findFirst();
      ChunkId upTo = backup.complete() ? newest : BackupPins.UNBOUNDED;
      pins.add(
          pin.orElseGet(() -> new Pin(backup.id(), upTo, backup.store(), backup.retainsChunks())));
    }
    if (!pins.isEmpty()) {
      state.put(new BackupPins(pins));
    } else if (existing.isPresent()) {
      state.delete(BackupPins.singletonKey());
    }
    return Outcome.done();
  }
}
