package io.skerry.metadata.fsck;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that fsck reports nothing for a consistent state and detects the loss of any referenced
/// row.
class FsckScanTest {
  /// Tables whose rows fsck cannot cross-check against other rows of the metadata group.
  private static final Set<Table> UNCHECKED_TABLES =
      EnumSet.of(
          Table.ALLOCATION,
          Table.BACKUP_PINS,
          Table.CLUSTER,
          Table.FEED,
          Table.FEED_TIMELINE,
          Table.MENTIONED_ID,
          Table.REENCRYPTION,
          Table.PENDING_REENCRYPTION,
          Table.MAP_VERSION,
          Table.NAMESPACE,
          Table.NODE,
          Table.SESSION);

  private final MetadataFixture fixture = new MetadataFixture(500);
  private final long session = fixture.openSession(ALICE);

  @BeforeEach
  void createSampleTree() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.mkdir(ALICE, "d/e", 0755);
    fixture.runOk(
        new SetDirectoryQuota(MetadataFixture.ADMIN, at("d/e"), new Namespace.Quota(1 << 20, 0)));
    fixture.mkdir(ALICE, "d/e/f", 0755);
    fixture.runOk(
        new SetDirectoryQuota(MetadataFixture.ADMIN, at("d/e/f"), new Namespace.Quota(0, 100)));
    write("d/e/f/counted", 300);
    write("d/large", 2_000);
    write("d/small", 100);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("d/large"), at("again")));
    fixture.runOk(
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
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at("d/e"), /* isDefault= */ true, entries));
    fixture.runOk(new ImportBackups(1, 9, List.of(new Backup(1, 0, 0, "", true))));
    write("d/large", 1_000); // the old chunk is retained for the backup
    fixture.mkdir(ALICE, "gone", 0755);
    fixture.createFile(ALICE, "gone/too", 0644);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("gone")));
  }

  private void write(String path, int length) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.createFile(ALICE, path, 0644);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    CommitFile commit =
        fixture.commit(
            ALICE,
            session,
            file,
            length <= 500
                ? MetadataFixture.inline(chunk, 0, length)
                : fixture.writtenChunk(session, chunk, 0, length, 3));
    fixture.runOk(MetadataFixture.replacing(commit));
  }

  private static List<FsckFinding> fsck(MemoryStore store, int rows) {
    FsckScan scan = new FsckScan(store);
    List<FsckFinding> findings = new ArrayList<>();
    while (!scan.isFinished()) {
      findings.addAll(scan.step(rows));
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
  void consistentStateHasNoFindings() {
    assertEquals(List.of(), fsck(fixture.store(), 1));
    assertEquals(List.of(), fsck(fixture.store(), 1_000_000));
  }

  @Test
  void everyMissingRowIsDetected() {
    Set<Table> seen = EnumSet.noneOf(Table.class);
    for (Row row : fixture.store().rows()) {
      boolean uncheckedCounter =
          row instanceof Counter counter
              && !EnumSet.of(
                      Counter.Kind.INODES_LIVE,
                      Counter.Kind.BYTES_LIVE,
                      Counter.Kind.INLINE_BYTES,
                      Counter.Kind.RETAINED_BYTES)
                  .contains(counter.kind());
      boolean unused = row instanceof PlacementGroup group && !isUsed(group);
      if (!uncheckedCounter && !unused && !UNCHECKED_TABLES.contains(row.key().table())) {
        seen.add(row.key().table());
        assertFalse(fsck(without(row), 10).isEmpty(), () -> "undetected loss of " + row);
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

  private boolean isUsed(PlacementGroup group) {
    return fixture.store().all(Chunk.class).stream().anyMatch(chunk -> chunk.pg() == group.id());
  }

  @Test
  void wrongLiveByteCountIsReported() {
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
                "chunk " + chunk.id(), "records 1001 live bytes, but extents reference 1000")),
        fsck(store, 10));
  }

  @Test
  void wrongLinkCountIsReported() {
    MemoryStore store = copy();
    store.commit(2, List.of(new Change.Put(fixture.stat("d/large").withLinks(3))));
    assertEquals(
        List.of(new FsckFinding("/demo/d/large", "has an incorrect count of 3 links")),
        fsck(store, 10));
  }

  @Test
  void fileWithMissingChunkIsReportedByPath() {
    Chunk chunk =
        fixture.store().all(Chunk.class).stream()
            .filter(row -> row.liveBytes() == 1_000)
            .findFirst()
            .orElseThrow();
    List<FsckFinding> findings = fsck(without(chunk), 10);
    assertTrue(
        findings.stream()
            .anyMatch(finding ->
                finding.subject().equals("/demo/d/large")
                    && finding.description().startsWith("is missing 1000 bytes at offset 0")),
        findings::toString);
  }
}
