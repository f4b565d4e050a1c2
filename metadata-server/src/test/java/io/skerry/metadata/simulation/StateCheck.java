package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What must hold in every committed state of one namespace, whatever happened before.
final class StateCheck {
  private final MemoryStore store;
  private final int namespace;
  private final Map<InodeId, Inode> inodes = new TreeMap<>();

  private StateCheck(MemoryStore store, int namespace) {
    this.store = store;
    this.namespace = namespace;
    store.all(Inode.class).forEach(inode -> inodes.put(inode.id(), inode));
  }

  /// @param deleted chunks whose deletion every node has confirmed, or that no node had
  static void check(MemoryStore store, int namespace, Set<ChunkId> deleted) {
    StateCheck check = new StateCheck(store, namespace);
    check.tree();
    check.names();
    check.extents();
    check.holes();
    check.chunks(deleted);
    check.inline();
    check.keys();
    check.besides();
    check.quotas();
    check.examination();
  }

  /// What `skerry fsck` looks at is sound, too.
  private void examination() {
    FsckScan examination = new FsckScan(store);
    while (!examination.isFinished()) {
      assertEquals(List.of(), examination.step(1_000));
    }
  }

  private void tree() {
    Map<InodeId, Integer> entries = new TreeMap<>();
    Map<InodeId, Integer> directories = new TreeMap<>();
    Map<InodeId, Integer> named = new TreeMap<>();
    for (Dentry entry : store.all(Dentry.class)) {
      Inode child = inode(entry.child());
      int names = named.merge(entry.child(), 1, Integer::sum);
      assertTrue(names == 1 || !child.isDirectory(), () -> "two names of " + child);
      assertEquals(child.type(), entry.type());
      entries.merge(entry.parent(), 1, Integer::sum);
      if (child.isDirectory()) {
        directories.merge(entry.parent(), 1, Integer::sum);
        assertEquals(entry.parent().value(), child.parent(), () -> "parent of " + child);
      }
    }
    Set<InodeId> detached = new TreeSet<>();
    store.all(DetachedInode.class).forEach(row -> detached.add(row.inode()));
    store
        .all(TrashedInode.class)
        .forEach(
            row -> assertTrue(detached.add(row.inode()), () -> "not only in the trash " + row));
    for (Inode inode : inodes.values()) {
      boolean gone = inode.links() == 0;
      assertEquals(gone, detached.contains(inode.id()), () -> "detached " + inode);
      boolean expected = !gone && !inode.id().equals(InodeId.ROOT);
      assertEquals(expected, named.containsKey(inode.id()), () -> "name of " + inode);
      int count = entries.getOrDefault(inode.id(), 0);
      assertEquals(count, inode.children(), () -> "children of " + inode);
      int links =
          inode.isDirectory()
              ? 2 + directories.getOrDefault(inode.id(), 0)
              : named.getOrDefault(inode.id(), 0);
      assertEquals(gone ? 0 : links, inode.links(), () -> "links of " + inode);
    }
    long live = store.get(Counter.key(Counter.Kind.INODES_LIVE, namespace)).orElseThrow().value();
    assertEquals(inodes.size(), live);
    long bytes = store.all(Extent.class).stream().mapToLong(Extent::length).sum();
    long counted =
        store.get(Counter.key(Counter.Kind.BYTES_LIVE, namespace)).map(Counter::value).orElse(0L);
    assertEquals(bytes, counted, "bytes in extents");
  }

  /// Inodes know every name that leads to them.
  private void names() {
    Set<String> entries = new TreeSet<>();
    store
        .all(Dentry.class)
        .forEach(e -> entries.add(name(e.child(), e.parent(), e.name().value())));
    Set<String> known = new TreeSet<>();
    for (Inode inode : inodes.values()) {
      // One that was deleted with its tree keeps its last name until it is purged.
      if (!inode.extras().name().isEmpty() && (!inode.isDirectory() || inode.links() > 0)) {
        known.add(name(inode.id(), new InodeId(inode.parent()), inode.extras().name()));
      }
    }
    store
        .all(LinkName.class)
        .forEach(n -> known.add(name(n.inode(), n.parent(), n.name().value())));
    assertEquals(entries, known, "names of inodes");
  }

  private static String name(InodeId inode, InodeId parent, String name) {
    return inode + " " + parent + "/" + name;
  }

  private void extents() {
    Map<ChunkId, Long> live = new TreeMap<>();
    InodeId last = new InodeId(Long.MAX_VALUE);
    long end = 0;
    for (Extent extent : store.all(Extent.class)) {
      Inode file = inode(extent.inode());
      assertEquals(FileType.REGULAR, file.type());
      long behind = extent.inode().equals(last) ? end : 0;
      assertTrue(extent.length() > 0 && extent.offset() >= behind, () -> "overlap " + extent);
      assertTrue(extent.end() <= file.size(), () -> "beyond the end " + extent);
      Chunk chunk = store.get(Chunk.key(extent.chunk())).orElseThrow();
      assertTrue(
          extent.chunkOffset() >= 0 && extent.chunkOffset() + extent.length() <= chunk.length(),
          () -> extent + " beyond " + chunk);
      live.merge(extent.chunk(), (long) extent.length(), Long::sum);
      last = extent.inode();
      end = extent.end();
    }
    for (Chunk chunk : store.all(Chunk.class)) {
      ChunkId referred = chunk.partOf().orElse(chunk.id());
      boolean alive = live.containsKey(referred);
      long expected = chunk.partOf().isEmpty() ? live.getOrDefault(referred, 0L) : 1;
      assertEquals(alive ? expected : 0, chunk.liveBytes(), () -> "live " + chunk);
    }
  }

  private void holes() {
    Map<InodeId, Long> stored = new TreeMap<>();
    store.all(Extent.class).forEach(it -> stored.merge(it.inode(), (long) it.length(), Long::sum));
    for (Inode file : inodes.values()) {
      if (file.type() == FileType.REGULAR && file.isAccessibleById()) {
        long holes = file.size() - stored.getOrDefault(file.id(), 0L);
        assertEquals(holes, file.extras().holeBytes(), () -> "holes of " + file);
      }
    }
  }

  /// Every chunk id ever given out is in exactly one place.
  private void chunks(Set<ChunkId> deleted) {
    Set<ChunkId> all = new TreeSet<>(deleted);
    for (Allocation row : store.all(Allocation.class)) {
      assertTrue(!row.isChunk() || all.add(row.chunk()), () -> "twice: " + row);
    }
    Set<ChunkId> coded = new TreeSet<>();
    for (Chunk row : store.all(Chunk.class)) {
      if (row.hasNoReplicas() && !row.isInline()) {
        coded.add(row.id()); // its copies are garbage, or gone
        all.add(row.id());
      } else {
        assertTrue(all.add(row.id()), () -> "twice: " + row);
      }
    }
    for (Garbage row : store.all(Garbage.class)) {
      assertTrue(all.add(row.chunk()) || coded.contains(row.chunk()), () -> "twice: " + row);
      assertFalse(row.nodes().isEmpty());
    }
    long given = store.get(Counter.key(Counter.Kind.CHUNK, 0)).map(Counter::value).orElse(0L);
    assertEquals(given, all.size(), "chunks forgotten");
    for (MissingReplica row : store.all(MissingReplica.class)) {
      assertTrue(store.get(Chunk.key(row.chunk())).isPresent(), () -> "debt of nothing: " + row);
    }
  }

  /// Just those chunks that no node has have their bytes here, and they are counted.
  private void inline() {
    Map<ChunkId, Chunk> chunks = new TreeMap<>();
    store.all(Chunk.class).stream()
        .filter(Chunk::isInline)
        .forEach(row -> chunks.put(row.id(), row));
    List<InlineBytes> kept = store.all(InlineBytes.class);
    assertEquals(List.copyOf(chunks.keySet()), kept.stream().map(InlineBytes::chunk).toList());
    for (InlineBytes row : kept) {
      Chunk chunk = store.get(Chunk.key(row.chunk())).orElseThrow();
      assertEquals(chunk.length() + BlockLayout.TAG_BYTES, row.encrypted().length, row::toString);
      assertEquals(chunk.checksum(), BlockLayout.checksum(row.encrypted()), row::toString);
    }
    long counted =
        store.get(Counter.key(Counter.Kind.INLINE_BYTES, 0)).map(Counter::value).orElse(0L);
    assertEquals(chunks.values().stream().mapToLong(Chunk::length).sum(), counted);
  }

  private void keys() {
    Map<Long, Long> uses = new TreeMap<>();
    store.all(Chunk.class).stream()
        .filter(chunk -> chunk.liveBytes() > 0 && chunk.partOf().isEmpty())
        .forEach(chunk -> uses.merge(chunk.fileKey(), 1L, Long::sum));
    Set<Long> lives = new TreeSet<>();
    for (Inode inode : inodes.values()) {
      if (inode.fileKey() != 0) {
        lives.add(inode.fileKey());
      }
    }
    store.all(Allocation.class).stream()
        .filter(Allocation::isFileKey)
        .forEach(row -> lives.add(row.chunk().low()));
    Set<Long> rows = new TreeSet<>();
    for (FileKey key : store.all(FileKey.class)) {
      rows.add(key.id());
      assertEquals(uses.getOrDefault(key.id(), 0L), key.chunks(), () -> "uses of " + key);
      assertEquals(lives.contains(key.id()), key.usedByFile(), () -> "life of " + key);
      assertTrue(key.chunks() > 0 || key.usedByFile(), () -> "key left behind: " + key);
    }
    assertTrue(rows.containsAll(uses.keySet()) && rows.containsAll(lives), "keys are missing");
  }

  /// Every list is used as often as it counts, every attribute belongs to an inode that counts it.
  private void besides() {
    Map<Long, Long> uses = new TreeMap<>();
    Map<InodeId, Long> bytes = new TreeMap<>();
    for (ExtendedAttribute row : store.all(ExtendedAttribute.class)) {
      long counts = 64L + row.name().length() + row.value().length;
      bytes.merge(inode(row.inode()).id(), counts, Long::sum);
    }
    for (Inode inode : inodes.values()) {
      uses.merge(inode.extras().acl(), 1L, Long::sum);
      uses.merge(inode.extras().defaultAcl(), 1L, Long::sum);
      long counted = inode.extras().attributeBytes();
      assertEquals(bytes.getOrDefault(inode.id(), 0L), counted, () -> "attributes of " + inode);
    }
    uses.remove(0L);
    Map<Long, Long> counted = new TreeMap<>();
    store.all(Acl.class).forEach(acl -> counted.put(acl.id(), acl.refCount()));
    assertEquals(uses, counted);
  }

  /// Directories with quotas have what is below them; what has a name is counted by the nearest.
  private void quotas() {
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
    long counted =
        store.get(Counter.key(Counter.Kind.DIRECTORY_QUOTAS, 0)).map(Counter::value).orElse(0L);
    assertEquals(rows.size(), counted);
    for (Dentry entry : store.all(Dentry.class)) {
      Inode child = inode(entry.child());
      boolean own = store.get(DirectoryQuota.key(namespace, child.id())).isPresent();
      long above = inode(entry.parent()).extras().quota();
      assertEquals(own ? child.id().value() : above, child.extras().quota(), child::toString);
    }
  }

  private Inode inode(InodeId id) {
    Inode inode = inodes.get(id);
    if (inode == null) {
      throw new AssertionError("no inode " + id);
    }
    return inode;
  }
}
