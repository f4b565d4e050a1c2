package io.skerry.metadata.command.identity;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.LoggedRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.RemoveNode;
import io.skerry.metadata.command.cluster.RevokeNode;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RootCommandsTest {
  private static final Node.Location LOCATION = new Node.Location("a", "r1");

  private final MemoryStore root = new MemoryStore();

  @BeforeEach
  void bootstrap() {
    runOk(bootstrap("home"));
  }

  @AfterEach
  void assertFsckClean() {
    assertEquals(List.of(), FsckScan.ofRoot(root).step(Integer.MAX_VALUE));
  }

  private static Bootstrap bootstrap(String cluster) {
    List<Secret> secrets = List.of(new Secret(Secret.Kind.MAC, 1, new byte[40]));
    return new Bootstrap(cluster, 7, FormatLevel.NEWEST, 2, secrets, "admin", "");
  }

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    LoggedRows.assertRoundTrip(batch.changes());
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private List<Long> runOk(Command command) {
    return assertInstanceOf(Outcome.Done.class, run(command)).ids();
  }

  private void assertRejected(ErrorCode code, Command command) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, run(command)).code());
  }

  private long mapVersion() {
    return root.get(MapVersion.singletonKey()).orElseThrow().version();
  }

  private static RegisterNode register(String name, Role role, String address) {
    return new RegisterNode(name, role, LOCATION, address, new Node.Space(1_000, 900));
  }

  private static CreateNamespace namespace(String name) {
    return new CreateNamespace(
        ADMIN,
        name,
        "",
        "",
        0,
        0,
        0,
        MetadataFixture.KEY,
        NamespaceUpdates.NO_HISTORY,
        /* dedicatedGroup= */ false,
        NamespaceUpdates.NO_SERVERS,
        NamespaceRole.WRITER);
  }

  @Test
  void bootstrapIsIdempotent() {
    int rows = root.rows().size();
    runOk(bootstrap("home"));

    assertEquals(rows, root.rows().size());
    assertRejected(ErrorCode.WRONG_CLUSTER, bootstrap("other"));
    assertEquals(new User("admin", 0, 0, List.of()), root.get(User.key("admin")).orElseThrow());
  }

  @Test
  void usersGetNextFreeIdsAndPrivateGroup() {
    int first = ChosenIds.FIRST_AUTOMATIC_ID;
    assertEquals(
        List.of((long) first, (long) first), runOk(new CreateUser(ADMIN, "alice", 0, List.of())));
    runOk(new CreateUserGroup(ADMIN, "staff", first + 1, MentionedIds.NONE));
    assertEquals(
        List.of(first + 1L, first + 2L), runOk(new CreateUser(ADMIN, "bob", 0, List.of("staff"))));
    assertEquals(List.of(first + 1), root.get(User.key("bob")).orElseThrow().groups());

    assertRejected(ErrorCode.ALREADY_EXISTS, new CreateUser(ADMIN, "alice", 0, List.of()));
    assertRejected(ErrorCode.ALREADY_EXISTS, new CreateUser(ADMIN, "carol", first, List.of()));
    assertRejected(ErrorCode.NOT_FOUND, new CreateUser(ADMIN, "carol", 0, List.of("nobody")));
    assertRejected(ErrorCode.INVALID_ARGUMENT, new CreateUser(ADMIN, "no spaces", 0, List.of()));
  }

  @Test
  void revocationKeepsAccountButDeletesTokens() {
    runOk(new CreateUser(ADMIN, "alice", 0, List.of()));
    runOk(token(1, Role.USER, "alice"));
    runOk(token(2, Role.ADMIN, "alice"));
    runOk(token(3, Role.USER, "admin"));
    runOk(token(4, Role.STORAGE, "alice"));

    assertEquals(List.of(70_000L), runOk(new RevokeUser(70_000, ADMIN, "alice")));
    User alice = root.get(User.key("alice")).orElseThrow();
    assertEquals(70_000, alice.revokedAtMillis());
    assertEquals(ChosenIds.FIRST_AUTOMATIC_ID, alice.uid());
    assertEquals(
        List.of((byte) 3, (byte) 4),
        root.all(Token.class).stream().map(token -> token.hash()[0]).toList());

    assertEquals(
        List.of(70_000L),
        runOk(new RevokeUser(60_000, ADMIN, "alice")),
        "the revocation time must not decrease");
    assertRejected(ErrorCode.NOT_FOUND, new RevokeUser(80_000, ADMIN, "nobody"));
    assertRejected(ErrorCode.NOT_PERMITTED, new RevokeUser(80_000, ADMIN, "admin"));
    assertRejected(ErrorCode.NOT_PERMITTED, new RevokeUser(80_000, MetadataFixture.ALICE, "admin"));
  }

  @Test
  void impersonationIsGrantedByAdministratorAndExcludesUidZero() {
    runOk(new CreateUser(ADMIN, "gateway", 0, List.of()));
    List<IdRange> ranges = List.of(new IdRange(1000, 1999), new IdRange(65_534, 65_534));
    runOk(new SetImpersonation(ADMIN, "gateway", ranges));
    User gateway = root.get(User.key("gateway")).orElseThrow();
    assertTrue(gateway.mayImpersonate(1999));
    assertFalse(gateway.mayImpersonate(2000));
    runOk(new RevokeUser(70_000, ADMIN, "gateway"));
    assertEquals(ranges, root.get(User.key("gateway")).orElseThrow().impersonatedUids());

    List<IdRange> all = List.of(new IdRange(0, Integer.MAX_VALUE));
    assertRejected(ErrorCode.INVALID_ARGUMENT, new SetImpersonation(ADMIN, "gateway", all));
    assertRejected(ErrorCode.NOT_FOUND, new SetImpersonation(ADMIN, "nobody", ranges));
    assertRejected(
        ErrorCode.NOT_PERMITTED, new SetImpersonation(MetadataFixture.ALICE, "gateway", ranges));
    runOk(new SetImpersonation(ADMIN, "gateway", List.of()));
    assertFalse(root.get(User.key("gateway")).orElseThrow().mayImpersonate(1000));
  }

  @Test
  void settingGroupsRequiresAdministratorAndPreservesOtherFields() {
    runOk(new CreateUserGroup(ADMIN, "staff", 3000, MentionedIds.NONE));
    runOk(new CreateUserGroup(ADMIN, "video", 3001, MentionedIds.NONE));
    runOk(new CreateUser(ADMIN, "carol", 2000, List.of("staff")));
    runOk(new RevokeUser(70_000, ADMIN, "carol"));
    List<IdRange> ranges = List.of(new IdRange(1000, 1999));
    runOk(new SetImpersonation(ADMIN, "carol", ranges));

    runOk(new SetUserGroups(ADMIN, "carol", List.of("video", "video")));
    assertRejected(
        ErrorCode.NOT_FOUND, new SetUserGroups(ADMIN, "carol", List.of("staff", "other")));
    assertRejected(ErrorCode.NOT_FOUND, new SetUserGroups(ADMIN, "nobody", List.of()));
    assertRejected(
        ErrorCode.NOT_PERMITTED, new SetUserGroups(MetadataFixture.ALICE, "carol", List.of()));

    assertEquals(
        new User("carol", 2000, 2000, List.of(3001), 70_000, ranges, false, 0),
        root.get(User.key("carol")).orElseThrow());
    runOk(new SetUserGroups(ADMIN, "carol", List.of()));
    assertEquals(List.of(), root.get(User.key("carol")).orElseThrow().groups());
  }

  private static ReportSyncJob report(
      long now, String user, String id, String name, OptionalLong age) {
    Optional<Duration> since = age.stream().mapToObj(Duration::ofMillis).findAny();
    var status =
        new SyncJobStatus(
            id,
            name,
            "pc",
            "/p",
            SyncJobStatus.State.IDLE,
            since,
            Duration.ofMinutes(1),
            0,
            0,
            0,
            0,
            "");
    return new ReportSyncJob(now, user, status);
  }

  @Test
  void syncJobBecomesOverdueWithoutASuccess() {
    runOk(report(1_000, "admin", "a", "n", OptionalLong.empty()));
    runOk(report(9_000, "admin", "a", "n", OptionalLong.empty()));
    assertOverdueFrom(1_000 + 420_000);
    runOk(report(20_000, "admin", "a", "n", OptionalLong.of(5_000)));
    runOk(report(30_000, "admin", "a", "n", OptionalLong.empty()));
    assertOverdueFrom(15_000 + 420_000);
    runOk(report(40_000, "admin", "a", "n", OptionalLong.of(Long.MAX_VALUE)));
    assertOverdueFrom(420_000);
  }

  private void assertOverdueFrom(long millis) {
    SyncJob job = root.get(SyncJob.key("admin", "a")).orElseThrow();
    assertFalse(job.isOverdue(millis - 1));
    assertTrue(job.isOverdue(millis));
  }

  @Test
  void syncJobsAreValidatedLimitedAndRemovedOnRevocation() {
    OptionalLong age = OptionalLong.of(0);
    runOk(new CreateUser(ADMIN, "al", 0, List.of()));
    runOk(new CreateUser(ADMIN, "alice", 0, List.of()));
    for (String name :
        List.of("", "a\nb", "\033[2J", "\233", Character.toString(0x202e), "x".repeat(256))) {
      assertRejected(ErrorCode.INVALID_ARGUMENT, report(1, "al", "a", name, age));
      assertRejected(ErrorCode.INVALID_ARGUMENT, report(1, "al", name, "n", age));
    }
    assertRejected(ErrorCode.INVALID_ARGUMENT, report(1, "al", "a", "n", OptionalLong.of(-1)));
    runOk(report(1, "alice", "j0", "n", age));
    for (int i = 0; i < ReportSyncJob.MAX_JOBS_PER_USER; i++) {
      runOk(report(1, "al", "j" + i, "n", age));
    }
    assertRejected(ErrorCode.QUOTA_EXCEEDED, report(1, "al", "more", "n", age));
    runOk(report(2, "al", "j0", "n", age));

    runOk(new RevokeUser(3, ADMIN, "al"));
    assertEquals(List.of("alice"), root.all(SyncJob.class).stream().map(SyncJob::user).toList());
  }

  private static CreateToken token(int hash, Role role, String name) {
    byte[] bytes = new byte[32];
    bytes[0] = (byte) hash;
    return new CreateToken(ADMIN, bytes, role, name, LOCATION, 1_000_000, 1);
  }

  @Test
  void namespacesAreAssignedRoundRobinWithDefaults() {
    for (String name : List.of("s1", "s2", "s3")) {
      runOk(register(name, Role.STORAGE, name + ":1"));
    }
    long before = mapVersion();
    runOk(namespace("one"));
    runOk(namespace("two"));
    runOk(namespace("three"));

    List<Namespace> rows = root.all(Namespace.class);
    assertEquals(List.of(1, 2, 1), rows.stream().map(Namespace::group).toList());
    assertEquals(
        new Namespace.Policy(
            3,
            2,
            65_536,
            16 << 20,
            16 << 10,
            Compression.ZSTD,
            Optional.empty(),
            SiteReplicas.ANYWHERE,
            List.of(),
            1),
        rows.get(0).policy());
    assertEquals(0755, rows.get(0).rootMode());
    assertEquals(before + 3, mapVersion());
  }

  @Test
  void invalidNamespacesAreRejected() {
    runOk(namespace("one"));
    assertRejected(ErrorCode.ALREADY_EXISTS, namespace("one"));
    assertRejected(ErrorCode.INVALID_ARGUMENT, namespace("../x"));
    assertRejected(
        ErrorCode.NOT_FOUND,
        new CreateNamespace(
            ADMIN,
            "x",
            "nobody",
            "",
            0,
            0,
            0,
            MetadataFixture.KEY,
            NamespaceUpdates.NO_HISTORY,
            /* dedicatedGroup= */ false,
            NamespaceUpdates.NO_SERVERS,
            NamespaceRole.WRITER));
    assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new CreateNamespace(
            ADMIN,
            "x",
            "",
            "",
            0,
            0,
            0,
            MetadataFixture.KEY,
            NamespaceUpdates.NO_HISTORY
                .with(NamespaceSetting.REPLICAS, 2)
                .with(NamespaceSetting.MIN_REPLICAS, 3),
            /* dedicatedGroup= */ false,
            NamespaceUpdates.NO_SERVERS,
            NamespaceRole.WRITER));
  }

  @Test
  void onlyAdministratorsChangeCompression() {
    runOk(namespace("one"));
    assertRejected(
        ErrorCode.NOT_PERMITTED,
        NamespaceUpdates.of(
            MetadataFixture.ALICE,
            "one",
            NamespaceSettings.of(NamespaceSetting.COMPRESSION, Compression.ZSTD)));
    assertRejected(
        ErrorCode.NOT_FOUND,
        NamespaceUpdates.of(
            ADMIN, "two", NamespaceSettings.of(NamespaceSetting.COMPRESSION, Compression.ZSTD)));
    long before = mapVersion();
    runOk(
        NamespaceUpdates.of(
            ADMIN, "one", NamespaceSettings.of(NamespaceSetting.COMPRESSION, Compression.ZSTD)));
    assertEquals(Compression.ZSTD, root.all(Namespace.class).get(0).policy().compression());
    assertEquals(before + 1, mapVersion());
  }

  @Test
  void nodeIdIsStableAndOnlySignificantChangesUpdateMap() {
    long id = runOk(register("s1", Role.STORAGE, "h:1")).get(0);
    long version = mapVersion();
    assertEquals(List.of(id), runOk(register("s1", Role.STORAGE, "h:1")));
    assertEquals(version, mapVersion());
    assertEquals(List.of(id), runOk(register("s1", Role.STORAGE, "h:2")));
    assertEquals(version + 1, mapVersion());
    assertRejected(ErrorCode.ALREADY_EXISTS, register("s1", Role.WORKER, "h:1"));

    runOk(new SetNodeState((int) id, true, "h:2", new Node.Space(1_000, 860)));
    assertEquals(version + 1, mapVersion(), "a 4% change in free space must not update the map");
    runOk(new SetNodeState((int) id, true, "h:2", new Node.Space(1_000, 500)));
    runOk(new SetNodeState((int) id, false, "h:2", new Node.Space(1_000, 500)));
    assertEquals(version + 3, mapVersion());
    assertRejected(ErrorCode.NOT_FOUND, new SetNodeState(99, true, "h", new Node.Space(1, 1)));
  }

  @Test
  void placementGroupsRequireDistinctStorageNodes() {
    for (int i = 1; i <= 3; i++) {
      runOk(register("s" + i, Role.STORAGE, "h:" + i));
    }
    runOk(register("w1", Role.WORKER, "h:9"));

    assertEquals(
        List.of(1L, 2L),
        runOk(
            new AddPlacementGroups(
                List.of(List.of(1, 2, 3), List.of(3, 1, 2)), SiteReplicas.ANYWHERE)));
    assertEquals(2, root.all(PlacementGroup.class).size());
    for (List<Integer> bad : List.of(List.of(1, 1, 2), List.of(1, 2, 4), List.<Integer>of())) {
      assertRejected(
          ErrorCode.INVALID_ARGUMENT, new AddPlacementGroups(List.of(bad), SiteReplicas.ANYWHERE));
    }
  }

  @Test
  void joinTokenIsSingleUseAndExpires() {
    byte[] hash = new byte[32];
    runOk(new CreateToken(ADMIN, hash, Role.STORAGE, "s9", LOCATION, 1_000, 1));
    byte[] key = {1};
    assertRejected(ErrorCode.TOKEN_REFUSED, new RedeemToken(hash, key, 1_000));
    runOk(new RedeemToken(hash, key, 900));
    assertRejected(ErrorCode.TOKEN_REFUSED, new RedeemToken(hash, new byte[] {2}, 901));

    assertRejected(
        ErrorCode.NOT_FOUND, new CreateToken(ADMIN, hash, Role.USER, "nobody", LOCATION, 1_000, 1));
  }

  @Test
  void redemptionWithSameKeyIsIdempotentUntilExpiry() {
    byte[] hash = new byte[32];
    byte[] key = {1};
    runOk(new CreateToken(ADMIN, hash, Role.STORAGE, "s9", LOCATION, 1_000, 1));
    runOk(new RedeemToken(hash, key, 900));
    runOk(new RedeemToken(hash, key, 950));

    assertEquals(Optional.of(new Token.Use(key, 900)), root.all(Token.class).getFirst().use());
    assertRejected(ErrorCode.TOKEN_REFUSED, new RedeemToken(hash, key, 1_000));
  }

  @Test
  void redemptionDeletesExpiredTokens() {
    byte[] old = new byte[32];
    old[0] = 9;
    runOk(new CreateToken(ADMIN, old, Role.STORAGE, "s8", LOCATION, 500, 1));
    runOk(new CreateToken(ADMIN, new byte[32], Role.STORAGE, "s9", LOCATION, 1_000, 1));
    runOk(new RedeemToken(new byte[32], new byte[] {1}, 900));

    assertEquals(List.of("s9"), root.all(Token.class).stream().map(Token::name).toList());
  }

  @Test
  void usedTokenIsRetainedUntilServerRegisters() {
    for (int hash : List.of(9, 8)) {
      CreateToken token = token(hash, Role.WORKER, "w" + hash);
      runOk(token);
      runOk(new RedeemToken(token.hash(), new byte[] {1}, 0));
    }
    runOk(register("w8", Role.WORKER, "h:1"));
    runOk(new CreateToken(ADMIN, new byte[32], Role.STORAGE, "s1", LOCATION, Long.MAX_VALUE, 1));
    runOk(new RedeemToken(new byte[32], new byte[] {1}, Long.MAX_VALUE - 1));

    assertEquals(List.of("s1", "w9"), root.all(Token.class).stream().map(Token::name).toList());
  }

  @Test
  void administratorsCanPauseJobsForAtMostOneWeek() {
    Duration hour = Duration.ofHours(1);
    assertRejected(
        ErrorCode.NOT_PERMITTED, new PauseJob(MetadataFixture.ALICE, Job.SCRUB, hour, 1_000));
    Duration tooLong = Duration.ofDays(8);
    assertRejected(ErrorCode.INVALID_ARGUMENT, new PauseJob(ADMIN, Job.SCRUB, tooLong, 1_000));
    runOk(new PauseJob(ADMIN, Job.SCRUB, hour, 1_000));
    assertEquals(3_601_000, root.get(JobPause.key(Job.SCRUB)).orElseThrow().untilMillis());
    runOk(new PauseJob(ADMIN, Job.SCRUB, Duration.ZERO, 2_000));
    assertTrue(root.get(JobPause.key(Job.SCRUB)).isEmpty());
  }

  @Test
  void workerCanBeRevokedAndRemoved() {
    int worker = runOk(register("w1", Role.WORKER, "h:1")).getFirst().intValue();
    CreateToken token = new CreateToken(ADMIN, new byte[32], Role.WORKER, "w1", LOCATION, 1, 1);
    runOk(token);
    runOk(new RevokeNode(worker, 5_000));
    assertEquals(5_000, root.get(Node.key(worker)).orElseThrow().revokedAtMillis());
    assertTrue(root.scan(Token.all(), 10).isEmpty(), "unused join tokens must be deleted");
    runOk(register("w1", Role.WORKER, "h:2"));
    assertEquals(5_000, root.get(Node.key(worker)).orElseThrow().revokedAtMillis());
    runOk(new RemoveNode(worker, false, List.of()));
    assertRejected(ErrorCode.NOT_FOUND, new RevokeNode(worker, 6_000));
    assertRejected(ErrorCode.NODE_REMOVED, register("w1", Role.WORKER, "h:2"));
  }
}
