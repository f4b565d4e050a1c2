package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.query.diff.DiffSnapshots;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a diff classifies changes, what it hides and what it costs. [SimulationTest] checks
/// that it is complete.
class DiffSnapshotsTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final HistoryFixture history = new HistoryFixture(fixture);

  @Test
  void classifiesRenamesSwapsLinksAndSaves() {
    create("d/", "d/kept", "d/edited", "x", "y", "doc", "one", "gone/", "gone/lost", "gone/saved");
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("one"), at("two")));
    history.snapshot("a");
    write("d/edited");
    write("one");
    rename("d", "e");
    rename("two", "three");
    fixture.runOk(new Rename(fixture.tick(), ALICE, at("x"), at("y"), Rename.RenameMode.EXCHANGE));
    create("tmp");
    rename("tmp", "doc");
    rename("gone/saved", "saved");
    deleteTree("gone");
    assertEquals(
        List.of(
            "ATTRIBUTES ",
            "CONTENT /doc",
            "CONTENT /e/edited",
            "CONTENT /one",
            "CONTENT /three",
            "DELETED /gone",
            "DELETED /gone/lost",
            "RENAMED/d /e",
            "RENAMED/gone/saved /saved",
            "RENAMED/two /three",
            "RENAMED/x /y",
            "RENAMED/y /x"),
        diff(ALICE, _ -> {}));
  }

  @Test
  void treeRestoredFromTheTrashIsCreated() {
    fixture.runOk(NamespaceUpdates.trash(MetadataFixture.ADMIN, "demo", 60));
    create("d/", "d/e/", "d/e/f");
    deleteTree("d");
    history.snapshot("a");
    fixture.runOk(new RestoreTrash(fixture.tick(), ALICE, NAMESPACE, 1, Optional.empty()));
    assertEquals(
        List.of("ATTRIBUTES ", "CREATED /d", "CREATED /d/e", "CREATED /d/e/f"),
        diff(ALICE, _ -> {}));
  }

  @Test
  void hidesNamesThatTheCallerCouldNotListThenOrCannotNow() {
    fixture.mkdir(ALICE, "private", 0700);
    fixture.mkdir(ALICE, "unlisted", 0711);
    create("private/old", "unlisted/secret/", "open/", "open/deleted");
    history.snapshot("a");
    create("unlisted/secret/new");
    rename("private/old", "shown");
    deleteTree("open/deleted");
    rename("open", "private/closed");
    Set<Boolean> incomplete = new HashSet<>();
    assertEquals(
        List.of("ATTRIBUTES ", "ATTRIBUTES /private", "CREATED /shown", "DELETED /open"),
        diff(MetadataFixture.BOB, page -> incomplete.add(page.incomplete())));
    assertTrue(incomplete.contains(true));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5, 8, 11, 14, 17, 20})
  void purgeAndReclamationBetweenPagesChangeNothing(int page) {
    create("x", "d/", "d/e/", "d/e/f", "d/g", "y", "z");
    history.snapshot("a");
    write("z");
    Snapshot middle = history.snapshot("b");
    write("x");
    deleteTree("d");
    FileVersion version = history.version("y");
    write("y");
    List<String> expected = diff(ALICE, _ -> {});
    AtomicInteger pages = new AtomicInteger();
    assertEquals(
        expected,
        diff(
            ALICE,
            _ -> {
              if (pages.incrementAndGet() == page) {
                fixture.runOk(new PurgeStep(fixture.tick(), 1_000, PurgeStep.Start.BEGINNING));
                history.delete(middle);
                history.delete(version);
                history.reclaim();
              }
            }));
    assertTrue(pages.get() > page);
  }

  @Test
  void rowsReadDependOnTheChangesAndAreBoundedPerPage() {
    create("d/");
    List<Integer> totals = new ArrayList<>();
    for (int files : List.of(100, 5_000)) {
      IntStream.range(0, files).forEach(i -> create("d/" + files + "-" + i));
      Snapshot snapshot = history.snapshot("a");
      IntStream.range(0, 100).forEach(i -> write("d/" + files + "-" + i * (files / 100)));
      totals.add(rowsRead(100));
      history.delete(snapshot);
    }
    assertEquals(totals.getFirst(), totals.getLast());
    history.snapshot("a");
    deleteTree("d");
    assertTrue(rowsRead(5_102) < 15 * 5_102);
  }

  private int rowsRead(int expectedChanges) {
    AtomicInteger rows = new AtomicInteger();
    StateReader counting =
        new StateReader() {
          @Override
          public <R extends Row> Optional<R> get(RowKey<R> key) {
            rows.incrementAndGet();
            return fixture.store().get(key);
          }

          @Override
          public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
            List<R> found = fixture.store().scan(range, limit);
            rows.addAndGet(Math.max(1, found.size()));
            return found;
          }
        };
    List<Integer> pages = new ArrayList<>();
    assertEquals(
        expectedChanges,
        DiffCheck.read(counting, query(ALICE, 500), _ -> pages.add(rows.getAndSet(0))).size());
    assertTrue(Collections.max(pages) < 550, pages::toString);
    return pages.stream().mapToInt(it -> it).sum();
  }

  private static DiffSnapshots query(Caller caller, int maxRows) {
    return new DiffSnapshots(
        caller, NAMESPACE, new Name("a"), Optional.empty(), Optional.empty(), maxRows);
  }

  private List<String> diff(Caller caller, Consumer<DiffSnapshots.Page> afterPage) {
    return DiffCheck.read(fixture.store(), query(caller, 1), afterPage).stream()
        .map(it -> it.kind() + it.oldPath() + " " + it.path())
        .sorted()
        .toList();
  }

  private void create(String... paths) {
    for (String path : paths) {
      if (path.endsWith("/")) {
        fixture.mkdir(ALICE, path, 0755);
      } else {
        fixture.createFile(ALICE, path, 0644);
      }
    }
  }

  private void write(String path) {
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at(path), 1));
  }

  private void rename(String from, String to) {
    fixture.runOk(new Rename(fixture.tick(), ALICE, at(from), at(to), Rename.RenameMode.REPLACE));
  }

  private void deleteTree(String path) {
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at(path)));
  }
}
