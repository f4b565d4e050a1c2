package io.skerry.metadata.rules.inode;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.P5PermissionTest;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.model.namespace.Namespace;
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

/// P5: bob can delete the tree `t` only if bob could delete each of its entries individually.
class P5TreeRemovalTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @BeforeEach
  void setUp() {
    fixture.mkdir(BOB, "t", 0777);
    fixture.mkdir(BOB, "box", 0777);
    fixture.mkdir(ALICE, "box/private", 0700);
    fixture.createFile(ALICE, "box/private/f", 0600);
  }

  private DeleteTree removal(Optional<TreeDeleteCheck> priorCheck) {
    return new DeleteTree(fixture.tick(), BOB, at("t"), /* skipTrash= */ false, priorCheck);
  }

  private Rename move(String from, String to) {
    return new Rename(fixture.tick(), BOB, at(from), at(to), Rename.RenameMode.NO_REPLACE);
  }

  private void growTree() {
    for (int i = 0; i < TreeDeleteCheck.MAX_ROWS + 300; i++) {
      fixture.mkdir(BOB, "t/m" + i, 0755);
    }
  }

  private Optional<TreeDeleteCheck> firstStep() {
    return removal(Optional.empty()).prepare(fixture.store()).map(DeleteTree.Prepared::priorCheck);
  }

  private DeleteTree prepared(Optional<TreeDeleteCheck> partialCheck) {
    Optional<DeleteTree.Prepared> step = removal(partialCheck).prepare(fixture.store());
    if (step.isEmpty()) {
      return removal(partialCheck);
    }
    Optional<TreeDeleteCheck> check = Optional.of(step.get().priorCheck());
    return step.get().finished() ? removal(check) : prepared(check);
  }

  @Test
  void protectedSubdirectoryBlocksDeletionAndIsReported() {
    fixture.runOk(move("box", "t/box"));

    assertEquals(
        Outcome.rejected(
            ErrorCode.PERMISSION_DENIED,
            "subdirectory box/private cannot be emptied; nothing was removed"),
        fixture.run(removal(Optional.empty())));
    assertTrue(fixture.exists("t/box/private/f"));
    fixture.runOk(new DeleteTree(fixture.tick(), ADMIN, at("t")));
  }

  @Test
  void emptyWritableAndOwnedDirectoriesAreDeleted() {
    fixture.mkdir(ALICE, "t/empty", 0700);
    fixture.mkdir(ALICE, "t/open", 0777);
    fixture.createFile(ALICE, "t/open/f", 0600);
    fixture.mkdir(BOB, "t/own", 0555);
    fixture.createFile(ADMIN, "t/own/f", 0600);

    fixture.runOk(removal(Optional.empty()));
  }

  @Test
  void stickyDirectoryProtectsFilesOfOtherUsers() {
    fixture.mkdir(ALICE, "t/tmp", 01777);
    fixture.createFile(BOB, "t/tmp/bobs", 0644);
    fixture.createFile(ALICE, "t/tmp/hers", 0666);

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, removal(Optional.empty()));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("t/tmp/hers")));
    fixture.runOk(removal(Optional.empty()));
  }

  @Test
  void treeTrashedByAnotherUserCannotBeEmptied() {
    Namespace demo = fixture.store().get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
    fixture.store().commit(1_000, List.of(new Change.Put(demo.withTrashSeconds(3_600))));
    long entryId = fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("box"))).ids().get(1);

    assertEquals(Outcome.done(0L), fixture.run(emptyTrash(BOB, entryId)));
    assertEquals(Outcome.done(1L), fixture.run(emptyTrash(ALICE, entryId)));
  }

  private EmptyTrash emptyTrash(Caller caller, long entryId) {
    return new EmptyTrash(fixture.tick(), caller, MetadataFixture.NAMESPACE, List.of(entryId));
  }

  @Test
  void largeTreeRequiresPriorCheck() {
    growTree();

    fixture.assertRejected(ErrorCode.RETRY, removal(Optional.empty()));
    fixture.runOk(prepared(Optional.empty()));
    assertFalse(fixture.exists("t"));
  }

  @Test
  void checkSkipsFilesOfLeafDirectories() {
    for (int i = 0; i < TreeDeleteCheck.MAX_ROWS + 300; i++) {
      fixture.createFile(BOB, "t/f" + i, 0644);
    }

    fixture.runOk(removal(Optional.empty()));
  }

  @Test
  void renameBehindCheckCursorIsDetected() {
    growTree();
    fixture.runOk(move("box", "t/z"));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, prepared(Optional.empty()));

    Optional<TreeDeleteCheck> partialCheck = firstStep();
    fixture.runOk(move("t/z", "t/a"));

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, prepared(partialCheck));
  }

  @Test
  void moveIntoTreeAfterCheckIsDetected() {
    growTree();
    DeleteTree removal = prepared(Optional.empty());
    fixture.runOk(move("box", "t/m7/box"));

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, removal);
    fixture.runOk(move("t/m7/box", "box"));
    fixture.runOk(removal);
  }

  @Test
  void moveIntoTreeInSameBatchIsDetected() {
    growTree();
    DeleteTree removal = prepared(Optional.empty());
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE);

    Outcome moved = batch.execute(new Submission(BOB, Optional.empty(), move("box", "t/box")));
    Outcome removed = batch.execute(new Submission(BOB, Optional.empty(), removal));

    assertInstanceOf(Outcome.Done.class, moved);
    assertEquals(
        ErrorCode.PERMISSION_DENIED, assertInstanceOf(Outcome.Rejected.class, removed).code());
  }

  @Test
  void creationOrPermissionChangeAfterCheckIsDetected() {
    growTree();
    fixture.mkdir(ALICE, "t/tmp", 01777);
    fixture.mkdir(ALICE, "t/late", 0700);
    DeleteTree removal = prepared(Optional.empty());

    for (String path : List.of("t/tmp/hers", "t/late/hers")) {
      fixture.createFile(ALICE, path, 0666);
      fixture.assertRejected(ErrorCode.PERMISSION_DENIED, removal);
      fixture.runOk(new Unlink(fixture.tick(), ALICE, at(path)));
    }
    fixture.runOk(change("t", OptionalInt.of(01777), OptionalInt.of(ALICE.uid())));

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, prepared(removal.priorCheck()));
  }

  @Test
  void harmlessChmodDoesNotRestartCheck() {
    growTree();
    DeleteTree removal = prepared(Optional.empty());
    fixture.runOk(change("t", OptionalInt.of(0755), OptionalInt.empty()));

    fixture.runOk(removal);
  }

  @Test
  void permanentlyDeletedSubtreeDoesNotBlockDeletion() {
    growTree();
    DeleteTree removal = prepared(Optional.empty());
    fixture.runOk(move("box", "t/box"));
    fixture.runOk(new DeleteTree(fixture.tick(), ADMIN, at("t/box"), /* skipTrash= */ true));

    fixture.runOk(removal);
  }

  private SetAttributes change(String path, OptionalInt mode, OptionalInt uid) {
    return new SetAttributes(
        fixture.tick(), ADMIN, at(path), P5PermissionTest.change(mode, uid, OptionalInt.empty()));
  }

  @Test
  void checkIsInvalidForAnotherTreeOrAfterFeedTrim() {
    growTree();
    DeleteTree removal = prepared(Optional.empty());
    fixture.runOk(move("t", "aside"));
    fixture.runOk(move("box", "t"));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, removal);

    fixture.runOk(move("t", "aside/z"));
    fixture.runOk(move("aside", "t"));
    fixture.runOk(new TrimFeed(MetadataFixture.NAMESPACE, Long.MAX_VALUE));

    fixture.assertRejected(ErrorCode.RETRY, removal);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, prepared(removal.priorCheck()));
  }
}
