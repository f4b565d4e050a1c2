package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.FencedRemoval;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.identity.RemoveSyncJob;
import io.skerry.metadata.command.identity.RevokeCredential;
import io.skerry.metadata.command.mirror.DeleteMirror;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.command.mirror.RetainMirrorSnapshots;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.share.AddShare;
import io.skerry.metadata.command.share.RemoveShare;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.LockSnapshot;
import io.skerry.metadata.command.staging.DiscardStagedFile;
import io.skerry.metadata.command.staging.StagedTarget;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests which commands a leader with a full disk accepts, and the properties of wrapped commands.
final class SubmissionTest {
  private static final Caller MIRROR = new Caller("mirror/demo.peer", 0, 0, List.of(), true);
  private static final ClientCommand UNLINK = new Unlink(1, ALICE, at("f"), Optional.empty());
  private static final NamespaceCommand MKDIR = new MakeDirectory(1, ALICE, at("d"), Mode.of(0755));

  private static boolean isAllowed(Caller caller, Command command) {
    return new Submission(caller, Optional.of(new RequestKey(1, 1, 1, 0)), command)
        .isAllowedWhenFull();
  }

  private static Command createNamespace(boolean dedicated) {
    return new CreateNamespace(
        ADMIN,
        "lake",
        "",
        "",
        0,
        0,
        0,
        KEY,
        NamespaceUpdates.NO_HISTORY,
        dedicated,
        NamespaceUpdates.NO_SERVERS,
        NamespaceRole.WRITER);
  }

  private static Command share(NamespaceRole role) {
    Namespace namespace = MetadataFixture.clusterMapImport(1).namespaces().getFirst();
    Share.Grantee grantee = Share.Grantee.user(7);
    return role == NamespaceRole.NONE
        ? new RemoveShare(1, ALICE, namespace, InodeId.ROOT, grantee)
        : new AddShare(
            1,
            ALICE,
            namespace,
            MetadataFixture.at(""),
            grantee,
            role,
            role,
            new AddShare.Ids(1, 2));
  }

  @Test
  void fullDiskAllowsNewNamespaceButNotNewMetadataGroup() {
    assertTrue(isAllowed(ADMIN, createNamespace(/* dedicated= */ false)));
    assertFalse(isAllowed(ADMIN, createNamespace(/* dedicated= */ true)));
  }

  @Test
  void fullDiskAllowsUsersToFreeSpace() {
    var destination =
        new StagedInode.Destination(NAMESPACE, InodeId.ROOT, ALICE.uid(), new Name("f"));
    assertTrue(isAllowed(ALICE, UNLINK));
    assertTrue(
        isAllowed(
            ALICE,
            new DiscardStagedFile(1, new StagedTarget(ALICE, destination, new InodeId(5), 1))));
    assertTrue(isAllowed(ALICE, new RemoveExtendedAttribute(1, ALICE, at("f"), "user.a")));
    assertTrue(isAllowed(ALICE, new RemoveSyncJob(ALICE, "alice", "job")));
    assertTrue(isAllowed(ALICE, new Truncate(1, ALICE, at("f"), 0)));
    assertFalse(isAllowed(ALICE, new Truncate(1, ALICE, at("f"), 1)));
    assertFalse(isAllowed(ALICE, MKDIR));
  }

  @Test
  void fullDiskAllowsUsersToRevokeAccessButNotToGrantIt() {
    assertTrue(isAllowed(ALICE, new RevokeCredential(1, ALICE, "", Optional.empty())));
    assertTrue(isAllowed(ALICE, share(NamespaceRole.NONE)));

    assertTrue(isAllowed(ALICE, new GrantRole(ALICE, "demo", "user:bob", NamespaceRole.NONE)));
    assertFalse(isAllowed(ALICE, share(NamespaceRole.READER)));
    assertFalse(isAllowed(ALICE, new GrantRole(ALICE, "demo", "user:bob", NamespaceRole.READER)));
  }

  @Test
  void fullDiskAllowsMirrorServiceOnlyToReleaseSnapshots() {
    MirrorAccess access = new MirrorAccess(MIRROR, 1, NAMESPACE, "link");
    assertTrue(isAllowed(MIRROR, new DeleteMirror(access, false)));
    assertTrue(
        isAllowed(MIRROR, new RetainMirrorSnapshots(1, access, Optional.empty(), List.of())));
    assertFalse(isAllowed(MIRROR, new LockSnapshot(1, MIRROR, NAMESPACE, new Name("s"), 2)));
  }

  @Test
  void fullDiskAllowsAdministratorToAdministerButNotToWrite() {
    assertTrue(isAllowed(ADMIN, new LockSnapshot(1, ADMIN, NAMESPACE, new Name("s"), 2)));
    assertFalse(isAllowed(ADMIN, new CreateSnapshot(1, ADMIN, NAMESPACE, new Name("s"))));
    assertFalse(isAllowed(ADMIN, MKDIR));
  }

  @Test
  void wrappersFreeSpaceOnlyIfAllTheirPartsDo() {
    var create = new CreateEntry(1, ALICE, MKDIR, Optional.of(at("d")), Optional.empty());
    assertTrue(isAllowed(ALICE, new FencedRemoval(ALICE, at("f"), KEY, UNLINK)));
    assertFalse(isAllowed(ALICE, new FencedRemoval(ALICE, at("d"), KEY, create)));
    assertTrue(isAllowed(ALICE, new CommandSequence(NAMESPACE, List.of(UNLINK, UNLINK))));
    assertFalse(isAllowed(ALICE, new CommandSequence(NAMESPACE, List.of(UNLINK, create))));
  }

  @Test
  void sequenceCannotHideWriteBehindCleanup() {
    ClientCommand close = new CloseForWrite(ALICE, 1, NAMESPACE, List.of());
    assertEquals(
        Effect.FILE_CHANGE, new CommandSequence(NAMESPACE, List.of(MKDIR)).properties().effect());
    assertThrows(
        IllegalArgumentException.class,
        () -> new CommandSequence(NAMESPACE, List.of(close, MKDIR)));
  }

  @Test
  void numberedRequestNeedsDeclaredProperties() {
    Command undeclared = _ -> Outcome.done();
    assertTrue(new Submission(Caller.SERVICE, Optional.empty(), undeclared).isAllowedWhenFull());
    assertThrows(IllegalArgumentException.class, () -> isAllowed(ALICE, undeclared));
  }
}
