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
import io.skerry.metadata.state.Holds;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Bob's tree "t" goes only if he could remove each name in it.
class P5TreeRemovalTest {
  private final Scene scene = new Scene();

  @BeforeEach
  void bobHasATreeAndAliceSomethingPrivateInABoxOfHis() {
    scene.directory(BOB, "t", 0777);
    scene.directory(BOB, "box", 0777);
    scene.directory(ALICE, "box/private", 0700);
    scene.file(ALICE, "box/private/f", 0600);
  }

  private DeleteTree removal(Optional<TreeInspection> inspected) {
    return new DeleteTree(scene.tick(), BOB, at("t"), /* forGood= */ false, inspected);
  }

  private Rename move(String from, String to) {
    return new Rename(scene.tick(), BOB, at(from), at(to), Rename.Over.NO_REPLACE);
  }

  private void makeLarge() {
    for (int i = 0; i < TreeInspection.ROWS_MAX + 300; i++) {
      scene.directory(BOB, "t/m" + i, 0755);
    }
  }

  private Optional<TreeInspection> firstStep() {
    return removal(Optional.empty()).prepare(scene.store()).map(DeleteTree.Prepared::inspected);
  }

  private DeleteTree prepared(Optional<TreeInspection> begun) {
    Optional<DeleteTree.Prepared> step = removal(begun).prepare(scene.store());
    if (step.isEmpty()) {
      return removal(begun);
    }
    Optional<TreeInspection> known = Optional.of(step.get().inspected());
    return step.get().finished() ? removal(known) : prepared(known);
  }

  @Test
  void aDirectoryThatHeCannotEmptyKeepsAllOfTheTreeAndIsNamed() {
    scene.done(move("box", "t/box"));

    assertEquals(
        Outcome.rejected(
            ErrorCode.PERMISSION_DENIED,
            "Permission denied: its directory box/private may not be emptied; nothing was removed"),
        scene.run(removal(Optional.empty())));
    assertTrue(scene.exists("t/box/private/f"));
    scene.done(new DeleteTree(scene.tick(), ADMIN, at("t")));
  }

  @Test
  void emptyOpenAndOwnDirectoriesGo() {
    scene.directory(ALICE, "t/empty", 0700);
    scene.directory(ALICE, "t/open", 0777);
    scene.file(ALICE, "t/open/f", 0600);
    scene.directory(BOB, "t/own", 0555);
    scene.file(ADMIN, "t/own/f", 0600);

    scene.done(removal(Optional.empty()));
  }

  @Test
  void aStickyDirectoryKeepsWhatBelongsToOthers() {
    scene.directory(ALICE, "t/tmp", 01777);
    scene.file(BOB, "t/tmp/his", 0644);
    scene.file(ALICE, "t/tmp/hers", 0666);

    scene.rejected(ErrorCode.PERMISSION_DENIED, removal(Optional.empty()));
    scene.done(new Unlink(scene.tick(), ALICE, at("t/tmp/hers")));
    scene.done(removal(Optional.empty()));
  }

  @Test
  void whatAliceHasPutIntoTheTrashHeDoesNotDestroyThere() {
    Namespace demo = scene.store().get(Namespace.key(Scene.NAMESPACE)).orElseThrow();
    scene.store().commit(1_000, List.of(new Change.Put(demo.withTrashSeconds(3_600))));
    long number = scene.done(new DeleteTree(scene.tick(), ALICE, at("box"))).ids().get(1);

    assertEquals(Outcome.done(0L), scene.run(emptying(BOB, number)));
    assertEquals(Outcome.done(1L), scene.run(emptying(ALICE, number)));
  }

  private EmptyTrash emptying(Caller caller, long number) {
    return new EmptyTrash(scene.tick(), caller, Scene.NAMESPACE, List.of(number));
  }

  @Test
  void aLargeTreeGoesOnlyAfterItsInspection() {
    makeLarge();

    scene.rejected(ErrorCode.RETRY, removal(Optional.empty()));
    scene.done(prepared(Optional.empty()));
    assertFalse(scene.exists("t"));
  }

  @Test
  void theFilesOfDirectoriesWithoutOthersAreNotLookedAt() {
    for (int i = 0; i < TreeInspection.ROWS_MAX + 300; i++) {
      scene.file(BOB, "t/f" + i, 0644);
    }

    scene.done(removal(Optional.empty()));
  }

  @Test
  void whatIsRenamedToWhereTheInspectionHasBeenIsFound() {
    makeLarge();
    scene.done(move("box", "t/z"));
    scene.rejected(ErrorCode.PERMISSION_DENIED, prepared(Optional.empty()));

    Optional<TreeInspection> begun = firstStep();
    scene.done(move("t/z", "t/a"));

    scene.rejected(ErrorCode.PERMISSION_DENIED, prepared(begun));
  }

  @Test
  void whatIsMovedInAfterTheInspectionIsFound() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    scene.done(move("box", "t/m7/box"));

    scene.rejected(ErrorCode.PERMISSION_DENIED, removal);
    scene.done(move("t/m7/box", "box"));
    scene.done(removal);
  }

  @Test
  void whatIsMovedInByTheSameBatchIsFound() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    Batch batch = new Batch(scene.store(), Holds.NONE);

    Outcome moved = batch.execute(new Submission(BOB, Optional.empty(), move("box", "t/box")));
    Outcome removed = batch.execute(new Submission(BOB, Optional.empty(), removal));

    assertInstanceOf(Outcome.Done.class, moved);
    assertEquals(
        ErrorCode.PERMISSION_DENIED, assertInstanceOf(Outcome.Rejected.class, removed).code());
  }

  @Test
  void whatIsMadeOrClosedAfterTheInspectionIsFound() {
    makeLarge();
    scene.directory(ALICE, "t/tmp", 01777);
    scene.directory(ALICE, "t/late", 0700);
    DeleteTree removal = prepared(Optional.empty());

    for (String path : List.of("t/tmp/hers", "t/late/hers")) {
      scene.file(ALICE, path, 0666);
      scene.rejected(ErrorCode.PERMISSION_DENIED, removal);
      scene.done(new Unlink(scene.tick(), ALICE, at(path)));
    }
    scene.done(change("t", OptionalInt.of(01777), OptionalInt.of(ALICE.uid())));

    scene.rejected(ErrorCode.PERMISSION_DENIED, prepared(removal.inspected()));
  }

  @Test
  void touchingALargeDirectoryDoesNotBeginTheInspectionAnew() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    scene.done(change("t", OptionalInt.of(0755), OptionalInt.empty()));

    scene.done(removal);
  }

  @Test
  void whatHasGoneForGoodMeanwhileIsNotInTheWay() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    scene.done(move("box", "t/box"));
    scene.done(new DeleteTree(scene.tick(), ADMIN, at("t/box"), /* forGood= */ true));

    scene.done(removal);
  }

  private SetAttributes change(String path, OptionalInt mode, OptionalInt uid) {
    return new SetAttributes(
        scene.tick(), ADMIN, at(path), P5PermissionTest.change(mode, uid, OptionalInt.empty()));
  }

  @Test
  void anInspectionCountsNeitherForAnotherTreeNorAcrossLostEvents() {
    makeLarge();
    DeleteTree removal = prepared(Optional.empty());
    scene.done(move("t", "aside"));
    scene.done(move("box", "t"));
    scene.rejected(ErrorCode.PERMISSION_DENIED, removal);

    scene.done(move("t", "aside/z"));
    scene.done(move("aside", "t"));
    scene.done(new TrimFeed(Scene.NAMESPACE, Long.MAX_VALUE));

    scene.rejected(ErrorCode.RETRY, removal);
    scene.rejected(ErrorCode.PERMISSION_DENIED, prepared(removal.inspected()));
  }
}
