package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.TrashScene;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P5: nobody gets out of the trash what he could not have taken out of its directory.
class P5TrashTest {
  private final Scene fixture = new Scene();
  private final TrashScene trash = new TrashScene(fixture);

  @BeforeEach
  void keepThings() {
    trash.keep(60);
  }

  @Test
  void whoCouldNotRemoveItThenNeitherSeesNorRestoresItNow() {
    fixture.directory(ALICE, "private", 0700);
    fixture.directory(ALICE, "private/d", 0777);
    fixture.file(ALICE, "private/d/secret", 0644);
    long number = trash.remove(ALICE, "private/d/secret");
    trash.mode(ALICE, "private", 0777);

    assertEquals(List.of(), trash.listed(BOB, ""));
    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(BOB, number));
    assertEquals(0, trash.empty(BOB, number));

    assertEquals(List.of("/private/d/secret"), trash.listed(ALICE, ""));
    assertEquals(List.of("/private/d/secret"), trash.listed(ADMIN, ""));
    fixture.file(ALICE, "private/d/later", 0644);
    long later = trash.remove(ALICE, "private/d/later");
    assertEquals(List.of("/private/d/later"), trash.listed(BOB, ""));
    fixture.done(trash.restore(BOB, later));
  }

  @Test
  void aDirectoryThatIsMovedToOthersTakesNothingOfItsTrashWithIt() {
    fixture.directory(ALICE, "private", 0700);
    fixture.directory(ALICE, "private/d", 0777);
    fixture.file(ALICE, "private/d/secret", 0644);
    long number = trash.remove(ALICE, "private/d/secret");
    fixture.done(
        new Rename(fixture.tick(), ALICE, at("private/d"), at("d"), Rename.RenameMode.REPLACE));

    assertEquals(List.of(), trash.listed(BOB, ""));
    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(BOB, number));
    assertEquals(List.of("/d/secret"), trash.listed(ALICE, "/d"));
  }

  @Test
  void whoIsNoLongerLetInGetsNothingOut() {
    fixture.directory(ALICE, "shared", 0777);
    fixture.file(ALICE, "shared/f", 0644);
    long number = trash.remove(BOB, "shared/f");
    trash.mode(ALICE, "shared", 0755);

    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(BOB, number, "mine"));
    assertEquals(List.of(), trash.listed(BOB, ""));
  }

  @Test
  void aStickyDirectoryProtectsWhatWasInIt() {
    fixture.directory(ALICE, "tmp", 01777);
    fixture.directory(BOB, "tmp/b", 0755);
    long number = trash.remove(BOB, "tmp/b");
    Caller carol = new Caller("user/carol", 1002, 1002, List.of(), false);

    assertEquals(List.of(), trash.listed(carol, ""));
    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(carol, number));
    assertEquals(List.of("/tmp/b"), trash.listed(ALICE, ""), "the directory is hers");
  }

  @Test
  void whatLostItsDirectoryForGoodIsLeftToAdministrators() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    long file = trash.remove(ALICE, "d/f");
    trash.empty(ALICE, trash.remove(ALICE, "d"));

    assertEquals(List.of(), trash.listed(ALICE, ""));
    assertEquals(List.of("f"), trash.listed(ADMIN, ""));
    fixture.rejected(ErrorCode.NOT_FOUND, trash.restore(ADMIN, file));
    fixture.done(trash.restore(ADMIN, file, "found"));
  }
}
