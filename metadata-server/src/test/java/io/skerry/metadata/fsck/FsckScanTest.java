package io.skerry.metadata.fsck;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A sound state has no findings, and no row of it can be missing unnoticed.
class FsckScanTest {
  /// Tables whose rows nothing else in the group vouches for.
  private static final Set<Table> ALONE =
      EnumSet.of(
          Table.ALLOCATION,
          Table.BACKUP_PINS,
          Table.CLUSTER,
          Table.FEED,
          Table.GARBAGE,
          Table.MAP_VERSION,
          Table.NAMESPACE,
          Table.NODE,
          Table.SESSION);

  private final Scene fixture = new Scene(500);
  private final long session = fixture.session(ALICE);

  @BeforeEach
  void aTreeWithSomethingOfEverything() {
    fixture.directory(ALICE, "d", 0755);
    fixture.directory(ALICE, "d/e", 0755);
    fixture.done(new SetDirectoryQuota(Scene.ADMIN, at("d/e"), new Namespace.Quota(1 << 20, 0)));
    fixture.directory(ALICE, "d/e/f", 0755);
    fixture.done(new SetDirectoryQuota(Scene.ADMIN, at("d/e/f"), new Namespace.Quota(0, 100)));
    write("d/e/f/counted", 300);
    write("d/large", 2_000);
    write("d/small", 100);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("d/large"), at("again")));
    fixture.done(
        new SetExtendedAttribute(
            fixture.tick(),
            ALICE,
            at("d/small"),
            "user.a",
            new byte[10],
            SetExtendedAttribute.Precondition.ALWAYS));
    List<Acl.Entry> entries =
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 7),
            new Acl.Entry(Acl.Tag.USER, 1001, 6),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 5),
            new Acl.Entry(Acl.Tag.MASK, 0, 7),
            new Acl.Entry(Acl.Tag.OTHER, 0, 0));
    fixture.done(new SetAcl(fixture.tick(), ALICE, at("d/e"), /* byDefault= */ true, entries));
    fixture.done(new ImportBackups(1, 9, List.of(new Backup(1, 0, 0, "", true))));
    write("d/large", 1_000); // what was there is held for the backup
    fixture.directory(ALICE, "gone", 0755);
    fixture.file(ALICE, "gone/too", 0644);
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("gone")));
  }

  private void write(String path, int length) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.file(ALICE, path, 0644);
    ChunkId chunk = fixture.chunks(ALICE, session, 1).getFirst();
    CommitFile commit =
        fixture.commit(
            ALICE,
            session,
            file,
            length <= 500
                ? Scene.inline(chunk, 0, length)
                : fixture.written(session, chunk, 0, length, 3));
    fixture.done(Scene.replacing(commit));
  }

  private static List<FsckFinding> examine(MemoryStore store, int rows) {
    FsckScan examination = new FsckScan(store);
    List<FsckFinding> findings = new ArrayList<>();
    while (!examination.isFinished()) {
      findings.addAll(examination.step(rows));
    }
    return findings;
  }

  private MemoryStore without(Row row) {
    MemoryStore store = copy();
    store.commit(2, List.of(new Change.Delete(row.key())));
    return store;
  }

  private MemoryStore copy() {
    MemoryStore store = new MemoryStore();
    store.commit(1, fixture.store().rows().stream().<Change>map(Change.Put::new).toList());
    return store;
  }

  @Test
  void aSoundStateHasNoFindings() {
    assertEquals(List.of(), examine(fixture.store(), 1));
    assertEquals(List.of(), examine(fixture.store(), 1_000_000));
  }

  @Test
  void everyMissingRowIsNoticed() {
    Set<Table> seen = EnumSet.noneOf(Table.class);
    for (Row row : fixture.store().rows()) {
      boolean number =
          row instanceof Counter counter
              && !EnumSet.of(
                      Counter.Kind.INODES_LIVE,
                      Counter.Kind.BYTES_LIVE,
                      Counter.Kind.INLINE_BYTES,
                      Counter.Kind.RETAINED_BYTES)
                  .contains(counter.kind());
      boolean unused = row instanceof PlacementGroup group && !used(group);
      if (!number && !unused && !ALONE.contains(row.key().table())) {
        seen.add(row.key().table());
        assertFalse(examine(without(row), 10).isEmpty(), () -> "nobody misses " + row);
      }
    }
    assertTrue(
        seen.containsAll(
            EnumSet.of(
                Table.INODE,
                Table.DENTRY,
                Table.EXTENT,
                Table.CHUNK,
                Table.FILE_KEY,
                Table.DETACHED,
                Table.DIRECTORY_QUOTA,
                Table.LINK_NAME,
                Table.INLINE_BYTES,
                Table.EXTENDED_ATTRIBUTE,
                Table.ACL,
                Table.RETAINED_CHUNK,
                Table.PLACEMENT_GROUP)),
        seen::toString);
  }

  private boolean used(PlacementGroup group) {
    return fixture.store().all(Chunk.class).stream().anyMatch(chunk -> chunk.pg() == group.id());
  }

  @Test
  void whatIsCountedWrongIsNamed() {
    Chunk chunk =
        fixture.store().all(Chunk.class).stream()
            .filter(row -> row.liveBytes() == 1_000)
            .findFirst()
            .orElseThrow();
    MemoryStore store = copy();
    store.commit(2, List.of(new Change.Put(chunk.withLiveBytes(1_001))));
    assertEquals(
        List.of(
            new FsckFinding(
                "chunk " + chunk.id(),
                "says that files refer to 1001 of its bytes; they refer to 1000")),
        examine(store, 10));
  }

  @Test
  void aNameTooManyIsNoticed() {
    MemoryStore store = copy();
    store.commit(2, List.of(new Change.Put(fixture.stat("d/large").withLinks(3))));
    assertEquals(List.of(new FsckFinding("/demo/d/large", "counts 3 names")), examine(store, 10));
  }

  @Test
  void aFileThatLostItsChunkIsNamedByItsPath() {
    Chunk chunk =
        fixture.store().all(Chunk.class).stream()
            .filter(row -> row.liveBytes() == 1_000)
            .findFirst()
            .orElseThrow();
    List<FsckFinding> findings = examine(without(chunk), 10);
    assertTrue(
        findings.stream()
            .anyMatch(
                finding ->
                    finding.subject().equals("/demo/d/large")
                        && finding.description().startsWith("has lost 1000 bytes at 0")),
        findings::toString);
  }
}
