package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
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
  private static final OptionalInt SAME = OptionalInt.empty();

  private final Scene fixture = new Scene();

  private static AttributeChange mode(int mode) {
    return change(OptionalInt.of(mode), SAME, SAME);
  }

  public static AttributeChange change(OptionalInt mode, OptionalInt uid, OptionalInt gid) {
    return new AttributeChange(
        mode, uid, gid, OptionalLong.empty(), OptionalLong.empty(), false, false);
  }

  private SetAttributes set(Caller caller, String path, AttributeChange change) {
    return new SetAttributes(fixture.tick(), caller, at(path), change);
  }

  private static void assertRefused(ErrorCode code, Executable query) {
    assertEquals(code, assertThrows(RejectedException.class, query).code());
  }

  @Test
  void theFirstClassThatFitsDecidesAlone() {
    Inode file = fixture.file(ALICE, "f", 0604);

    assertFalse(Permissions.isAllowed(fixture.store(), ALICE, file, Permissions.EXECUTE));
    Caller inGroup = new Caller("user/carol", 1002, 1000, List.of(), false);
    assertFalse(
        Permissions.isAllowed(fixture.store(), inGroup, file, Permissions.READ),
        "group bits win over others'");
    assertTrue(Permissions.isAllowed(fixture.store(), BOB, file, Permissions.READ));
    assertTrue(
        Permissions.isAllowed(
            fixture.store(), ADMIN, file, Permissions.WRITE | Permissions.EXECUTE));
  }

  @Test
  void nobodyReadsThroughAClosedDirectory() {
    fixture.directory(ALICE, "private", 0700);
    Inode file = fixture.file(ALICE, "private/f", 0666);
    FileTarget byNumber = new FileTarget(NAMESPACE, file.id(), List.of());

    assertRefused(
        ErrorCode.PERMISSION_DENIED,
        () -> new Lookup(BOB, at("private/f")).execute(fixture.store()));
    assertRefused(
        ErrorCode.PERMISSION_DENIED,
        () -> new OpenForRead(BOB, byNumber, 0, 10, 0).execute(fixture.store()));
    assertRefused(
        ErrorCode.PERMISSION_DENIED,
        () -> new ListDirectory(BOB, at("private"), Optional.empty(), 10).execute(fixture.store()));
    long session = fixture.session(BOB);
    fixture.rejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, session, file));
  }

  @Test
  void aDirectoryNumberDoesNotLeadAroundAClosedParent() {
    fixture.directory(ALICE, "private", 0700);
    Inode inner = fixture.directory(ALICE, "private/open", 0777);
    FileTarget around = new FileTarget(NAMESPACE, inner.id(), at("x").names());

    fixture.rejected(
        ErrorCode.PERMISSION_DENIED, new MakeDirectory(fixture.tick(), BOB, around, Mode.of(0755)));
    fixture.done(new MakeDirectory(fixture.tick(), ALICE, around, Mode.of(0755)));
  }

  @Test
  void onlyTheOwnerChangesTheMode() {
    fixture.file(ALICE, "f", 0666);

    fixture.rejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", mode(0600)));
    fixture.done(set(ADMIN, "f", mode(0600)));
    assertEquals(0600, fixture.stat("f").ownership().mode());
  }

  @Test
  void ownersGiveFilesToTheirGroupsOnlyAndNobodyElsesHands() {
    fixture.file(ALICE, "f", 04755);

    fixture.rejected(
        ErrorCode.NOT_PERMITTED, set(ALICE, "f", change(SAME, OptionalInt.of(1001), SAME)));
    fixture.rejected(
        ErrorCode.NOT_PERMITTED, set(ALICE, "f", change(SAME, SAME, OptionalInt.of(1001))));
    fixture.done(set(ALICE, "f", change(SAME, SAME, OptionalInt.of(3000))));
    assertEquals(new Inode.Ownership(1000, 3000, 0755), fixture.stat("f").ownership());
    fixture.done(set(ADMIN, "f", change(SAME, OptionalInt.of(1001), SAME)));
    assertEquals(1001, fixture.stat("f").ownership().uid());
  }

  @Test
  void timesAreTheOwnersButNowNeedsOnlyWritePermission() {
    fixture.file(ALICE, "f", 0666);
    AttributeChange touch =
        new AttributeChange(
            SAME, SAME, SAME, OptionalLong.empty(), OptionalLong.empty(), true, true);
    AttributeChange backdate =
        new AttributeChange(SAME, SAME, SAME, OptionalLong.of(1), OptionalLong.of(2), false, false);

    AttributeChange half =
        new AttributeChange(
            SAME, SAME, SAME, OptionalLong.empty(), OptionalLong.empty(), false, true);

    fixture.done(set(BOB, "f", touch));
    fixture.rejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", half));
    fixture.rejected(ErrorCode.NOT_PERMITTED, set(BOB, "f", backdate));
    fixture.done(set(ALICE, "f", backdate));
    assertEquals(2, fixture.stat("f").times().mtimeNanos());
    fixture.done(set(ALICE, "f", mode(0644)));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, set(BOB, "f", touch));
  }

  @Test
  void setGroupIdDirectoriesPassTheirGroupOn() {
    fixture.directory(ALICE, "shared", 0777);
    fixture.done(set(ALICE, "shared", change(OptionalInt.of(02777), SAME, OptionalInt.of(3000))));
    fixture.directory(BOB, "shared/sub", 0755);
    fixture.file(BOB, "shared/f", 0644);

    assertEquals(new Inode.Ownership(1001, 3000, 02755), fixture.stat("shared/sub").ownership());
    assertEquals(new Inode.Ownership(1001, 3000, 0644), fixture.stat("shared/f").ownership());
  }

  @Test
  void deletingATreeTakesRightsOnItsRoot() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);

    fixture.rejected(ErrorCode.PERMISSION_DENIED, new DeleteTree(fixture.tick(), BOB, at("d")));
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("d")));
  }

  @Test
  void onlyAdministratorsChangeTheCluster() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, new CreateUser(ALICE, "carol", 0, List.of()));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new CreateUserGroup(ALICE, "staff", 0));
  }
}
