package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests small files whose data is stored inline in the metadata group.
class InlineFilesTest {
  private final MetadataFixture fixture = new MetadataFixture(4_096);
  private final long session = fixture.openSession(ALICE);

  private NewChunk inlineChunk(long offset, int length) {
    return MetadataFixture.inline(
        fixture.allocateChunks(ALICE, session, 1).getFirst(), offset, length);
  }

  private Inode file(String path, int length) {
    Inode file = fixture.createFile(ALICE, path, 0644);
    fixture.runOk(fixture.commit(ALICE, session, file, inlineChunk(0, length)));
    return fixture.stat(path);
  }

  private OpenForRead.Content open(String path, long from) throws RejectedException {
    return new OpenForRead(ALICE, at(path), from, 4_096, 0).execute(fixture.store());
  }

  private long inlineUsage() {
    return fixture.store().counter(Counter.Kind.INLINE_BYTES, 0);
  }

  @Test
  void openReturnsInlineData() throws RejectedException {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    NewChunk chunk = inlineChunk(0, 4_096);
    fixture.runOk(fixture.commit(ALICE, session, file, chunk));

    OpenForRead.Content content = open("f", 0);

    assertEquals(4_096, content.inode().size());
    assertArrayEquals(
        chunk.inline().orElseThrow().encrypted(), content.inline().getFirst().encrypted());
    assertEquals(List.of(), content.placementGroups());
    assertEquals(
        List.of(),
        fixture.store().all(MissingReplica.class),
        "inline chunks have no missing replicas");
  }

  @Test
  void inlineDataIsDeletedWithLastReference() {
    file("f", 100);
    fixture.runOk(
        new CloneFile(fixture.tick(), ALICE, at("f"), at("g"), Mode.of(0644), MetadataFixture.KEY));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    assertEquals(100, inlineUsage());
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("g"), 10));
    assertEquals(1, fixture.store().all(InlineBytes.class).size());

    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("g")));

    assertEquals(List.of(), fixture.store().all(InlineBytes.class));
    assertEquals(
        List.of(),
        fixture.store().all(Garbage.class),
        "inline chunks need no deletion on storage nodes");
    assertEquals(0, inlineUsage());
  }

  @Test
  void fileAboveThresholdUsesStorageNodes() {
    Inode file = file("f", 4_000);

    fixture.assertRejected(
        ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, inlineChunk(4_000, 97)));
    CommitFile appended = fixture.commit(ALICE, session, file, inlineChunk(0, 97));
    fixture.assertRejected(
        ErrorCode.NOT_INLINE, MetadataFixture.withWriteMode(appended, CommitFile.WriteMode.APPEND));
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, id, 4_000, 97, 2)));
    fixture.runOk(
        MetadataFixture.replacing(fixture.commit(ALICE, session, file, inlineChunk(0, 4_096))));
  }

  @Test
  void compressedBlockIsStoredUnchanged() throws RejectedException {
    fixture.runOk(NamespaceUpdates.inline(MetadataFixture.ADMIN, "demo", 65_536));
    Inode file = fixture.createFile(ALICE, "f", 0644);
    fixture.runOk(fixture.commit(ALICE, session, file, compressed(4_096, 300)));
    assertEquals(300, open("f", 0).inline().getFirst().encrypted().length);
    assertEquals(4_096, inlineUsage(), "usage counts uncompressed bytes");

    Inode other = fixture.createFile(ALICE, "g", 0644);
    for (NewChunk wrong : List.of(compressed(4_096, 16), compressed(4_096, 4_113))) {
      fixture.assertRejected(
          ErrorCode.INVALID_ARGUMENT, fixture.commit(ALICE, session, other, wrong));
    }
  }

  private NewChunk compressed(int length, int encryptedBytes) {
    NewChunk template = inlineChunk(0, encryptedBytes - BlockLayout.TAG_BYTES);
    return new NewChunk(0, template.chunk(), length, template.inline().orElseThrow());
  }

  @Test
  void wrongLengthOrChecksumIsRejected() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    NewChunk good = inlineChunk(0, 100);
    NewChunk.Inline inline = good.inline().orElseThrow();
    NewChunk shorter = new NewChunk(0, good.chunk(), 99, inline);
    NewChunk corrupt =
        new NewChunk(
            0,
            good.chunk(),
            100,
            new NewChunk.Inline(inline.encrypted(), inline.checksum() + 1, inline.capacity()));

    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, fixture.commit(ALICE, session, file, shorter));
    fixture.assertRejected(
        ErrorCode.CHECKSUM_MISMATCH, fixture.commit(ALICE, session, file, corrupt));
    fixture.runOk(fixture.commit(ALICE, session, file, good));
    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, session, file, good));
  }

  @Test
  void p1InlineWriteRequiresEnoughServersAndFreeSpace() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    NewChunk good = inlineChunk(0, 100);
    for (InlineCapacity capacity :
        List.of(
            new InlineCapacity(1, 1L << 40), new InlineCapacity(2, 4_095), InlineCapacity.NONE)) {
      NewChunk.Inline inline = good.inline().orElseThrow();
      NewChunk chunk =
          new NewChunk(
              0,
              good.chunk(),
              100,
              new NewChunk.Inline(inline.encrypted(), inline.checksum(), capacity));
      fixture.assertRejected(ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, chunk));
    }
  }

  @Test
  void inlineFilesStayReadableWhenInliningIsDisabled() throws RejectedException {
    Inode file = file("f", 100);
    fixture.setInlineThreshold(0);

    assertEquals(1, open("f", 0).inline().size());
    fixture.assertRejected(
        ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, inlineChunk(0, 100)));
  }

  @Test
  void openPaginatesFileWithManyInlineChunks() throws RejectedException {
    file("all", 4_096);
    for (int i = 1; i <= 300; i++) {
      file("part", 4_096);
      fixture.runOk(new Concatenate(fixture.tick(), ALICE, at("all"), List.of(at("part"))));
    }

    OpenForRead.Content first = open("all", 0);
    long end = first.extents().getLast().end();
    OpenForRead.Content second = open("all", end);

    assertTrue(first.moreExtents() && first.inline().size() < 300);
    assertEquals(end, second.extents().getFirst().offset());
    assertEquals(301, first.extents().size() + second.extents().size());
  }

  @Test
  void smallFilesNeedNoStorageNode() {
    ImportClusterMap map = MetadataFixture.clusterMapImport(2);
    fixture.runOk(
        new ImportClusterMap(
            5,
            1,
            map.cluster(),
            2,
            map.nodes().stream()
                .map(node -> node.withState(false, node.address(), node.space()))
                .toList(),
            map.placementGroups(),
            List.of()));
    AllocationRequest large = new AllocationRequest(session, 1, 1, List.of(), 0);
    AllocationRequest inlineEligible =
        new AllocationRequest(session, 2, 1, List.of(), 0, /* allowInline= */ true);
    fixture.assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, fixture.create(ALICE, "f", 0644, large));

    List<ChunkId> allocated =
        fixture.runOk(fixture.create(ALICE, "f", 0644, inlineEligible)).chunks();
    Inode file = fixture.stat("f");
    fixture.assertRejected(
        ErrorCode.NOT_ENOUGH_REPLICAS,
        fixture.commit(ALICE, session, file, new NewChunk(0, allocated.get(0), 5, List.of())));
    fixture.runOk(
        fixture.commit(ALICE, session, file, MetadataFixture.inline(allocated.get(0), 0, 5)));
    fixture.runOk(new EndSession(ALICE, session, fixture.nowMillis()));

    assertEquals(List.of(), fixture.store().all(Allocation.class));
    assertEquals(
        List.of(),
        fixture.store().all(Garbage.class),
        "the unused chunk was never assigned to a storage node");
  }

  @Test
  void p8RetriedCommitUsesStoredOutcomeWithoutData() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    CommitFile commit = fixture.commit(ALICE, session, file, inlineChunk(0, 4_096));
    Submission submission =
        new Submission(ALICE, Optional.of(new RequestKey(session, 1, 1, 0)), commit);
    fixture.submit(submission);

    Batch retry = new Batch(fixture.store());
    retry.execute(submission);

    assertEquals(List.<Change>of(), retry.changes());
    OutcomeRecord outcome = fixture.store().all(OutcomeRecord.class).getFirst();
    assertTrue(RowCodec.encode(outcome).length < 100);
    assertEquals(1, fixture.store().all(Chunk.class).size());
  }

  @Test
  void batchReportsInlineBytes() {
    Inode first = fixture.createFile(ALICE, "a", 0644);
    Inode second = fixture.createFile(ALICE, "b", 0644);
    CommitFile one = fixture.commit(ALICE, session, first, inlineChunk(0, 1_000));
    CommitFile other = fixture.commit(ALICE, session, second, inlineChunk(0, 1_000));
    Batch batch = new Batch(fixture.store());

    batch.execute(new Submission(ALICE, Optional.empty(), one));
    batch.execute(new Submission(ALICE, Optional.empty(), other));

    assertEquals(2_032, batch.inlineBytes());
  }

  @Test
  void thresholdRequiresAdministratorAndValidRange() {
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.inline(ALICE, "demo", 0));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, NamespaceUpdates.inline(MetadataFixture.ADMIN, "demo", 65_537));
    fixture.runOk(NamespaceUpdates.inline(MetadataFixture.ADMIN, "demo", 65_536));
    assertEquals(
        NAMESPACE,
        fixture.runOk(NamespaceUpdates.inline(MetadataFixture.ADMIN, "demo", 0)).ids().getFirst());
  }
}
