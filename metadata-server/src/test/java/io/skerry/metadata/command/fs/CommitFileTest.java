package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommitFileTest {
  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);
  private final Inode file = fixture.file(ALICE, "f", 0644);

  private NewChunk chunk(long offset, int length, int replicas) {
    ChunkId id = fixture.chunks(ALICE, session, 1).get(0);
    return fixture.written(session, id, offset, length, replicas);
  }

  private List<String> extents() {
    return fixture.store().all(Extent.class).stream()
        .map(e -> e.offset() + "+" + e.length() + "@" + e.chunk().low() + ":" + e.chunkOffset())
        .toList();
  }

  @Test
  void newBytesTrimAndSplitWhatTheyCover() {
    fixture.done(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.done(fixture.commit(ALICE, session, file, chunk(40, 20, 3)));

    assertEquals(List.of("0+40@1:0", "40+20@2:0", "60+40@1:60"), extents());
    assertEquals(80, fixture.store().all(Chunk.class).get(0).liveBytes());
    assertEquals(100, fixture.stat("f").size());
    assertEquals(3, fixture.stat("f").version());
  }

  @Test
  void aChunkWithoutLiveBytesBecomesGarbageAfterTheGrace() {
    fixture.done(fixture.commit(ALICE, session, file, chunk(10, 100, 2)));
    fixture.done(fixture.commit(ALICE, session, file, chunk(0, 110, 3)));

    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    assertEquals(1, garbage.chunk().low());
    assertEquals(3, garbage.nodes().size());
    assertEquals(fixture.nowMillis() + 60_000, garbage.notBeforeMillis());
    assertEquals(List.of(), fixture.store().all(MissingReplica.class), "debts go with their chunk");
    assertEquals(1, fixture.store().all(FileKey.class).get(0).chunks());
  }

  @Test
  void replaceIsTheWholeContent() {
    fixture.done(fixture.commit(ALICE, session, file, chunk(0, 100, 3), chunk(100, 50, 3)));
    fixture.done(Scene.replacing(fixture.commit(ALICE, session, file, chunk(0, 7, 3))));

    assertEquals(List.of("0+7@3:0"), extents());
    assertEquals(7, fixture.stat("f").size());
    fixture.done(Scene.replacing(fixture.commit(ALICE, session, file)));
    assertEquals(0, fixture.stat("f").size());
  }

  @Test
  void p1TooFewReceiptsAreRefusedAndMissingCopiesAreDebts() {
    NewChunk one = chunk(0, 10, 1);
    fixture.rejected(ErrorCode.NOT_ENOUGH_REPLICAS, fixture.commit(ALICE, session, file, one));
    NewChunk two = fixture.written(session, one.chunk(), 0, 10, 2);
    fixture.done(fixture.commit(ALICE, session, file, two));

    assertEquals(1, fixture.store().all(MissingReplica.class).size());
  }

  @Test
  void p1ReceiptsMustBeOfDifferentMembersAndAgree() {
    NewChunk good = chunk(0, 10, 2);
    ChunkReceipt first = good.receipts().get(0);
    ChunkReceipt other =
        new ChunkReceipt(
            first.incarnation(), first.pg(), first.epoch(), 2, good.chunk(), 10, 12345);
    ChunkReceipt foreign =
        new ChunkReceipt(
            first.incarnation(), first.pg(), first.epoch(), 9, good.chunk(), 10, first.checksum());
    for (List<ChunkReceipt> bad :
        List.of(List.of(first, first), List.of(first, other), List.of(first, foreign))) {
      fixture.rejected(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          fixture.commit(ALICE, session, file, new NewChunk(0, good.chunk(), 10, bad)));
    }
  }

  @Test
  void p1AReceiptThatDoesNotFitIsADebtAndSpoilsNoOthers() {
    for (int lie = 0; lie < 4; lie++) {
      NewChunk good = chunk(10L * lie, 10, 3);
      ChunkReceipt real = good.receipts().get(0);
      List<ChunkReceipt> shown = new ArrayList<>(good.receipts());
      shown.set(
          0,
          new ChunkReceipt(
              real.incarnation(),
              real.pg() + (lie == 0 ? 1 : 0),
              real.epoch() + (lie == 1 ? 1 : 0),
              lie == 2 ? 9 : real.node(),
              real.chunk(),
              lie == 3 ? 11 : 10,
              12345));
      NewChunk chunk = new NewChunk(good.offset(), good.chunk(), 10, shown);

      fixture.done(fixture.commit(ALICE, session, file, chunk));

      assertEquals(lie + 1, fixture.store().all(MissingReplica.class).size());
      assertEquals(
          real.checksum(), fixture.store().get(Chunk.key(real.chunk())).orElseThrow().checksum());
    }
  }

  @Test
  void receiptsOfMembersOutliveAChangeOfTheirGroup() {
    NewChunk old = chunk(0, 10, 3);
    moved(PlacementGroup.State.LEAVING, PlacementGroup.State.BACKFILLING);

    fixture.done(fixture.commit(ALICE, session, file, old));

    assertEquals(1, fixture.store().all(MissingReplica.class).size(), "the new member has none");
  }

  @Test
  void theOwnersTimesComeWithTheCommit() {
    CommitFile plain = fixture.commit(ALICE, session, file, chunk(0, 10, 3));
    fixture.done(Scene.at(plain, new CommitFile.Attributes(OptionalInt.of(0751), 7, 8)));

    assertEquals(0751, fixture.stat("f").ownership().mode());
    assertEquals(7, fixture.stat("f").times().atimeNanos());
    assertEquals(8, fixture.stat("f").times().mtimeNanos());
    assertEquals(plain.nowNanos(), fixture.stat("f").times().ctimeNanos());

    CommitFile later = fixture.commit(ALICE, session, file, chunk(0, 10, 3));
    fixture.done(later);
    assertEquals(7, fixture.stat("f").times().atimeNanos());
    assertEquals(later.nowNanos(), fixture.stat("f").times().mtimeNanos());
  }

  @Test
  void receiptsOfWhoHasLeftDoNotCount() {
    NewChunk old = chunk(0, 10, 2);
    moved(PlacementGroup.State.SURPLUS, PlacementGroup.State.FULL);

    fixture.rejected(ErrorCode.STALE_EPOCH, fixture.commit(ALICE, session, file, old));
  }

  /// In every placement group the first member goes and the node that was none comes.
  private void moved(PlacementGroup.State going, PlacementGroup.State coming) {
    ImportClusterMap now = Scene.adoption(2);
    List<PlacementGroup> groups = new ArrayList<>();
    for (PlacementGroup group : now.placementGroups()) {
      List<PlacementGroup.Member> members = new ArrayList<>(group.members());
      int fourth = IntStream.rangeClosed(1, 4).filter(n -> !group.nodes().contains(n)).sum();
      members.set(0, new PlacementGroup.Member(members.get(0).node(), going, 2));
      members.add(new PlacementGroup.Member(fourth, coming, 2));
      groups.add(new PlacementGroup(group.id(), 2, group.replicas(), members));
    }
    fixture.done(
        new ImportClusterMap(5, 1, now.cluster(), 2, now.nodes(), groups, now.namespaces()));
  }

  @Test
  void aChunkIsCommittedOnce() {
    NewChunk chunk = chunk(0, 10, 3);
    fixture.done(fixture.commit(ALICE, session, file, chunk));

    fixture.rejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, session, file, chunk));
  }

  @Test
  void chunksOfAnotherSessionAreRefused() {
    long other = fixture.session(ALICE);
    NewChunk chunk = chunk(0, 10, 3);

    fixture.rejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, other, file, chunk));
    fixture.rejected(ErrorCode.SESSION_LOST, fixture.commit(BOB, session, file, chunk));
  }

  @Test
  void ifVersionDetectsAnotherWriter() {
    CommitFile commit = fixture.commit(ALICE, session, file, chunk(0, 10, 3));
    CommitFile late =
        new CommitFile(
            fixture.tick(),
            ALICE,
            session,
            NAMESPACE,
            file.id(),
            file.fileKey(),
            List.of(),
            CommitFile.WriteMode.REPLACE,
            CommitFile.Attributes.NONE,
            1);
    fixture.done(commit);

    fixture.rejected(ErrorCode.VERSION_CONFLICT, late);
  }

  @Test
  void p5OnlyWhoOpenedForWritingCommits() {
    long bobs = fixture.session(BOB);
    fixture.rejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, bobs, file));
    AllocationRequest demand = new AllocationRequest(bobs, 1, 7, List.of(), 0);
    OpenForWrite open = new OpenForWrite(fixture.tick(), BOB, at("f"), Scene.KEY, demand);
    fixture.rejected(ErrorCode.PERMISSION_DENIED, open);
    chmod(0666);
    ChunkId chunk = fixture.done(open).chunks().get(0);
    chmod(0600);

    fixture.done(fixture.commit(BOB, bobs, file, fixture.written(bobs, chunk, 0, 5, 3)));
    fixture.rejected(ErrorCode.PERMISSION_DENIED, open);
  }

  @Test
  void p6OnlyWhatTheSessionHoldsStillBecomesGarbageWhenItIsReleased() {
    List<ChunkId> own = fixture.chunks(ALICE, session, 2);
    ChunkId bobs = fixture.chunks(BOB, fixture.session(BOB), 1).getFirst();
    fixture.done(
        fixture.commit(ALICE, session, file, fixture.written(session, own.get(0), 0, 5, 3)));
    CommitFile late =
        fixture.commit(ALICE, session, file, fixture.written(session, own.get(1), 5, 5, 3));
    List<ChunkId> all = List.of(own.get(0), own.get(1), bobs);
    List<Long> keys = fixture.fileKeys(ALICE, session, 1);

    fixture.rejected(
        ErrorCode.SESSION_LOST, new ReleaseAllocations(0, BOB, session, NAMESPACE, all, keys));
    fixture.done(new ReleaseAllocations(0, ALICE, session, NAMESPACE, all, keys));

    assertEquals(
        List.of(own.get(1)),
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList());
    assertEquals(
        List.of(bobs),
        fixture.store().all(Allocation.class).stream().map(Allocation::chunk).toList());
    fixture.rejected(ErrorCode.NOT_ALLOCATED, late);
  }

  @Test
  void p5TheRightToWriteEndsWithTheLastOpen() {
    long bobs = fixture.session(BOB);
    CloseForWrite close = new CloseForWrite(BOB, bobs, NAMESPACE, List.of(file.id()));
    chmod(0666);
    assertFalse(counted(ALICE, session));
    assertTrue(counted(BOB, bobs));
    assertTrue(counted(BOB, bobs));
    fixture.rejected(ErrorCode.SESSION_LOST, new CloseForWrite(ALICE, bobs, NAMESPACE, List.of()));

    fixture.done(close);
    fixture.done(fixture.commit(BOB, bobs, file));
    fixture.done(close);

    fixture.rejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, bobs, file));
    assertEquals(List.of(), fixture.store().all(Allocation.class));
  }

  @Test
  void anOpenWithoutAValidCountKeepsItsRight() {
    long bobs = fixture.session(BOB);
    chmod(0666);
    fixture.done(
        state -> {
          state.put(Allocation.handle(bobs, NAMESPACE, file.id()));
          return Outcome.done(0L);
        });
    assertTrue(counted(BOB, bobs));

    fixture.done(new CloseForWrite(BOB, bobs, NAMESPACE, List.of(file.id())));

    fixture.done(fixture.commit(BOB, bobs, file));
  }

  /// Opens the file for writing.
  private boolean counted(Caller caller, long own) {
    AllocationRequest none = new AllocationRequest(own, 0, 7, List.of(), 0);
    OpenForWrite open = new OpenForWrite(fixture.tick(), caller, at("f"), Scene.KEY, none);
    return fixture.done(open).ids().get(2) == 1;
  }

  private void chmod(int mode) {
    AttributeChange change =
        new AttributeChange(
            OptionalInt.of(mode),
            OptionalInt.empty(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            false,
            false);
    fixture.done(new SetAttributes(fixture.tick(), ALICE, at("f"), change));
  }

  @Test
  void truncateCutsAndGrowsWithAHole() {
    fixture.done(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 30));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 500));

    assertEquals(List.of("0+30@1:0"), extents());
    assertEquals(500, fixture.stat("f").size());
    fixture.rejected(ErrorCode.FILE_TOO_LARGE, new Truncate(fixture.tick(), ALICE, at("f"), -1));
  }

  @Test
  void theKeyLivesAsLongAsFileOrChunks() {
    fixture.done(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));

    assertEquals(List.of(), fixture.store().all(FileKey.class));
    assertEquals(1, fixture.store().all(Garbage.class).size());
    assertTrue(fixture.store().all(Extent.class).isEmpty());
    fixture.rejected(ErrorCode.STALE, fixture.commit(ALICE, session, file));
  }

  @Test
  void aConfirmedCopyClearsItsDebtAndConfirmedDeletionsTheGarbage() {
    NewChunk chunk = chunk(0, 100, 2);
    fixture.done(fixture.commit(ALICE, session, file, chunk));
    MissingReplica missingReplica = fixture.store().all(MissingReplica.class).get(0);
    ChunkReceipt like = chunk.receipts().get(0);
    ChunkReceipt wrong =
        new ChunkReceipt(
            like.incarnation(),
            like.pg(),
            like.epoch(),
            missingReplica.node(),
            like.chunk(),
            100,
            0);
    ChunkReceipt right =
        new ChunkReceipt(
            like.incarnation(),
            like.pg(),
            like.epoch(),
            missingReplica.node(),
            like.chunk(),
            100,
            like.checksum());

    assertEquals(0, confirm(missingReplica.node(), List.of(), List.of(wrong)));
    assertEquals(1, confirm(missingReplica.node(), List.of(), List.of(right)));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    for (int node : fixture.store().all(Garbage.class).get(0).nodes()) {
      assertEquals(1, confirm(node, List.of(chunk.chunk()), List.of()));
      assertEquals(0, confirm(node, List.of(chunk.chunk()), List.of()));
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  private long confirm(int node, List<ChunkId> deleted, List<ChunkReceipt> fetched) {
    return fixture.done(new ConfirmTasks(node, deleted, fetched)).ids().get(0);
  }

  @Test
  void aVersionStaysWhileBytesAreOnlyAddedBehindIt() {
    Inode file = fixture.file(ALICE, "log", 0644);
    long writer = fixture.session(ALICE);
    List<Long> versions = new ArrayList<>();
    for (long offset : new long[] {0, 10, 30, 39}) {
      ChunkId id = fixture.chunks(ALICE, writer, 1).getFirst();
      fixture.done(fixture.commit(ALICE, writer, file, fixture.written(writer, id, offset, 10, 3)));
      Inode now = fixture.stat("log");
      assertEquals(
          offset == 39 ? 0 : versions.size(),
          versions.stream().filter(now::extendsVersion).count());
      assertFalse(now.extendsVersion(now.version() + 1));
      versions.add(now.version());
    }
  }
}
