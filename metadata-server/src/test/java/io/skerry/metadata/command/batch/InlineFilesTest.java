package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.OutcomeRecord;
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

/// Small files whose bytes the metadata group keeps itself.
class InlineFilesTest {
  private final Scene fixture = new Scene(4_096);
  private final long session = fixture.session(ALICE);

  private NewChunk small(long offset, int length) {
    return Scene.inline(fixture.chunks(ALICE, session, 1).getFirst(), offset, length);
  }

  private Inode file(String path, int length) {
    Inode file = fixture.file(ALICE, path, 0644);
    fixture.done(fixture.commit(ALICE, session, file, small(0, length)));
    return fixture.stat(path);
  }

  private OpenForRead.Content open(String path, long from) throws RejectedException {
    return new OpenForRead(ALICE, at(path), from, 4_096, 0).execute(fixture.store());
  }

  private long counted() {
    return fixture
        .store()
        .get(Counter.key(Counter.Kind.INLINE_BYTES, 0))
        .map(Counter::value)
        .orElse(0L);
  }

  @Test
  void anOpenAnswersTheBytesThatACommitBrought() throws RejectedException {
    Inode file = fixture.file(ALICE, "f", 0644);
    NewChunk chunk = small(0, 4_096);
    fixture.done(fixture.commit(ALICE, session, file, chunk));

    OpenForRead.Content content = open("f", 0);

    assertEquals(4_096, content.inode().size());
    assertArrayEquals(
        chunk.inline().orElseThrow().encrypted(), content.inline().getFirst().encrypted());
    assertEquals(List.of(), content.placementGroups());
    assertEquals(List.of(), fixture.store().all(MissingReplica.class), "no node owes a copy");
  }

  @Test
  void theBytesGoWithTheLastWhoRefersToThem() {
    file("f", 100);
    fixture.done(new CloneFile(fixture.tick(), ALICE, at("f"), at("g"), Mode.of(0644), Scene.KEY));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    assertEquals(100, counted());
    fixture.done(new Truncate(fixture.tick(), ALICE, at("g"), 10));
    assertEquals(1, fixture.store().all(InlineBytes.class).size());

    fixture.done(new Unlink(fixture.tick(), ALICE, at("g")));

    assertEquals(List.of(), fixture.store().all(InlineBytes.class));
    assertEquals(List.of(), fixture.store().all(Garbage.class), "no node is told");
    assertEquals(0, counted());
  }

  @Test
  void aFileThatGrowsTooLargeGoesToStorageNodes() {
    Inode file = file("f", 4_000);

    fixture.rejected(ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, small(4_000, 97)));
    CommitFile appended = fixture.commit(ALICE, session, file, small(0, 97));
    fixture.rejected(ErrorCode.NOT_INLINE, Scene.going(appended, CommitFile.WriteMode.APPEND));
    ChunkId id = fixture.chunks(ALICE, session, 1).getFirst();
    fixture.done(fixture.commit(ALICE, session, file, fixture.written(session, id, 4_000, 97, 2)));
    fixture.done(Scene.replacing(fixture.commit(ALICE, session, file, small(0, 4_096))));
  }

  @Test
  void aBlockThatWasCompressedIsKeptAsItComes() throws RejectedException {
    fixture.done(NamespaceUpdates.inline(Scene.ADMIN, "demo", 65_536));
    Inode file = fixture.file(ALICE, "f", 0644);
    fixture.done(fixture.commit(ALICE, session, file, compressed(4_096, 300)));
    assertEquals(300, open("f", 0).inline().getFirst().encrypted().length);
    assertEquals(4_096, counted(), "content counts as people see it");

    Inode other = fixture.file(ALICE, "g", 0644);
    for (NewChunk wrong : List.of(compressed(4_096, 16), compressed(4_096, 4_113))) {
      fixture.rejected(ErrorCode.INVALID_ARGUMENT, fixture.commit(ALICE, session, other, wrong));
    }
  }

  private NewChunk compressed(int length, int encryptedBytes) {
    NewChunk whole = small(0, encryptedBytes - BlockLayout.TAG_BYTES);
    return new NewChunk(0, whole.chunk(), length, whole.inline().orElseThrow());
  }

  @Test
  void bytesThatAreNotWhatTheWriterSaysAreRefused() {
    Inode file = fixture.file(ALICE, "f", 0644);
    NewChunk good = small(0, 100);
    NewChunk.Inline inline = good.inline().orElseThrow();
    NewChunk shorter = new NewChunk(0, good.chunk(), 99, inline);
    NewChunk damaged =
        new NewChunk(
            0,
            good.chunk(),
            100,
            new NewChunk.Inline(inline.encrypted(), inline.checksum() + 1, inline.capacity()));

    fixture.rejected(ErrorCode.INVALID_ARGUMENT, fixture.commit(ALICE, session, file, shorter));
    fixture.rejected(ErrorCode.CHECKSUM_MISMATCH, fixture.commit(ALICE, session, file, damaged));
    fixture.done(fixture.commit(ALICE, session, file, good));
    fixture.rejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, session, file, good));
  }

  @Test
  void p1AGroupWithTooFewServersOrNoRoomKeepsNothing() {
    Inode file = fixture.file(ALICE, "f", 0644);
    NewChunk good = small(0, 100);
    for (InlineCapacity room :
        List.of(
            new InlineCapacity(1, 1L << 40), new InlineCapacity(2, 4_095), InlineCapacity.NONE)) {
      NewChunk.Inline inline = good.inline().orElseThrow();
      NewChunk there =
          new NewChunk(
              0,
              good.chunk(),
              100,
              new NewChunk.Inline(inline.encrypted(), inline.checksum(), room));
      fixture.rejected(ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, there));
    }
  }

  @Test
  void whatIsThereStaysWhenThePolicyChanges() throws RejectedException {
    Inode file = file("f", 100);
    fixture.keepInline(0);

    assertEquals(1, open("f", 0).inline().size());
    fixture.rejected(ErrorCode.NOT_INLINE, fixture.commit(ALICE, session, file, small(0, 100)));
  }

  @Test
  void aFileJoinedFromManyIsOpenedInParts() throws RejectedException {
    file("all", 4_096);
    for (int i = 1; i <= 300; i++) {
      file("part", 4_096);
      fixture.done(new Concatenate(fixture.tick(), ALICE, at("all"), List.of(at("part"))));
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
    ImportClusterMap map = Scene.adoption(2);
    fixture.done(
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
    AllocationRequest any =
        new AllocationRequest(session, 2, 1, List.of(), 0, /* maybeSmall= */ true);
    fixture.rejected(ErrorCode.NOT_ENOUGH_REPLICAS, fixture.create(ALICE, "f", 0644, large));

    List<ChunkId> given = fixture.done(fixture.create(ALICE, "f", 0644, any)).chunks();
    Inode file = fixture.stat("f");
    fixture.rejected(
        ErrorCode.NOT_ENOUGH_REPLICAS,
        fixture.commit(ALICE, session, file, new NewChunk(0, given.get(0), 5, List.of())));
    fixture.done(fixture.commit(ALICE, session, file, Scene.inline(given.get(0), 0, 5)));
    fixture.done(new EndSession(ALICE, session, fixture.nowMillis()));

    assertEquals(List.of(), fixture.store().all(Allocation.class));
    assertEquals(List.of(), fixture.store().all(Garbage.class), "no node was told of the other");
  }

  @Test
  void p8ARepeatedCommitIsAnsweredFromAnOutcomeWithoutBytes() {
    Inode file = fixture.file(ALICE, "f", 0644);
    CommitFile commit = fixture.commit(ALICE, session, file, small(0, 4_096));
    Submission submission =
        new Submission(ALICE, Optional.of(new RequestKey(session, 1, 1, 0)), commit);
    fixture.submit(submission);

    Batch again = new Batch(fixture.store());
    again.execute(submission);

    assertEquals(List.<Change>of(), again.changes());
    OutcomeRecord outcome = fixture.store().all(OutcomeRecord.class).getFirst();
    assertTrue(RowCodec.encode(outcome).length < 100);
    assertEquals(1, fixture.store().all(Chunk.class).size());
  }

  @Test
  void aBatchSaysHowMuchContentItHas() {
    Inode first = fixture.file(ALICE, "a", 0644);
    Inode second = fixture.file(ALICE, "b", 0644);
    CommitFile one = fixture.commit(ALICE, session, first, small(0, 1_000));
    CommitFile other = fixture.commit(ALICE, session, second, small(0, 1_000));
    Batch batch = new Batch(fixture.store());

    batch.execute(new Submission(ALICE, Optional.empty(), one));
    batch.execute(new Submission(ALICE, Optional.empty(), other));

    assertEquals(2_032, batch.inlineBytes());
  }

  @Test
  void onlyAdministratorsSetThePolicyWithinItsBounds() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.inline(ALICE, "demo", 0));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT, NamespaceUpdates.inline(Scene.ADMIN, "demo", 65_537));
    fixture.done(NamespaceUpdates.inline(Scene.ADMIN, "demo", 65_536));
    assertEquals(
        NAMESPACE, fixture.done(NamespaceUpdates.inline(Scene.ADMIN, "demo", 0)).ids().getFirst());
  }
}
