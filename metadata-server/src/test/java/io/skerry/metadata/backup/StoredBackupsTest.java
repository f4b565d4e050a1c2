package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectStores;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreKeys.BackupKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests writing, verifying and pruning backups in a directory store.
class StoredBackupsTest {
  private static final long INCARNATION = 77;
  private static final int STORE = 3;
  private static final int CHUNK_BYTES = 100;
  private static final int ENTRY_BYTES = PackFormat.maxEntryBytes(CHUNK_BYTES, 4_096);
  private static final ChunkId PACK = id(9);
  private static final BackupKey KEY = new BackupKey(INCARNATION, 7);

  private final KeyStore master = BackupFileTest.newKeyStore();
  private final MemoryStore root = new MemoryStore();
  private final MemoryStore files = new MemoryStore();
  private final MemoryStore copies = new MemoryStore();
  private final byte[] pack = new byte[3 * ENTRY_BYTES];
  private final ObjectStore store;
  private final StoredBackups backups;

  StoredBackupsTest(@TempDir Path directory) {
    store =
        ObjectStores.open(StoreDescriptor.ofUrl("file:" + directory, "", ""), "", Optional.empty());
    backups = new StoredBackups(store, /* objectBytes= */ 1);
  }

  private static ChunkId id(long counter) {
    return ChunkId.of(INCARNATION, 1, counter);
  }

  private static Chunk chunk(int number, long liveBytes) {
    return new Chunk(id(number), 1, 1, 1, 1, CHUNK_BYTES, 0, liveBytes);
  }

  private static Chunk copied(int number, long liveBytes) {
    PackRange range = new PackRange(STORE, PACK, number * ENTRY_BYTES, ENTRY_BYTES);
    return chunk(number, liveBytes).withCopy(new StoredCopy(range, /* damaged= */ false));
  }

  private static void put(MemoryStore target, Row... rows) {
    target.commit(target.appliedIndex() + 1, Stream.of(rows).<Change>map(Change.Put::new).toList());
  }

  private static Backup row(long id) {
    return new Backup(id, 5, Backup.NEVER, "admin/a", Backup.Phase.COMPLETE, "77", STORE);
  }

  /// The backup has chunks 0 and 1. Chunk 1 was deleted, and chunk 2 written, before the upload.
  @BeforeEach
  void upload() throws Exception {
    ByteBuffer buffer = ByteBuffer.wrap(pack);
    int blockBytes = ENTRY_BYTES - PackFormat.headerBytes(1);
    for (int i = 0; i < 3; i++) {
      PackFormat.write(buffer, id(i), List.of(ByteBuffer.allocate(blockBytes)));
    }
    storePack();
    String md5 = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(pack));
    Pack.Content content = new Pack.Content(pack.length, md5, md5);
    Namespace.Policy policy = new Namespace.Policy(1, 1, 4_096, 1 << 20);
    put(root, new Namespace(1, "demo", 0, 0, 0, 1, policy, new byte[40], 1));
    put(files, chunk(0, CHUNK_BYTES), chunk(1, CHUNK_BYTES));
    put(copies, copied(0, CHUNK_BYTES), copied(1, 0), copied(2, CHUNK_BYTES));
    put(copies, new Pack(PACK, STORE, 1, Pack.State.STORED, content, 0, 0));
  }

  private void storePack() throws IOException {
    store.put(StoreKeys.pack(PACK), pack, pack.length, /* overwrite= */ true);
  }

  private void write(long id, long createdMillis, BooleanSupplier isWanted) throws IOException {
    byte[] key = KeyWrap.newKey(new SecureRandom());
    var header =
        new BackupHeader(id, "test", INCARNATION, 1, createdMillis, master.newest().wrap(key));
    List<BackupScan.Source> sources =
        List.of(
            new BackupScan.Source(new GroupIdentity("test", 1, INCARNATION), new MemoryView(files)),
            new BackupScan.Source(new GroupIdentity("test", 0, INCARNATION), new MemoryView(root)));
    try (BackupScan scan = new BackupScan(header, key, sources)) {
      scan.arrangeForStore(group -> new CopiedView(group.rows(), new MemoryView(copies), STORE));
      backups.write(scan, isWanted);
    }
  }

  private List<String> objects() throws IOException {
    return store.list(StoreKeys.backups(), "", 100).stream().map(ObjectSummary::key).toList();
  }

  private List<String> verify(boolean quick) throws IOException {
    return new BackupVerifier(store, master, row(KEY.id()), quick)
        .run().stream().map(it -> it.namespace() + ": " + it.description()).toList();
  }

  @Test
  void combinesEarlierFilesWithLaterCopies() throws IOException {
    write(KEY.id(), 5, () -> true);

    assertEquals(List.of(KEY), backups.list());
    List<Row> rows = new ArrayList<>();
    try (BackupFile file = backups.open(KEY, master)) {
      for (var part = file.next(); part.isPresent(); part = file.next()) {
        part.get().changes().forEach(it -> rows.add(RowCodec.decode(it.table(), it.body())));
      }
    }
    Row namespace = root.rows().getFirst();
    Row packRow = copies.all(Pack.class).getFirst();
    assertEquals(List.of(namespace, copied(0, CHUNK_BYTES), copied(1, CHUNK_BYTES), packRow), rows);
  }

  @Test
  void failedAttemptLeavesNothing() throws IOException {
    assertThrows(IOException.class, () -> write(KEY.id(), 5, () -> false));
    putOnlyReplicaOnNodeThatIsDown();
    assertThrows(IllegalStateException.class, () -> write(KEY.id(), 5, () -> true));
    assertEquals(List.of(), objects());
  }

  @Test
  void lostChunkIsOmittedAndReported() throws IOException {
    putOnlyReplicaOnNodeThatIsDown();
    put(copies, new PlacementGroup(1, 2, List.of()));
    write(KEY.id(), 5, () -> true);
    String damage = verify(/* quick= */ true).getFirst();
    assertTrue(damage.contains("1 chunk(s) were already lost"), damage);
  }

  private void putOnlyReplicaOnNodeThatIsDown() {
    var location = new Node.Location("a", "r1");
    var node = new Node(4, "s1", Role.STORAGE, location, "h:3", false, new Node.Space(1, 1));
    put(copies, chunk(1, 0), node, new PlacementGroup(1, 1, List.of(node.id())));
  }

  @Test
  void retryKeepsAFinishedAttemptUnlessTheBackupWasRequestedAgain() throws IOException {
    write(KEY.id(), 5, () -> true);
    List<String> first = objects();
    write(KEY.id(), 5, () -> true);
    assertEquals(first, objects());

    write(KEY.id(), 6, () -> true);
    write(KEY.id() + 1, 7, () -> true);
    backups.prune(key -> !key.equals(KEY), Set.of(KEY));
    assertEquals(6, backups.manifest(KEY).createdMillis());
    assertEquals(first.size(), objects().size());
    assertEquals(List.of(), verify(/* quick= */ false));
  }

  @Test
  void onlyReleasedBackupsOfThisClusterAreObsolete() {
    ClusterIdentity cluster = new ClusterIdentity("test", INCARNATION, 1, 1);
    var retained = new StoreBackupPruner.Retained(cluster, List.of(row(7)), 8, /* paused= */ false);
    assertFalse(retained.isObsolete(KEY));
    assertTrue(retained.isObsolete(new BackupKey(INCARNATION, 8)));
    assertFalse(retained.isObsolete(new BackupKey(INCARNATION, 9)));
    assertFalse(retained.isObsolete(new BackupKey(INCARNATION - 1, 1)));

    cluster = new ClusterIdentity("test", INCARNATION + 1, 1, 1, OrphanPolicy.DELETE);
    retained = new StoreBackupPruner.Retained(cluster, List.of(row(7)), 1_007, /* paused= */ false);
    assertFalse(retained.isObsolete(KEY));
    assertTrue(retained.isObsolete(new BackupKey(INCARNATION, 8)));
    assertFalse(retained.isObsolete(new BackupKey(INCARNATION + 2, 1)));
  }

  @Test
  void verificationReportsOnlyTheChunksThatTheBackupNeeds() throws IOException {
    write(KEY.id(), 5, () -> true);
    pack[3 * ENTRY_BYTES - 1] ^= 1;
    storePack();
    assertEquals(List.of(), verify(/* quick= */ false));

    pack[ENTRY_BYTES - 1] ^= 1;
    storePack();
    String name = "demo: " + StoreKeys.pack(PACK);
    assertEquals(List.of(), verify(/* quick= */ true));
    assertEquals(List.of(name + " has 1 corrupt chunk(s)"), verify(/* quick= */ false));

    store.delete(StoreKeys.pack(PACK));
    assertEquals(List.of(name + ", with 2 chunk(s), is missing"), verify(/* quick= */ true));
    assertEquals(verify(/* quick= */ true), verify(/* quick= */ false));
  }

  @Test
  void lostChunkDoesNotPreventABackupButIsReported() throws IOException {
    StoredCopy elsewhere = new StoredCopy(new PackRange(STORE + 1, id(8), 0, 1), true);
    put(copies, chunk(1, CHUNK_BYTES).withCopy(elsewhere).asExternal());
    write(KEY.id(), 5, () -> true);
    assertEquals(
        List.of("demo: 1 chunk(s) were already lost when the backup was taken"),
        verify(/* quick= */ true));
  }

  @Test
  void verificationFindsDamageInEveryMetadataObject() throws IOException {
    write(KEY.id(), 5, () -> true);
    for (String object : objects()) {
      byte[] good = store.get(object);
      byte[] corrupt = good.clone();
      corrupt[corrupt.length - 1] ^= 1;
      store.put(object, corrupt, corrupt.length, /* overwrite= */ true);
      assertEquals(1, verify(/* quick= */ true).size(), object);
      store.delete(object);
      assertEquals(1, verify(/* quick= */ true).size(), object);
      store.put(object, good, good.length, /* overwrite= */ true);
    }
    assertEquals(List.of(), verify(/* quick= */ true));
  }
}
