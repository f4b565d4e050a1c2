package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.store.StoreKeys.BackupKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests that a restore from an external store refers to nothing outside that store.
class StoreRestoredRowsTest {
  private static final long INCARNATION = 5;
  private static final ExternalStore STORE =
      new ExternalStore(1, "nas", "file:/new", "", "", "", false);
  private static final StandaloneTarget TARGET = new StandaloneTarget("a", Set.of("s1", "w1"));
  private static final Chunk CHUNK = new Chunk(ChunkId.of(5, 1, 1), 1, 3, 1, 9, 100, 0, 100);

  private final StoreRestoredRows rows =
      new StoreRestoredRows(
          new RestoredRows(INCARNATION + 1, 7, 1_000),
          STORE,
          Set.of(new BackupKey(INCARNATION, 6), new BackupKey(INCARNATION, 7)),
          Optional.of(TARGET));

  private static StoredCopy copy(int store, boolean damaged) {
    return new StoredCopy(new PackRange(store, ChunkId.of(5, 1, 20 + store), 0, 150), damaged);
  }

  @Test
  void chunksKeepOnlyTheirCopyInTheStore() {
    Chunk copied = CHUNK.withCopy(copy(1, false)).withCopy(copy(2, false));
    var shards = new Chunk.ShardSet(new ErasureScheme(2, 1), ChunkId.of(5, 1, 2), 0);
    Optional<Row> expected = Optional.of(CHUNK.withCopy(copy(1, false)).asExternal());
    assertEquals(expected, rows.transform(copied));
    assertEquals(expected, rows.transform(copied.withShards(shards, /* keepReplicas= */ false)));
    assertEquals(Optional.empty(), rows.transform(copied.withLiveBytes(0)));
  }

  @Test
  void inlineAndLostChunksAreUnchanged() {
    Chunk inline = new Chunk(CHUNK.id(), 1, Chunk.NO_GROUP, 0, 9, 100, 0, 100);
    Chunk lost = CHUNK.withCopy(copy(2, true)).asExternal();
    assertEquals(Optional.of(inline), rows.transform(inline));
    assertEquals(Optional.of(lost), rows.transform(lost));
  }

  @Test
  void shardsAndPlacementGroupsAreDropped() {
    Chunk shard =
        new Chunk(
            ChunkId.of(5, 1, 2),
            1,
            3,
            1,
            9,
            50,
            0,
            1,
            0,
            Optional.empty(),
            Optional.of(CHUNK.id()));
    assertEquals(Optional.empty(), rows.transform(shard));
    assertEquals(Optional.empty(), rows.transform(new PlacementGroup(3, 1, List.of(1))));
    assertEquals(
        Optional.empty(), rows.transform(new Counter(Counter.Kind.ERASURE_CODED_BYTES, 1, 100)));
  }

  @Test
  void storeTakesTheLocationOfTheRestore() {
    var other = new ExternalStore(2, "cold", "s3://cold", "", "", "", false);
    assertEquals(
        Optional.of(STORE),
        rows.transform(new ExternalStore(1, "nas", "file:/old", "", "", "", false)));
    assertEquals(Optional.of(other), rows.transform(other));
  }

  @Test
  void onlyBackupsThatTheStoreHoldsAreKept() {
    assertEquals(Optional.empty(), rows.transform(backup(5, 1)));
    assertEquals(Optional.empty(), rows.transform(backup(6, 2)));
    assertEquals(Optional.of(backup(6, 1)), rows.transform(backup(6, 1)));
    assertEquals(
        Optional.of(backup(7, 1)), rows.transform(backup(7, 1).withPhase(Backup.Phase.SCANNING)));
  }

  private static Backup backup(long id, int store) {
    return new Backup(
        id, 0, Long.MAX_VALUE, "admin", Backup.Phase.COMPLETE, Long.toString(INCARNATION), store);
  }

  @Test
  void oldNodesAreRemovedUnlessTheirNamesAreReused() {
    assertEquals(Optional.empty(), rows.transform(storage("s1")));
    assertTrue(((Node) rows.transform(storage("s2")).orElseThrow()).isRemoved());
  }

  @Test
  void onlyUnrevokedNamesOfStandaloneServersAreReused() {
    Node removed = storage("s1").withAdminState(Node.AdminState.REMOVED);
    assertEquals("s1", reusableName(storage("s1")));
    assertEquals("s2", reusableName(storage("s1").revokedAt(1)));
    assertEquals("s2", reusableName(removed, storage("s2")));
    assertEquals("s4", reusableName(storage("s1"), storage("s2")));
  }

  private static String reusableName(Node... nodes) {
    Peer peer = new Peer("s3", new Node.Location("a", "r1"), "h:1", "h:2", Peer.State.SERVING);
    return new BackupOverview(STORE, List.of(peer), List.of(nodes), List.of())
        .reusableName(Role.STORAGE);
  }

  private static Node storage(String name) {
    return new Node(
        1, name, Role.STORAGE, new Node.Location("a", "r1"), "h:3", true, new Node.Space(1, 1));
  }

  @Test
  void standaloneServerGetsOneReplicaWithinTheSiteConstraint() {
    var policy = new Namespace.Policy(1, 1, 4_096, 1 << 20);
    var single = new Namespace(1, "data", 0, 0, 0, 1, policy, new byte[1], 1);
    var coded =
        single
            .withReplicas(3, 2)
            .withErasureRule(Optional.of(new Namespace.ErasureRule(new ErasureScheme(2, 1), 0)));
    var stretched = single.withSites(SiteReplicas.parse("a=1,b=1"), 1).withAsyncSites(List.of("b"));
    var elsewhere = single.withSites(SiteReplicas.parse("b=2"), 2);
    assertEquals(Optional.of(single), rows.transform(coded));
    assertEquals(
        Optional.of(single.withSites(SiteReplicas.parse("a=1"), 1)), rows.transform(stretched));
    var twoSites = single.withReplicas(2, 1).withMinSites(2);
    assertEquals(Optional.of(single), rows.transform(twoSites));
    assertTrue(TARGET.warning(twoSites).orElseThrow().endsWith("replicas=2 min-sites=2"));
    assertEquals(Optional.of(elsewhere), rows.transform(elsewhere));
    assertEquals(Optional.empty(), TARGET.warning(single));
    assertEquals(
        Optional.of(
            "/data has one replica on this server; it had replicas=3 erasure-coding=rs-2-1"),
        TARGET.warning(coded));
    assertTrue(TARGET.warning(elsewhere).orElseThrow().contains("only at b=2"));
  }
}
