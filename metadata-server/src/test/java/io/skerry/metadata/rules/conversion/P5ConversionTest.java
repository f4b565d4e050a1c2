package io.skerry.metadata.rules.conversion;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.conversion.LegacyFixture.DAVE;
import static io.skerry.metadata.rules.conversion.LegacyFixture.STAFF;
import static io.skerry.metadata.rules.share.ShareFixture.CAROL;
import static io.skerry.proto.types.NamespaceRole.NONE;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.share.BindLegacyLinks;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.share.ShareFixture;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the shares and links of 0.1.0 are like after their conversion.
final class P5ConversionTest {
  private static final Share.Grantee USER_BOB = Share.Grantee.user(BOB.uid());

  private final LegacyFixture legacy = new LegacyFixture(WRITER);
  private final MetadataFixture fixture = legacy.fixture;
  private final ShareFixture files = legacy.files;

  @ParameterizedTest
  @ValueSource(ints = {0700, 0750, 0755})
  void sharesLeaveNoAclsAndCanBeRemoved(int mode) {
    fixture.mkdir(ALICE, "team", mode);
    files.create(ALICE, "team/old");
    legacy.share("team", BOB, WRITER);
    legacy.share("team", CAROL, READER);
    files.create(BOB, "team/sub/", "team/sub/file", "team/closed/", "team/closed/file");
    files.chmod(BOB, "team/closed", 0700);
    legacy.convert();
    for (Inode inode : fixture.store().all(Inode.class)) {
      assertEquals(0, inode.extras().acl() | inode.extras().defaultAcl(), inode::toString);
    }
    assertEquals(mode, fixture.stat("team").ownership().mode());
    files.create(BOB, "team/sub/new");
    assertEquals("rw", files.access(ALICE, "team/sub/new"));
    assertEquals("--", files.access(CAROL, "team/closed/file"));
    files.chmod(BOB, "team/closed", 0750);
    assertEquals("r-", files.access(CAROL, "team/closed/file"));
    files.share(ALICE, "team", DAVE, WRITER);
    assertEquals("rw", files.access(DAVE, "team/sub/file"));
    var _ = files.unshare("team", BOB);
    assertEquals(mode == 0755 ? "r-" : "--", files.access(BOB, "team/old"));
  }

  @Test
  void exclusionsAndPrivateFilesStay() {
    fixture.mkdir(ALICE, "team", 0700);
    legacy.share("team", BOB, WRITER);
    legacy.share("team", CAROL, WRITER);
    files.create(ALICE, "team/denied", "team/dropped", "team/private", "team/readonly");
    legacy.setfacl("team/denied", USER_BOB, 0);
    legacy.setfacl("team/dropped", USER_BOB, -1);
    files.chmod(ALICE, "team/private", 0600);
    files.chmod(ALICE, "team/readonly", 0640);
    assertFalse(Privacy.isPrivate(fixture.store(), fixture.stat("team/dropped")));
    legacy.convert();
    for (String path : List.of("team/denied", "team/dropped")) {
      assertEquals("--", files.access(BOB, path));
      assertEquals("rw", files.access(CAROL, path));
    }
    assertEquals("r-", files.access(CAROL, "team/readonly"));
    assertTrue(Privacy.isPrivate(fixture.store(), fixture.stat("team/private")));
  }

  @Test
  void readerInAGroupOfWritersStaysAReaderOfNewFiles() {
    fixture.mkdir(ALICE, "team", 0755);
    legacy.share(ALICE, "team", Share.Grantee.group(STAFF), WRITER);
    legacy.share("team", BOB, READER);
    legacy.convert();
    files.create(ALICE, "team/new");
    assertEquals("r-", files.access(BOB, "team/new"));
    assertEquals("rw", files.access(DAVE, "team/new"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trashDoesNotBringBackWithdrawnAccess(boolean converted) {
    fixture.mkdir(ALICE, "team", 0755);
    List.of(BOB, CAROL, DAVE).forEach(it -> legacy.share("team", it, WRITER));
    files.create(ALICE, "team/sub/", "team/sub/file");
    files.delete(ALICE, "team/sub");
    legacy.share("team", BOB, NONE);
    legacy.share("team", CAROL, READER);
    if (converted) {
      legacy.convert();
    }
    files.restore(ALICE);
    assertEquals(
        List.of("r-", "r-", "rw"),
        Stream.of(BOB, CAROL, DAVE).map(it -> files.access(it, "team/sub/file")).toList());
  }

  @Test
  void snapshotOfADeletedTreeStaysReadableAfterItsPurge() {
    fixture.mkdir(ALICE, "team", 0700);
    legacy.share("team", BOB, READER);
    files.create(ALICE, "team/sub/", "team/sub/file");
    fixture.runOk(new CreateSnapshot(fixture.tick(), ADMIN, NAMESPACE, new Name("old")));
    files.delete(ALICE, "team/sub");
    legacy.convert();
    fixture.runOk(new EmptyTrash(fixture.tick(), ADMIN, NAMESPACE, List.of(1L)));
    new VersionFixture(fixture).settle();
    assertEquals("r-", files.access(BOB, ".snapshots/old/team/sub/file"));
    legacy.assertConsistent();
  }

  @Test
  void membersKeepTheVersionsSinceTheShareWasAdded() {
    VersionFixture versions = new VersionFixture(fixture);
    fixture.mkdir(ALICE, "home", 0700);
    fixture.mkdir(ALICE, "home/team", 0700);
    versions.save("home/team/file", 1, 2);
    legacy.share("home/team", BOB, READER);
    versions.save("home/team/file", 3);
    versions.assertHistory(files.as(BOB), "home/team/file", 3, 2);
    legacy.convert();
    versions.save("home/team/file", 4);
    versions.assertHistory(files.as(BOB), "home/team/file", 4, 3, 2);
  }

  @Test
  void withdrawalAppliesToTheConversionOfABackup() {
    LegacyFixture backup = new LegacyFixture(WRITER);
    backup.files.create(ALICE, "other");
    for (LegacyFixture copy : List.of(legacy, backup)) {
      copy.fixture.mkdir(ALICE, "team", 0700);
      copy.share("team", BOB, WRITER);
      copy.share("team", CAROL, WRITER);
      copy.convert();
    }
    Sharing sharing = fixture.stat("team").sharing();
    backup.files.withdraw(sharing.grant(USER_BOB).orElseThrow().id());
    backup.files.withdraw(sharing.grant(Share.Grantee.user(CAROL.uid())).orElseThrow().writeId());
    assertEquals("--", backup.files.access(BOB, "team"));
    assertEquals("r-", backup.files.access(CAROL, "team"));
  }

  @Test
  void filesKeepTheirMembersWhileTheConversionRuns() {
    fixture.mkdir(ALICE, "team", 0700);
    legacy.share("team", BOB, WRITER);
    files.create(ALICE, "team/early", "team/late/");
    legacy.setLevel(FormatLevel.RELEASE_0_2);
    legacy.step(3);
    files.create(ALICE, "team/new", "team/late/new");
    fixture.assertRejected(
        ErrorCode.CROSS_NAMESPACE,
        new Rename(
            fixture.tick(), ALICE, at("team/early"), at("team/late/x"), Rename.RenameMode.REPLACE));
    files.create(ALICE, "team/late/moved");
    files.move(ALICE, "team/late/moved", "team/moved");
    do {
      legacy.paths("team/").forEach(it -> assertEquals("rw", files.access(BOB, it), it));
    } while (legacy.step(1));
  }

  @Test
  void shareFromAnOldMirrorPartnerIsConvertedToo() {
    fixture.mkdir(ALICE, "team", 0700);
    legacy.share("team", BOB, WRITER);
    files.create(ALICE, "native/", "native/file");
    legacy.convert();
    files.share(ALICE, "native", DAVE, WRITER);
    legacy.share("team", CAROL, READER);
    do {
      assertEquals("rw", files.access(DAVE, "native/file"));
      assertEquals("rw", files.access(BOB, "team"));
      assertEquals("r-", files.access(CAROL, "team"));
    } while (legacy.step(1));
    assertEquals(2, fixture.stat("team").sharing().grants().size());
  }

  @Test
  void linksAreBoundToTheirPresentFiles() throws RejectedException {
    files.create(ALICE, "folder/", "folder/file", "gone", "other");
    files.create(ALICE, "secret", 0600, 0);
    List<Caller> visitors = new ArrayList<>();
    for (String path : List.of("folder", "secret", "gone")) {
      visitors.add(files.link(ALICE, path));
    }
    files.delete(ALICE, "gone");
    legacy.setLevel(FormatLevel.RELEASE_0_2);
    var links =
        visitors.stream()
            .map(it -> new BindLegacyLinks.Target(it.link().orElseThrow(), it.scope()))
            .toList();
    fixture.runOk(new BindLegacyLinks(fixture.tick(), NAMESPACE, links, false));
    fixture.runOk(new BindLegacyLinks(fixture.tick(), NAMESPACE, links, true));
    assertEquals(1, fixture.stat("secret").sharing().links().size());
    assertNotEquals("--", files.access(visitors.get(0), "file"));
    assertNotEquals("--", files.access(visitors.get(1), "secret"));
    files.create(ALICE, "gone");
    files.move(ALICE, "other", "secret");
    assertEquals("--", files.access(visitors.get(1), "secret"));
    assertEquals("--", files.access(visitors.get(2), "gone"));
  }
}
