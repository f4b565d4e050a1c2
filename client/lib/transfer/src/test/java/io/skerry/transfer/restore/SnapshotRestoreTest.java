package io.skerry.transfer.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.FakeNamespace;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class SnapshotRestoreTest implements RestoreListener {
  private static final Map<String, String> MONDAY =
      Map.of("changed", "monday", "dir/deleted", "monday", "untouched", "monday");
  private static final Map<String, String> TUESDAY =
      Map.of("changed", "tuesday", "new/file", "tuesday", "untouched", "monday");

  private final FakeNamespace namespace = new FakeNamespace();
  private final List<String> safetySnapshots = new CopyOnWriteArrayList<>();
  private final Map<String, Action> actions = new ConcurrentHashMap<>();
  private final Set<String> conflicts = ConcurrentHashMap.newKeySet();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private Runnable afterSafetySnapshot = () -> {};

  SnapshotRestoreTest() throws SkerryException {
    MONDAY.forEach((path, text) -> namespace.write("/n/" + path, text));
    namespace.snapshot("monday");
    namespace.deleteTree("/n/dir");
    namespace.write("/n/changed", "tuesday");
    namespace.write("/n/new/file", "tuesday");
  }

  @Override
  public void started(SnapshotStatus safety) {
    safetySnapshots.add(safety.path());
    afterSafetySnapshot.run();
  }

  @Override
  public void completed(Action action, String path) {
    if (action != Action.UNCHANGED) {
      actions.put(path, action);
    }
  }

  @Override
  public void conflict(String path) {
    conflicts.add(path);
  }

  @Override
  public void failed(String path, SkerryException cause) {
    failures.add(path);
  }

  private SnapshotRestore restore(String... path) throws SkerryException {
    return SnapshotRestore.of(namespace.client(), "n", "monday", List.of(path));
  }

  private void fail(String path, ErrorCode code) {
    namespace.beforeChange(
        path,
        () -> {
          throw SkerryException.of(code, path);
        });
  }

  @Test
  void everythingThatIsReplacedOrDeletedIsInTheSafetySnapshot() throws IOException {
    long inode = namespace.files().stat("/n/changed").inode();

    restore().run(this);

    assertEquals(MONDAY, namespace.contents("/n"));
    assertEquals(TUESDAY, namespace.contents(safetySnapshots.get(0)));
    assertEquals(inode, namespace.files().stat("/n/changed").inode());
    assertEquals(Set.of(), conflicts);
    assertEquals(Set.of(), failures);
  }

  @Test
  void aDryRunPredictsTheChangesAndMakesNone() throws IOException {
    restore().dryRun(this);
    Map<String, Action> predicted = Map.copyOf(actions);
    assertEquals(TUESDAY, namespace.contents("/n"));
    assertEquals(List.of(), safetySnapshots);
    actions.clear();

    restore().run(this);

    assertEquals(
        Map.of(
            "/n/changed",
            Action.REPLACE,
            "/n/dir",
            Action.CREATE,
            "/n/dir/deleted",
            Action.CREATE,
            "/n/new",
            Action.DELETE,
            "/n/new/file",
            Action.DELETE),
        actions);
    assertEquals(actions, predicted);
  }

  @Test
  void nothingChangesWithoutASafetySnapshot() {
    fail("snapshot", ErrorCode.QUOTA_EXCEEDED);

    assertThrows(SkerryException.class, () -> restore().run(this));

    assertEquals(TUESDAY, namespace.contents("/n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"changed", "new/file", "dir/deleted", "created"})
  void aWriteAfterTheSafetySnapshotIsKept(String path) throws IOException {
    afterSafetySnapshot = () -> namespace.write("/n/" + path, "wednesday");

    restore().run(this);

    assertEquals("wednesday", namespace.contents("/n").get(path));
    assertEquals(Set.of("/n/" + path), conflicts);
  }

  @ParameterizedTest
  @ValueSource(strings = {"changed", "new/file", "dir/deleted"})
  void aWriteJustBeforeTheChangeIsKept(String path) throws IOException {
    namespace.beforeChange("/n/" + path, () -> namespace.write("/n/" + path, "wednesday"));

    restore().run(this);

    assertEquals("wednesday", namespace.contents("/n").get(path));
    assertEquals(Set.of("/n/" + path), conflicts);
  }

  @Test
  void restoringOnePathCreatesItsParentsAndLeavesTheRest() throws IOException {
    restore("dir", "deleted").run(this);

    Map<String, String> expected = new HashMap<>(TUESDAY);
    expected.put("dir/deleted", "monday");
    assertEquals(expected, namespace.contents("/n"));
  }

  @Test
  void aPathThatTheSnapshotLacksIsRefusedInsteadOfDeleted() {
    assertEquals(
        ErrorCode.NOT_FOUND, assertThrows(SkerryException.class, () -> restore("new")).errorCode());
  }

  @Test
  void anUnreadableSnapshotDirectoryIsNotTakenForEmpty() throws IOException {
    namespace.write("/n/dir/deleted", "tuesday");
    fail("/n/.snapshots/monday/dir/", ErrorCode.PERMISSION_DENIED);

    restore().run(this);

    assertEquals(Set.of("/n/dir"), failures);
    assertEquals("tuesday", namespace.contents("/n").get("dir/deleted"));
    assertEquals("monday", namespace.contents("/n").get("changed"));
  }

  @Test
  void aRestoreThatAnOutageStoppedCanBeRepeated() throws IOException {
    fail("/n/changed", ErrorCode.UNAVAILABLE);
    assertThrows(SkerryException.class, () -> restore().run(this));

    restore().run(this);

    assertEquals(MONDAY, namespace.contents("/n"));
  }
}
