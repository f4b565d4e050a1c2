package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P5: a user can access only the trash entries that the user could have removed from their
/// directory.
class P5TrashTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);

  @BeforeEach
  void enableTrash() {
    trash.setRetention(60);
  }

  @Test
  void laterPermissionGrantDoesNotExposeEarlierEntries() {
    fixture.mkdir(ALICE, "private", 0700);
    fixture.mkdir(ALICE, "private/d", 0777);
    fixture.createFile(ALICE, "private/d/secret", 0644);
    long entryId = trash.remove(ALICE, "private/d/secret");
    trash.chmod(ALICE, "private", 0777);

    assertEquals(List.of(), trash.list(BOB, ""));
    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(BOB, entryId));
    assertEquals(0, trash.empty(BOB, entryId));

    assertEquals(List.of("/private/d/secret"), trash.list(ALICE, ""));
    assertEquals(List.of("/private/d/secret"), trash.list(ADMIN, ""));
    fixture.createFile(ALICE, "private/d/later", 0644);
    long later = trash.remove(ALICE, "private/d/later");
    assertEquals(List.of("/private/d/later"), trash.list(BOB, ""));
    fixture.runOk(trash.restore(BOB, later));
  }

  @Test
  void movingDirectoryDoesNotExposeItsTrashEntries() {
    fixture.mkdir(ALICE, "private", 0700);
    fixture.mkdir(ALICE, "private/d", 0777);
    fixture.createFile(ALICE, "private/d/secret", 0644);
    long entryId = trash.remove(ALICE, "private/d/secret");
    fixture.runOk(
        new Rename(fixture.tick(), ALICE, at("private/d"), at("d"), Rename.RenameMode.REPLACE));

    assertEquals(List.of(), trash.list(BOB, ""));
    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(BOB, entryId));
    assertEquals(List.of("/d/secret"), trash.list(ALICE, "/d"));
  }

  @Test
  void restoreRequiresCurrentPermission() {
    fixture.mkdir(ALICE, "shared", 0777);
    fixture.createFile(ALICE, "shared/f", 0644);
    long entryId = trash.remove(BOB, "shared/f");
    trash.chmod(ALICE, "shared", 0755);

    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(BOB, entryId, "mine"));
    assertEquals(List.of(), trash.list(BOB, ""));
  }

  @Test
  void stickyBitProtectsTrashEntries() {
    fixture.mkdir(ALICE, "tmp", 01777);
    fixture.mkdir(BOB, "tmp/b", 0755);
    long entryId = trash.remove(BOB, "tmp/b");
    Caller carol = new Caller("user/carol", 1002, 1002, List.of(), false);

    assertEquals(List.of(), trash.list(carol, ""));
    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(carol, entryId));
    assertEquals(List.of("/tmp/b"), trash.list(ALICE, ""), "alice owns the directory");
  }

  @Test
  void entriesOfPermanentlyDeletedDirectoryRequireAdministrator() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    trash.empty(ALICE, trash.remove(ALICE, "d"));

    assertEquals(List.of(), trash.list(ALICE, ""));
    assertEquals(List.of("f"), trash.list(ADMIN, ""));
    fixture.assertRejected(ErrorCode.NOT_FOUND, trash.restore(ADMIN, file));
    fixture.runOk(trash.restore(ADMIN, file, "found"));
  }

  @Test
  void privateSuccessorHidesTheEntryFromOthers() {
    fixture.createFile(ALICE, "f", 0644);
    long entryId = trash.remove(BOB, "f");
    fixture.createFile(ALICE, "f", 0600);

    assertEquals(List.of(), trash.list(BOB, ""));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, entryId, "copy"));
    assertEquals(List.of("/f"), trash.list(ALICE, ""));
    trash.chmod(ALICE, "f", 0644);
    fixture.runOk(trash.restore(BOB, entryId, "copy"));
  }

  @Test
  void successorsOfAVersionApplyAfterRenamesAndDeletion() {
    VersionFixture files = new VersionFixture(fixture);
    files.save("f", 1);
    files.move("f", "f~");
    files.save("f", 2);
    trash.chmod(ALICE, "f", 0600);
    long backup = trash.remove(ALICE, "f~");
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, backup));

    files.move("f", "moved");
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, backup));
    trash.remove(ALICE, "moved");
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, backup));
    fixture.runOk(trash.restore(ALICE, backup));
  }

  @Test
  void recreatedDirectoryGovernsTheDeletedTree() {
    fixture.mkdir(ALICE, "d", 0777);
    fixture.mkdir(ALICE, "d/e", 0777);
    fixture.createFile(ALICE, "d/e/f", 0644);
    fixture.createFile(ALICE, "d/g", 0644);
    long file = trash.remove(ALICE, "d/g");
    long tree = trash.remove(ALICE, "d");

    fixture.mkdir(ALICE, "d", 0700);
    assertEquals(List.of(), trash.list(BOB, ""));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, file, "copy"));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, tree, "copy"));

    trash.chmod(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/e", 0755);
    fixture.createFile(ALICE, "d/e/f", 0600);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, trash.restore(BOB, tree, "copy"));
    trash.chmod(ALICE, "d/e/f", 0644);
    fixture.runOk(trash.restore(BOB, tree, "copy"));
  }

  @Test
  void restoredEntryDoesNotInheritADefaultAcl() {
    Inode original = fixture.createFile(ALICE, "f", 0640);
    long entryId = trash.remove(ALICE, "f");
    fixture.mkdir(ALICE, "team", 0755);
    List<Acl.Entry> open =
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 7),
            new Acl.Entry(Acl.Tag.USER, BOB.uid(), 7),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 7),
            new Acl.Entry(Acl.Tag.MASK, 0, 7),
            new Acl.Entry(Acl.Tag.OTHER, 0, 7));
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at("team"), true, open));

    fixture.runOk(trash.restore(ALICE, entryId, "team/f"));
    assertEquals(original.ownership(), fixture.stat("team/f").ownership());
    assertEquals(0, fixture.stat("team/f").extras().acl());
  }
}
