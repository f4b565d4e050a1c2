package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExactAttributes;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.command.policy.ImportPolicy;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.DeleteSnapshot;
import io.skerry.metadata.command.snapshot.MaintainSnapshots;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.AccessExchange.Baseline;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.query.DirectoryMap;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.inode.SystemAttribute;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.quota.QuotaTrees;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SnapshotOriginal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// What a link may do at its replica, and what must not stop it.
class ReplicaRulesTest {
  private static final Caller MIRROR = new Caller("mirror/a", 0, 0, List.of(), true);
  private static final MirrorAccess SERVICE = new MirrorAccess(MIRROR, 1, NAMESPACE, "one");
  private static final long DAY = Duration.ofDays(1).toNanos();

  private final MetadataFixture fixture = new MetadataFixture();

  private void start(Role role) {
    var config =
        new MirrorConfig(
            role,
            Optional.empty(),
            1,
            new MirrorConfig.Peer("c", "far", "paris"),
            "",
            MirrorConfig.Settings.DEFAULT,
            Optional.empty());
    fixture.runOk(new CreateMirror(0, SERVICE, "one", config, false, false));
    fixture.runOk(new AcquireMirror(SERVICE, ""));
  }

  private Mirror link() {
    return fixture.store().mirrors(NAMESPACE).getFirst();
  }

  private void become(Role role) {
    Mirror changed = link().withConfig(link().config().withRole(role, 2), Mirror.Promotion.NONE);
    fixture.runOk(state -> {
      state.put(changed);
      return Outcome.done();
    });
  }

  private void endRound() {
    var point = new MirrorRecoveryPoint("mirror-1", Instant.EPOCH);
    fixture.runOk(new RetainMirrorSnapshots(0, SERVICE, Optional.of(point), List.of()));
  }

  private void asService(Command command) {
    RequestKey key = new RequestKey(fixture.openSession(MIRROR), 1, 1, 0).inNamespace(NAMESPACE, 1);
    Outcome outcome = fixture.submit(new Submission(MIRROR, Optional.of(key), command));
    assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
  }

  private void mkdir(String path) {
    asService(new MakeDirectory(fixture.tick(), MIRROR, at(path), Mode.of(0777)));
  }

  private void move(String from, String to) {
    asService(new Rename(fixture.tick(), MIRROR, at(from), at(to), Rename.RenameMode.NO_REPLACE));
  }

  private Command setSystemAttribute(Caller caller, String path, String value) {
    var attributes =
        new ExactAttributes(
            0777,
            OptionalLong.empty(),
            OptionalLong.empty(),
            OptionalInt.empty(),
            OptionalInt.empty(),
            Map.of(SystemAttribute.NAME, value.getBytes(StandardCharsets.UTF_8)),
            List.of(),
            List.of(),
            false,
            true,
            /* fromUmask= */ false,
            Optional.empty(),
            OptionalInt.empty());
    return new SetExactAttributes(fixture.tick(), caller, at(path), attributes);
  }

  private void limitInodes(String path, int inodes) {
    asService(setSystemAttribute(MIRROR, path, "0 " + inodes + " 0 0"));
  }

  private long inodes(String path) {
    return fixture
        .store()
        .get(DirectoryQuota.key(NAMESPACE, fixture.stat(path).id()))
        .orElseThrow()
        .inodes();
  }

  private void finishScan() {
    for (int i = 0; fixture.runOk(new QuotaScanStep(NAMESPACE, 500)).ids().getFirst() == 1; i++) {
      assertTrue(i < 1_000, "the quota scan does not terminate");
    }
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private void importSettings(NamespaceSettings settings) {
    var policy = new MirroredPolicy(ALICE.uid(), ALICE.gid(), Roles.OPEN, settings);
    fixture.runOk(new ImportPolicy(link(), new Baseline(policy, 1), MirroredPolicy.INITIAL));
  }

  private void copy(SnapshotOriginal original) {
    fixture.runOk(new CopySnapshots(0, SERVICE, List.of(original), false));
  }

  private void follow(SnapshotOriginal... originals) {
    fixture.runOk(new CopySnapshots(0, SERVICE, List.of(originals), true));
  }

  private static SnapshotOriginal manual(String name, long nanos, long lockedUntilMillis) {
    return new SnapshotOriginal(name, nanos, "", lockedUntilMillis);
  }

  private List<String> snapshots() {
    return RestorePointLookup.snapshots(fixture.store(), NAMESPACE).reversed().stream()
        .map(it -> it.name().value())
        .filter(it -> !it.startsWith(Mirror.SNAPSHOT_PREFIX))
        .toList();
  }

  /// Resolving nothing instead would remove all shares.
  @Test
  void pathsOfARecoveryPointThatWasJustReplacedAreRefused() throws RejectedException {
    start(Role.REPLICA);
    mkdir("/shared");
    endRound();
    Mirror earlier = link();
    assertTrue(
        DirectoryMap.forImport(fixture.store(), earlier, "mirror-1")
            .directory("shared")
            .isPresent());

    var next = new MirrorRecoveryPoint("mirror-2", Instant.EPOCH.plusSeconds(1));
    fixture.runOk(new RetainMirrorSnapshots(0, SERVICE, Optional.of(next), List.of()));

    assertThrows(
        RejectedException.class,
        () -> DirectoryMap.forImport(fixture.store(), earlier, "mirror-1"));
  }

  @Test
  void quotasBindUsersAfterAPromotionButNeverTheLink() {
    start(Role.REPLICA);
    importSettings(NamespaceSettings.of(NamespaceSetting.QUOTA_INODES, 2L));
    mkdir("q");
    limitInodes("q", 1);
    mkdir("q/a");
    assertEquals(2, inodes("q"));
    fixture.assertRejected(
        ErrorCode.READ_ONLY, new SetDirectoryQuota(ADMIN, at("q"), Namespace.Quota.NONE));
    importSettings(NamespaceSettings.EMPTY);
    become(Role.PRIMARY);
    fixture.assertRejected(
        ErrorCode.QUOTA_EXCEEDED, new MakeDirectory(0, ADMIN, at("q/b"), Mode.of(0777)));
    fixture.assertRejected(ErrorCode.NOT_SUPPORTED, setSystemAttribute(ADMIN, "q", "0 0 0 0"));
  }

  @Test
  void largeTreesAndHardLinksCrossQuotasWithoutACycle() {
    start(Role.REPLICA);
    List.of("outer", "outer/big", "outer/big/a", "outer/big/z", "other").forEach(this::mkdir);
    limitInodes("outer", 1);
    limitInodes("outer/big/z", 1);
    become(Role.PRIMARY);
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("outer"), Namespace.Quota.NONE));
    for (int i = 0; i <= QuotaTrees.MAX_REASSIGNED; i++) {
      fixture.createFile(ALICE, "outer/big/a/f" + i, 0644);
    }
    fixture.createFile(ALICE, "outer/file", 0644);
    become(Role.REPLICA);

    asService(new MakeLink(fixture.tick(), MIRROR, at("outer/file"), at("other/link")));
    move("outer/big", "big");
    // The scan has not reached z, which therefore still counts as part of the quota that enters it.
    move("outer", "big/z/outer");
    finishScan();
    assertEquals(2, inodes("big/z/outer"));
    assertEquals(3, inodes("big/z"));
  }

  @Test
  void linkReachesDirectoriesBeyondTheMaximumDepth() {
    String chain = "";
    for (int round = 0; round <= PathWalk.MAX_DEPTH / 64; round++) {
      chain = "new";
      fixture.mkdir(ALICE, chain, 0755);
      for (int i = 0; i < 64; i++) {
        chain += "/d";
        fixture.mkdir(ALICE, chain, 0755);
      }
      if (round > 0) {
        fixture.runOk(new Rename(0, ALICE, at("top"), at(chain + "/d"), Rename.RenameMode.REPLACE));
      }
      fixture.runOk(new Rename(0, ALICE, at("new"), at("top"), Rename.RenameMode.REPLACE));
    }
    Inode deepest = fixture.stat("top" + "/d".repeat(PathWalk.MAX_DEPTH + 10));
    var target = new FileTarget(NAMESPACE, deepest.id(), List.of(new Name("x")));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, new MakeDirectory(0, ALICE, target, Mode.of(0755)));
    fixture.runOk(new MakeDirectory(0, MIRROR, target, Mode.of(0755)));
  }

  @Test
  void linkDeletesAndRenamesOnlyItsOwnUnlockedCopies() {
    start(Role.REPLICA);
    fixture.runOk(new CreateSnapshot(5, ADMIN, NAMESPACE, new Name("own")));
    SnapshotOriginal clash = manual("own", 1, 0);
    List.of(clash, manual("locked", 2, 900), manual("old", 3, 0), manual("old", 3, 0))
        .forEach(this::copy);
    assertEquals(List.of("own", clash.alternativeName(), "locked", "old"), snapshots());
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, new DeleteSnapshot(ALICE, NAMESPACE, new Name("own")));

    // Presenting the replica's own snapshot as a copy gains nothing.
    copy(manual("own", 5, 0));
    follow(manual("other", 2, 100), manual("new", 3, 0), manual("stolen", 5, 0));
    assertEquals(List.of("own", "locked", "new"), snapshots());
    follow();
    assertEquals(List.of("own", "locked"), snapshots());
    Snapshot locked =
        RestorePointLookup.snapshotByName(fixture.store(), NAMESPACE, new Name("locked"))
            .orElseThrow();
    assertEquals(List.of(2L, 900L), List.of(locked.createdNanos(), locked.lockedUntilMillis()));
  }

  @Test
  void formerReplicaCannotMarkItsOwnSnapshotsAsCopied() {
    start(Role.REPLICA);
    fixture.runOk(new CreateSnapshot(1, ADMIN, NAMESPACE, new Name("own")));
    endRound();
    become(Role.PRIMARY);
    fixture.runOk(new CreateSnapshot(2, ADMIN, NAMESPACE, new Name("sent")));
    copy(manual("own", 1, 0));
    copy(manual("sent", 2, 0));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, new CopySnapshots(0, SERVICE, List.of(), true));
    become(Role.REPLICA);
    follow();
    assertEquals(List.of("own"), snapshots());
  }

  @Test
  void primaryCannotWeakenTheReplicasSchedule() {
    fixture.runOk(
        NamespaceUpdates.of(
            ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 2)));
    start(Role.REPLICA);
    importSettings(
        NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_HOURLY, 3)
            .with(NamespaceSetting.SNAPSHOTS_DAILY, 0)
            .with(NamespaceSetting.HISTORY_ROWS, 1L));
    assertEquals(new HistoryPolicy(3, 2, 0, 0, 1), namespace().history());
    endRound();
    List.of("a", "b", "a/c", "b/c").forEach(this::mkdir);
    for (int day = 2; day <= 4; day++) {
      copy(new SnapshotOriginal("auto-daily-1970-01-0" + day + "-replica", day, "daily", 0));
    }
    endRound();
    fixture.runOk(new MaintainSnapshots(DAY, NAMESPACE));
    assertEquals(5, snapshots().size(), "no hourly snapshot is taken, and no copy deleted");
    follow();
    assertEquals(
        List.of("auto-daily-1970-01-01-replica", "auto-daily-1970-01-02-replica"), snapshots());
  }

  @Test
  void formerPrimaryContinuesItsDailySnapshotsAfterItsFirstImport() {
    fixture.runOk(
        NamespaceUpdates.of(
            ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 2)));
    start(Role.REPLICA);
    endRound();
    assertEquals(List.of(), snapshots());
    importSettings(NamespaceSettings.EMPTY);
    fixture.runOk(new MaintainSnapshots(0, NAMESPACE));
    assertEquals(List.of("auto-daily-1970-01-01-replica"), snapshots());
  }

  @Test
  void newReplicaTakesItsFirstSnapshotOnceItHasTheFiles() {
    fixture.runOk(
        NamespaceUpdates.of(
            ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 7)));
    start(Role.REPLICA);
    importSettings(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 0));
    fixture.runOk(new MaintainSnapshots(0, NAMESPACE));
    assertEquals(List.of(), snapshots());
    endRound();
    assertEquals(List.of("auto-daily-1970-01-01-replica"), snapshots());
  }

  @Test
  void replicaIsClosedUntilItHasARecoveryPoint() {
    start(Role.REPLICA);
    importSettings(NamespaceSettings.EMPTY);
    assertEquals(NamespaceRole.NONE, Permissions.role(ALICE, namespace()));
    endRound();
    importSettings(NamespaceSettings.EMPTY);
    assertEquals(NamespaceRole.OWNER, Permissions.role(ALICE, namespace()));
  }
}
