package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.Skerry;
import io.skerry.client.VersionStatus;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.MirrorOperations;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.MirrorPairing.Mode;
import io.skerry.mirror.link.LinkConflictRules;
import io.skerry.mirror.service.MirrorService;
import io.skerry.mirror.service.MirrorService.Exit;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The service and the operations of a link from `first` to `second`.
@Tag("e2e")
class MirrorServiceTest extends TwoNamespaces {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Map<MirrorService, CompletableFuture<Exit>> services = new ConcurrentHashMap<>();
  private Path root;
  private Mirrors mirrors;
  private Path directory;
  private String id = "";

  @BeforeEach
  void prepare(@TempDir Path temporary) throws IOException {
    root = temporary;
    directory = root.resolve(first.namespace());
    mirrors = admin.cluster().mirrors();
    write(a + "file", "one");
  }

  @AfterEach
  void deleteLink() throws Exception {
    stop();
    for (MirrorSide side : List.of(first, second)) {
      for (MirrorLink link : mirrors.list(side.namespace())) {
        mirrors.delete(link.namespace(), link.id());
      }
    }
  }

  @Test
  void switchoverUnderWritesLosesNothingAndRepeatingItChangesNothing() throws Exception {
    pair(Mode.PUSH);
    start();
    eventually(() -> files.exists(b + "file"));
    CompletableFuture<List<String>> acknowledged =
        CompletableFuture.supplyAsync(this::writeUntilReadOnly, task -> new Thread(task).start());

    String result = at(first).switchover();

    assertTrue(names(b).containsAll(acknowledged.get(30, TimeUnit.SECONDS)));
    assertEquals(result, at(first).switchover());
    assertRoles(Role.REPLICA, Role.PRIMARY);
    write(b + "reversed", "two");
    eventually(() -> files.exists(a + "reversed") && report(first).equals(MirrorReport.IN_SYNC));
    // An idle link stops taking snapshots.
    eventually(() -> {
      Optional<MirrorRecoveryPoint> idle = row(first).recoveryPoint();
      assertEquals(0, at(first).verify().divergent());
      return idle.equals(row(first).recoveryPoint());
    });
  }

  @Test
  void replicaNamesTheUsersWhoWroteAtThePrimary(LocalCluster cluster) throws Exception {
    admin
        .cluster()
        .updateNamespace(first.namespace(), NamespaceSettings.of(NamespaceSetting.VERSIONS, 10));
    put(a + "plan", "", "alice", 0666);
    pair(Mode.PUSH);
    for (String user : List.of("bob", "alice")) {
      try (Skerry client = cluster.connect(user)) {
        // A small file is copied in a batch, and a large one is staged.
        Contents.overwrite(
            client.files(), a + "plan", Contents.of(1, user.equals("bob") ? 10 : 300_000));
      }
      runOnce();
    }
    assertEquals(
        List.of("alice", "bob"),
        files.versions().list(b + "plan").stream().map(VersionStatus::author).toList());
    assertEquals(
        List.of("alice", "bob"),
        files.activity().list(b + "plan", ActivityFilter.ALL, 0, 10).entries().stream()
            .map(it -> it.author().user())
            .toList());
  }

  @Test
  void replicaNamesTheUsersWhoDeletedAndRenamedAtThePrimary(LocalCluster cluster) throws Exception {
    files.createDirectories(a + "team/tree", 0777);
    for (String name : List.of("deleted", "renamed", "tree/file")) {
      write(a + "team/" + name, name);
    }
    pair(Mode.PUSH);
    runOnce();
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      alice.files().delete(a + "team/deleted");
      bob.files().deleteTree(a + "team/tree");
      bob.files().rename(a + "team/renamed", a + "team/moved", /* replace= */ false);
    }
    runOnce();
    for (var change : Map.of("deleted", "alice", "tree", "bob", "moved", "bob").entrySet()) {
      ActivityEntry last =
          files
              .activity()
              .list(b + "team/" + change.getKey(), ActivityFilter.ALL, 0, 1)
              .entries()
              .getFirst();
      assertEquals(change.getValue(), last.author().user(), change.getKey());
    }
  }

  private List<String> writeUntilReadOnly() {
    List<String> names = new ArrayList<>();
    SkerryException refusal =
        assertThrows(
            SkerryException.class,
            () -> {
              while (!services.isEmpty()) {
                write(a + names.size(), "text");
                names.add(String.valueOf(names.size()));
              }
            });
    assertEquals(ErrorCode.READ_ONLY, refusal.errorCode());
    return names;
  }

  @Test
  void failoverUndoesAnIncompleteRoundAndFailbackKeepsBothSidesWrites() throws Exception {
    pair(Mode.PUSH, new Settings(1, false, Duration.ZERO, 1_000, Map.of()));
    assertRefused("no recovery point", () -> at(second).failover(false));
    assertRefused("already the primary", () -> at(first).failover(false));
    runOnce();
    Instant point = row(second).recoveryPoint().orElseThrow().sourceTime();
    Contents.write(files, a + "slow", Contents.of(1, 1 << 20));
    files.delete(a + "file");
    for (String name : List.of("w", "x", "y", "z")) {
      write(a + name, name);
    }
    start();
    eventually(() -> !names(b).equals(List.of("file")));

    MirrorOperations.Failover failover = at(second).failover(false);

    assertEquals(Optional.of(point), failover.recoveryPoint());
    assertEquals(List.of("file"), names(b));
    assertNotEquals(
        List.of("file"), names(b + ".snapshots/" + failover.safetySnapshot().orElseThrow()));
    assertFalse(at(second).failover(false).changed());
    at(second).configure(_ -> Settings.DEFAULT);
    edit(b + "file", "after the failover");
    eventually(() -> row(first).role() == Role.FROZEN);
    assertFalse(at(first).failback().complete());
    assertEquals(Role.FROZEN, row(first).role());
    String result = at(second).failback().message();

    assertTrue(result.contains("conflict copies: 0") && result.contains("deleted file"), result);
    assertTrue(at(second).failback().complete());
    assertRoles(Role.PRIMARY, Role.REPLICA);
    assertEquals("alice 644 after the failover", show(a + "file"));
    assertEquals(List.of("file", "slow", "w", "x", "y", "z"), names(a));
    assertEquals(0, at(first).verify().divergent());
  }

  @Test
  void interruptedSwitchoverResumesThePrimaryOrIsFinished() throws Exception {
    pair(Mode.PUSH);
    runOnce();
    write(a + "late", "two");
    rollBackSource();
    freeze();
    assertRefused("rolled back", () -> at(first).switchover());
    assertRoles(Role.PRIMARY, Role.REPLICA);

    freeze();
    assertEquals(Optional.empty(), at(first).failover(false).recoveryPoint());
    assertRoles(Role.PRIMARY, Role.REPLICA);

    freeze();
    at(first).switchover();
    assertRoles(Role.REPLICA, Role.PRIMARY);
    assertEquals(List.of("file", "late"), names(b));
  }

  @Test
  void sourceThatWasRolledBackOverwritesTheReplicaOnlyWhenForced() throws Exception {
    pair(Mode.PUSH);
    runOnce();
    MirrorRecoveryPoint lost = rollBackSource();
    admin.cluster().grantRole(first.namespace(), "user:bob", NamespaceRole.OWNER);
    assertRefused("failover --force", this::runOnce);
    assertFalse(admin.cluster().namespace(second.namespace()).roles().containsKey("user:bob"));
    assertTrue(report(second).error().contains("rolled back"));
    assertEquals(List.of("file", "newer"), names(b));

    at(first).failover(true);
    runOnce();
    assertEquals(List.of("file"), names(b));
    assertTrue(admin.cluster().namespace(second.namespace()).roles().containsKey("user:bob"));
    assertTrue(files.exists(b + ".snapshots/before-resync-" + lost.snapshot() + "/newer"));
  }

  @Test
  void p9PeriodicVerificationReportsAndRepairsDivergence() throws Exception {
    pair(Mode.PUSH);
    runOnce();
    // A faulty round: the snapshots have one name and different content.
    mirrors.acquire(first.namespace(), id);
    mirrors.acquire(second.namespace(), id);
    edit(b + "file", "bad");
    files.setTimes(b + "file", Optional.of(Instant.EPOCH), Optional.of(Instant.EPOCH));
    MirrorRecoveryPoint point = mirrors.createSnapshot(first.namespace(), id, Set.of());
    mirrors.commitRecoveryPoint(second.namespace(), id, point, Set.of());
    Files.writeString(directory.resolve("verification"), Instant.EPOCH + "\n0\n0\n0");

    start();

    eventually(() -> report(first).divergentPaths().equals(List.of("file: differs in content")));
    eventually(() ->
        show(b + ".snapshots/" + row(second).recoveryPoint().orElseThrow().snapshot() + "/file")
            .endsWith("one"));
    assertEquals(0, at(second).verify().divergent());
    eventually(() -> report(first).divergent() == 0);
  }

  @Test
  void pauseInterruptsALongCopyAndDeletionLeavesTheReplicaReadOnly() throws Exception {
    Contents.write(files, a + "large", Contents.of(1, 1 << 20));
    pair(Mode.PUSH, new Settings(1, false, Duration.ZERO, 1_000, Map.of()));
    start();
    eventually(() -> report(second).backlogBytes() > 0);

    at(second).pause();
    eventually(() -> row(first).settings().paused());
    assertRefused("paused", () -> at(first).switchover());
    mirrors.update(
        row(first)
            .withSettings(
                new Settings(
                    row(first).settings().version() + 1, true, Duration.ZERO, 0, Map.of())));
    at(first).resume();
    eventually(() -> row(second).recoveryPoint().isPresent());

    at(first).delete(false);
    assertEquals(Exit.DELETED, awaitExit());
    assertFalse(Files.exists(directory));
    assertTrue(report(second).error().contains("skerry mirror delete"));
    assertRefused("Read-only", () -> write(b + "new", "two"));
    at(second).delete(false);
    write(b + "new", "two");
    assertEquals(List.of("file", "large", "new"), names(b));
  }

  @Test
  void revokedCredentialIsReportedWithTheBacklogUntilTheLinkIsPairedAgain() throws Exception {
    pair(Mode.PUSH);
    start();
    eventually(() -> report(first).equals(MirrorReport.IN_SYNC));

    mirrors.revoke(row(second).principal());
    eventually(() -> report(first).error().contains("revoked"));
    write(a + "waiting", "12345");
    eventually(() -> report(first).backlogBytes() == 5 && report(first).lag().isPositive());
    assertRefused("revoked", () -> at(first).switchover());

    pair(Mode.PUSH);
    eventually(() -> names(b).equals(List.of("file", "waiting")));
  }

  @Test
  void aStandbyWaitsAndKeepsTheLinkOnceItHasTakenOver() throws Exception {
    pair(Mode.PUSH);
    Path original = directory;
    Path copy = root.resolve("standby");
    try (Stream<Path> paths = Files.walk(original)) {
      for (Path path : paths.toList()) {
        Files.copy(
            path, copy.resolve(original.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    runOnce();
    directory = copy;
    assertRefused("standing by", this::runOnce);
    start();
    write(a + "later", "two");
    // This spares the test the wait for the first service's silence.
    mirrors.acquire(first.namespace(), id);
    mirrors.acquire(second.namespace(), id);
    eventually(
        () -> files.exists(b + "later") && row(second).status().service().endsWith("standby"));
    directory = original;
    assertRefused("standing by", this::runOnce);
    at(first).switchover();
    assertTrue(row(first).status().service().endsWith("standby"));
  }

  @Test
  void twoWayLinkAppliesItsRulesAndHoldsBackMassDeletions() throws Exception {
    write(b + "file", "two");
    for (int i = 0; i < 3; i++) {
      write(a + "many" + i, "");
    }
    pair(
        Mode.TWO_WAY,
        new Settings(
            1, false, Duration.ZERO, 0, LinkConflictRules.store(Map.of(), List.of("file=local"))));
    start();
    assertRefused("already running", this::runOnce);
    eventually(() -> report(second).conflicts() == 1);
    assertEquals("alice 644 one", show(b + "file"));
    write(b + "back", "three");
    eventually(() -> files.exists(a + "back"));
    assertEquals(0, at(first).verify().divergent());

    stop();

    List<String> all = names(a);
    for (String name : all) {
      files.delete(a + name);
    }
    assertRefused("skerry mirror confirm", () -> at(second).confirmDeletions(false));
    assertEquals(all, names(b), "nobody had seen the deletion");
    assertRefused("skerry mirror confirm", this::runOnce);
    at(second).confirmDeletions(true);
    at(second).delete(false);
    assertEquals(List.of(), mirrors.list(first.namespace()));
    assertEquals(all, names(a));
  }

  private void pair(Mode mode) throws IOException {
    pair(mode, Settings.DEFAULT);
  }

  private void pair(Mode mode, Settings settings) throws IOException {
    String token = mirrors.createToken(second.namespace(), Duration.ofMinutes(5));
    id =
        MirrorPairing.pair(
                admin,
                root,
                new MirrorPairing.Request(
                    first.namespace(),
                    token,
                    Optional.empty(),
                    mode,
                    Optional.of(settings),
                    false,
                    Set.of(),
                    false,
                    false))
            .link()
            .id();
  }

  private Exit awaitExit() throws Exception {
    return services.values().iterator().next().get(30, TimeUnit.SECONDS);
  }

  private void start() throws IOException {
    MirrorService service = MirrorService.open(directory, MirrorServiceTest::log);
    services.put(
        service, CompletableFuture.supplyAsync(service::run, task -> new Thread(task).start()));
  }

  private void stop() throws Exception {
    for (var service : services.entrySet()) {
      service.getKey().stop();
      service.getValue().get(30, TimeUnit.SECONDS);
      service.getKey().close();
    }
    services.clear();
  }

  private void runOnce() throws IOException {
    try (MirrorService service = MirrorService.open(directory, MirrorServiceTest::log)) {
      service.runOnce();
    }
  }

  private static void log(String line) {
    System.out.println(Instant.now() + " mirror: " + line);
  }

  private MirrorOperations at(MirrorSide side) throws IOException {
    return new MirrorOperations(admin, row(side), Optional.of(directory), MirrorServiceTest::log);
  }

  private MirrorLink row(MirrorSide side) throws IOException {
    return mirrors.get(side.namespace(), id);
  }

  private MirrorReport report(MirrorSide side) throws IOException {
    return row(side).status().report();
  }

  private void freeze() throws IOException {
    mirrors.update(row(first).withFrozen(FreezeReason.SWITCHOVER));
  }

  /// Gives the replica a round that the source no longer knows, and returns its recovery point.
  private MirrorRecoveryPoint rollBackSource() throws IOException {
    mirrors.acquire(second.namespace(), id);
    write(b + "newer", "two");
    MirrorRecoveryPoint old = row(second).recoveryPoint().orElseThrow();
    var lost = new MirrorRecoveryPoint(old.snapshot() + "0", old.sourceTime().plusMillis(1));
    mirrors.commitRecoveryPoint(second.namespace(), id, lost, Set.of());
    return lost;
  }

  private void write(String path, String text) throws IOException {
    put(path, text, "alice", 0644);
  }

  private List<String> names(String path) throws IOException {
    List<String> names = new ArrayList<>();
    files.list(path).forEach(entry -> names.add(entry.name()));
    return names;
  }

  private void assertRoles(Role ofFirst, Role ofSecond) throws IOException {
    assertEquals(List.of(ofFirst, ofSecond), List.of(row(first).role(), row(second).role()));
  }

  private static void assertRefused(String text, Executable call) {
    String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
    assertTrue(message.contains(text), message);
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).ignoreException(SkerryException.class).until(condition);
  }
}
