package io.skerry.metadata.rules.share;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.share.ShareFixture.CAROL;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.query.ListTrash;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.account.Reassignment;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.TreeSurvey;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: everything in a shared directory is shared, unless it is private or its owner has not
/// agreed.
final class P5ShareByLocationTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final ShareFixture files = new ShareFixture(fixture);

  P5ShareByLocationTest() {
    files.create(ALICE, "team/", "team/plan", "out/");
    files.share(ALICE, "team", BOB, WRITER);
    files.share(ALICE, "team", CAROL, READER);
  }

  private void assertAccess(String bob, String carol, String path) {
    assertEquals(
        List.of(bob, carol), List.of(files.access(BOB, path), files.access(CAROL, path)), path);
  }

  @ParameterizedTest
  @CsvSource({
    "666,022,true",
    "666,077,true",
    "640,077,true",
    "600,022,false",
    "600,077,false",
    "700,0,false"
  })
  void requestedModeDecidesAndUmaskDoesNot(String mode, String umask, boolean shared) {
    for (String directory : List.of("team", "out")) {
      files.create(
          ALICE, directory + "/new", Integer.parseInt(mode, 8), Integer.parseInt(umask, 8));
    }
    files.move(ALICE, "out/new", "team/moved");
    for (String path : List.of("team/new", "team/moved")) {
      assertAccess(shared ? "rw" : "--", shared ? "r-" : "--", path);
      assertEquals(
          shared, (Privacy.shownMode(fixture.store(), ALICE, fixture.stat(path)) & 077) != 0);
    }
  }

  @Test
  void chmodWithholdsAndReleases() {
    files.create(BOB, "team/dir/");
    files.create(BOB, "team/dir/file", 0666, 077);
    assertEquals("rw", files.access(ALICE, "team/dir/file"));
    files.chmod(BOB, "team/dir/file", 0600);
    assertEquals("--", files.access(ALICE, "team/dir/file"));
    files.chmod(BOB, "team/dir/file", 0644);
    files.chmod(BOB, "team/dir", 0700);
    assertAccess("rw", "--", "team/dir/file");
    files.chmod(BOB, "team/dir", 0750);
    assertAccess("rw", "r-", "team/dir/file");
  }

  @Test
  void aclEntriesTakeTheSharesPlaceForTheirUserOnly() {
    files.setfacl(ALICE, "team/plan", BOB, 0);
    assertAccess("--", "r-", "team/plan");
    files.create(ALICE, "team/diary", 0600, 022);
    files.setfacl(ALICE, "team/diary", CAROL, Permissions.READ);
    assertAccess("--", "r-", "team/diary");
    files.create(ALICE, "team/masked", 0666, 077);
    files.setfacl(ALICE, "team/masked", CAROL, 0);
    assertAccess("rw", "--", "team/masked");
  }

  @Test
  void sharingAndMovingChangeNoInodeBelowTheEntry() {
    files.create(ALICE, "out/tree/");
    for (int i = 0; i < TreeSurvey.MAX_ROWS + 10; i++) {
      files.create(ALICE, "out/tree/" + i, 0666, 027);
    }
    Inode before = fixture.stat("out/tree/7");
    files.move(ALICE, "out/tree", "team/tree");
    assertAccess("rw", "r-", "team/tree/7");
    files.move(BOB, "team/tree", "team/renamed");
    assertEquals(List.of(), files.unshare("team", CAROL));
    assertAccess("rw", "--", "team/renamed/7");
    files.move(ALICE, "team/renamed", "out/tree");
    assertAccess("--", "--", "out/tree/7");
    assertEquals(before, fixture.stat("out/tree/7"));
  }

  @Test
  void oneFileCanBeSharedAndShowsNothingBesideIt() throws RejectedException {
    files.create(ALICE, "out/report", 0600, 022);
    files.create(ALICE, "out/other");
    files.share(ALICE, "out/report", BOB, WRITER);
    assertAccess("rw", "--", "out/report");
    assertAccess("--", "--", "out/other");
    assertEquals(List.of("report"), files.list(BOB, "out"));
    files.move(ALICE, "out/report", "team/report");
    assertAccess("rw", "--", "team/report");
    assertEquals(List.of("team"), files.list(BOB, ""));
  }

  @Test
  void chmodSuspendsTheShareOfAFile() {
    files.create(ALICE, "out/report");
    files.share(ALICE, "out/report", BOB, READER);
    files.chmod(ALICE, "out/report", 0600);
    assertAccess("--", "--", "out/report");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nobodyOpensAnotherUsersFileByMovingOrSharingIt(boolean sharedByAdministrator) {
    files.setEverybody(WRITER);
    files.create(BOB, "box/", "wrapper/");
    files.chmod(BOB, "wrapper", 0777);
    files.chmod(ALICE, "out", 0777);
    files.create(CAROL, "out/file", 0666, 077);
    files.create(CAROL, "wrapper/file", 0666, 027);
    files.share(sharedByAdministrator ? ADMIN : BOB, "box", BOB, WRITER);
    files.move(BOB, "out/file", "box/file");
    files.move(BOB, "wrapper", "box/wrapper");
    files.share(BOB, "box/wrapper", ALICE, WRITER);
    for (String path : List.of("box/file", "box/wrapper/file")) {
      assertEquals(
          List.of("--", "--"), List.of(files.access(BOB, path), files.access(ALICE, path)));
      files.chmod(CAROL, path, 0640);
      assertEquals("rw", files.access(BOB, path));
    }
  }

  @Test
  void administratorSharesTheFilesOfAllOwnersAndMembersCanRearrangeThem() {
    files.setEverybody(WRITER);
    files.chmod(ALICE, "out", 0777);
    files.create(ALICE, "out/a/", "out/b/");
    files.chmod(ALICE, "out/a", 0777);
    files.create(CAROL, "out/a/file", 0666, 027);
    files.share(ADMIN, "out", BOB, WRITER);
    files.move(ALICE, "out/a", "out/b/a");
    files.chmod(ALICE, "out/b/a", 0755);
    assertEquals("rw", files.access(BOB, "out/b/a/file"));
    files.move(BOB, "out/b/a", "out/c");
    assertEquals("rw", files.access(BOB, "out/c/file"));
  }

  @Test
  void ownerKeepsWhatFormerMembersLeft() {
    files.create(BOB, "team/dir/");
    files.create(BOB, "team/dir/file", 0666, 077);
    files.unshare("team", BOB);
    files.unshare("team", CAROL);
    assertEquals("rw", files.access(ALICE, "team/dir/file"));
    assertAccess("--", "--", "team/dir/file");
  }

  @Test
  void removalNamesWhatElseGrantsAccess() {
    fixture.runOk(files.adding(ALICE, "team", Share.Grantee.group(3000), READER));
    assertEquals(List.of("the share of /demo/team with group:3000"), files.unshare("team", BOB));
    files.share(ALICE, "team/plan", CAROL, READER);
    assertEquals(
        List.of("the share of /demo/team/plan with user:1002"), files.unshare("team", CAROL));
    files.setEverybody(READER);
    assertEquals(
        List.of("the role reader in /demo, with the mode 0644 of /demo/team/plan"),
        files.unshare("team/plan", CAROL));
  }

  @Test
  void changingMembersTakesNothingOutOfTheTrash() throws RejectedException {
    files.delete(BOB, "team/plan");
    files.unshare("team", BOB);
    files.unshare("team", CAROL);
    files.share(ALICE, "team", CAROL, WRITER);
    for (Caller user : List.of(ALICE, CAROL)) {
      var query = new ListTrash(files.as(user), NAMESPACE, "", Long.MAX_VALUE, 10);
      assertEquals(user.equals(ALICE) ? 1 : 0, query.execute(fixture.store()).entries().size());
    }
  }

  @Test
  void withdrawnShareGrantsNothingEvenIfAnInodeStillHasIt() {
    Grant grant = fixture.stat("team").sharing().grants().getFirst();
    files.withdraw(grant.writeId());
    assertAccess("r-", "r-", "team/plan");
    files.withdraw(grant.id());
    assertAccess("--", "r-", "team/plan");
    files.share(ALICE, "team", BOB, WRITER);
    assertAccess("rw", "r-", "team/plan");
  }

  @Test
  void renumberedUserKeepsSharesAndSharedFiles() {
    files.create(BOB, "team/own", 0666, 077);
    fixture.runOk(state -> {
      var change = new Reassignment(state, IdChange.renumbering(BOB.uid(), 5001), fixture.tick());
      List.of("team", "team/own").forEach(path -> change.apply(fixture.stat(path)));
      return Outcome.done();
    });

    assertAccess("--", "r-", "team/own");
    assertEquals(
        "rw", files.access(new Caller("user/bob", 5001, 5001, List.of(), false), "team/plan"));
  }

  @Test
  void cloneOfAPrivateFileIsPrivate() {
    files.create(ALICE, "out/key", 0600, 022);
    fixture.runOk(
        new CloneFile(
            fixture.tick(),
            ALICE,
            at("out/key"),
            at("team/key"),
            Mode.of(0644),
            MetadataFixture.KEY));
    assertAccess("--", "--", "team/key");
  }

  @Test
  void pathIntoAShareReadsTheSameRowsHoweverManySharesThereAre() throws RejectedException {
    files.create(ALICE, "out/deep/", "out/deep/last/", "out/deep/last/file");
    List<Long> lookups = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      files.share(ALICE, "out/deep/last", BOB, WRITER);
      Overlay counting = new Overlay(fixture.store());
      var _ =
          new Lookup(
                  BOB.in(counting, files.namespace()), at("out/deep/last/file"), Permissions.WRITE)
              .execute(counting);
      lookups.add(counting.lookups());
      for (int i = 0; i < 300; i++) {
        files.create(ALICE, round + "-" + i + "/");
        files.share(ALICE, round + "-" + i, BOB, READER);
      }
    }
    assertEquals(lookups.getFirst(), lookups.getLast());
  }
}
