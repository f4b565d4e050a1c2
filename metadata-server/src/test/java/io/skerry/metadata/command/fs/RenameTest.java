package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RenameTest {
  private final Scene fixture = new Scene();

  @BeforeEach
  void aFileAndTwoDirectories() {
    fixture.file(ALICE, "f", 0644);
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "e", 0755);
    fixture.file(ALICE, "e/inside", 0644);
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
  void aFileTakesThePlaceOfAFile() {
    Inode file = fixture.stat("f");
    fixture.done(rename("f", "e/inside"));

    assertFalse(fixture.exists("f"));
    assertEquals(file.id(), fixture.stat("e/inside").id());
    assertEquals(1, fixture.stat("e").children());
  }

  @Test
  void noReplaceKeepsWhatIsThere() {
    fixture.rejected(ErrorCode.ALREADY_EXISTS, rename(ALICE, "f", "e/inside", true));
  }

  @Test
  void aDirectoryTakesThePlaceOfAnEmptyDirectoryOnly() {
    fixture.rejected(ErrorCode.DIRECTORY_NOT_EMPTY, rename("d", "e"));
    fixture.done(rename("e", "d"));

    assertTrue(fixture.exists("d/inside"));
    assertEquals(3, fixture.stat("").links());
  }

  @Test
  void fileAndDirectoryDoNotReplaceEachOther() {
    fixture.rejected(ErrorCode.IS_A_DIRECTORY, rename("f", "d"));
    fixture.rejected(ErrorCode.NOT_A_DIRECTORY, rename("d", "f"));
  }

  @Test
  void renameIntoOwnSubtreeIsRejected() {
    fixture.directory(ALICE, "d/sub", 0755);

    fixture.rejected(ErrorCode.INVALID_ARGUMENT, rename("d", "d/sub/x"));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, rename("d", "d/x"));
  }

  @Test
  void renameOntoItselfChangesNothing() {
    Inode before = fixture.stat("d");
    fixture.done(rename("d", "d"));

    assertEquals(before, fixture.stat("d"));
  }

  @Test
  void movedDirectoryKnowsItsNewParent() {
    Inode target = fixture.stat("d");
    fixture.done(rename("e", "d/e"));

    assertEquals(target.id().value(), fixture.stat("d/e").parent());
    assertEquals(3, fixture.stat("d").links());
    assertEquals(2, fixture.stat("").children());
  }

  @Test
  void theRootStays() {
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, rename("", "x"));
  }

  @Test
  void otherNamespacesAreOutOfReach() {
    FileTarget elsewhere = new FileTarget(2, InodeId.ROOT, List.of(new Name("f")));
    fixture.rejected(
        ErrorCode.CROSS_NAMESPACE,
        new Rename(fixture.tick(), ALICE, at("f"), elsewhere, Rename.RenameMode.REPLACE));
  }

  @Test
  void p5StickyDirectoryProtectsEntriesOfOthers() {
    fixture.directory(ADMIN, "tmp", 01777);
    fixture.file(ALICE, "tmp/a", 0666);
    fixture.file(BOB, "tmp/b", 0666);

    fixture.rejected(ErrorCode.NOT_PERMITTED, rename(BOB, "tmp/a", "tmp/mine", false));
    fixture.rejected(ErrorCode.NOT_PERMITTED, rename(BOB, "tmp/b", "tmp/a", false));
    fixture.done(rename(BOB, "tmp/b", "tmp/c", false));
  }

  @Test
  void p5MovingADirectoryElsewhereTakesWritePermissionOnIt() {
    fixture.directory(ALICE, "open", 0777);
    fixture.directory(ALICE, "open/closed", 0755);

    fixture.rejected(ErrorCode.PERMISSION_DENIED, rename(BOB, "open/closed", "stolen", false));
    fixture.done(rename(BOB, "open/closed", "open/renamed", false));
  }
}
