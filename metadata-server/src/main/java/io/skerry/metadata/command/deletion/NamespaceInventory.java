package io.skerry.metadata.command.deletion;

import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.ShellCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// What deleting a namespace would destroy, and what prevents it.
///
/// @param inodes all but the root directory, including those in the trash
/// @param snapshots excludes those that the leader keeps for asynchronous sites, and scheduled ones
///   from before the first file
/// @param isEmpty whether it has no entries, trash, staged files, snapshots or file versions
/// @param obstacles reasons to refuse even a recursive deletion, each with advice
public record NamespaceInventory(
    long inodes,
    long bytes,
    long snapshots,
    long versions,
    boolean hasTrash,
    boolean isEmpty,
    List<String> obstacles) {

  /// @param state the namespace's data group
  public static NamespaceInventory of(StateReader state, int id) throws RejectedException {
    Namespaces.requireNotDeleted(state, id);
    List<Snapshot> all = RestorePointLookup.snapshots(state, id);
    long snapshots =
        all.stream()
            .filter(it -> !it.schedule().equals(SiteSnapshot.SCHEDULE))
            .filter(it -> it.schedule().isEmpty() || it.lastInode() > InodeId.ROOT.value())
            .count();
    long versions = state.counter(Counter.Kind.FILE_VERSIONS, id);
    boolean hasTrash = ExpireTrash.oldest(state, id).isPresent();
    boolean hasFiles =
        state.requireAccessible(id, InodeId.ROOT).children() > 0
            || !state.scan(StagedInode.of(id), 1).isEmpty();
    return new NamespaceInventory(
        state.counter(Counter.Kind.INODES_LIVE, id) - 1,
        state.counter(Counter.Kind.BYTES_LIVE, id),
        snapshots,
        versions,
        hasTrash,
        !hasFiles && !hasTrash && snapshots == 0 && versions == 0,
        findObstacles(state.mirrors(id), all));
  }

  private static List<String> findObstacles(List<Mirror> links, List<Snapshot> snapshots) {
    List<String> found = new ArrayList<>();
    for (Mirror link : links) {
      found.add(
          "it has a mirror link; first run: "
              + ShellCommand.of("skerry mirror delete %s", link.name()));
    }
    snapshots.stream()
        .filter(Snapshot::isLocked)
        .max(Comparator.comparingLong(Snapshot::lockedUntilMillis))
        .map(it ->
            "snapshot \"%s\" is locked until %s"
                .formatted(it.name(), Instant.ofEpochMilli(it.lockedUntilMillis())))
        .ifPresent(found::add);
    return List.copyOf(found);
  }
}
