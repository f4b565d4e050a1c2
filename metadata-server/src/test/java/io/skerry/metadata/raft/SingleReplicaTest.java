package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.identity.RecordActivity;
import io.skerry.metadata.command.identity.ReportSyncJob;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.leader.BackgroundTasks;
import io.skerry.metadata.leader.LinkMonitor;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.leader.PeriodicTaskRunner;
import io.skerry.metadata.leader.SimulatedExecutor;
import io.skerry.metadata.leader.TaskSchedule;
import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests single-voter metadata groups: isolation between groups, paused jobs, startup checks,
/// recovery and a full disk.
@Timeout(60)
final class SingleReplicaTest {
  private static final long NO_RESERVE = 0;

  private final AtomicReference<Throwable> fatal = new AtomicReference<>();
  @TempDir private Path directory;
  private RaftTransport transport;
  private String self;

  @BeforeEach
  void open() throws IOException, GeneralSecurityException {
    self = "127.0.0.1:" + TestPorts.next();
    transport =
        new RaftTransport(TestPki.shared("skerry-test").identity(Role.METADATA, "m1"), self, 6);
  }

  @AfterEach
  void close() {
    transport.close();
    assertNull(fatal.get());
  }

  @Test
  void groupsOnOneServerAreIsolated() throws Exception {
    try (GroupReplica first = startLeader(settings(1, "skerry-test"));
        GroupReplica other = startLeader(settings(2, "skerry-test"))) {
      first.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
      other.submit(TestCluster.putUserGroup("b", 2)).get(60, TimeUnit.SECONDS);
      try (View view = first.linearizableView().get(60, TimeUnit.SECONDS)) {
        assertEquals(List.of(new UserGroup("a", 1)), view.scan(UserGroup.all(), 10));
      }
      try (View view = other.linearizableView().get(60, TimeUnit.SECONDS)) {
        assertEquals(List.of(new UserGroup("b", 2)), view.scan(UserGroup.all(), 10));
      }
    }
  }

  @Test
  void p6ListingTimesOutInsteadOfOmittingGroupBeingOpened() throws Exception {
    try (LocalGroups groups =
        new LocalGroups(startLeader(settings(0, "skerry-test")), () -> 1, Duration.ofMillis(100))) {
      groups.openUpTo(
          1,
          groupId -> {
            var listing = CompletableFuture.supplyAsync(groups::all, Thread.ofPlatform()::start);
            Exception failure =
                assertThrows(ExecutionException.class, () -> listing.get(30, TimeUnit.SECONDS));
            assertTrue(failure.toString().contains("group 1 is not open"), failure::toString);
            return GroupReplica.start(settings(groupId, "skerry-test"), transport);
          });
      assertEquals(2, groups.all().size());
    }
  }

  @Test
  void syncJobReportsKeepTheRootSnapshotButHideNoOtherChange() throws Exception {
    try (GroupReplica root = startLeader(settings(0, "skerry-test"))) {
      RootGroupCache rows = new RootGroupCache(root, InstantSource.system());
      var status =
          new SyncJobStatus(
              "a",
              "n",
              "d",
              "/p",
              SyncJobStatus.State.IDLE,
              Optional.empty(),
              Duration.ofMillis(1),
              0,
              0,
              0,
              0,
              "");
      commit(root, new Bootstrap("test", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
      var before = rows.readLinearizable();
      commit(root, new ReportSyncJob(1, "admin", status));
      commit(root, new RecordActivity(List.of(Activity.ofUser("admin", 2))));
      assertSame(before, rows.readLinearizable());
      assertSame(before, rows.currentIfCached().orElseThrow());

      pause(root, Duration.ofHours(1));
      commit(root, new ReportSyncJob(3, "admin", status));
      assertTrue(rows.isPaused(Job.REPAIR));
      assertSame(
          before.accounts().users().getFirst(),
          rows.current().accounts().users().getFirst(),
          "not read again");
    }
  }

  /// A higher count means a new poll. Prefer [TaskSchedule#afterChanges] for a new task.
  @Test
  void idleLeaderPollsLittleAndCommitsNothing() throws Exception {
    InstantSource clock = InstantSource.system();
    GroupReplica root = startLeader(settings(0, "skerry-test"));
    RootGroupCache rows = new RootGroupCache(root, clock);
    SimulatedExecutor time = new SimulatedExecutor();
    try (LocalGroups groups = new LocalGroups(root, () -> 1, TestCluster.TIMEOUT);
        AntiEntropyGroups antiEntropy = new AntiEntropyGroups(groups, rows, clock);
        PeriodicTaskRunner runner = new PeriodicTaskRunner(time, time::nanos)) {
      runner.watch(groups);
      groups.openUpTo(1, groupId -> startLeader(settings(groupId, "skerry-test")));
      GroupReplica data = groups.data().getFirst();
      commitAndNotify(
          root, new Bootstrap("test", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
      BackgroundTasks tasks = new BackgroundTasks(groups, rows, runner, clock);
      tasks.startGroups(
          SessionLeases.of(groups, Duration.ofSeconds(20), Duration.ZERO), new FeedRetention(1, 1));
      tasks.startAntiEntropy(antiEntropy);
      tasks.startScrub(MetadataScrubber.of(groups, rows));
      var _ = tasks.startVoters(self);
      awaitCallbacks(root);
      awaitCallbacks(data);
      var _ = time.advance(Duration.ofMinutes(1));
      long entries = root.lastLogIndex() + data.lastLogIndex();

      assertEquals(new SimulatedExecutor.Counts(1_122, 60), time.advance(Duration.ofMinutes(1)));
      assertEquals(entries, root.lastLogIndex() + data.lastLogIndex());

      commitAndNotify(data, mapWithBackfillingMember());
      var _ = time.advance(Duration.ofMillis(500));
      assertTrue(hasSweep(data), "a change ends the slow schedule");
    }
  }

  /// Commits a command and waits for the replica's listeners, which run after the response.
  private void commitAndNotify(GroupReplica leader, Command command) throws Exception {
    long before = leader.appliedIndex();
    AtomicLong notified = new AtomicLong();
    leader.onApplied(notified::set);
    awaitCallbacks(leader);
    commit(leader, command);
    await().atMost(TestCluster.TIMEOUT).until(() -> notified.get() > before);
  }

  /// Waits until the replica has delivered its earlier events.
  private static void awaitCallbacks(GroupReplica leader) throws Exception {
    CompletableFuture<Long> delivered = new CompletableFuture<>();
    leader.onLeading(delivered::complete);
    var _ = delivered.get(30, TimeUnit.SECONDS);
  }

  @Test
  void sweepsAndAntiEntropyDoNotRunWhilePaused() throws Exception {
    InstantSource clock = InstantSource.system();
    GroupReplica root = startLeader(settings(0, "skerry-test"));
    RootGroupCache rows = new RootGroupCache(root, clock);
    try (LocalGroups groups = new LocalGroups(root, () -> 1, TestCluster.TIMEOUT);
        AntiEntropyGroups antiEntropyGroups = new AntiEntropyGroups(groups, rows, clock);
        PeriodicTaskRunner runner = new PeriodicTaskRunner(4)) {
      groups.openUpTo(1, groupId -> startLeader(settings(groupId, "skerry-test")));
      GroupReplica data = groups.data().getFirst();
      AntiEntropy antiEntropy = antiEntropyGroups.group(1).orElseThrow();
      commit(root, new Bootstrap("test", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
      assertFalse(antiEntropy.isBehind());
      pause(root, Duration.ofHours(1));
      commit(data, mapWithBackfillingMember());
      BackgroundTasks tasks = new BackgroundTasks(groups, rows, runner, clock);
      tasks.startGroups(
          SessionLeases.of(groups, Duration.ofSeconds(20), Duration.ZERO), new FeedRetention(1, 1));
      tasks.startAntiEntropy(antiEntropyGroups);
      AtomicInteger ticks = new AtomicInteger();
      runner.every(
          TaskSchedule.always(Duration.ofMillis(500)), "tick counter", ticks::incrementAndGet);

      await().atMost(TestCluster.TIMEOUT).until(() -> ticks.get() >= 3);
      assertFalse(hasSweep(data));
      assertEquals(List.of(), antiEntropy.heartbeat(1, List.of(), List.of()));
      assertTrue(antiEntropy.isBehind());

      pause(root, Duration.ZERO);
      assertTrue(antiEntropy.isBehind(), "anti-entropy has not caught up yet");
      await().atMost(TestCluster.TIMEOUT).until(() -> hasSweep(data));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> !antiEntropy.heartbeat(1, List.of(), List.of()).isEmpty());
    }
  }

  /// Returns a cluster map with a higher version than the root group's, so that it is not
  /// overwritten.
  @Test
  void unboundLinkSurvivesTheReplacementOfItsFileButNotItsAbsence() throws Exception {
    String file = "1";
    String kept = "2";
    InstantSource clock = InstantSource.system();
    GroupReplica root = startLeader(settings(0, "skerry-test"));
    RootGroupCache rows = new RootGroupCache(root, clock);
    try (LocalGroups groups = new LocalGroups(root, () -> 1, TestCluster.TIMEOUT)) {
      groups.openUpTo(1, groupId -> startLeader(settings(groupId, "skerry-test")));
      GroupReplica data = groups.data().getFirst();
      ImportClusterMap map = MetadataFixture.clusterMapImport(1);
      commit(data, map);
      put(root, map.namespaces().getFirst());
      put(data, new Counter(Counter.Kind.LINKS_BOUND, map.namespaces().getFirst().id(), 0));
      put(root, link(kept, Optional.empty(), Credential.NEVER));
      put(root, link("e", Optional.empty(), 1));
      put(root, link(file, Optional.of(new Name("a")), Credential.NEVER));
      var none = new AllocationRequest(0, 0, 0, List.of(), 0);
      Command create = new MetadataFixture().create(MetadataFixture.ALICE, "a", 0644, none);
      LinkMonitor monitor = new LinkMonitor(groups, rows, clock);

      monitor.step();
      commit(data, create);
      monitor.step();
      commit(data, new Unlink(1, MetadataFixture.ALICE, MetadataFixture.at("a")));
      monitor.step();
      assertEquals(
          List.of(file, kept),
          rows.current().credentials().links("demo").stream().map(Credential::id).toList());

      monitor.step();
      assertEquals(
          List.of(kept),
          rows.current().credentials().links("demo").stream().map(Credential::id).toList());
      assertTrue(rows.current().credentials().isCredentialRevoked(file));
    }
  }

  @Test
  void linkWaitsForATargetThatAMirrorMayStillBring() throws Exception {
    InstantSource clock = InstantSource.system();
    GroupReplica root = startLeader(settings(0, "skerry-test"));
    RootGroupCache rows = new RootGroupCache(root, clock);
    try (LocalGroups groups = new LocalGroups(root, () -> 1, TestCluster.TIMEOUT)) {
      groups.openUpTo(1, groupId -> startLeader(settings(groupId, "skerry-test")));
      GroupReplica data = groups.data().getFirst();
      ImportClusterMap map = MetadataFixture.clusterMapImport(1);
      int namespace = map.namespaces().getFirst().id();
      commit(data, map);
      put(data, new Counter(Counter.Kind.LINKS_BOUND, namespace, 1));
      put(root, map.namespaces().getFirst());
      var imported = new CredentialOrigin("c", true, Map.of(namespace, "c"));
      put(root, link("1", Optional.empty(), Credential.NEVER).withOrigin(imported));
      put(root, link("2", Optional.empty(), Credential.NEVER));
      LinkMonitor monitor = new LinkMonitor(groups, rows, clock);

      for (var stage :
          List.of(
              Map.entry(mirror(namespace, MirrorConfig.Role.REPLICA, false), List.of("1", "2")),
              Map.entry(mirror(namespace, MirrorConfig.Role.PEER, false), List.of("1")),
              Map.entry(mirror(namespace, MirrorConfig.Role.PRIMARY, true), List.of("1")),
              Map.entry(mirror(namespace, MirrorConfig.Role.PRIMARY, false), List.<String>of()))) {
        put(data, stage.getKey());
        monitor.step();
        monitor.step();
        assertEquals(
            stage.getValue(),
            rows.current().credentials().links("demo").stream().map(Credential::id).toList());
      }
    }
  }

  private static Mirror mirror(int namespace, MirrorConfig.Role role, boolean promoted) {
    var peer = new MirrorConfig.Peer("c", "far", "paris");
    return new Mirror(
        namespace,
        0,
        "id",
        "one",
        1,
        new MirrorConfig(
            role, Optional.empty(), 1, peer, "", MirrorConfig.Settings.DEFAULT, Optional.empty()),
        new Mirror.Promotion(promoted, false),
        Mirror.Fence.NONE,
        Mirror.Snapshots.NONE,
        new Mirror.Status(Optional.empty(), 0, ""));
  }

  private static Credential link(String id, Optional<Name> file, long expiresAtMillis) {
    var terms = new CredentialTerms("", new TokenScope(true, "demo", InodeId.ROOT.value()), "");
    var detail = new Credential.Link("00", file, Optional.empty());
    return new Credential(id, Role.USER, "alice", 0, expiresAtMillis, terms, detail);
  }

  private static void put(GroupReplica replica, Row row) throws Exception {
    commit(
        replica,
        state -> {
          state.put(row);
          return Outcome.done();
        });
  }

  private static ImportClusterMap mapWithBackfillingMember() {
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    List<Member> members =
        List.of(new Member(1, State.FULL, 1), new Member(2, State.BACKFILLING, 2));
    List<PlacementGroup> backfilling = List.of(new PlacementGroup(1, 2, 2, members));
    return new ImportClusterMap(5, 1, map.cluster(), 100, map.nodes(), backfilling, List.of());
  }

  private static void pause(GroupReplica root, Duration time) throws Exception {
    for (Job job : List.of(Job.REPAIR, Job.ANTI_ENTROPY)) {
      commit(root, new PauseJob(MetadataFixture.ADMIN, job, time, System.currentTimeMillis()));
    }
  }

  private static void commit(GroupReplica replica, Command command) throws Exception {
    Submission submission = new Submission(Caller.SERVICE, Optional.empty(), command);
    assertInstanceOf(
        Outcome.Done.class, replica.submit(submission).get(60, TimeUnit.SECONDS).outcome());
  }

  private static boolean hasSweep(GroupReplica data) {
    try (View view = data.appliedView()) {
      return !view.scan(Sweep.all(), 1).isEmpty();
    }
  }

  @Test
  void stateOfAnotherClusterIsRefusedAndStaysUsable() throws Exception {
    try (GroupReplica replica = startLeader(settings(1, "skerry-test"))) {
      replica.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
    }
    StoreRefusedException refused =
        assertThrows(
            StoreRefusedException.class,
            () -> GroupReplica.start(settings(1, "skerry-other"), transport));
    assertTrue(String.valueOf(refused.getMessage()).contains("belongs to"));
    try (GroupReplica replica = startLeader(settings(1, "skerry-test"));
        View view = replica.appliedView()) {
      assertEquals(1, view.get(UserGroup.key("a")).orElseThrow().gid());
    }
  }

  @Test
  void recoveryAppliesSnapshotAndLogToOlderState() throws Exception {
    GroupSettings settings = settings(1, "skerry-test");
    Path state = settings.directory().resolve("state");
    startLeader(settings).close();
    Directories.copy(state, directory.resolve("old"));
    try (GroupReplica replica = startLeader(settings)) {
      replica.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
      assertTrue(replica.snapshot().get(30, TimeUnit.SECONDS));
      replica.submit(TestCluster.putUserGroup("b", 2)).get(60, TimeUnit.SECONDS);
    }
    remove(state);
    Files.move(directory.resolve("old"), state);

    Directories.copy(settings.directory(), directory.resolve("copy"));
    try (RecoveredReplica recovered =
            RecoveredReplica.read(settings.directory(), directory.resolve("copy"));
        View view = recovered.rows()) {
      assertEquals(
          List.of(new UserGroup("a", 1), new UserGroup("b", 2)), view.scan(UserGroup.all(), 10));
    }
  }

  @Test
  void recoveryPrefersNewerReplicaEvenWithoutLog() throws Exception {
    GroupSettings settings = settings(1, "skerry-test");
    Path newer = settings.directory();
    Path older = directory.resolve("older");
    startLeader(settings).close();
    Directories.copy(newer, older);
    try (GroupReplica replica = startLeader(settings)) {
      replica.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
      replica.flush();
    }
    remove(newer.resolve("log"));

    try (RecoveredReplica lagging = RecoveredReplica.read(older, older);
        RecoveredReplica withoutLog = RecoveredReplica.read(newer, newer);
        View view = RecoveredReplica.newest(List.of(lagging, withoutLog)).rows()) {
      assertTrue(withoutLog.logError().isPresent());
      assertTrue(view.get(UserGroup.key("a")).isPresent());
    }
  }

  @Test
  void stateWithoutItsLogIsRefused() throws Exception {
    GroupSettings settings = settings(1, "skerry-test");
    try (GroupReplica replica = startLeader(settings)) {
      replica.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
    }
    remove(settings.directory().resolve("log"));
    StoreRefusedException refused =
        assertThrows(StoreRefusedException.class, () -> GroupReplica.start(settings, transport));
    assertTrue(String.valueOf(refused.getMessage()).contains("is missing its Raft log"));
  }

  @Test
  void corruptLogIsRefused() throws Exception {
    GroupSettings settings = settings(1, "skerry-test");
    try (GroupReplica replica = startLeader(settings)) {
      replica.submit(TestCluster.putUserGroup("a", 1)).get(60, TimeUnit.SECONDS);
    }
    try (Stream<Path> files = Files.list(settings.directory().resolve("log"))) {
      for (Path file : files.toList()) {
        Files.write(file, new byte[64]);
      }
    }
    StoreRefusedException refused =
        assertThrows(StoreRefusedException.class, () -> GroupReplica.start(settings, transport));
    assertTrue(String.valueOf(refused.getMessage()).contains("Raft log"));
  }

  @Test
  void fullDiskAcceptsOnlyExemptCommands() throws Exception {
    GroupSettings full = settings(1, "skerry-test").withReserve(Long.MAX_VALUE);
    try (GroupReplica replica = startLeader(full)) {
      Submission internal = TestCluster.putUserGroup("a", 1);
      replica.submit(internal).get(60, TimeUnit.SECONDS);
      Submission fromClient =
          new Submission(
              Caller.SERVICE,
              Optional.of(new RequestKey(1, 1, 1, 0)),
              new MakeDirectory(1, Caller.SERVICE, MetadataFixture.at("d"), Mode.of(0755)));
      CompletableFuture<Committed> response = replica.submit(fromClient);
      ExecutionException failure =
          assertThrows(ExecutionException.class, () -> response.get(60, TimeUnit.SECONDS));
      assertTrue(
          failure.getCause() instanceof RefusedException refused
              && refused.code() == ErrorCode.NO_SPACE);
    }
  }

  @Test
  void closedReplicaRejectsAllRequests() throws Exception {
    GroupReplica replica = startLeader(settings(1, "skerry-test"));
    replica.close();
    for (CompletableFuture<?> response :
        List.of(replica.submit(TestCluster.putUserGroup("a", 1)), replica.linearizableView())) {
      ExecutionException failure =
          assertThrows(ExecutionException.class, () -> response.get(60, TimeUnit.SECONDS));
      assertTrue(failure.getCause() instanceof RefusedException);
    }
    replica.close();
  }

  private GroupSettings settings(int group, String cluster) {
    return new GroupSettings(
            group,
            cluster,
            7,
            directory.resolve("group-" + group),
            self,
            List.of(self),
            300,
            fatal::set)
        .withReserve(NO_RESERVE);
  }

  private GroupReplica startLeader(GroupSettings settings) {
    GroupReplica replica = GroupReplica.start(settings, transport);
    await().atMost(TestCluster.TIMEOUT).until(replica::isLeader);
    return replica;
  }

  private static void remove(Path tree) throws IOException {
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
