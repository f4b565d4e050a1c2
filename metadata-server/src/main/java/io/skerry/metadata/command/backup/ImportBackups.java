package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.BackupPins.Hold;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.MapVersion;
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
  public static boolean due(StateReader state, List<Backup> backups) {
    List<Hold> holds = state.get(BackupPins.only()).orElse(BackupPins.NONE).holds();
    if (holds.size() != backups.size()) {
      return true;
    }
    for (int i = 0; i < holds.size(); i++) {
      boolean open = holds.get(i).upTo().equals(BackupPins.ANY);
      if (holds.get(i).backup() != backups.get(i).id() || open == backups.get(i).complete()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Outcome decide(Overlay state) {
    if (mapVersion < state.get(MapVersion.only()).map(MapVersion::version).orElse(0L)) {
      return Outcome.done();
    }
    Optional<BackupPins> known = state.get(BackupPins.only());
    ClusterIdentity cluster = state.get(ClusterIdentity.only()).orElseThrow();
    long last = state.get(Counter.key(Counter.Kind.CHUNK, 0)).map(Counter::last).orElse(0L);
    ChunkId newest = ChunkId.of(cluster.incarnation(), group, last);
    List<Hold> holds = new ArrayList<>();
    for (Backup backup : backups) {
      Optional<Hold> hold =
          known.stream()
              .flatMap(row -> row.holds().stream())
              .filter(it -> it.backup() == backup.id() && !it.upTo().equals(BackupPins.ANY))
              .findFirst();
      ChunkId upTo = backup.complete() ? newest : BackupPins.ANY;
      holds.add(hold.orElseGet(() -> new Hold(backup.id(), upTo)));
    }
    if (!holds.isEmpty()) {
      state.put(new BackupPins(holds));
    } else if (known.isPresent()) {
      state.delete(BackupPins.only());
    }
    return Outcome.done();
  }
}
