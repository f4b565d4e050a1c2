package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Checks the invariants that hold in every committed state of a namespace.
final class StateCheck {
  private final MemoryStore store;
  private final int namespace;
  private final Map<InodeId, Inode> inodes = new TreeMap<>();

  private StateCheck(MemoryStore store, int namespace) {
    this.store = store;
    this.namespace = namespace;
    store.all(Inode.class).forEach(inode -> inodes.put(inode.id(), inode));
  }

  /// @param deleted chunks whose deletion all nodes have confirmed, and deleted inline chunks
  static void check(MemoryStore store, int namespace, Set<ChunkId> deleted) {
    StateCheck check = new StateCheck(store, namespace);
    check.checkTree();
    check.checkBackReferences();
    check.checkExtents();
    check.checkHoles();
    check.checkChunks(deleted);
    check.checkInlineData();
    check.checkKeys();
    check.checkAclsAndAttributes();
    check.checkQuotas();
    check.checkTombstones();
    check.checkFsck();
  }

  /// Asserts that `skerry fsck` has no findings.
  private void checkFsck() {
    FsckScan scan = new FsckScan(store);
    while (!scan.isFinished()) {
      assertEquals(List.of(), scan.step(1_000));
    }
  }

  /// Returns the inodes that a row other than a dentry owns, and asserts that each has one owner.
  private Set<InodeId> unlinkedInodes() {
    Set<InodeId> owned = new TreeSet<>();
    Stream.of(
            store.all(DetachedInode.class).stream().map(DetachedInode::inode),
            store.all(TrashedInode.class).stream().map(TrashedInode::inode),
            store.all(StagedInode.class).stream().map(StagedInode::inode),
            store.all(UploadPart.class).stream().map(UploadPart::inode),
            store.all(MultipartUpload.class).stream().flatMap(row -> row.inode().stream()))
        .flatMap(ids -> ids)
        .forEach(id -> assertTrue(owned.add(id), () -> "inode " + id + " has two owners"));
    return owned;
  }

  private void checkTree() {
    Map<InodeId, Integer> entries = new TreeMap<>();
    Map<InodeId, Integer> directories = new TreeMap<>();
    Map<InodeId, Integer> linkCounts = new TreeMap<>();
    for (Dentry entry : store.all(Dentry.class)) {
      Inode child = inode(entry.child());
      int names = linkCounts.merge(entry.child(), 1, Integer::sum);
      assertTrue(
          names == 1 || !child.isDirectory(), () -> "multiple dentries for directory " + child);
      assertEquals(child.type(), entry.type());
      entries.merge(entry.parent(), 1, Integer::sum);
      if (child.isDirectory()) {
        directories.merge(entry.parent(), 1, Integer::sum);
        assertEquals(entry.parent().value(), child.parent(), () -> "parent of " + child);
      }
    }
    Set<InodeId> detached = unlinkedInodes();
    for (Inode inode : inodes.values()) {
      boolean unlinked = inode.links() == 0;
      assertEquals(unlinked, detached.contains(inode.id()), () -> "detached " + inode);
      boolean expected = !unlinked && !inode.id().equals(InodeId.ROOT);
      assertEquals(expected, linkCounts.containsKey(inode.id()), () -> "dentry of " + inode);
      int count = entries.getOrDefault(inode.id(), 0);
      assertEquals(count, inode.children(), () -> "children of " + inode);
      int links =
          inode.isDirectory()
              ? 2 + directories.getOrDefault(inode.id(), 0)
              : linkCounts.getOrDefault(inode.id(), 0);
      assertEquals(unlinked ? 0 : links, inode.links(), () -> "links of " + inode);
    }
    long live = store.get(Counter.key(Counter.Kind.INODES_LIVE, namespace)).orElseThrow().value();
    assertEquals(inodes.size(), live);
    long bytes = store.all(Extent.class).stream().mapToLong(Extent::length).sum();
    long recorded = store.counter(Counter.Kind.BYTES_LIVE, namespace);
    assertEquals(bytes, recorded, "bytes in extents");
  }

  /// Asserts that the back references of inodes match the directory entries.
  private void checkBackReferences() {
    Set<String> entries = new TreeSet<>();
    store
        .all(Dentry.class)
        .forEach(e -> entries.add(name(e.child(), e.parent(), e.name().value())));
    Set<String> backReferences = new TreeSet<>();
    for (Inode inode : inodes.values()) {
      // An inode in a deleted tree keeps its last name until it is purged.
      if (!inode.extras().name().isEmpty() && (!inode.isDirectory() || inode.links() > 0)) {
        backReferences.add(name(inode.id(), new InodeId(inode.parent()), inode.extras().name()));
      }
    }
    store
        .all(LinkName.class)
        .forEach(n -> backReferences.add(name(n.inode(), n.parent(), n.name().value())));
    assertEquals(entries, backReferences, "back references");
  }

  private static String name(InodeId inode, InodeId parent, String name) {
    return inode + " " + parent + "/" + name;
  }

  private void checkExtents() {
    Map<ChunkId, Long> live = new TreeMap<>();
    InodeId last = new InodeId(Long.MAX_VALUE);
    long end = 0;
    for (Extent extent : store.all(Extent.class)) {
      Inode file = inode(extent.inode());
      assertEquals(FileType.REGULAR, file.type());
      long previousEnd = extent.inode().equals(last) ? end : 0;
      assertTrue(extent.length() > 0 && extent.offset() >= previousEnd, () -> "overlap " + extent);
      assertTrue(extent.end() <= file.size(), () -> "extent past end of file: " + extent);
      Chunk chunk = store.get(Chunk.key(extent.chunk())).orElseThrow();
      assertTrue(
          extent.chunkOffset() >= 0 && extent.chunkOffset() + extent.length() <= chunk.length(),
          () -> extent + " exceeds " + chunk);
      live.merge(extent.chunk(), (long) extent.length(), Long::sum);
      last = extent.inode();
      end = extent.end();
    }
    history(Extent.class).forEach(it -> live.merge(it.chunk(), (long) it.length(), Long::sum));
    for (Chunk chunk : store.all(Chunk.class)) {
      ChunkId referred = chunk.partOf().orElse(chunk.id());
      boolean alive = live.containsKey(referred);
      long expected = chunk.partOf().isEmpty() ? live.getOrDefault(referred, 0L) : 1;
      assertEquals(alive ? expected : 0, chunk.liveBytes(), () -> "live bytes of " + chunk);
    }
  }

  private void checkHoles() {
    Map<InodeId, Long> stored = new TreeMap<>();
    store.all(Extent.class).forEach(it -> stored.merge(it.inode(), (long) it.length(), Long::sum));
    for (Inode file : inodes.values()) {
      if (file.type() == FileType.REGULAR && file.isAccessibleById()) {
        long holes = file.size() - stored.getOrDefault(file.id(), 0L);
        assertEquals(holes, file.extras().holeBytes(), () -> "holes of " + file);
      }
    }
  }

  /// Asserts that every issued chunk ID is in exactly one state: allocated, committed, garbage or
  /// deleted.
  private void checkChunks(Set<ChunkId> deleted) {
    Set<ChunkId> all = new TreeSet<>(deleted);
    for (Allocation row : store.all(Allocation.class)) {
      assertTrue(!row.isChunk() || all.add(row.chunk()), () -> "duplicate chunk ID: " + row);
    }
    Set<ChunkId> withoutReplicas = new TreeSet<>();
    for (Chunk row : store.all(Chunk.class)) {
      if (!row.hasReplicas() && !row.isInline()) {
        withoutReplicas.add(row.id()); // its replicas are garbage or already deleted
        all.add(row.id());
      } else {
        assertTrue(all.add(row.id()), () -> "duplicate chunk ID: " + row);
      }
    }
    for (Garbage row : store.all(Garbage.class)) {
      assertTrue(
          all.add(row.chunk()) || withoutReplicas.contains(row.chunk()),
          () -> "duplicate chunk ID: " + row);
      assertFalse(row.nodes().isEmpty());
    }
    store.all(Pack.class).forEach(row -> assertTrue(all.add(row.id()), row::toString));
    long issued = store.counter(Counter.Kind.CHUNK, 0);
    assertEquals(issued, all.size(), "leaked chunk IDs");
    for (MissingReplica row : store.all(MissingReplica.class)) {
      assertTrue(
          store.get(Chunk.key(row.chunk())).isPresent(),
          () -> "missing replica of an unknown chunk: " + row);
    }
  }

  /// Asserts that exactly the inline chunks have inline data, and that the usage counter matches.
  private void checkInlineData() {
    Map<ChunkId, Chunk> chunks = new TreeMap<>();
    store.all(Chunk.class).stream()
        .filter(Chunk::isInline)
        .forEach(row -> chunks.put(row.id(), row));
    List<InlineBytes> rows = store.all(InlineBytes.class);
    assertEquals(List.copyOf(chunks.keySet()), rows.stream().map(InlineBytes::chunk).toList());
    for (InlineBytes row : rows) {
      Chunk chunk = store.get(Chunk.key(row.chunk())).orElseThrow();
      assertEquals(chunk.length() + BlockLayout.TAG_BYTES, row.encrypted().length, row::toString);
      assertEquals(chunk.checksum(), BlockLayout.checksum(row.encrypted()), row::toString);
    }
    long recorded = store.counter(Counter.Kind.INLINE_BYTES, 0);
    assertEquals(chunks.values().stream().mapToLong(Chunk::length).sum(), recorded);
  }

  private void checkKeys() {
    Map<Long, Long> refCounts = new TreeMap<>();
    store.all(Chunk.class).stream()
        .filter(chunk -> chunk.liveBytes() > 0 && chunk.partOf().isEmpty())
        .forEach(chunk -> refCounts.merge(chunk.fileKey(), 1L, Long::sum));
    Set<Long> keysInUse = new TreeSet<>();
    for (Inode inode : inodes.values()) {
      if (inode.fileKey() != 0) {
        keysInUse.add(inode.fileKey());
      }
    }
    store.all(Allocation.class).stream()
        .filter(Allocation::isFileKey)
        .forEach(row -> keysInUse.add(row.chunk().low()));
    Set<Long> rows = new TreeSet<>();
    for (FileKey key : store.all(FileKey.class)) {
      rows.add(key.id());
      assertEquals(
          refCounts.getOrDefault(key.id(), 0L), key.chunks(), () -> "reference count of " + key);
      assertEquals(keysInUse.contains(key.id()), key.usedByFile(), () -> "usedByFile of " + key);
      assertTrue(key.chunks() > 0 || key.usedByFile(), () -> "leaked key: " + key);
    }
    assertTrue(
        rows.containsAll(refCounts.keySet()) && rows.containsAll(keysInUse), "keys are missing");
  }

  /// Checks ACL reference counts and the extended attribute size of each inode.
  private void checkAclsAndAttributes() {
    Map<Long, Long> refCounts = new TreeMap<>();
    Map<InodeId, Long> bytes = new TreeMap<>();
    for (ExtendedAttribute row : store.all(ExtendedAttribute.class)) {
      long size = 64L + row.name().length() + row.value().length;
      bytes.merge(inode(row.inode()).id(), size, Long::sum);
    }
    for (Inode inode : inodes.values()) {
      refCounts.merge(inode.extras().acl(), 1L, Long::sum);
      refCounts.merge(inode.extras().defaultAcl(), 1L, Long::sum);
      long recorded = inode.extras().attributeBytes();
      assertEquals(bytes.getOrDefault(inode.id(), 0L), recorded, () -> "attributes of " + inode);
    }
    List<Inode> earlier = new ArrayList<>(history(Inode.class));
    store.all(Tombstone.class).forEach(row -> earlier.add(row.last()));
    for (Inode inode : earlier) {
      refCounts.merge(inode.extras().acl(), 1L, Long::sum);
      refCounts.merge(inode.extras().defaultAcl(), 1L, Long::sum);
    }
    store
        .all(DeletedDirectory.class)
        .forEach(row -> refCounts.merge(row.last().extras().acl(), 1L, Long::sum));
    refCounts.remove(0L);
    Map<Long, Long> recorded = new TreeMap<>();
    store.all(Acl.class).forEach(acl -> recorded.put(acl.id(), acl.refCount()));
    assertEquals(refCounts, recorded);
  }

  /// Asserts that quota usage matches each subtree and that every linked inode is assigned to the
  /// nearest quota.
  private void checkQuotas() {
    Map<Long, long[]> sums = new TreeMap<>();
    for (Inode inode : inodes.values()) {
      long bytes =
          store.scan(Extent.of(namespace, inode.id()), 1 << 20).stream()
              .mapToLong(Extent::length)
              .sum();
      for (long id = inode.extras().quota(); id != 0; ) {
        long[] sum = sums.computeIfAbsent(id, key -> new long[2]);
        sum[0] += bytes;
        sum[1]++;
        id = store.get(DirectoryQuota.key(namespace, new InodeId(id))).orElseThrow().outer();
      }
    }
    List<DirectoryQuota> rows = store.all(DirectoryQuota.class);
    for (DirectoryQuota row : rows) {
      long[] sum = sums.getOrDefault(row.directory().value(), new long[2]);
      assertEquals(List.of(sum[0], sum[1]), List.of(row.bytes(), row.inodes()), row::toString);
      assertTrue(row.inodes() > 0, row::toString);
    }
    long recorded = store.counter(Counter.Kind.DIRECTORY_QUOTAS, 0);
    assertEquals(rows.size(), recorded);
    for (Dentry entry : store.all(Dentry.class)) {
      Inode child = inode(entry.child());
      boolean hasQuota = store.get(DirectoryQuota.key(namespace, child.id())).isPresent();
      long parentQuota = inode(entry.parent()).extras().quota();
      assertEquals(
          hasQuota ? child.id().value() : parentQuota, child.extras().quota(), child::toString);
    }
  }

  private Inode inode(InodeId id) {
    Inode inode = inodes.get(id);
    if (inode == null) {
      throw new AssertionError("no inode " + id);
    }
    return inode;
  }

  /// Asserts that every inode that is linked at a restore point is still linked or has a tombstone.
  private void checkTombstones() {
    for (HistoryRow row : store.all(HistoryRow.class)) {
      if (row.value().orElse(null) instanceof Inode past
          && past.links() > 0
          && RestorePointLookup.find(store, namespace, row.generation()).isPresent()) {
        assertEquals(
            store.get(past.key()).filter(it -> it.links() > 0).isEmpty(),
            store.get(Tombstone.key(namespace, past.id())).isPresent(),
            () -> "tombstone of " + past);
      }
    }
  }

  private <R extends Row> List<R> history(Class<R> type) {
    return store.all(HistoryRow.class).stream()
        .flatMap(row -> row.value().stream())
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }
}
