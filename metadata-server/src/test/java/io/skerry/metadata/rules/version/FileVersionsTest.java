package io.skerry.metadata.rules.version;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.query.ListVersionedNames;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which changes create versions, where they are listed and who can read them.
final class FileVersionsTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);

  @Test
  void eachSaveIsOneVersionWithItsOwnAuthor() {
    files.save("f", 1);
    files.write(ALICE, "f", 1, 1);
    files.write(ALICE, "f", 0, 3);
    long written = fixture.stat("f").times().ctimeNanos();
    files.save(BOB, "f", 4);
    files.save(BOB, "f", 5);
    files.run(ALICE, new Truncate(fixture.tick(), ALICE, at("f"), 0));
    files.save("f", 6);
    files.run(BOB, new CloneRange(fixture.tick(), BOB, at("f"), 0, 1, at("f"), 6, 0));

    files.assertHistory(ALICE, "f", 7, 6, 5, 4, 3);
    List<LastWrite> writes =
        files.list(ALICE, "f").stream().map(it -> LastWrite.of(it.file())).toList();
    assertEquals(
        Stream.of(BOB, ALICE, BOB, BOB, ALICE).map(Caller::uid).toList(),
        writes.stream().map(LastWrite::uid).toList());
    assertEquals(written, writes.getLast().nanos());
  }

  @ParameterizedTest
  @ValueSource(strings = {"notes.tmp", "notes.new", "sedX1b2"})
  void countAppliesAcrossSavesThatRenameOverTheName(String temporary) {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 2));
    for (int size = 1; size <= 5; size++) {
      files.save(temporary, size);
      files.move(temporary, "notes");
    }
    files.assertHistory(ALICE, "notes", 5, 4, 3);
    assertEquals(2, files.count());

    files.move("notes", "renamed");
    files.assertHistory(ALICE, "renamed", 5, 4, 3);
    files.save("renamed", 6);
    files.assertHistory(ALICE, "renamed", 6, 5, 4);
    assertEquals(2, files.count());
  }

  @ParameterizedTest
  @CsvSource({"notes~,true", "notes~,false", "notes.1,true", "notes.bak,false", "backup,true"})
  void historyStaysWithANameThatIsMovedToABackupAndRecreated(String backup, boolean removed) {
    files.save("notes", 1);
    for (int size = 2; size <= 4; size++) {
      files.move("notes", backup);
      files.save("notes", size);
      files.save(".notes.swp", 100);
      if (removed) {
        files.delete(backup, false);
      }
    }
    files.assertHistory(BOB, "notes", 4, 3, 2, 1);
    assertEquals(3, files.count());
  }

  @Test
  void hardLinksShareChangesInPlace() {
    files.save("a", 1);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("a"), at("b")));
    files.save("b", 2);
    files.assertHistory(ALICE, "b", 2, 1);
    files.delete("a", false);
    files.assertHistory(ALICE, "b", 2, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3_600})
  void historySurvivesTheDeletionAndRecreationOfItsDirectories(int trashSeconds) {
    trash.setRetention(trashSeconds);
    makeDirectories();
    files.save("d/e/f", 1, 2);
    files.delete("d", false);
    files.assertHistory(BOB, "d/e/f", 2, 1);
    files.settle();
    makeDirectories();
    files.save("d/e/f", 3);
    List.of("d/e/f", "d/e", "d").forEach(path -> files.delete(path, false));
    files.assertHistory(BOB, "d/e/f", 3, 2, 1);

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, new PurgeVersions(BOB, at("d/e/f")));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, new PurgeVersions(BOB, at("d")));
    fixture.runOk(new PurgeVersions(ALICE, at("d")));
    files.assertHistory(ADMIN, "d/e/f");
  }

  @Test
  void backgroundPurgeKeepsTheFilesOfALargeTree() {
    makeDirectories();
    for (int i = 0; i < 600; i++) {
      files.save("d/e/" + i, 1);
    }
    files.delete("d", false);
    files.settle();
    assertEquals(600, files.count());
    files.assertHistory(BOB, "d/e/99", 1);

    fixture.runOk(new PurgeVersions(ALICE, at("d")));
    assertNothingRemains();
  }

  @Test
  void permanentDeletionRemovesHistoryUnlessAnotherFileSharesIt() {
    makeDirectories();
    files.save("d/e/f", 1, 2);
    files.save("d/e/g", 3, 4);
    files.move("d/e/g", "g");
    files.delete("d", true);
    files.settle();
    files.assertHistory(ADMIN, "d/e/f");
    files.assertHistory(BOB, "g", 4, 3);

    files.move("g", "h");
    files.delete("h", true);
    assertNothingRemains();
  }

  @Test
  void restrictingAFileHidesTheInodesThatItReplaced() throws RejectedException {
    files.save("f", 1);
    files.save("new", 2);
    files.move("new", "f");
    var direct = at(".snapshots/@" + files.list(BOB, "f").getLast().generation());
    Inode version = new Lookup(BOB, direct).execute(fixture.store());
    assertTrue(Permissions.isAllowed(fixture.store(), BOB, version, Permissions.READ));

    trash.chmod(ALICE, "f", 0600);
    assertFalse(Permissions.isAllowed(fixture.store(), BOB, version, Permissions.READ));
    files.delete("f", false);
    files.assertHistory(BOB, "f");
    files.assertHistory(ALICE, "f", 2, 1);
  }

  @Test
  void deletedDirectoryKeepsItsLastPermissions() {
    makeDirectories();
    files.save("d/e/f", 1, 2);
    trash.chmod(ALICE, "d", 0700);
    files.delete("d", false);
    files.settle();
    makeDirectories();
    files.assertHistory(BOB, "d/e/f");
    files.assertHistory(ALICE, "d/e/f", 2, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void savesDoNotEvictAnotherUsersVersions(boolean deleted) {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 3));
    fixture.mkdir(ALICE, "s", 01777);
    files.save("s/t", 1, 2);
    if (deleted) {
      files.delete("s/t", false);
    }
    for (int size = 3; size <= 9; size++) {
      files.save(BOB, "s/t", size);
    }
    files.save("s/t", 10, 11);
    files.assertHistory(ALICE, "s/t", 11, 10, 9, 8, 7, 2, 1);
    assertEquals(6, files.count());
  }

  @Test
  void usersOfAStickyDirectoryEachSeeTheirPrivateHistory() {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 2));
    fixture.mkdir(ADMIN, "s", 01777);
    files.save("s/t", 1, 2);
    trash.chmod(ALICE, "s/t", 0600);
    files.delete("s/t", false);
    for (int size = 3; size <= 7; size++) {
      files.save(BOB, "s/t", size);
    }
    trash.chmod(BOB, "s/t", 0600);
    files.assertHistory(ALICE, "s/t", 2, 1);
    files.assertHistory(BOB, "s/t", 7, 6, 5);
  }

  @Test
  void renamesNeitherCarryOffNorDisplaceProtectedVersions() {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 2));
    fixture.mkdir(ADMIN, "s", 01777);
    fixture.mkdir(BOB, "b", 0777);
    files.save("s/t", 1, 2);
    files.delete("s/t", false);
    files.save(BOB, "b/t", 3);
    files.save("b/t", 4, 5);
    files.save(BOB, "b/t", 6);
    var mode = Rename.RenameMode.REPLACE;
    files.run(BOB, new Rename(fixture.tick(), BOB, at("b/t"), at("s/t"), mode));
    files.run(BOB, new Rename(fixture.tick(), BOB, at("s/t"), at("b/u"), mode));
    files.run(BOB, new PurgeVersions(BOB, at("b/u")));
    files.assertHistory(ALICE, "s/t", 2, 1);
  }

  @Test
  void purgingAFormerNameSparesADirectoryThatTheCallerCannotWrite() {
    makeDirectories();
    fixture.mkdir(ADMIN, "s", 0777);
    files.save(BOB, "s/f", 1);
    files.save(BOB, "s/f", 2);
    files.move("s/f", "d/f");
    files.delete("d/f", false);
    files.run(BOB, new PurgeVersions(BOB, at("s/f")));
    files.assertHistory(ALICE, "d/f", 2, 1);
  }

  @Test
  void removingAndRecreatingADirectoryKeepsAnotherOwnersVersions() {
    fixture.mkdir(ADMIN, "s", 0777);
    fixture.mkdir(ALICE, "s/d", 0755);
    files.save("s/d/f", 1, 2);
    files.delete("s/d/f", false);
    files.run(BOB, new DeleteTree(fixture.tick(), BOB, at("s/d"), false));
    for (int i = 0; i < 20; i++) {
      fixture.mkdir(BOB, "s/d", 0755);
      files.save(BOB, "s/d/g", 3);
      files.run(BOB, new DeleteTree(fixture.tick(), BOB, at("s/d"), false));
    }
    fixture.mkdir(BOB, "s/d", 0755);
    files.settle();
    files.assertHistory(ALICE, "s/d/f", 2, 1);
    assertEquals(2 + DeletedDirectories.MAX_PER_NAME, files.count());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3_600})
  void directoryListsTheNamesWithReadableHistory(int trashSeconds) throws RejectedException {
    trash.setRetention(trashSeconds);
    makeDirectories();
    files.save("d/e/f", 1);
    files.save("d/r", 1);
    files.move("d/r", "d/x8");
    files.save("d/x8", 2);
    files.delete("d/x8", false);
    files.save("d/x", 1, 2);
    files.save("d/private", 1, 2);
    trash.chmod(ALICE, "d/private", 0600);
    trash.chmod(ALICE, "d/e", 0711);
    assertEquals(List.of("x", "-x8"), names(BOB, "d"));
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertThrows(RejectedException.class, () -> names(BOB, "d/e")).code());
    files.delete("d", false);
    files.settle();
    assertEquals(List.of("-d/"), names(BOB, ""));
    assertEquals(List.of("-x", "-x8"), names(BOB, "d"));
    assertEquals(List.of("-f"), names(ALICE, "d/e"));
    makeDirectories();
    files.save("d/x", 3, 4);
    assertEquals(List.of("-e/", "-private", "x", "-x8"), names(ALICE, "d"));
  }

  /// Lists a directory with one name per page. Deleted names start with a minus sign.
  private List<String> names(Caller caller, String path) throws RejectedException {
    List<String> names = new ArrayList<>();
    Optional<Name> after = Optional.empty();
    do {
      var page = new ListVersionedNames(caller, at(path), after, 1).execute(fixture.store());
      for (var entry : page.entries()) {
        names.add((entry.deleted() ? "-" : "") + entry.name() + (entry.directory() ? "/" : ""));
      }
      after = page.next();
    } while (after.isPresent());
    return names;
  }

  private void makeDirectories() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/e", 0755);
  }

  private void assertNothingRemains() {
    files.settle();
    assertEquals(0, files.count());
    assertEquals(List.of(), fixture.store().all(Chunk.class));
    assertEquals(List.of(), fixture.store().all(DeletedDirectory.class));
  }
}
