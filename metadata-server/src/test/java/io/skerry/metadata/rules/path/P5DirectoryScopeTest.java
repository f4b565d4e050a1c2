package io.skerry.metadata.rules.path;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.proto.types.ErrorCode.NOT_FOUND;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.staging.DiscardStagedFile;
import io.skerry.metadata.command.staging.PublishStagedFile;
import io.skerry.metadata.command.staging.ReplaceWithStagedFile;
import io.skerry.metadata.command.staging.StageFile;
import io.skerry.metadata.command.staging.StagedTarget;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.ListShares;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.query.SumTree;
import io.skerry.metadata.query.UnauthorizedLocks;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.TokenScope.Privilege;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: a credential that is limited to a directory reaches nothing else. Alice owns the namespace
/// and all files, so only the scope `up/in` restricts her credential. Root in a volume is confined
/// in the same way.
@ParameterizedClass
@EnumSource(Privilege.class)
final class P5DirectoryScopeTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);
  private final HistoryFixture history = new HistoryFixture(fixture);
  private final InodeId scope;
  private final Caller key;

  P5DirectoryScopeTest(Privilege privilege) {
    trash.setRetention(3_600);
    for (String directory : List.of("up", "up/in", "up/in/sub", "up/out")) {
      fixture.mkdir(ALICE, directory, 0777);
    }
    files.save("up/in/file", 1, 2);
    files.save("up/out/secret", 3, 4);
    files.save("up/sibling", 5);
    scope = fixture.stat("up/in").id();
    key = privilege == Privilege.NONE ? confine(ALICE, scope) : container(0, privilege);
  }

  private Caller container(int uid, Privilege privilege) {
    var volume = new TokenScope(false, "demo", scope.value()).with(privilege);
    return new Caller(ALICE.principal(), uid, uid, List.of(), false, volume)
        .in(fixture.store(), namespace());
  }

  @Test
  void containerUsersAreBoundOnlyByPermissionsInside() throws RejectedException {
    setRoles(Roles.OPEN.withDefaultRole(NamespaceRole.NONE).withShares(List.of(share("up/out"))));
    trash.chmod(ALICE, "up", 0700);
    trash.chmod(ALICE, "up/in/sub", 0700);
    Caller user = container(BOB.uid(), Privilege.ROOT);

    assertEquals(2, read(user, at("up/in/file")));
    assertDenied(() -> read(user, at("up/out/secret")));
    fixture.assertRejected(PERMISSION_DENIED, mkdir(user, "up/in/sub/new"));
    fixture.runOk(mkdir(container(0, Privilege.ROOT), "up/in/sub/new"));
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private static Caller limit(Caller user, InodeId directory) {
    var limited = new TokenScope(false, "demo", directory.value());
    return new Caller(
        user.principal(), user.uid(), user.gid(), user.groups(), user.superuser(), limited);
  }

  private Caller confine(Caller user, InodeId directory) {
    return limit(user, directory).in(fixture.store(), namespace());
  }

  private void setRoles(Roles roles) {
    fixture.runOk(state -> {
      state.put(namespace().withRoles(roles));
      return Outcome.done();
    });
  }

  private static FileTarget byId(InodeId id) {
    return new FileTarget(NAMESPACE, id, List.of());
  }

  private static FileTarget following(String path) {
    return new FileTarget(NAMESPACE, InodeId.ROOT, at(path).names(), /* follow= */ true);
  }

  private static FileTarget open(InodeId id) {
    return new FileTarget(NAMESPACE, id, List.of(), false, FileTarget.OpenProof.RECENT_FOR_WRITE);
  }

  private long read(Caller caller, FileTarget file) throws RejectedException {
    return new OpenForRead(caller, file, 0, 10, 0).execute(fixture.store()).inode().size();
  }

  private Inode stat(Caller caller, FileTarget file) throws RejectedException {
    return new Lookup(caller, file).execute(fixture.store());
  }

  private List<String> list(Caller caller, String path) throws RejectedException {
    return new ListDirectory(caller, at(path), Optional.empty(), 100, /* namesOnly= */ false)
        .execute(fixture.store()).entries().stream().map(it -> it.name().value()).toList();
  }

  private MakeDirectory mkdir(Caller caller, String path) {
    return new MakeDirectory(fixture.tick(), caller, at(path), Mode.of(0777));
  }

  private Rename rename(String from, String to) {
    return new Rename(fixture.tick(), key, at(from), at(to), Rename.RenameMode.REPLACE);
  }

  /// Returns a commit that empties a file, for which a client needs only the inode ID.
  private CommitFile erase(Inode file) {
    return MetadataFixture.replacing(fixture.commit(key, fixture.openSession(key), file));
  }

  private static void assertDenied(Executable query) {
    assertEquals(PERMISSION_DENIED, assertThrows(RejectedException.class, query).code());
  }

  @Test
  void ancestorsShowOnlyTheWayToTheScope() throws RejectedException {
    assertEquals(List.of("up"), list(key, ""));
    assertEquals(List.of("in"), list(key, "up"));
    assertEquals(List.of("file", "sub"), list(key, "up/in"));
    assertEquals(2, read(key, at("up/in/file")));
    assertEquals(1, new SumTree(key, at("up/in"), List.of(), 9).execute(fixture.store()).files());

    for (String path : List.of("up/out", "up/sibling", "up/absent", "up/out/secret", "absent")) {
      assertDenied(() -> stat(key, at(path)));
      assertEquals(Optional.empty(), new Lookup(key, at(path)).siblings(fixture.store()));
    }
    assertDenied(() -> new SumTree(key, at("up"), List.of(), 9).execute(fixture.store()));
  }

  @Test
  void changesNeedBothSourceAndTargetInside() {
    fixture.runOk(mkdir(key, "up/in/new"));
    fixture.runOk(rename("up/in/file", "up/in/new/file"));

    FileTarget inside = at("up/in/new/file");
    FileTarget outside = at("up/out/secret");
    List.of(
            mkdir(key, "up/new"),
            rename("up/in/new/file", "up/file"),
            rename("up/sibling", "up/in/taken"),
            rename("up/in", "up/renamed"),
            new DeleteTree(1, key, at("up/in")),
            new MakeLink(1, key, outside, at("up/in/link")),
            new MakeLink(1, key, byId(fixture.stat("up/sibling").id()), at("up/in/link")),
            new MakeLink(1, key, inside, at("up/link")),
            new CloneFile(1, key, outside, at("up/in/clone"), Mode.of(0644), KEY),
            new CloneFile(1, key, inside, at("up/clone"), Mode.of(0644), KEY),
            new Concatenate(1, key, inside, List.of(outside)),
            new Concatenate(1, key, outside, List.of(inside)))
        .forEach(it -> fixture.assertRejected(PERMISSION_DENIED, it));
  }

  @ParameterizedTest
  @CsvSource({
    "../file,true",
    "../../in/file,true",
    "/demo/up/in/file,true",
    "../../sibling,false",
    "../../out/../in/file,false",
    "/demo/up/out/secret,false"
  })
  void symbolicLinksResolveOnlyInside(String target, boolean inside) throws RejectedException {
    fixture.runOk(new MakeSymbolicLink(1, ALICE, at("up/in/sub/link"), target));
    if (inside) {
      assertEquals(2, read(key, following("up/in/sub/link")));
    } else {
      assertDenied(() -> read(key, following("up/in/sub/link")));
    }
  }

  @Test
  void ownerReachesOnlyFilesInsideByInodeId() throws RejectedException {
    Inode secret = fixture.stat("up/out/secret");
    assertEquals(2, read(key, byId(fixture.stat("up/in/file").id())));
    assertDenied(() -> stat(key, byId(secret.id())));
    assertDenied(() -> stat(key, byId(fixture.stat("up/out").id())));
    fixture.assertRejected(PERMISSION_DENIED, erase(secret));

    files.move("up/out/secret", "up/in/secret");
    assertEquals(4, read(key, open(secret.id())));
    files.move("up/in/secret", "up/out/secret");
    assertDenied(() -> read(key, open(secret.id())));
    assertFalse(new PathWalk(fixture.store(), key).canStillReach(fixture.stat("up/out/secret")));
  }

  @Test
  void deletedFilesRemainWhereTheyWere() {
    // Empty files have no versions, and therefore no tombstones that record their directory.
    Inode inside = fixture.createFile(ALICE, "up/in/empty", 0644);
    Inode outside = fixture.createFile(ALICE, "up/empty", 0644);
    Inode inTree = fixture.createFile(ALICE, "up/out/empty", 0644);
    trash.remove(ALICE, "up/in/empty");
    trash.remove(ALICE, "up/empty");
    files.delete("up/out", /* permanently= */ true);

    fixture.runOk(erase(inside));
    fixture.assertRejected(PERMISSION_DENIED, erase(outside));
    fixture.assertRejected(PERMISSION_DENIED, erase(inTree));
  }

  private StagedTarget stage(Caller caller, String path) {
    var none = new AllocationRequest(fixture.openSession(caller), 0, 0, List.of(), 0);
    List<Long> ids = fixture.runOk(new StageFile(1, caller, at(path), "", false, KEY, none)).ids();
    var destination =
        new StagedInode.Destination(
            NAMESPACE, new InodeId(ids.get(3)), caller.uid(), at(path).names().getLast());
    return new StagedTarget(key, destination, new InodeId(ids.get(0)), ids.get(4));
  }

  @Test
  void filesThatTheUserStagedElsewhereAreOutside() {
    StagedTarget own = stage(key, "up/in/new");
    fixture.runOk(
        new PublishStagedFile(1, key, own, at("up/in/new"), ExactAttributes.ofMode(0644), false));

    StagedTarget other = stage(ALICE, "up/out/file");
    Inode file = fixture.stat("up/in/file");
    fixture.assertRejected(
        ErrorCode.STALE,
        new ReplaceWithStagedFile(
            1,
            key,
            other,
            at("up/in/file"),
            new Precondition(file.id(), file.version(), OptionalLong.empty()),
            OptionalLong.empty(),
            OptionalInt.empty(),
            Optional.empty(),
            Restrictions.NONE,
            false));
    fixture.runOk(new DiscardStagedFile(1, other));
    Inode staged = fixture.store().get(Inode.key(NAMESPACE, other.inode())).orElseThrow();
    fixture.assertRejected(PERMISSION_DENIED, erase(staged));
  }

  private FileTarget oldestVersion(String path) {
    List<FileVersion> versions =
        fixture.store().scanAll(FileVersion.of(NAMESPACE, fixture.stat(path).id()));
    return at(".snapshots/@" + versions.getLast().generation());
  }

  @Test
  void historyIsInsideOnlyIfTheFileWasAndStillIs() throws RejectedException {
    history.snapshot("s");
    assertEquals(List.of("in"), list(key, ".snapshots/s/up"));
    assertEquals(2, read(key, at(".snapshots/s/up/in/file")));
    assertEquals(1, read(key, oldestVersion("up/in/file")));
    files.assertHistory(key, "up/in/file", 2, 1);
    files.assertHistory(key, "up/out/secret");
    assertDenied(() -> read(key, oldestVersion("up/out/secret")));

    files.move("up/out/secret", "up/in/secret");
    files.move("up/in/file", "up/out/file");
    files.assertHistory(key, "up/in/secret", 4);
    files.assertHistory(key, "up/in/file");
    assertDenied(() -> read(key, at(".snapshots/s/up/in/file")));
    assertDenied(() -> read(key, at(".snapshots/s/up/out/secret")));
    assertDenied(() -> read(key, byId(fixture.stat(".snapshots/s/up/out/secret").id())));
  }

  @Test
  void purgeLeavesTheHistoryOfAFileThatWasMovedOut() {
    files.move("up/in/file", "up/out/file");
    files.delete("up/out/file", /* permanently= */ false);
    files.run(key, new PurgeVersions(key, at("up/in/file")));

    files.assertHistory(ALICE, "up/in/file");
    files.assertHistory(ALICE, "up/out/file", 2, 1);
    fixture.assertRejected(PERMISSION_DENIED, new PurgeVersions(key, at("up/out/file")));
  }

  @Test
  void trashShowsOnlyEntriesFromInside() {
    long inside = trash.remove(ALICE, "up/in/file");
    long outside = trash.remove(ALICE, "up/sibling");

    assertEquals(List.of("/up/in/file"), trash.list(key, ""));
    assertEquals(0, trash.empty(key, outside));
    fixture.assertRejected(NOT_FOUND, trash.restore(key, outside, "up/in/taken"));
    fixture.assertRejected(PERMISSION_DENIED, trash.restore(key, inside, "up/moved"));
    fixture.runOk(trash.restore(key, inside));
  }

  private List<String> events(InodeId root, long after) throws RejectedException {
    return new FollowFeed(key, NAMESPACE, root, after, 100)
        .execute(fixture.store()).events().stream()
            .map(it -> it.kind() + " " + it.path().path())
            .toList();
  }

  @Test
  void feedShowsOnlyEventsInside() throws RejectedException {
    long start = FeedRetention.Bounds.of(fixture.store(), NAMESPACE).last();
    fixture.mkdir(ALICE, "up/out/new", 0777);
    files.move("up/sibling", "up/in/arrived");
    files.move("up/in/file", "up/out/left");

    assertEquals(List.of("CREATED arrived", "REMOVED file"), events(scope, start));
    assertEquals(
        List.of("CREATED up/in/arrived", "REMOVED up/in/file"), events(InodeId.ROOT, start));
    assertDenied(() -> events(fixture.stat("up/out").id(), start));
  }

  @Test
  void scopeFollowsItsDirectoryAndNotItsPath() throws RejectedException {
    files.move("up/in", "up/out/moved");
    fixture.mkdir(ALICE, "up/in", 0777);

    assertEquals(2, read(key, at("up/out/moved/file")));
    assertEquals(List.of("moved"), list(key, "up/out"));
    assertDenied(() -> list(key, "up/in"));
  }

  @Test
  void scopeMayBeDeeperThanAShare() throws RejectedException {
    String path = "up";
    for (int depth = 0; depth <= Share.MAX_DEPTH; depth++) {
      path += "/d";
      fixture.mkdir(ALICE, path, 0777);
    }
    assertEquals(List.of(), list(confine(ALICE, fixture.stat(path).id()), path));
  }

  @ParameterizedTest
  @CsvSource({"up/in,false", "up/in,true", "up,false", "up,true"})
  void deletedScopeGrantsNothing(String deleted, boolean permanently) {
    history.snapshot("s");
    Inode file = fixture.stat("up/in/file");
    FileTarget version = oldestVersion("up/in/file");
    InodeId inSnapshot = fixture.stat(".snapshots/s/up/in").id();
    long entry = trash.remove(ALICE, "up/in/sub");
    files.delete(deleted, permanently);

    for (FileTarget target :
        List.of(at(""), byId(scope), byId(file.id()), open(file.id()), byId(inSnapshot), version)) {
      assertThrows(RejectedException.class, () -> stat(key, target), target::toString);
    }
    fixture.assertRejected(PERMISSION_DENIED, erase(file));
    assertDenied(() -> events(InodeId.ROOT, 0));
    assertEquals(List.of(), trash.list(key, ""));
    assertEquals(0, trash.empty(key, entry));
    var chunk = new AllocationRequest(fixture.openSession(key), 1, 0, List.of(), 0);
    fixture.assertRejected(PERMISSION_DENIED, new AllocateChunks(key, NAMESPACE, chunk, List.of()));
  }

  @Test
  void restoringTheDirectoryRestoresTheScope() throws RejectedException {
    fixture.runOk(trash.restore(ALICE, trash.remove(ALICE, "up/in")));
    assertEquals(2, read(key, at("up/in/file")));
  }

  @Test
  void scopeAddsNoPermissionToItsUser() throws RejectedException {
    setRoles(Roles.OPEN.withDefaultRole(NamespaceRole.READER));
    Caller reader = confine(BOB, scope);
    assertEquals(2, read(reader, at("up/in/file")));
    fixture.assertRejected(PERMISSION_DENIED, mkdir(reader, "up/in/new"));
    fixture.assertRejected(PERMISSION_DENIED, new Truncate(1, reader, at("up/in/file"), 0));

    history.snapshot("s");
    trash.chmod(ALICE, "up", 0700);
    assertDenied(() -> read(reader, at("up/in/file")));
    assertDenied(() -> stat(reader, byId(scope)));

    files.move("up/in", "in");
    assertEquals(2, read(reader, at("in/file")));
    assertDenied(() -> read(BOB, at(".snapshots/s/up/in/file")));
    assertDenied(() -> read(reader, at(".snapshots/s/up/in/file")));
  }

  private Share share(String path) {
    return new Share(
        fixture.stat(path).id(),
        Share.Grantee.user(BOB.uid()),
        NamespaceRole.WRITER,
        ALICE.uid(),
        Share.Authority.NAMESPACE_OWNER,
        0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "up/in", "up/in/sub"})
  void memberGetsWhatBothShareAndScopeAllow(String shared) throws RejectedException {
    setRoles(
        Roles.OPEN
            .withDefaultRole(NamespaceRole.NONE)
            .withShares(List.of(share(shared), share("up/out"))));
    Caller member = confine(BOB, scope);

    fixture.runOk(mkdir(member, "up/in/sub/new"));
    assertEquals(List.of("in"), list(member, "up"));
    assertEquals(!shared.endsWith("sub"), list(member, "up/in").contains("file"));
    assertDenied(() -> read(member, at("up/out/secret")));
    assertEquals(
        shared.equals("up") ? List.of() : List.of(share(shared)),
        new ListShares(member, namespace())
            .page(fixture.store(), Optional.empty()).entries().stream()
                .map(ListShares.Entry::share)
                .toList());
  }

  @Test
  void ownersAndAdministratorsAdministerNothing() {
    for (Caller caller : List.of(key, confine(ADMIN, scope), confine(ALICE, InodeId.ROOT))) {
      fixture.assertRejected(
          PERMISSION_DENIED, new CreateSnapshot(1, caller, NAMESPACE, new Name("s")));
      fixture.assertRejected(
          PERMISSION_DENIED, new GrantRole(caller, "demo", "everybody", NamespaceRole.READER));
      fixture.assertRejected(
          ErrorCode.NOT_PERMITTED,
          new SetDirectoryQuota(caller, at("up/in"), new Namespace.Quota(1, 1)));
    }
    assertDenied(() -> read(confine(ADMIN, scope), at("up/sibling")));
  }

  @Test
  void callerWhoseGrantsWereNotResolvedReachesNothing() {
    Namespace other = MetadataFixture.clusterMapImport(1).namespaces().getLast();
    for (Caller caller :
        List.of(limit(ALICE, scope), limit(ALICE, scope).in(fixture.store(), other))) {
      assertDenied(() -> stat(caller, at("")));
      assertDenied(() -> read(caller, at("up/in/file")));
      assertDenied(() -> read(caller, byId(fixture.stat("up/in/file").id())));
    }
  }

  @Test
  void lockEndsWhenItsFileLeavesTheScope() {
    long session = fixture.openSession(key);
    var owner = new Lock.Owner(session, Lock.Kind.RANGE, 1);
    var lock = new LockRequest(owner, Lock.Range.ALL, true, 0);
    fixture.assertRejected(PERMISSION_DENIED, new AcquireLock(key, at("up/sibling"), lock));
    fixture.runOk(new AcquireLock(key, at("up/in/file"), lock));
    var query =
        new UnauthorizedLocks(
            _ -> Optional.of(new User("alice", ALICE.uid(), ALICE.gid(), List.of())),
            _ -> Optional.of(namespace()),
            caller -> caller);
    assertTrue(query.execute(fixture.store()).isEmpty());

    files.move("up/in/file", "up/file");
    assertEquals(Set.of(session), query.execute(fixture.store()));
  }
}
