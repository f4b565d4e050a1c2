package io.skerry.metadata.command.deletion;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.keys.AdvanceReencryption;
import io.skerry.metadata.command.keys.StartReencryption;
import io.skerry.metadata.command.snapshot.AdvanceSiteRecoveryPoint;
import io.skerry.metadata.fsck.CopyFindings;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeleteNamespaceTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture versions = new VersionFixture(fixture);
  private final HistoryFixture history = new HistoryFixture(fixture);

  private Command delete(boolean recursive) {
    return new DeleteNamespace(fixture.tick(), ADMIN, NAMESPACE, recursive);
  }

  private void change(Consumer<Overlay> change) {
    fixture.runOk(state -> {
      change.accept(state);
      return Outcome.done();
    });
  }

  private void add(String content) {
    switch (content) {
      case "file" -> versions.save("file", 10);
      case "snapshot" -> history.snapshot("s");
      case "version" -> {
        fixture.mkdir(ALICE, "d", 0777);
        versions.save("d/f", 1, 2);
        versions.delete("d", false);
      }
      case "trash" -> {
        versions.set(NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1)));
        fixture.mkdir(ALICE, "t", 0777);
        versions.delete("t", false);
      }
      default -> throw new AssertionError(content);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"file", "snapshot", "version", "trash"})
  void contentsNeedRecursiveDeletion(String content) {
    add(content);
    fixture.assertRejected(ErrorCode.DIRECTORY_NOT_EMPTY, delete(false));
    fixture.runOk(delete(true));
    assertEquals(
        List.of(),
        new FsckScan(fixture.store(), Set.of(), new CopyFindings(String::valueOf))
            .step(Integer.MAX_VALUE));
    new PurgeCheck(fixture.store(), 1).run();
  }

  @Test
  void lockedSnapshotRefusesRecursiveDeletion() {
    Snapshot snapshot = history.snapshot("s");
    change(state -> RestorePoints.update(state, snapshot.withLockedUntil(1)));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, delete(true));
  }

  @Test
  void requestsAndImportsInFlightChangeNothingAfterDeletion() {
    long session = fixture.openSession(ALICE);
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new DeleteNamespace(0, ALICE, NAMESPACE, true));
    fixture.runOk(delete(false));
    List<Row> rows = fixture.store().rows();

    fixture.runOk(delete(false));
    fixture.runOk(MetadataFixture.clusterMapImport(1));
    fixture.runOk(
        new AdvanceSiteRecoveryPoint(
            0, NAMESPACE, Optional.empty(), List.of(), Optional.of(new Name("s"))));
    assertEquals(rows, fixture.store().rows());
    RequestKey request = new RequestKey(session, 1, 1, 0).inNamespace(NAMESPACE, 0);
    assertEquals(
        Outcome.rejected(ErrorCode.STALE, "the namespace was deleted"),
        fixture.submit(
            new Submission(
                ALICE, Optional.of(request), MetadataFixture.fileChange(_ -> Outcome.done()))));
  }

  @Test
  void queuesOfBackgroundWorkArePurged() {
    for (int i = 0; i < 5; i++) {
      versions.save("f" + i, 10, 20);
    }
    fixture.runOk(new StartReencryption(0, ADMIN, NAMESPACE, 1));
    fixture.runOk(new AdvanceReencryption(NAMESPACE, List.of(), fixture::key));
    assertEquals(5, fixture.store().all(PendingReencryption.class).size());
    change(state -> state.put(new FeedTimeline(NAMESPACE, 7, 1)));
    change(state -> state.put(new QuotaScan(NAMESPACE, InodeId.ROOT, Optional.empty())));
    new PurgeCheck(fixture.store(), 2).run();
  }

  @Test
  void successorInAnotherGroupRepeatsNoIds() {
    add("version");
    fixture.runOk(delete(true));
    Overlay other = new Overlay(new MemoryStore());
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    Namespace successor =
        new Namespace(
            9, "demo", 0, 0, 0777, 2, map.namespaces().getFirst().policy(), new byte[40], 1);
    var _ =
        new ImportDeletedNamespaces(0, fixture.store().all(DeletedNamespace.class)).apply(other);
    var _ =
        new ImportClusterMap(0, 2, map.cluster(), 2, List.of(), List.of(), List.of(successor))
            .apply(other);

    for (Counter.Kind kind : DeletedNamespace.OBJECT_IDS) {
      assertTrue(other.next(kind, 9) > fixture.store().counter(kind, NAMESPACE), kind::toString);
    }
    assertTrue(other.next(Counter.Kind.SESSION, 0) > fixture.openSession(ALICE));
  }
}
