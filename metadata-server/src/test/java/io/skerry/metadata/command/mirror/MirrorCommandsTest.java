package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.proto.types.ErrorCode.FENCED;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;
import static io.skerry.proto.types.ErrorCode.READ_ONLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.backup.RestoredRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.deletion.DeleteNamespace;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.policy.ImportPolicy;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.DeleteSnapshot;
import io.skerry.metadata.command.snapshot.LockSnapshot;
import io.skerry.metadata.command.snapshot.MaintainSnapshots;
import io.skerry.metadata.command.snapshot.RenameSnapshot;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.health.MirrorHealth;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.mirror.AccessExchange.Baseline;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the rules of mirror links: creation, roles, fences, snapshots and health.
class MirrorCommandsTest {
  private static final MirrorAccess SERVICE = service("a", 1, "one");
  private static final MirrorAccess SECOND = service("b", 2, "two");
  private static final MirrorAccess OPERATOR = new MirrorAccess(ADMIN, 3, NAMESPACE, "one");
  private static final MirrorAccess USER = new MirrorAccess(ALICE, 0, NAMESPACE, "one");

  private final MetadataFixture fixture = new MetadataFixture();

  private static MirrorAccess service(String name, long token, String link) {
    return new MirrorAccess(
        new Caller("mirror/" + name, 0, 0, List.of(), true), token, NAMESPACE, link);
  }

  private static MirrorConfig config(
      Role role, long epoch, String principal, Optional<Request> request) {
    return new MirrorConfig(
        role,
        Optional.of(FreezeReason.SWITCHOVER).filter(_ -> role == Role.FROZEN),
        epoch,
        new MirrorConfig.Peer("c", "far", "host:1"),
        principal,
        new MirrorConfig.Settings(1, false, Duration.ZERO, 0, Map.of()),
        request);
  }

  private static Command create(MirrorAccess access, Role role, boolean leaf) {
    return new CreateMirror(
        0, access, access.id(), config(role, 1, "", Optional.empty()), leaf, false);
  }

  private void start(MirrorAccess access, Role role) {
    fixture.runOk(create(access, role, false));
    fixture.runOk(new AcquireMirror(access, ""));
  }

  private Mirror link(MirrorAccess access) {
    return fixture.store().mirrors(NAMESPACE).stream()
        .filter(it -> it.id().equals(access.id()))
        .findFirst()
        .orElseThrow();
  }

  private Command assign(MirrorAccess access, Role role, long epoch) {
    Mirror link = link(access);
    return new UpdateMirror(
        access,
        link.revision(),
        config(role, epoch, link.config().principal(), link.config().request()),
        Optional.empty());
  }

  private Command ask(MirrorAccess access, Request.Kind kind, String id) {
    Mirror link = link(access);
    var request = new Request(id, kind, Request.State.PENDING, "");
    return new UpdateMirror(
        access, link.revision(), link.config().withRequest(request), Optional.empty());
  }

  private void requestFailback(MirrorAccess access, String id) {
    fixture.runOk(ask(access, Request.Kind.FAILBACK, id));
  }

  /// Makes the service present a statement of the partner's role.
  private Command justified(MirrorConfig next, Role partner, long epoch) {
    return new UpdateMirror(
        SERVICE,
        link(SERVICE).revision(),
        next,
        Optional.of(config(partner, epoch, "", Optional.empty())));
  }

  /// Uses a new session each time, as after an expiry.
  private Submission request(MirrorAccess access, Command command) {
    RequestKey key = new RequestKey(fixture.openSession(access.caller()), 1, 1, 0);
    return new Submission(
        access.caller(), Optional.of(key.inNamespace(NAMESPACE, access.token())), command);
  }

  private Submission write(MirrorAccess access) {
    return request(
        access,
        new MakeDirectory(
            fixture.tick(), access.caller(), at("d" + fixture.tick()), Mode.of(0755)));
  }

  private void assertDone(Submission request) {
    assertInstanceOf(Outcome.Done.class, fixture.submit(request));
  }

  private void assertFails(ErrorCode code, Submission request) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, fixture.submit(request)).code());
  }

  private void endRound(String snapshot) {
    fixture.runOk(
        new RetainMirrorSnapshots(
            0, SERVICE, Optional.of(new MirrorRecoveryPoint(snapshot, Instant.EPOCH)), List.of()));
  }

  private List<String> snapshots() {
    return RestorePointLookup.snapshots(fixture.store(), NAMESPACE).stream()
        .map(it -> it.name().value())
        .toList();
  }

  private String fsck() {
    return new FsckScan(fixture.store()).step(Integer.MAX_VALUE).toString();
  }

  private List<ProblemCode> problemCodesAt(long millis) {
    return healthAt(millis).problems().stream().map(HealthProblem::code).toList();
  }

  private MirrorHealth healthAt(long millis) {
    return new MirrorHealth(Map.of("demo", fixture.store().mirrors(NAMESPACE)), millis);
  }

  @Test
  void creationRefusesFilesCyclesAndDuplicates() {
    fixture.createFile(ALICE, "f", 0644);
    fixture.assertRejected(NOT_PERMITTED, create(USER, Role.PRIMARY, false));
    fixture.assertRejected(ErrorCode.DIRECTORY_NOT_EMPTY, create(SERVICE, Role.REPLICA, false));
    start(SERVICE, Role.PEER);
    fixture.assertRejected(NOT_PERMITTED, create(SECOND, Role.PEER, true));
    fixture.assertRejected(NOT_PERMITTED, create(service("a", 1, "two"), Role.PEER, false));
    fixture.assertRejected(
        ErrorCode.ALREADY_EXISTS,
        new CreateMirror(0, SECOND, "one", link(SERVICE).config(), false, false));
    start(SECOND, Role.PEER);
    fixture.assertRejected(ErrorCode.NOT_FOUND, new AcquireMirror(service("a", 1, "two"), ""));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.REPLICA, 1));
  }

  @Test
  void linkPreventsDeletionOfItsNamespace() {
    start(SERVICE, Role.PRIMARY);
    fixture.assertRejected(NOT_PERMITTED, new DeleteNamespace(0, ADMIN, NAMESPACE, true));
  }

  @Test
  void deletedNamespaceAcceptsNoLink() {
    fixture.runOk(new DeleteNamespace(0, ADMIN, NAMESPACE, true));
    fixture.assertRejected(ErrorCode.STALE, create(SERVICE, Role.PRIMARY, false));
  }

  @Test
  void namespaceBoundToSitesNeedsConsent() {
    put(
        fixture
            .store()
            .get(Namespace.key(NAMESPACE))
            .orElseThrow()
            .withSites(new SiteReplicas(List.of("a", "a", "a")), 2));
    fixture.assertRejected(NOT_PERMITTED, create(SERVICE, Role.PRIMARY, false));
    fixture.runOk(
        new CreateMirror(
            0, SERVICE, "one", config(Role.PRIMARY, 1, "", Optional.empty()), false, true));
  }

  @Test
  void replicaHasOneSourceButMayFeedAnotherLink() {
    start(SERVICE, Role.REPLICA);
    fixture.assertRejected(NOT_PERMITTED, create(SECOND, Role.PEER, false));
    start(SECOND, Role.PRIMARY);
    fixture.assertRejected(NOT_PERMITTED, assign(SECOND, Role.FROZEN, 1));
    assertDone(write(SERVICE));
    assertFails(NOT_PERMITTED, write(SECOND));
    Stream.of(OPERATOR, USER).forEach(it -> assertFails(READ_ONLY, write(it)));
    fixture.runOk(new DeleteMirror(OPERATOR, false));
    assertDone(write(USER));
    assertFails(FENCED, write(SERVICE));
    assertEquals(0, link(SECOND).slot());
  }

  @Test
  void fenceRejectsRequestsInFlightButReplaysCommittedOnes() {
    start(SERVICE, Role.REPLICA);
    Submission committed = write(SERVICE);
    Submission inFlight = write(SERVICE);
    assertDone(committed);
    MirrorAccess restarted = service("a", 9, "one");
    fixture.runOk(new AcquireMirror(restarted, ""));
    assertDone(committed);
    assertFails(FENCED, inFlight);
    assertFails(READ_ONLY, write(new MirrorAccess(ALICE, 9, NAMESPACE, "one")));
    fixture.assertRejected(FENCED, assign(SERVICE, Role.PRIMARY, 2));
    fixture.assertRejected(FENCED, new CreateMirrorSnapshot(0, SERVICE, List.of()));
    assertDone(write(restarted));
  }

  @Test
  void onlyAnAdministratorsLaterRequestUndoesFailover() {
    start(SERVICE, Role.REPLICA);
    requestFailback(OPERATOR, "early");
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.PROMOTING, 1));
    fixture.runOk(assign(OPERATOR, Role.PROMOTING, 1));
    assertFails(FENCED, write(SERVICE));
    assertFails(READ_ONLY, write(USER));
    fixture.assertRejected(FENCED, new AcquireMirror(SERVICE, ""));
    assertDone(write(OPERATOR));
    fixture.runOk(assign(OPERATOR, Role.PRIMARY, 2));
    assertDone(write(USER));

    fixture.runOk(new AcquireMirror(SERVICE, ""));
    assertFails(NOT_PERMITTED, write(SERVICE));
    fixture.assertRejected(NOT_PERMITTED, ask(SERVICE, Request.Kind.FAILBACK, "forged"));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.REPLICA, 2));
    fixture.assertRejected(NOT_PERMITTED, new DeleteMirror(SERVICE, false));
    start(SECOND, Role.PRIMARY);
    fixture.assertRejected(NOT_PERMITTED, assign(SECOND, Role.REPLICA, 2));

    Command stale = assign(SERVICE, Role.FROZEN, 2);
    requestFailback(OPERATOR, "real");
    fixture.assertRejected(ErrorCode.VERSION_CONFLICT, stale);
    assertDone(write(SERVICE));
    fixture.runOk(assign(SERVICE, Role.FROZEN, 2));
    assertFails(READ_ONLY, write(SERVICE));
    fixture.runOk(assign(SERVICE, Role.REPLICA, 3));
    assertFalse(link(SERVICE).promotion().promoted());
  }

  @Test
  void serviceOnlyReadsAtASourceUntilItsAdministratorAsks() {
    start(SERVICE, Role.PRIMARY);
    fixture.runOk(new CreateMirrorSnapshot(0, SERVICE, List.of()));
    assertFails(NOT_PERMITTED, write(SERVICE));
    assertFails(
        NOT_PERMITTED,
        request(SERVICE, new CreateSnapshot(0, SERVICE.caller(), NAMESPACE, new Name("s"))));
    fixture.assertRejected(NOT_PERMITTED, new DeleteMirror(SERVICE, false));
    fixture.assertRejected(NOT_PERMITTED, ask(SERVICE, Request.Kind.SWITCHOVER, "forged"));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.FROZEN, 1));
    requestFailback(OPERATOR, "other");
    fixture.assertRejected(NOT_PERMITTED, ask(SERVICE, Request.Kind.SWITCHOVER, "other"));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.FROZEN, 1));

    fixture.runOk(ask(OPERATOR, Request.Kind.SWITCHOVER, "real"));
    assertFails(NOT_PERMITTED, write(SERVICE));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.REPLICA, 2));
    fixture.runOk(assign(SERVICE, Role.FROZEN, 1));
    fixture.runOk(assign(SERVICE, Role.REPLICA, 2));
    // The request is still pending when the role returns, but has been used.
    fixture.runOk(justified(link(SERVICE).config().withRole(Role.PRIMARY, 3), Role.REPLICA, 3));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.FROZEN, 3));
  }

  @Test
  void promotionAndSupersessionNeedACurrentStatement() {
    start(SERVICE, Role.REPLICA);
    MirrorConfig promoted = link(SERVICE).config().withRole(Role.PRIMARY, 2);
    fixture.assertRejected(NOT_PERMITTED, new DeleteMirror(SERVICE, false));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.FROZEN, 1));
    fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, Role.PRIMARY, 2));
    fixture.assertRejected(NOT_PERMITTED, justified(promoted, Role.PRIMARY, 2));
    fixture.assertRejected(NOT_PERMITTED, justified(promoted, Role.REPLICA, 1));
    fixture.runOk(justified(promoted, Role.REPLICA, 2));

    MirrorConfig frozen = promoted.withRole(Role.PRIMARY, 3).withFrozen(FreezeReason.SUPERSEDED);
    fixture.assertRejected(
        NOT_PERMITTED,
        new UpdateMirror(SERVICE, link(SERVICE).revision(), frozen, Optional.empty()));
    fixture.assertRejected(NOT_PERMITTED, justified(frozen, Role.PRIMARY, 1));
    fixture.assertRejected(NOT_PERMITTED, justified(frozen, Role.REPLICA, 3));
    fixture.runOk(justified(frozen, Role.PRIMARY, 3));
    for (Role role : List.of(Role.PRIMARY, Role.FROZEN, Role.REPLICA)) {
      fixture.assertRejected(NOT_PERMITTED, assign(SERVICE, role, 3));
    }
    requestFailback(OPERATOR, "real");
    fixture.runOk(assign(SERVICE, Role.REPLICA, 3));
  }

  @Test
  void usersAndServiceCannotDeleteEachOthersHistory() {
    start(SERVICE, Role.REPLICA);
    Name own = new Name("own");
    Name point = new Name("mirror-1");
    assertDone(request(USER, new CreateSnapshot(0, ALICE, NAMESPACE, own)));
    endRound(point.value());
    assertFails(NOT_PERMITTED, request(SERVICE, new DeleteSnapshot(ADMIN, NAMESPACE, own)));
    assertFails(NOT_PERMITTED, request(SERVICE, new PurgeVersions(ADMIN, at("f"))));
    fixture.assertRejected(NOT_PERMITTED, new DeleteSnapshot(ADMIN, NAMESPACE, point));
    fixture.assertRejected(NOT_PERMITTED, new RenameSnapshot(ADMIN, NAMESPACE, point, own));
    fixture.assertRejected(NOT_PERMITTED, new LockSnapshot(0, ADMIN, NAMESPACE, point, 1));
    for (int i = 1; i < 8; i++) {
      fixture.runOk(new CreateMirrorSnapshot(0, SERVICE, snapshots()));
    }
    fixture.assertRejected(
        ErrorCode.QUOTA_EXCEEDED, new CreateMirrorSnapshot(0, SERVICE, snapshots()));
    fixture.runOk(new DeleteMirror(OPERATOR, false));
    assertEquals(List.of("own"), snapshots());
  }

  @Test
  void scheduledSnapshotsWaitForTheEndOfTheRound() {
    start(SERVICE, Role.REPLICA);
    fixture.runOk(
        NamespaceUpdates.of(
            ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 1)));
    Mirror replica = fixture.store().get(Mirror.key(NAMESPACE, 0)).orElseThrow();
    var none = NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 0);
    var received = new Baseline(new MirroredPolicy(0, 0, Roles.OPEN, none), 0);
    fixture.runOk(new ImportPolicy(replica, received, MirroredPolicy.INITIAL));
    assertDone(write(SERVICE));
    fixture.runOk(new MaintainSnapshots(0, NAMESPACE));
    assertEquals(List.of(), snapshots());
    endRound("mirror-1");
    assertEquals(List.of("auto-daily-1970-01-01-replica", "mirror-1"), snapshots());
    fixture.runOk(new MaintainSnapshots(Duration.ofDays(1).toNanos(), NAMESPACE));
    assertEquals(List.of("auto-daily-1970-01-02-replica", "mirror-1"), snapshots());
  }

  @Test
  void churnWrapsViewsAndLeavesNoHistoryOrEvents() {
    start(SERVICE, Role.REPLICA);
    HistoryFixture history = new HistoryFixture(fixture);
    Snapshot own = history.snapshot("own");
    put(new Counter(Counter.Kind.SNAPSHOT_VIEW, NAMESPACE, InodeId.MAX_SNAPSHOT_VIEW - 50));
    for (int round = 0; round < 100; round++) {
      assertDone(write(SERVICE));
      long events = fixture.store().counter(Counter.Kind.FEED, NAMESPACE);
      endRound("mirror-" + round);
      assertEquals(events, fixture.store().counter(Counter.Kind.FEED, NAMESPACE));
    }
    history.reclaim();
    assertEquals(List.of("mirror-99", "own"), snapshots());
    assertEquals(
        Optional.of(own),
        RestorePointLookup.snapshotByView(fixture.store(), NAMESPACE, own.view()));
    assertEquals(1, fixture.store().counter(Counter.Kind.HISTORY_ROWS, NAMESPACE));
    assertEquals("[]", fsck());
    put(
        link(SERVICE)
            .withSnapshots(new Mirror.Snapshots(List.of("mirror-0"), Optional.empty(), false)));
    assertTrue(
        fsck().contains("belongs to no mirror link") && fsck().contains("lacks its snapshot"));
  }

  private void put(Row row) {
    fixture.runOk(state -> {
      state.put(row);
      return Outcome.done();
    });
  }

  @Test
  void restoreFreezesOneWayRolesAndRevokesFences() {
    start(SERVICE, Role.PRIMARY);
    start(SECOND, Role.PEER);
    fixture
        .store()
        .mirrors(NAMESPACE)
        .forEach(it -> put(new RestoredRows(2, 1, 0).transform(it).orElseThrow()));
    assertFails(READ_ONLY, write(USER));
    assertFails(FENCED, write(SECOND));
    assertEquals(Role.PEER, link(SECOND).role());
    assertTrue(problemCodesAt(0).contains(ProblemCode.MIRROR_FROZEN));
    assertTrue(healthAt(0).problems().toString().contains("restored from a backup"));
  }

  @Test
  void lagGrowsWithoutReportsAndHealthNamesNoPaths() {
    start(SERVICE, Role.PRIMARY);
    fixture.runOk(
        new ReportMirror(
            10_000, SERVICE, new MirrorReport(Duration.ofSeconds(2), 0, 0, 1, 0, List.of(), "")));
    assertEquals(2_000, healthAt(11_000).sum(it -> (double) it.lagMillis(11_000)));
    assertEquals(List.of(), healthAt(11_000).problems());
    assertEquals(102_000, healthAt(110_000).sum(it -> (double) it.lagMillis(110_000)));
    assertEquals(List.of(ProblemCode.MIRROR_SERVICE_SILENT), problemCodesAt(110_000));
    fixture.runOk(
        new ReportMirror(
            0,
            SERVICE,
            new MirrorReport(Duration.ZERO, 0, 0, 0, 1, List.of("secret"), "secret\n")));
    assertEquals("secret?", link(SERVICE).report().error());
    assertEquals(
        List.of(ProblemCode.MIRROR_ERROR, ProblemCode.MIRROR_DIVERGENT), problemCodesAt(0));
    assertFalse(
        List.of(healthAt(0).problems(), healthAt(0).activities()).toString().contains("secret"));
  }
}
