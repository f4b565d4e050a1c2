package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

public class P5PermissionTest {
  private static final OptionalInt UNCHANGED = OptionalInt.empty();

  private final MetadataFixture fixture = new MetadataFixture();

  private static AttributeChange mode(int mode) {
    return change(OptionalInt.of(mode), UNCHANGED, UNCHANGED);
  }

  public static AttributeChange change(OptionalInt mode, OptionalInt uid, OptionalInt gid) {
    return new AttributeChange(
        mode, uid, gid, OptionalLong.empty(), OptionalLong.empty(), false, false);
  }

  private SetAttributes set(Caller caller, String path, AttributeChange change) {
    return new SetAttributes(fixture.tick(), caller, at(path), change);
  }

  private static void assertRejected(ErrorCode code, Executable query) {
    assertEquals(code, assertThrows(RejectedException.class, query).code());
  }

  @Test
  void onlyFirstMatchingPermissionClassApplies() {
    Inode file = fixture.createFile(ALICE, "f", 0604);

    assertFalse(Permissions.isAllowed(fixture.store(), ALICE, file, Permissions.EXECUTE));
    Caller inGroup = new Caller("user/carol", 1002, 1000, List.of(), false);
    assertFalse(
        Permissions.isAllowed(fixture.store(), inGroup, file, Permissions.READ),
        "group bits take precedence over other bits");
    assertTrue(Permissions.isAllowed(fixture.store(), BOB, file, Permissions.READ));
    assertTrue(
        Permissions.isAllowed(
            fixture.store(), ADMIN, file, Permissions.WRITE | Permissions.EXECUTE));
  }

  @Test
  void accessRequiresSearchPermissionOnParent() {
    fixture.mkdir(ALICE, "private", 0700);
    Inode file = fixture.createFile(ALICE, "private/f", 0666);
    FileTarget byId = new FileTarget(NAMESPACE, file.id(), List.of());

    assertRejected(
        ErrorCode.PERMISSION_DENIED,
        () -> new Lookup(BOB, at("private/f")).execute(fixture.store()));
    assertRejected(
        ErrorCode.PERMISSION_DENIED,
        () -> new OpenForRead(BOB, byId, 0, 10, 0).execute(fixture.store()));
    assertRejected(
        ErrorCode.PERMISSION_DENIED,
        () ->
            new ListDirectory(BOB, at("private"), Optional.empty(), 10, /* namesOnly= */ false)
                .execute(fixture.store()));
    long session = fixture.openSession(BOB);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, session, file));
  }

  @Test
  void inodeIdDoesNotBypassParentPermissions() {
    fixture.mkdir(ALICE, "private", 0700);
    Inode inner = fixture.mkdir(ALICE, "private/open", 0777);
    FileTarget byId = new FileTarget(NAMESPACE, inner.id(), at("x").names());

    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, new MakeDirectory(fixture.tick(), BOB, byId, Mode.of(0755)));
    fixture.runOk(new MakeDirectory(fixture.tick(), ALICE, byId, Mode.of(0755)));
  }

  @Test
  void onlyOwnerOrAdministratorCanChmod() {
    fixture.createFile(ALICE, "f", 0666);

    fixture.assertRejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", mode(0600)));
    fixture.runOk(set(ADMIN, "f", mode(0600)));
    assertEquals(0600, fixture.stat("f").ownership().mode());
  }

  @Test
  void ownerCanChgrpToOwnGroupsButCannotChown() {
    fixture.createFile(ALICE, "f", 04755);

    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED,
        set(ALICE, "f", change(UNCHANGED, OptionalInt.of(1001), UNCHANGED)));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED,
        set(ALICE, "f", change(UNCHANGED, UNCHANGED, OptionalInt.of(1001))));
    fixture.runOk(set(ALICE, "f", change(UNCHANGED, UNCHANGED, OptionalInt.of(3000))));
    assertEquals(new Inode.Ownership(1000, 3000, 0755), fixture.stat("f").ownership());
    fixture.runOk(set(ADMIN, "f", change(UNCHANGED, OptionalInt.of(1001), UNCHANGED)));
    assertEquals(1001, fixture.stat("f").ownership().uid());
  }

  @Test
  void explicitTimesRequireOwnershipButTouchOnlyWritePermission() {
    fixture.createFile(ALICE, "f", 0666);
    AttributeChange touch =
        new AttributeChange(
            UNCHANGED,
            UNCHANGED,
            UNCHANGED,
            OptionalLong.empty(),
            OptionalLong.empty(),
            true,
            true);
    AttributeChange backdate =
        new AttributeChange(
            UNCHANGED, UNCHANGED, UNCHANGED, OptionalLong.of(1), OptionalLong.of(2), false, false);

    AttributeChange touchMtimeOnly =
        new AttributeChange(
            UNCHANGED,
            UNCHANGED,
            UNCHANGED,
            OptionalLong.empty(),
            OptionalLong.empty(),
            false,
            true);

    fixture.runOk(set(BOB, "f", touch));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", touchMtimeOnly));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", backdate));
    fixture.runOk(set(ALICE, "f", backdate));
    assertEquals(2, fixture.stat("f").times().mtimeNanos());
    fixture.runOk(set(ALICE, "f", mode(0644)));
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, set(BOB, "f", touch));
  }

  @Test
  void setgidDirectoryPropagatesGroup() {
    fixture.mkdir(ALICE, "shared", 0777);
    fixture.runOk(
        set(ALICE, "shared", change(OptionalInt.of(02777), UNCHANGED, OptionalInt.of(3000))));
    fixture.mkdir(BOB, "shared/sub", 0755);
    fixture.createFile(BOB, "shared/f", 0644);

    assertEquals(new Inode.Ownership(1001, 3000, 02755), fixture.stat("shared/sub").ownership());
    assertEquals(new Inode.Ownership(1001, 3000, 0644), fixture.stat("shared/f").ownership());
  }

  @Test
  void treeDeletionRequiresPermissionOnItsRoot() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);

    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, new DeleteTree(fixture.tick(), BOB, at("d")));
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
  }

  @Test
  void onlyAdministratorsChangeTheCluster() {
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new CreateUser(ALICE, "carol", 0, List.of()));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new CreateUserGroup(ALICE, "staff", 0, MentionedIds.NONE));
  }
}
