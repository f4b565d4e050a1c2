package io.skerry.sync.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The decisions by which snapshot replication takes a file of the target for a finished copy.
final class InodeMapTest {
  private final Database database;
  private final InodeMap map;

  InodeMapTest() throws IOException {
    database =
        Database.open(
            Optional.empty(),
            1,
            Stream.concat(InodeMap.SCHEMA.stream(), Worklist.SCHEMA.stream()).toList());
    map = new InodeMap(database, "a;", "b;", true);
    map.put(file(10, 1), file(20, 7), Layout.EMPTY);
  }

  @AfterEach
  void close() throws IOException {
    database.close();
  }

  private static FileStatus file(long inode, long version) {
    return new FileStatus(
        "/n/file",
        "file",
        FileType.REGULAR,
        0644,
        "",
        "",
        0,
        0,
        1,
        1,
        Instant.EPOCH,
        Instant.EPOCH,
        Instant.EPOCH,
        version,
        Optional.empty(),
        inode,
        0,
        false,
        false,
        0,
        0);
  }

  @Test
  void aChangeOnEitherSideInvalidatesACopy() throws IOException {
    InodeMap.Copy copy = map.bySource(10).orElseThrow();

    assertTrue(copy.isOf(file(new InodeId(10).inView(3).value(), 1)));
    assertTrue(copy.isStoredIn(file(20, 7)));
    assertFalse(copy.isOf(file(10, 2)));
    assertFalse(copy.isStoredIn(file(20, 8)));
  }

  @Test
  void aTargetInodeIsTheCopyOfOneFileOnly() throws IOException {
    map.put(file(11, 1), file(20, 8), Layout.EMPTY);

    assertEquals(Optional.empty(), map.bySource(10));
    assertEquals(11, map.byTarget(20).orElseThrow().source());
  }

  @Test
  void copiesRemainValidAfterASwitchover() throws IOException {
    assertEquals(
        Optional.of(new InodeMap.Copy(20, 7, 10, 1)),
        new InodeMap(database, "b;", "a;", true).bySource(20));
  }

  @Test
  void aRestoreFromBackupDiscardsEverything() throws IOException {
    map.completeRound("first");

    InodeMap restored = new InodeMap(database, "a;", "b2;", true);

    assertEquals(Optional.empty(), restored.bySource(10));
    assertFalse(restored.covers("first"));
  }

  @Test
  void aCompletedRoundThatWasNotCommittedIsNotTrustedLater() throws IOException {
    map.beginRound("first");
    map.completeRound("second");
    assertTrue(map.covers("first") && map.covers("second"));

    map.beginRound("first");

    assertTrue(map.covers("first"));
    assertFalse(map.covers("second"));
  }

  @Test
  void aRenamedFileKeepsItsCopyAndADeletedOneLosesIt() throws IOException {
    map.put(file(11, 1), file(21, 1), Layout.EMPTY);
    Worklist work = new Worklist(database);
    var root = new Worklist.Node(InodeTree.ROOT, InodeTree.ROOT, "", true);
    work.add(new Worklist.Node(10, 20, "renamed", false), false);
    work.addMissing(root, file(10, 1), false);
    work.addStray(root, file(20, 7), Worklist.Fate.DELETED);
    work.addStray(root, file(21, 1), Worklist.Fate.DELETED);

    assertTrue(work.planMoves());
    map.completeRound("first");

    assertTrue(map.bySource(10).isPresent());
    assertEquals(Optional.empty(), map.bySource(11));
  }
}
