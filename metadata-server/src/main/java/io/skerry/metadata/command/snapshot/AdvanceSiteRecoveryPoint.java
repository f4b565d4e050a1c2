package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Promotes, deletes and takes the [SiteSnapshot]s of one site in one step. Does nothing if a user
/// has changed one of them since the step was planned.
///
/// @param promote a pending snapshot whose data is entirely at the site
/// @param take the name of a new pending snapshot
public record AdvanceSiteRecoveryPoint(
    long nowNanos,
    int namespace,
    Optional<Snapshot> promote,
    List<Snapshot> delete,
    Optional<Name> take)
    implements Command {
  public AdvanceSiteRecoveryPoint {
    delete = List.copyOf(delete);
  }

  public boolean hasWork() {
    return promote.isPresent() || !delete.isEmpty() || take.isPresent();
  }

  @Override
  public Outcome execute(Overlay state) {
    boolean stale =
        Stream.concat(promote.stream(), delete.stream())
                .anyMatch(it -> !state.get(it.key()).equals(Optional.of(it)))
            || Stream.concat(promote.map(SiteSnapshot::promotedName).stream(), take.stream())
                .anyMatch(
                    it -> RestorePointLookup.snapshotByName(state, namespace, it).isPresent());
    if (stale || Namespaces.isDeleted(state, namespace)) {
      return Outcome.done();
    }
    promote.ifPresent(
        it -> RestorePoints.update(state, it.withName(SiteSnapshot.promotedName(it))));
    if (take.isPresent()) {
      Snapshot taken =
          RestorePoints.createSnapshot(
              state, namespace, take.get(), Caller.SERVICE.principal(), nowNanos);
      RestorePoints.update(state, taken.withSchedule(SiteSnapshot.SCHEDULE));
    }
    delete.forEach(it -> RestorePoints.delete(state, it));
    return Outcome.done();
  }
}
