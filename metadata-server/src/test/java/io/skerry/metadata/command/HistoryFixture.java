package io.skerry.metadata.command;

import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;

import io.skerry.metadata.command.gc.ReclaimHistory;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;
import java.util.function.Consumer;

/// Creates and deletes restore points directly, without permissions or policies.
public record HistoryFixture(MetadataFixture fixture) {
  public Snapshot snapshot(String name) {
    run(state -> RestorePoints.createSnapshot(state, NAMESPACE, new Name(name), "test", 0));
    return RestorePointLookup.newestSnapshot(fixture.store(), NAMESPACE).orElseThrow();
  }

  public FileVersion version(String path) {
    Inode file = fixture.stat(path);
    run(state -> createVersion(state, file));
    return fixture.store().scan(FileVersion.of(NAMESPACE, file.id()), 1).getFirst();
  }

  /// Creates a version of a file under its primary name.
  public static FileVersion createVersion(Overlay state, Inode file) {
    return RestorePoints.createVersion(
        state, file, new InodeId(file.parent()), new Name(file.extras().name()), 0);
  }

  public void delete(RestorePoint point) {
    run(state -> RestorePoints.delete(state, point));
  }

  /// Reclaims all deleted restore points.
  public void reclaim() {
    Optional<ReclaimHistory.Start> start =
        ReclaimHistory.Start.next(fixture.store(), Optional.empty());
    while (start.isPresent()) {
      fixture.runOk(new ReclaimHistory(fixture.tick(), 100, start.get()));
      start = ReclaimHistory.Start.next(fixture.store(), start);
    }
  }

  private void run(Consumer<Overlay> change) {
    fixture.runOk(state -> {
      change.accept(state);
      return Outcome.done();
    });
  }
}
