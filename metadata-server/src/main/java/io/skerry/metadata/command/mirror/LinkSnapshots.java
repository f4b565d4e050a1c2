package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Changes the snapshots of one link within a command. The namespace's limits do not apply to them.
final class LinkSnapshots {
  private static final int MAX_SNAPSHOTS = 8;
  private static final Pattern NAME =
      Pattern.compile(Mirror.SNAPSHOT_PREFIX + "[A-Za-z0-9._-]{1,128}");

  private final Overlay state;
  private final Mirror link;
  private final List<String> names;

  LinkSnapshots(Overlay state, Mirror link) {
    this.state = state;
    this.link = link;
    this.names = new ArrayList<>(link.snapshots().names());
  }

  void create(String name, long nowNanos) throws RejectedException {
    if (!NAME.matcher(name).matches()) {
      throw invalid("Invalid name for a mirror snapshot");
    }
    if (RestorePointLookup.snapshotByName(state, link.namespace(), new Name(name)).isPresent()) {
      throw alreadyExists("Snapshot \"" + name + "\" already exists");
    }
    Snapshot taken =
        RestorePoints.createSnapshot(
            state, link.namespace(), new Name(name), link.fence().principal(), nowNanos);
    RestorePoints.update(state, taken.withSchedule(Mirror.SNAPSHOT_SCHEDULE));
    names.add(name);
  }

  /// Deletes the earlier snapshots except for the given ones, and stores the link.
  void retain(Optional<MirrorRecoveryPoint> point, List<String> retained) throws RejectedException {
    for (String name : link.snapshots().names()) {
      if (!retained.contains(name) && point.filter(it -> it.snapshot().equals(name)).isEmpty()) {
        RestorePointLookup.snapshotByName(state, link.namespace(), new Name(name))
            .ifPresent(it -> RestorePoints.delete(state, it));
        names.remove(name);
      }
    }
    if (names.size() > MAX_SNAPSHOTS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED, "A mirror is limited to " + MAX_SNAPSHOTS + " snapshots");
    }
    state.put(link.withSnapshots(new Mirror.Snapshots(names, point, link.snapshots().dirty())));
  }
}
