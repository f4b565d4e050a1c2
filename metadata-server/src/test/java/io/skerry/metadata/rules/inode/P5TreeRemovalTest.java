package io.skerry.metadata.rules.inode;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.P5PermissionTest;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Bob's tree "t" goes only if he could remove each name in it.
class P5TreeRemovalTest {
  private final Scene fixture = new Scene();

  @BeforeEach
  void bobHasATreeAndAliceSomethingPrivateInABoxOfHis() {
    fixture.directory(BOB, "t", 0777);
    fixture.directory(BOB, "box", 0777);
    fixture.directory(ALICE, "box/private", 0700);
    fixture.file(ALICE, "box/private/f", 0600);
  }

  private DeleteTree removal(Optional<TreeDeleteCheck> inspected) {
    return new DeleteTree(fixture.tick(), BOB, at("t"), /* forGood= */ false, inspected);
  }

  private Rename move(String from, String to) {
    return new Rename(fixture.tick(), BOB, at(from), at(to), Rename.RenameMode.NO_REPLACE);
  }

  private void makeLarge() {
    for (int i = 0; i < TreeDeleteCheck.MAX_ROWS + 300; i++) {
      fixture.directory(BOB, "t/m" + i, 0755);
    }
  }

  private Optional<TreeDeleteCheck> firstStep() {
    return removal(Optional.empty()).prepare(fixture.store()).map(DeleteTree.Prepared::priorCheck);
  }

  private DeleteTree prepared(Optional<TreeDeleteCheck> begun) {
    Optional<DeleteTree.Prepared> step = removal(begun).prepare(fixture.store());
    if (step.isEmpty()) {
      return removal(begun);
    }
    Optional<TreeDeleteCheck> known = Optional.of(step.get().priorCheck());
    return step.get().finished() ? removal(known) : prepared(known);
  }

  @Test
  void aDirectoryThatHeCannotEmptyKeepsAllOfTheTreeAndIsNamed() {
    fixture.done(move("box", "t/box"));

    assertEquals(
        Outcome.rejected(
            ErrorCode.PERMISSION_DENIED,
            "Permission denied: its directory box/private may not be emptied; nothing was removed"),
        fixture.run(removal(Optional.empty())));
    assertTrue(fixture.exists("t/box/private/f"));
    fixture.done(new DeleteTree(fixture.tick(), ADMIN, at("t")));
  }

  @Test
  void emptyOpenAndOwnDirectoriesGo() {
    fixture.directory(ALICE, "t/empty", 0700);
    fixture.directory(ALICE, "t/open", 0777);
    fixture.file(ALICE, "t/open/f", 0600);
    fixture.directory(BOB, "t/own", 0555);
    fixture.file(ADMIN, "t/own/f", 0600);

    fixture.done(removal(Optional.empty()));
  }

  @Test
  void aStickyDirectoryKeepsWhatBelongsToOthers() {
    fixture.directory(ALICE, "t/tmp", 01777);
    fixture.file(BOB, "t/tmp/his", 0644);
    fixture.file(ALICE, "t/tmp/hers", 0666);

    fixture.rejected(ErrorCode.PERMISSION_DENIED, removal(Optional.empty()));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("t/tmp/hers")));
    fixture.done(removal(Optional.empty()));
  }

  @Test
  void whatAliceHasPutIntoTheTrashHeDoesNotDestroyThere() {
    Namespace demo = fixture.store().get(Namespace.key(Scene.NAMESPACE)).orElseThrow();
    fixture.store().commit(1_000, List.of(new Change.Put(demo.withTrashSeconds(3_600))));
    long number = fixture.done(new DeleteTree(fixture.tick(), ALICE, at("box"))).ids().get(1);

    assertEquals(Outcome.done(0L), fixture.run(emptying(BOB, number)));
    assertEquals(Outcome.done(1L), fixture.run(emptying(ALICE, number)));
  }

  private EmptyTrash emptying(Caller caller, long number) {
    return new EmptyTrash(fixture.tick(), caller, Scene.NAMESPACE, List.of(number));
  }

  @Test
  void aLargeTreeGoesOnlyAfterItsInspection() {
    makeLarge();

    fixture.rejected(ErrorCode.RETRY, removal(Optional.empty()));
    fixture.done(prepared(Optional.empty()));
    assertFalse(fixture.exists("t"));
  }

  @Test
  void theFilesOfDirectoriesWithoutOthersAreNotLookedAt() {
    for (int i = 0; i < TreeDeleteCheck.MAX_ROWS + 300; i++) {
      fixture.file(BOB, "t/f" + i, 0644);
    }

    fixture.done(removal(Optional.empty()));
  }

  @Test
  void whatIsRenamedToWhereTheInspectionHasBeenIsFound() {
    makeLarge();
    fixture.done(move("box", "t/z"));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, prepared(Optional.empty()));

    Optional<TreeDeleteCheck> begun = firstStep();
    fixture.done(move("t/z", "t/a"));

    fixture.rejected(ErrorCode.PERMISSION_DENIED, prepared(begun));
  }

  @Test
  void whatIsMovedInAfterTheInspectionIsFound() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    fixture.done(move("box", "t/m7/box"));

    fixture.rejected(ErrorCode.PERMISSION_DENIED, removal);
    fixture.done(move("t/m7/box", "box"));
    fixture.done(removal);
  }

  @Test
  void whatIsMovedInByTheSameBatchIsFound() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE);

    Outcome moved = batch.execute(new Submission(BOB, Optional.empty(), move("box", "t/box")));
    Outcome removed = batch.execute(new Submission(BOB, Optional.empty(), removal));

    assertInstanceOf(Outcome.Done.class, moved);
    assertEquals(
        ErrorCode.PERMISSION_DENIED, assertInstanceOf(Outcome.Rejected.class, removed).code());
  }

  @Test
  void whatIsMadeOrClosedAfterTheInspectionIsFound() {
    makeLarge();
    fixture.directory(ALICE, "t/tmp", 01777);
    fixture.directory(ALICE, "t/late", 0700);
    DeleteTree removal = prepared(Optional.empty());

    for (String path : List.of("t/tmp/hers", "t/late/hers")) {
      fixture.file(ALICE, path, 0666);
      fixture.rejected(ErrorCode.PERMISSION_DENIED, removal);
      fixture.done(new Unlink(fixture.tick(), ALICE, at(path)));
    }
    fixture.done(change("t", OptionalInt.of(01777), OptionalInt.of(ALICE.uid())));

    fixture.rejected(ErrorCode.PERMISSION_DENIED, prepared(removal.priorCheck()));
  }

  @Test
  void touchingALargeDirectoryDoesNotBeginTheInspectionAnew() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    fixture.done(change("t", OptionalInt.of(0755), OptionalInt.empty()));

    fixture.done(removal);
  }

  @Test
  void whatHasGoneForGoodMeanwhileIsNotInTheWay() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    fixture.done(move("box", "t/box"));
    fixture.done(new DeleteTree(fixture.tick(), ADMIN, at("t/box"), /* forGood= */ true));

    fixture.done(removal);
  }

  private SetAttributes change(String path, OptionalInt mode, OptionalInt uid) {
    return new SetAttributes(
        fixture.tick(), ADMIN, at(path), P5PermissionTest.change(mode, uid, OptionalInt.empty()));
  }

  @Test
  void anInspectionCountsNeitherForAnotherTreeNorAcrossLostEvents() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    fixture.done(move("t", "aside"));
    fixture.done(move("box", "t"));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, removal);

    fixture.done(move("t", "aside/z"));
    fixture.done(move("aside", "t"));
    fixture.done(new TrimFeed(Scene.NAMESPACE, Long.MAX_VALUE));

    fixture.rejected(ErrorCode.RETRY, removal);
    fixture.rejected(ErrorCode.PERMISSION_DENIED, prepared(removal.priorCheck()));
  }
}
