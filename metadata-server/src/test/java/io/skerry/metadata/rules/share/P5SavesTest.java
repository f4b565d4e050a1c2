package io.skerry.metadata.rules.share;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.share.ShareFixture.CAROL;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: a file keeps its shares, links and privacy when it is saved, and passes them to no other
/// file.
final class P5SavesTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final ShareFixture files = new ShareFixture(fixture);
  private final Caller visitor;

  P5SavesTest() throws RejectedException {
    files.create(ALICE, "team/", "team/dir/", "team/dir/offer");
    files.share(ALICE, "team", BOB, WRITER);
    files.share(ALICE, "team/dir/offer", CAROL, READER);
    visitor = files.link(ALICE, "team/dir/offer");
  }

  /// Compares the access of the member, of the file's own grantee, and of the link.
  private void assertReaders(String expected) {
    assertEquals(
        expected,
        ""
            + files.access(BOB, "team/dir/offer").charAt(0)
            + files.access(CAROL, "team/dir/offer").charAt(0)
            + files.access(visitor, "offer").charAt(0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sedAb12Cd",
        "tmpk3_x9q1z",
        "tmp.Xa81kLp0Qz",
        ".offer.Rk29sA",
        "offer.tmp",
        "offer.new",
        ".goutputstream-A1B2C3",
        "lu81fq.tmp",
        "draft8273498234982734982.json"
      })
  void draftThatIsRenamedOverTheFileIsItsSave(String draft) {
    for (Caller editor : List.of(ALICE, BOB)) {
      files.create(editor, "team/dir/" + draft, 0600, 022);
      files.move(editor, "team/dir/" + draft, "team/dir/offer");
      assertReaders("rrr");
      assertEquals("rw", files.access(ALICE, "team/dir/offer"));
    }
  }

  @Test
  void fileThatIsMovedAsideAndWrittenAgainIsSaved() {
    files.create(BOB, "team/dir/offer~");
    files.move(BOB, "team/dir/offer", "team/dir/offer~");
    files.create(BOB, "team/dir/offer");
    files.delete(BOB, "team/dir/offer~");
    assertReaders("rrr");

    files.create(ALICE, "team/dir/~WRD0001.tmp");
    files.move(ALICE, "team/dir/offer", "team/dir/~WRL0002.tmp");
    files.move(ALICE, "team/dir/~WRD0001.tmp", "team/dir/offer");
    files.delete(ALICE, "team/dir/~WRL0002.tmp");
    assertReaders("rrr");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "internal",
        "offer.v2",
        "offer.pdf",
        "offer-old",
        "template",
        "draft",
        "temperature.csv",
        "sediments.csv",
        "IMG_20270109120000123.jpg"
      })
  void otherFileThatIsMovedOverItIsNotPublished(String other) {
    files.create(ALICE, "team/dir/" + other);
    files.move(ALICE, "team/dir/" + other, "team/dir/offer");
    assertReaders("r--");
    files.delete(ALICE, "team/dir/offer");
    files.create(ALICE, "team/dir/offer");
    assertReaders("r--");
  }

  @Test
  void privacySurvivesSavesInBothDirections() {
    files.create(ALICE, "team/dir/offer.tmp");
    files.chmod(ALICE, "team/dir/offer.tmp", 0600);
    files.move(ALICE, "team/dir/offer.tmp", "team/dir/offer");
    assertReaders("---");
    for (String next : List.of("offer.tmp", "other")) {
      files.create(ALICE, "team/dir/" + next);
      files.move(ALICE, "team/dir/" + next, "team/dir/offer");
      assertReaders("---");
    }
    files.move(ALICE, "team/dir/offer", "team/dir/offer~");
    files.create(ALICE, "team/dir/offer");
    assertReaders("---");
  }

  @Test
  void exclusionSurvivesASave() {
    files.setfacl(ALICE, "team/dir/offer", BOB, 0);
    files.create(ALICE, "team/dir/offer.tmp");
    files.move(ALICE, "team/dir/offer.tmp", "team/dir/offer");
    assertReaders("-rr");
  }

  @Test
  void linkFollowsItsFileAndNotTheName() throws RejectedException {
    files.move(ALICE, "team/dir/offer", "team/offer.old");
    files.create(ALICE, "team/dir/offer");
    assertEquals(
        fixture.stat("team/offer.old").id(),
        new Lookup(files.as(visitor), at("offer")).execute(fixture.store()).id());
  }

  @ParameterizedTest
  @ValueSource(strings = {"team/dir/offer", "team/dir", "team"})
  void linkEndsWithADeletionAndNoRestoreRevivesIt(String deleted) throws RejectedException {
    Caller folder = files.link(ALICE, "team/dir");
    files.delete(ALICE, deleted);
    assertReaders("---");
    files.restore(ALICE);
    assertReaders("rr-");
    assertEquals(
        deleted.endsWith("offer") ? "r-" : "--", files.access(folder, "offer").replace('w', '-'));
  }

  @Test
  void folderLinkOmitsWhatIsWithheld() throws RejectedException {
    Caller folder = files.link(ALICE, "team");
    files.create(ALICE, "team/closed/", "team/closed/file", "team/hidden");
    files.chmod(ALICE, "team/closed", 0700);
    files.create(ALICE, "team/key", 0600, 022);
    files.create(ALICE, "team/masked", 0666, 077);
    files.setfacl(ALICE, "team/hidden", BOB, 0);

    assertEquals(List.of("dir", "masked"), files.list(folder, ""));
    for (String path : List.of("closed", "closed/file", "hidden", "key")) {
      assertEquals("--", files.access(folder, path), path);
    }
    assertEquals(List.of("file"), files.list(files.link(ALICE, "team/closed"), ""));
  }
}
