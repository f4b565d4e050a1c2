package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RenameTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @BeforeEach
  void setUp() {
    fixture.createFile(ALICE, "f", 0644);
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "e", 0755);
    fixture.createFile(ALICE, "e/inside", 0644);
  }

  private Rename rename(String source, String target) {
    return rename(ALICE, source, target, false);
  }

  private Rename rename(Caller caller, String source, String target, boolean noReplace) {
    return new Rename(
        fixture.tick(),
        caller,
        at(source),
        at(target),
        noReplace ? Rename.RenameMode.NO_REPLACE : Rename.RenameMode.REPLACE);
  }

  @Test
  void fileReplacesFile() {
    Inode file = fixture.stat("f");
    fixture.runOk(rename("f", "e/inside"));

    assertFalse(fixture.exists("f"));
    assertEquals(file.id(), fixture.stat("e/inside").id());
    assertEquals(1, fixture.stat("e").children());
  }

  @Test
  void noReplaceRejectsExistingTarget() {
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, rename(ALICE, "f", "e/inside", true));
  }

  @Test
  void directoryReplacesOnlyEmptyDirectory() {
    fixture.assertRejected(ErrorCode.DIRECTORY_NOT_EMPTY, rename("d", "e"));
    fixture.runOk(rename("e", "d"));

    assertTrue(fixture.exists("d/inside"));
    assertEquals(3, fixture.stat("").links());
  }

  @Test
  void fileAndDirectoryDoNotReplaceEachOther() {
    fixture.assertRejected(ErrorCode.IS_A_DIRECTORY, rename("f", "d"));
    fixture.assertRejected(ErrorCode.NOT_A_DIRECTORY, rename("d", "f"));
  }

  @Test
  void renameIntoOwnSubtreeIsRejected() {
    fixture.mkdir(ALICE, "d/sub", 0755);

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, rename("d", "d/sub/x"));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, rename("d", "d/x"));
  }

  @Test
  void renameOntoItselfChangesNothing() {
    Inode before = fixture.stat("d");
    fixture.runOk(rename("d", "d"));

    assertEquals(before, fixture.stat("d"));
  }

  @Test
  void movingDirectoryUpdatesParent() {
    Inode target = fixture.stat("d");
    fixture.runOk(rename("e", "d/e"));

    assertEquals(target.id().value(), fixture.stat("d/e").parent());
    assertEquals(3, fixture.stat("d").links());
    assertEquals(2, fixture.stat("").children());
  }

  @Test
  void rootCannotBeRenamed() {
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, rename("", "x"));
  }

  @Test
  void crossNamespaceRenameIsRejected() {
    FileTarget elsewhere = new FileTarget(2, InodeId.ROOT, List.of(new Name("f")));
    fixture.assertRejected(
        ErrorCode.CROSS_NAMESPACE,
        new Rename(fixture.tick(), ALICE, at("f"), elsewhere, Rename.RenameMode.REPLACE));
  }

  @Test
  void p5StickyDirectoryProtectsEntriesOfOthers() {
    fixture.mkdir(ADMIN, "tmp", 01777);
    fixture.createFile(ALICE, "tmp/a", 0666);
    fixture.createFile(BOB, "tmp/b", 0666);

    fixture.assertRejected(ErrorCode.NOT_PERMITTED, rename(BOB, "tmp/a", "tmp/mine", false));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, rename(BOB, "tmp/b", "tmp/a", false));
    fixture.runOk(rename(BOB, "tmp/b", "tmp/c", false));
  }

  @Test
  void p5ReparentingDirectoryRequiresWritePermissionOnIt() {
    fixture.mkdir(ALICE, "open", 0777);
    fixture.mkdir(ALICE, "open/closed", 0755);

    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, rename(BOB, "open/closed", "stolen", false));
    fixture.runOk(rename(BOB, "open/closed", "open/renamed", false));
  }
}
