package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.NewEntry;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// P2 with write delegations (ADR 0044). The cluster is private because a snapshot recalls every
/// delegation, and because the tests stop servers and need a short lease.
@Tag("e2e")
final class P2WriteDelegationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LEASE = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final int DATA_GROUP = 1;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private static LocalCluster cluster;
  private static Skerry holder;
  private static Skerry other;

  private final String parent = "/demo/" + UUID.randomUUID();
  private final String path = parent + "/tree";

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            ClusterSpec.standard()
                .withSites(3)
                .withSetting("sessionLease", LEASE.toSeconds() + "s"),
            directory);
    holder = Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(1 << 20));
    other = Skerry.connect(cluster.config("admin", "a").withMetadataCacheBytes(1 << 20));
  }

  @AfterAll
  static void stop() {
    holder.close();
    other.close();
    cluster.close();
  }

  @BeforeEach
  void createParent() throws SkerryException {
    holder.files().createDirectory(parent, 0777);
  }

  private DelegatedTree tree() throws SkerryException {
    return DelegatedTree.create(holder.files(), path);
  }

  @Test
  void holderSeesItsCommitsWithoutARecall() throws Exception {
    FileSystem files = holder.files();
    try (DelegatedTree tree = tree()) {
      assertFalse(files.exists(path + "/f0"));
      var changes = new WriteDelegation.Create[300];
      for (int i = 0; i < changes.length; i++) {
        changes[i] = tree.file("f" + i, i == 1 ? 200_000 : i);
      }
      tree.commit(changes);
      for (int i = 0; i < changes.length; i += 10) {
        assertEquals(changes[i].inode(), files.stat(path + "/f" + i).inode());
      }
      tree.commit(tree.chmod("f2", 0));
      try (FileEditor editor = tree.delegation().edit(tree.path("f2"))) {
        editor.write(2, new byte[3], 0, 3);
      }
      files.rename(path + "/f2", path + "/renamed", false);
      other.files().createDirectory(parent + "/sibling", 0755);
      other.files().stat(parent);

      assertEquals(5, files.stat(path + "/renamed").size());
      assertEquals(200_000, files.stat(path + "/f1").size());
      assertEquals(1, tree.recalled().getCount());
    }
  }

  @Test
  void lookupsOfSiblingsRecallNothing() throws Exception {
    CachedFiles lookups = CachedFiles.of(other.files());
    for (int i = 0; i < 100; i++) {
      holder.files().createDirectory(parent + "/" + i, 0755);
    }
    try (DelegatedTree tree = tree()) {
      for (int i = 0; i < 100; i++) {
        lookups.lookup(parent + "/" + i);
        assertFalse(other.files().exists(parent + "/missing" + i));
      }
      assertEquals(1, tree.recalled().getCount());
    }
  }

  @Test
  void impersonatedUserWithoutACacheIsTheHolder() throws Exception {
    try (Skerry admin = Skerry.connect(cluster.config("admin", "a").withoutCaches());
        DelegatedTree tree =
            DelegatedTree.create(
                admin.files().impersonate(new PosixUser(4000, 4001, List.of(4002))), path)) {
      assertEquals(
          new WriteDelegation.Holder(4000, 4001, Set.of(4001, 4002), false),
          tree.delegation().holder());
      assertEquals(4000, tree.recallBy(() -> other.files().stat(path + "/late")).uid());
    }
  }

  enum Access {
    STAT,
    STAT_BY_INODE,
    LIST,
    LIST_PARENT,
    OPEN,
    USAGE,
    XATTRS,
    WATCH,
    CREATE,
    CLONE,
    RENAME,
    CHMOD_ANCESTOR,
    DELETE_ANCESTOR,
    SNAPSHOT
  }

  @ParameterizedTest
  @EnumSource
  void accessWaitsForTheHoldersChanges(Access access) throws Exception {
    try (DelegatedTree tree = tree()) {
      tree.recallBy(() -> {
        perform(access, tree, other.files());
        return access;
      });
    }
  }

  private void perform(Access access, DelegatedTree tree, FileSystem files) throws IOException {
    String late = path + "/late";
    switch (access) {
      case STAT -> files.stat(late);
      case STAT_BY_INODE -> files.stat(tree.path("late"));
      case LIST -> assertEquals("late", files.list(path).iterator().next().name());
      case LIST_PARENT -> assertEquals("tree", files.listNames(parent).iterator().next().name());
      case OPEN -> files.open(late).close();
      case USAGE -> assertEquals(7, files.usage(parent, LinkPolicy.FOLLOW, _ -> true).bytes());
      case XATTRS -> files.attributes().list(late);
      case WATCH -> files.watch(late).close();
      case CREATE ->
          assertEquals(
              ErrorCode.ALREADY_EXISTS,
              assertThrows(SkerryException.class, () -> files.createDirectory(late, 0755))
                  .errorCode());
      case CLONE -> assertEquals(1, files.cloneTree(parent, parent + "-copy", false).files());
      case RENAME -> files.rename(path, parent + "/moved", false);
      case CHMOD_ANCESTOR -> files.setMode(parent, 0);
      case DELETE_ANCESTOR -> files.deleteTree(parent);
      case SNAPSHOT ->
          files.stat(
              files.snapshots().create("demo", "recalling").path()
                  + late.substring("/demo".length()));
    }
  }

  @Test
  void listingThatTheHolderCachedOnTheServerRecalls() throws Exception {
    holder
        .files()
        .createAll(
            IntStream.range(0, 64)
                .mapToObj(i -> NewEntry.directory(parent + '/' + i, EntryAttributes.ofMode(0755)))
                .toList());
    try (Skerry uncached = Skerry.connect(cluster.config("alice", "a").withoutCaches());
        DelegatedTree tree = DelegatedTree.create(uncached.files(), path)) {
      for (int i = 0; i < 3; i++) {
        assertTrue(uncached.files().list(parent).iterator().hasNext());
      }
      assertTrue(tree.recallBy(() -> other.files().list(parent).iterator().hasNext()));
    }
  }

  @Test
  void readsOfHistoryDoNotRecall() throws Exception {
    try (DelegatedTree tree = tree()) {
      holder.files().snapshots().create("demo", "before");
      tree.commit(tree.file("f", 1));
      String after = holder.files().snapshots().create("demo", "after").path();

      other.files().open(after + path.substring("/demo".length()) + "/f").close();
      assertTrue(other.files().snapshots().diff("demo", "before", Optional.of("after")).hasNext());
      assertEquals(1, tree.recalled().getCount());
    }
  }

  @Test
  void followerReadRecalls() throws Exception {
    String site = cluster.awaitLeader(DATA_GROUP).equals("m1") ? "b" : "a";
    try (Skerry reader =
            Skerry.connect(
                cluster
                    .config("alice", site)
                    .withMetadataCacheBytes(1 << 20)
                    .withFollowerReads(true));
        DelegatedTree tree = tree()) {
      reader.files().createDirectory(parent + "/sibling", 0755);
      await()
          .atMost(TIMEOUT)
          .until(() -> reader.files().exists(parent) && reader.metadataCache().followerReads() > 0);
      assertEquals(7, tree.recallBy(() -> reader.files().stat(path + "/late")).size());
    }
  }

  @Test
  void holderThatStopsRenewingIsRevoked() throws Exception {
    Semaphore resume = new Semaphore(0);
    // The blocked callback stops the renewals.
    try (WriteDelegation delegation =
        holder
            .files()
            .extension(WriteDelegation.Source.class)
            .acquire(path, resume::acquireUninterruptibly)) {
      var tree =
          new DelegatedTree(
              delegation, delegation.createDirectory(path, 0755, 0), new CountDownLatch(0));

      assertFalse(other.files().exists(path + "/lost"));

      assertFalse(delegation.isValid());
      CreateOutcome outcome = delegation.commit(List.of(tree.file("lost", 1))).getFirst();
      assertEquals(
          ErrorCode.LOCK_LOST,
          assertInstanceOf(CreateOutcome.Failed.class, outcome).failure().errorCode());
      assertEquals(
          ErrorCode.LOCK_LOST,
          assertThrows(SkerryException.class, () -> delegation.createDirectory(path + 2, 0755, 0))
              .errorCode());
    } finally {
      resume.release();
    }
  }

  @Test
  void delegationAndCommitSurviveTheLossOfTheQuorumAndItsLeader() throws Exception {
    try (Skerry soft = Skerry.connect(cluster.config("alice", "a").withCallTimeout(CALL_TIMEOUT));
        DelegatedTree tree = createWithRetries(soft)) {
      String leader = cluster.awaitLeader(DATA_GROUP);
      List<String> down = List.of(leader.equals("m1") ? "m2" : "m1", leader);
      down.forEach(cluster::kill);
      var committed = DelegatedTree.inBackground(() -> tree.commit(tree.file("f", 1)));
      assertThrows(SkerryException.class, () -> soft.files().setMode(parent, 0777));
      await().atMost(TIMEOUT).until(() -> !tree.delegation().isValid());
      down.forEach(cluster::restart);

      assertEquals(1, committed.get().getFirst().size());
      await().atMost(TIMEOUT).until(tree.delegation()::isValid);
      assertEquals(7, tree.recallBy(() -> other.files().stat(tree.path("late"))).size());
    }
  }

  @Test
  void changesKeepTheirOrderThroughAStorageOutage() throws Exception {
    try (Skerry soft = Skerry.connect(cluster.config("alice", "a").withCallTimeout(CALL_TIMEOUT));
        DelegatedTree tree = createWithRetries(soft)) {
      List<String> down = List.of("s1", "s2");
      down.forEach(cluster::kill);
      var committed =
          DelegatedTree.inBackground(() ->
              tree.commit(
                  tree.file("large", 200_000), tree.chmod("large", 0600), tree.file("inline", 1)));
      for (int i = 0; i < 2; i++) { // outlasts the commit's first attempt
        assertInstanceOf(
            CreateOutcome.Failed.class,
            soft.files().createAll(List.of(tree.file("ordinary", 200_000).entry())).getFirst());
      }
      down.forEach(cluster::restart);

      assertEquals(0600, committed.get().get(1).mode());
      cluster.awaitStorageNodesUp(3);
    }
  }

  /// A short call timeout can expire on a busy machine.
  private DelegatedTree createWithRetries(Skerry client) {
    return await()
        .atMost(TIMEOUT)
        .ignoreException(SkerryException.class)
        .until(() -> DelegatedTree.create(client.files(), path + UUID.randomUUID()), _ -> true);
  }
}
