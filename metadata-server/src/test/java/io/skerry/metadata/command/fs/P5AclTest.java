package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Acl.Entry;
import io.skerry.metadata.model.file.Acl.Tag;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.query.ReadAcl;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// P5: ACLs follow POSIX 1003.1e.
class P5AclTest {
  private static final Caller CAROL = new Caller("user/carol", 1002, 1002, List.of(), false);

  private final MetadataFixture fixture = new MetadataFixture();

  private static List<Entry> acl(int owner, int group, int other, Entry... extraEntries) {
    List<Entry> entries = new ArrayList<>(List.of(extraEntries));
    entries.add(new Entry(Tag.OWNER, 0, owner));
    entries.add(new Entry(Tag.OWNING_GROUP, 0, group));
    entries.add(new Entry(Tag.OTHER, 0, other));
    return entries;
  }

  private void set(String path, List<Entry> entries) {
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at(path), false, entries));
  }

  private void setDefault(String path, List<Entry> entries) {
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at(path), true, entries));
  }

  private boolean isAllowed(Caller caller, String path, int bits) {
    return Permissions.isAllowed(fixture.store(), caller, fixture.stat(path), bits);
  }

  private void chmod(String path, int mode) {
    OptionalInt unchanged = OptionalInt.empty();
    OptionalLong noTime = OptionalLong.empty();
    fixture.runOk(
        new SetAttributes(
            fixture.tick(),
            ALICE,
            at(path),
            new AttributeChange(
                OptionalInt.of(mode), unchanged, unchanged, noTime, noTime, false, false)));
  }

  @Test
  void namedUserPermissionsAreLimitedByMask() throws RejectedException {
    fixture.createFile(ALICE, "f", 0600);
    set("f", acl(6, 0, 0, new Entry(Tag.USER, 1001, 7), new Entry(Tag.MASK, 0, 6)));

    assertTrue(isAllowed(BOB, "f", Permissions.READ | Permissions.WRITE));
    assertFalse(isAllowed(BOB, "f", Permissions.EXECUTE));
    assertFalse(isAllowed(CAROL, "f", Permissions.READ));
    assertEquals(0660, fixture.stat("f").ownership().mode());
    chmod("f", 0640);
    assertFalse(isAllowed(BOB, "f", Permissions.WRITE), "chmod of the group bits sets the mask");
    assertEquals(
        List.of(
            new Entry(Tag.OWNER, 0, 6),
            new Entry(Tag.USER, 1001, 7),
            new Entry(Tag.OWNING_GROUP, 0, 0),
            new Entry(Tag.MASK, 0, 4),
            new Entry(Tag.OTHER, 0, 0)),
        new ReadAcl(BOB, at("f")).execute(fixture.store()).access());
  }

  @Test
  void anyMatchingGroupEntryGrantsAccessAndOtherEntryIsIgnored() {
    fixture.createFile(ALICE, "f", 0600);
    set(
        "f",
        acl(
            6,
            4,
            7,
            new Entry(Tag.GROUP, 3000, 2),
            new Entry(Tag.GROUP, 1001, 4),
            new Entry(Tag.MASK, 0, 7)));

    assertTrue(isAllowed(BOB, "f", Permissions.READ));
    assertTrue(isAllowed(BOB, "f", Permissions.WRITE));
    assertFalse(
        isAllowed(BOB, "f", Permissions.READ | Permissions.WRITE), "no single entry grants both");
    assertFalse(isAllowed(BOB, "f", Permissions.EXECUTE));
    assertTrue(isAllowed(CAROL, "f", Permissions.EXECUTE));
  }

  @Test
  void defaultAclIsInheritedAndOverridesUmask() {
    fixture.mkdir(ALICE, "d", 0777);
    setDefault("d", acl(7, 5, 0, new Entry(Tag.USER, 1001, 7), new Entry(Tag.MASK, 0, 7)));
    fixture.runOk(new MakeDirectory(fixture.tick(), ALICE, at("d/sub"), new Mode(0777, 022)));
    fixture.runOk(
        new CreateFile(
            fixture.tick(),
            ALICE,
            at("d/f"),
            new Mode(0664, 022),
            new CreateFile.Empty(
                MetadataFixture.KEY, new AllocationRequest(0, 0, 0, List.of(), 0))));
    fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at("d/l"), "f"));

    assertEquals(0770, fixture.stat("d/sub").ownership().mode());
    assertEquals(0660, fixture.stat("d/f").ownership().mode());
    assertTrue(isAllowed(BOB, "d/sub", 7));
    assertTrue(isAllowed(BOB, "d/f", 6));
    assertFalse(isAllowed(BOB, "d/f", Permissions.EXECUTE), "the creation mode has no execute bit");
    InodeExtras sub = fixture.stat("d/sub").extras();
    assertEquals(fixture.stat("d").extras().defaultAcl(), sub.defaultAcl());
    assertEquals(0, fixture.stat("d/l").extras().acl());
  }

  @Test
  void equalAclsAreSharedAndReferenceCounted() {
    for (String name : List.of("a", "b", "c")) {
      fixture.createFile(ALICE, name, 0600);
      set(name, acl(6, 4, 0, new Entry(Tag.USER, 1001, 4), new Entry(Tag.MASK, 0, 4)));
    }
    assertEquals(1, fixture.store().all(Acl.class).size());
    assertEquals(3, fixture.store().all(Acl.class).getFirst().refCount());
    set("a", List.of());
    set("b", acl(6, 4, 0));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("c")));

    assertEquals(List.of(), fixture.store().all(Acl.class));
    assertEquals(0640, fixture.stat("b").ownership().mode());
  }

  @Test
  void invalidAclsAndNonOwnersAreRejected() {
    fixture.createFile(ALICE, "f", 0600);
    fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at("l"), "f"));
    Entry bob = new Entry(Tag.USER, 1001, 4);
    Entry mask = new Entry(Tag.MASK, 0, 4);

    assertRejected(ErrorCode.INVALID_ARGUMENT, "f", false, acl(6, 4, 0, bob));
    assertRejected(ErrorCode.INVALID_ARGUMENT, "f", false, acl(6, 4, 0, bob, bob, mask));
    assertRejected(ErrorCode.INVALID_ARGUMENT, "f", false, List.of(new Entry(Tag.OWNER, 0, 7)));
    assertRejected(ErrorCode.INVALID_ARGUMENT, "f", false, acl(9, 4, 0));
    assertRejected(ErrorCode.PERMISSION_DENIED, "f", true, acl(6, 4, 0));
    assertRejected(ErrorCode.NOT_SUPPORTED, "l", false, acl(6, 4, 0));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new SetAcl(fixture.tick(), BOB, at("f"), false, acl(7, 7, 7)));
  }

  private void assertRejected(ErrorCode code, String path, boolean isDefault, List<Entry> entries) {
    fixture.assertRejected(code, new SetAcl(fixture.tick(), ALICE, at(path), isDefault, entries));
  }
}
