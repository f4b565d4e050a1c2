package io.skerry.metadata.command.deletion;

import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.ReclaimHistory;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.maintenance.gc.NamespacePurgePlanner;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.VersionPolicy;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Deletes a namespace from a copy of any state, and checks that none of its rows remain.
public final class PurgeCheck {
  /// The tables that may have rows in a data group without namespaces. Others must end up empty.
  private static final Set<Table> SHARED =
      EnumSet.of(
          Table.CLUSTER,
          Table.MAP_VERSION,
          Table.NODE,
          Table.PLACEMENT_GROUP,
          Table.SESSION,
          Table.OUTCOME,
          Table.GARBAGE,
          Table.MISSING_REPLICA,
          Table.BACKUP_PINS,
          Table.RETAINED_CHUNK,
          Table.EXTERNAL_STORE,
          Table.PACK,
          Table.DELETED_NAMESPACE);

  private final MemoryStore store;
  private final int maxRows;

  /// @param maxRows the size of a step; fsck runs after each round of steps
  public PurgeCheck(MemoryStore original, int maxRows) {
    this.store = original.copy();
    this.maxRows = maxRows;
  }

  public void run() {
    apply(new ImportDeletedNamespaces(0, List.of(new DeletedNamespace(NAMESPACE, "demo", 0))));
    NamespacePurgePlanner planner = new NamespacePurgePlanner(NAMESPACE);
    for (int round = 1; !Namespaces.beingPurged(store).isEmpty(); round++) {
      assertTrue(round < 1_000, () -> "the purge is stuck: " + leftovers());
      if (round % 3 == 0) {
        planner = new NamespacePurgePlanner(NAMESPACE); // a new leader
      }
      var _ = planner.next(store, 0, maxRows); // a step that is lost
      planner.next(store, 0, maxRows).ifPresent(this::apply);
      assertEquals(List.of(), new FsckScan(store).step(Integer.MAX_VALUE));
      collectGarbage();
    }
    assertEquals(List.of(), leftovers());
  }

  private void collectGarbage() {
    NamespacePurgePlanner.sessions(store, NAMESPACE)
        .forEach(it -> apply(new EndSession(Caller.SERVICE, it, 0)));
    apply(new PurgeStep(0, maxRows, PurgeStep.Start.BEGINNING));
    List<Long> versions =
        store.all(FileVersion.class).stream().limit(maxRows).map(FileVersion::generation).toList();
    apply(new ExpireVersions(NAMESPACE, VersionPolicy.DISABLED, versions, List.of()));
    ReclaimHistory.Start.next(store, Optional.empty())
        .ifPresent(start -> apply(new ReclaimHistory(0, maxRows, start)));
  }

  private List<Row> leftovers() {
    return store.rows().stream()
        .filter(row ->
            switch (row) {
              case Counter counter -> counter.scope() != 0;
              case Chunk chunk -> chunk.liveBytes() > 0;
              case DerivedRow _ -> false; // fsck has matched it with its source
              default -> !SHARED.contains(row.key().table());
            })
        .limit(50)
        .toList();
  }

  private void apply(Command command) {
    Batch batch = new Batch(store);
    assertInstanceOf(
        Outcome.Done.class,
        batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command)));
    store.commit(store.appliedIndex() + 1, batch.changes());
  }
}
