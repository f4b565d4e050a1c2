package io.skerry.metadata.rules.history;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.history.HistoryPaths.assertFails;
import static io.skerry.metadata.rules.history.HistoryPaths.byId;
import static io.skerry.metadata.rules.history.HistoryPaths.rename;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.query.ReadExtendedAttributes;
import io.skerry.metadata.query.SumTree;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: history requires permission both then and now. Alice owns the files and bob reads them.
class HistoryPermissionsTest {
  private static final String FILE = "/a/b/f";

  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);
  private final HistoryPaths history = new HistoryPaths(fixture);
  private final List<String> copies = new ArrayList<>();

  @BeforeEach
  void createFile() {
    fixture.mkdir(ALICE, "/a", 0755);
    fixture.mkdir(ALICE, "/a/b", 0755);
    fixture.mkdir(ALICE, "/private", 0700);
    fixture.createFile(ALICE, FILE, 0644);
    history.write(FILE, 100);
  }

  private void preserve() {
    history.snapshot("s");
    copies.addAll(List.of("/.snapshots/s" + FILE, history.version(FILE)));
  }

  private void purge() {
    fixture.runOk(new PurgeStep(1, 1_000, PurgeStep.Start.BEGINNING));
  }

  private void assertAllowed(Caller caller) throws RejectedException {
    for (String path : copies) {
      assertEquals(1, history.read(caller, at(path)).size());
    }
  }

  private void assertDenied(Caller caller) throws RejectedException {
    ErrorCode denied = ErrorCode.PERMISSION_DENIED;
    for (String path : copies) {
      for (FileTarget file : List.of(at(path), byId(fixture.stat(path).id()))) {
        assertFails(denied, () -> history.read(caller, file));
        assertFails(
            denied,
            () ->
                new ReadExtendedAttributes(caller, file, Optional.of("user.a"))
                    .execute(fixture.store()));
        fixture.assertRejected(
            denied, new CloneFile(1, caller, file, at("/x"), Mode.of(0600), KEY));
        fixture.assertRejected(denied, new CloneRange(1, caller, file, 0, 1, at("/x"), 0, 0));
      }
    }
    fixture.assertRejected(
        denied, new CloneTree(1, caller, at("/.snapshots/s/a"), at("/x"), 0, false, () -> KEY));
    assertAllowed(ADMIN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "/a/b", FILE})
  void revocationAppliesToHistoryAndToOpenFiles(String path) throws RejectedException {
    preserve();
    trash.chmod(ALICE, path, 0700);
    assertDenied(BOB);
    for (String copy : copies) {
      OpenForRead next = new OpenForRead(BOB, byId(fixture.stat(copy).id()), true, 0, 1, 0);
      assertFails(ErrorCode.PERMISSION_DENIED, () -> next.execute(fixture.store()));
    }
    trash.chmod(ALICE, path, 0755);
    assertAllowed(BOB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/a", "/a/b", FILE})
  void aLaterGrantDoesNotExposeHistory(String path) throws RejectedException {
    trash.chmod(ALICE, path, 0700);
    preserve();
    trash.chmod(ALICE, path, 0777);
    assertDenied(BOB);
    fixture.runOk(rename(FILE, "/published"));
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "/a/b", FILE})
  void deletionDoesNotUndoARevocation(String path) throws RejectedException {
    preserve();
    trash.chmod(ALICE, path, 0700);
    trash.setRetention(3_600);
    long entry = trash.remove(ALICE, "/a");
    assertDenied(BOB);
    trash.empty(ALICE, entry);
    assertDenied(BOB);
    purge();
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @Test
  void deletionAloneRevokesNothing() throws RejectedException {
    preserve();
    trash.setRetention(3_600);
    long entry = trash.remove(ALICE, "/a/b");
    assertAllowed(BOB);
    trash.empty(ALICE, entry);
    assertAllowed(BOB);
    purge();
    assertAllowed(BOB);
    fixture.runOk(rename("/a", "/private/a"));
    assertDenied(BOB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a/b", FILE})
  void thePresentPathAppliesEvenAfterItIsDeleted(String path) throws RejectedException {
    preserve();
    fixture.mkdir(ALICE, "/newer", 0700);
    fixture.runOk(rename(path, "/newer/moved"));
    fixture.createFile(ALICE, path, 0644);
    assertDenied(BOB);
    trash.remove(ALICE, "/newer");
    purge();
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @Test
  void anyRemainingHardLinkSuffices() throws RejectedException {
    preserve();
    fixture.runOk(rename(FILE, "/private/f"));
    fixture.runOk(new MakeLink(1, ALICE, at("/private/f"), at(FILE)));
    assertAllowed(BOB);
    trash.remove(ALICE, "/a");
    assertDenied(BOB);
    purge();
    assertDenied(BOB);
  }

  @Test
  void aFormerOwnerLosesAccess() throws RejectedException {
    preserve();
    OptionalLong same = OptionalLong.empty();
    var change =
        new AttributeChange(
            OptionalInt.of(0600),
            OptionalInt.of(BOB.uid()),
            OptionalInt.empty(),
            same,
            same,
            false,
            false);
    fixture.runOk(new SetAttributes(1, ADMIN, at(FILE), change));
    assertDenied(ALICE);
  }

  private void replace(String style, String path) {
    switch (style) {
      case "rename" -> {
        fixture.createFile(ALICE, "/draft", 0644);
        fixture.runOk(rename("/draft", path));
      }
      case "backup" -> {
        fixture.runOk(rename(path, path + "~"));
        fixture.createFile(ALICE, path, 0644);
        trash.remove(ALICE, path + "~");
      }
      case "delete" -> {
        trash.remove(ALICE, path);
        fixture.createFile(ALICE, path, 0644);
      }
      default -> {
        trash.setRetention(style.equals("trashedTree") ? 3_600 : 0);
        trash.remove(ALICE, "/a");
        purge();
        fixture.mkdir(ALICE, "/a", 0755);
        fixture.mkdir(ALICE, "/a/b", 0755);
        fixture.createFile(ALICE, path, 0644);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rename", "backup", "delete", "tree", "trashedTree"})
  void successorsGovernHistory(String style) throws RejectedException {
    preserve();
    replace(style, FILE);
    replace(style, FILE);
    for (String path : List.of(FILE, "/a/b", "/a")) {
      assertAllowed(BOB);
      trash.chmod(ALICE, path, 0700);
      assertDenied(BOB);
      trash.chmod(ALICE, path, 0755);
      fixture.runOk(rename(path, "/private/moved"));
      assertDenied(BOB);
      fixture.runOk(rename("/private/moved", path));
    }
    fixture.runOk(rename(FILE, "/g"));
    replace("backup", "/g");
    replace("rename", "/g");
    assertAllowed(BOB);
    trash.chmod(ALICE, "/g", 0600);
    assertDenied(BOB);
    trash.remove(ALICE, "/g");
    purge();
    fixture.createFile(ALICE, FILE, 0644);
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rename", "tree", "trashedTree"})
  void deletingTheTreeOfASuccessorDoesNotUndoARevocation(String style) throws RejectedException {
    preserve();
    replace(style, FILE);
    trash.chmod(ALICE, FILE, 0600);
    trash.remove(ALICE, "/a");
    assertDenied(BOB);
    purge();
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @Test
  void anotherUsersFileNeitherGrantsAccessNorLocksOutTheOwner() throws RejectedException {
    trash.chmod(ALICE, "/a/b", 01777);
    preserve();
    replace("rename", FILE);
    trash.chmod(ALICE, FILE, 0600);
    trash.remove(ALICE, FILE);
    fixture.createFile(BOB, FILE, 0600);
    assertDenied(BOB);
    assertAllowed(ALICE);
    trash.remove(BOB, FILE);
    assertDenied(BOB);
    assertAllowed(ALICE);
  }

  @Test
  void theSuccessorsOfARotatedFileAreBounded() throws RejectedException {
    preserve();
    for (int i = 0; i < 2 * Successor.MAX_PER_ORIGIN; i++) {
      fixture.runOk(rename(FILE, FILE + i));
      fixture.createFile(ALICE, FILE, 0644);
    }
    assertEquals(2 * (Successor.MAX_PER_ORIGIN - 1), fixture.store().all(Successor.class).size());
    assertAllowed(BOB);
    fixture.runOk(rename(FILE, "/private/f"));
    assertDenied(BOB);
  }

  private void setAclOfBob(String path, int permissions) {
    List<Acl.Entry> acl =
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 7),
            new Acl.Entry(Acl.Tag.USER, BOB.uid(), permissions),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 5),
            new Acl.Entry(Acl.Tag.MASK, 0, 5),
            new Acl.Entry(Acl.Tag.OTHER, 0, 5));
    fixture.runOk(new SetAcl(1, ALICE, at(path), false, acl));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", FILE})
  void aReplacedAclStillApplies(String path) throws RejectedException {
    setAclOfBob(path, 0);
    preserve();
    setAclOfBob(path, 5);
    assertDenied(BOB);
  }

  @Test
  void theAclOfADeletedFileStillApplies() throws RejectedException {
    preserve();
    setAclOfBob(FILE, 0);
    trash.remove(ALICE, FILE);
    assertDenied(BOB);
  }

  @Test
  void revocationHidesNamesAndAttributes() throws RejectedException {
    preserve();
    setAclOfBob("/", 1);
    assertFails(ErrorCode.PERMISSION_DENIED, () -> history.list(BOB, "/.snapshots"));
    setAclOfBob("/", 5);
    trash.chmod(ALICE, "/a/b", 0711);
    assertFails(ErrorCode.PERMISSION_DENIED, () -> history.list(BOB, "/.snapshots/s/a/b"));
    assertEquals(
        0, new SumTree(BOB, at("/.snapshots"), List.of(), 10).execute(fixture.store()).files());
    trash.chmod(ALICE, "/a", 0700);
    for (FileTarget target :
        List.of(at(copies.getLast()), byId(fixture.stat("/.snapshots/s/a/b").id()))) {
      assertFails(
          ErrorCode.PERMISSION_DENIED, () -> new Lookup(BOB, target).execute(fixture.store()));
    }
  }
}
