package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.AdoptRoot;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Debt;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.rules.chunk.ChunkDemand;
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
  private final Scene scene = new Scene();
  private final long session = scene.session(ALICE);
  private final Inode file = scene.file(ALICE, "f", 0644);

  private NewChunk chunk(long offset, int length, int copies) {
    ChunkId id = scene.chunks(ALICE, session, 1).get(0);
    return scene.written(session, id, offset, length, copies);
  }

  private List<String> extents() {
    return scene.store().all(Extent.class).stream()
        .map(e -> e.offset() + "+" + e.length() + "@" + e.chunk().low() + ":" + e.chunkOffset())
        .toList();
  }

  @Test
  void newBytesTrimAndSplitWhatTheyCover() {
    scene.done(scene.commit(ALICE, session, file, chunk(0, 100, 3)));
    scene.done(scene.commit(ALICE, session, file, chunk(40, 20, 3)));

    assertEquals(List.of("0+40@1:0", "40+20@2:0", "60+40@1:60"), extents());
    assertEquals(80, scene.store().all(Chunk.class).get(0).liveBytes());
    assertEquals(100, scene.stat("f").size());
    assertEquals(3, scene.stat("f").version());
  }

  @Test
  void aChunkWithoutLiveBytesBecomesGarbageAfterTheGrace() {
    scene.done(scene.commit(ALICE, session, file, chunk(10, 100, 2)));
    scene.done(scene.commit(ALICE, session, file, chunk(0, 110, 3)));

    Garbage garbage = scene.store().all(Garbage.class).get(0);
    assertEquals(1, garbage.chunk().low());
    assertEquals(3, garbage.nodes().size());
    assertEquals(scene.nowMillis() + 60_000, garbage.notBeforeMillis());
    assertEquals(List.of(), scene.store().all(Debt.class), "debts go with their chunk");
    assertEquals(1, scene.store().all(FileKey.class).get(0).chunks());
  }

  @Test
  void replaceIsTheWholeContent() {
    scene.done(scene.commit(ALICE, session, file, chunk(0, 100, 3), chunk(100, 50, 3)));
    scene.done(Scene.replacing(scene.commit(ALICE, session, file, chunk(0, 7, 3))));

    assertEquals(List.of("0+7@3:0"), extents());
    assertEquals(7, scene.stat("f").size());
    scene.done(Scene.replacing(scene.commit(ALICE, session, file)));
    assertEquals(0, scene.stat("f").size());
  }

  @Test
  void p1TooFewReceiptsAreRefusedAndMissingCopiesAreDebts() {
    NewChunk one = chunk(0, 10, 1);
    scene.rejected(ErrorCode.NOT_ENOUGH_COPIES, scene.commit(ALICE, session, file, one));
    NewChunk two = scene.written(session, one.chunk(), 0, 10, 2);
    scene.done(scene.commit(ALICE, session, file, two));

    assertEquals(1, scene.store().all(Debt.class).size());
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
      scene.rejected(
          ErrorCode.NOT_ENOUGH_COPIES,
          scene.commit(ALICE, session, file, new NewChunk(0, good.chunk(), 10, bad)));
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

      scene.done(scene.commit(ALICE, session, file, chunk));

      assertEquals(lie + 1, scene.store().all(Debt.class).size());
      assertEquals(
          real.checksum(), scene.store().get(Chunk.key(real.chunk())).orElseThrow().checksum());
    }
  }

  @Test
  void receiptsOfMembersOutliveAChangeOfTheirGroup() {
    NewChunk old = chunk(0, 10, 3);
    moved(PlacementGroup.State.LEAVING, PlacementGroup.State.FILLING);

    scene.done(scene.commit(ALICE, session, file, old));

    assertEquals(1, scene.store().all(Debt.class).size(), "the new member has none");
  }

  @Test
  void theOwnersTimesComeWithTheCommit() {
    CommitFile plain = scene.commit(ALICE, session, file, chunk(0, 10, 3));
    scene.done(Scene.at(plain, new CommitFile.Given(OptionalInt.of(0751), 7, 8)));

    assertEquals(0751, scene.stat("f").ownership().mode());
    assertEquals(7, scene.stat("f").times().atimeNanos());
    assertEquals(8, scene.stat("f").times().mtimeNanos());
    assertEquals(plain.nowNanos(), scene.stat("f").times().ctimeNanos());

    CommitFile later = scene.commit(ALICE, session, file, chunk(0, 10, 3));
    scene.done(later);
    assertEquals(7, scene.stat("f").times().atimeNanos());
    assertEquals(later.nowNanos(), scene.stat("f").times().mtimeNanos());
  }

  @Test
  void receiptsOfWhoHasLeftDoNotCount() {
    NewChunk old = chunk(0, 10, 2);
    moved(PlacementGroup.State.SURPLUS, PlacementGroup.State.FULL);

    scene.rejected(ErrorCode.STALE_EPOCH, scene.commit(ALICE, session, file, old));
  }

  /// In every placement group the first member goes and the node that was none comes.
  private void moved(PlacementGroup.State going, PlacementGroup.State coming) {
    AdoptRoot now = Scene.adoption(2);
    List<PlacementGroup> groups = new ArrayList<>();
    for (PlacementGroup group : now.placementGroups()) {
      List<PlacementGroup.Member> members = new ArrayList<>(group.members());
      int fourth = IntStream.rangeClosed(1, 4).filter(n -> !group.nodes().contains(n)).sum();
      members.set(0, new PlacementGroup.Member(members.get(0).node(), going, 2));
      members.add(new PlacementGroup.Member(fourth, coming, 2));
      groups.add(new PlacementGroup(group.id(), 2, group.copies(), members));
    }
    scene.done(new AdoptRoot(5, 1, now.cluster(), 2, now.nodes(), groups, now.namespaces()));
  }

  @Test
  void aChunkIsCommittedOnce() {
    NewChunk chunk = chunk(0, 10, 3);
    scene.done(scene.commit(ALICE, session, file, chunk));

    scene.rejected(ErrorCode.NOT_ALLOCATED, scene.commit(ALICE, session, file, chunk));
  }

  @Test
  void chunksOfAnotherSessionAreRefused() {
    long other = scene.session(ALICE);
    NewChunk chunk = chunk(0, 10, 3);

    scene.rejected(ErrorCode.NOT_ALLOCATED, scene.commit(ALICE, other, file, chunk));
    scene.rejected(ErrorCode.SESSION_LOST, scene.commit(BOB, session, file, chunk));
  }

  @Test
  void ifVersionDetectsAnotherWriter() {
    CommitFile commit = scene.commit(ALICE, session, file, chunk(0, 10, 3));
    CommitFile late =
        new CommitFile(
            scene.tick(),
            ALICE,
            session,
            NAMESPACE,
            file.id(),
            file.fileKey(),
            List.of(),
            CommitFile.Where.INSTEAD,
            CommitFile.Given.NONE,
            1);
    scene.done(commit);

    scene.rejected(ErrorCode.VERSION_CONFLICT, late);
  }

  @Test
  void p5OnlyWhoOpenedForWritingCommits() {
    long bobs = scene.session(BOB);
    scene.rejected(ErrorCode.PERMISSION_DENIED, scene.commit(BOB, bobs, file));
    ChunkDemand demand = new ChunkDemand(bobs, 1, 7, List.of(), 0);
    OpenForWrite open = new OpenForWrite(scene.tick(), BOB, at("f"), Scene.KEY, demand);
    scene.rejected(ErrorCode.PERMISSION_DENIED, open);
    chmod(0666);
    ChunkId chunk = scene.done(open).chunks().get(0);
    chmod(0600);

    scene.done(scene.commit(BOB, bobs, file, scene.written(bobs, chunk, 0, 5, 3)));
    scene.rejected(ErrorCode.PERMISSION_DENIED, open);
  }

  @Test
  void p6OnlyWhatTheSessionHoldsStillBecomesGarbageWhenItIsReleased() {
    List<ChunkId> own = scene.chunks(ALICE, session, 2);
    ChunkId bobs = scene.chunks(BOB, scene.session(BOB), 1).getFirst();
    scene.done(scene.commit(ALICE, session, file, scene.written(session, own.get(0), 0, 5, 3)));
    CommitFile late =
        scene.commit(ALICE, session, file, scene.written(session, own.get(1), 5, 5, 3));
    List<ChunkId> all = List.of(own.get(0), own.get(1), bobs);
    List<Long> keys = scene.fileKeys(ALICE, session, 1);

    scene.rejected(
        ErrorCode.SESSION_LOST, new ReleaseAllocations(0, BOB, session, NAMESPACE, all, keys));
    scene.done(new ReleaseAllocations(0, ALICE, session, NAMESPACE, all, keys));

    assertEquals(
        List.of(own.get(1)),
        scene.store().all(Garbage.class).stream().map(Garbage::chunk).toList());
    assertEquals(
        List.of(bobs),
        scene.store().all(Allocation.class).stream().map(Allocation::chunk).toList());
    scene.rejected(ErrorCode.NOT_ALLOCATED, late);
  }

  @Test
  void p5TheRightToWriteEndsWithTheLastOpen() {
    long bobs = scene.session(BOB);
    CloseForWrite close = new CloseForWrite(BOB, bobs, NAMESPACE, List.of(file.id()));
    chmod(0666);
    assertFalse(counted(ALICE, session));
    assertTrue(counted(BOB, bobs));
    assertTrue(counted(BOB, bobs));
    scene.rejected(ErrorCode.SESSION_LOST, new CloseForWrite(ALICE, bobs, NAMESPACE, List.of()));

    scene.done(close);
    scene.done(scene.commit(BOB, bobs, file));
    scene.done(close);

    scene.rejected(ErrorCode.PERMISSION_DENIED, scene.commit(BOB, bobs, file));
    assertEquals(List.of(), scene.store().all(Allocation.class));
  }

  @Test
  void anOpenWithoutAValidCountKeepsItsRight() {
    long bobs = scene.session(BOB);
    chmod(0666);
    scene.done(
        state -> {
          state.put(Allocation.handle(bobs, NAMESPACE, file.id()));
          return Outcome.done(0L);
        });
    assertTrue(counted(BOB, bobs));

    scene.done(new CloseForWrite(BOB, bobs, NAMESPACE, List.of(file.id())));

    scene.done(scene.commit(BOB, bobs, file));
  }

  /// Opens the file for writing.
  private boolean counted(Caller caller, long own) {
    ChunkDemand none = new ChunkDemand(own, 0, 7, List.of(), 0);
    OpenForWrite open = new OpenForWrite(scene.tick(), caller, at("f"), Scene.KEY, none);
    return scene.done(open).ids().get(2) == 1;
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
    scene.done(new SetAttributes(scene.tick(), ALICE, at("f"), change));
  }

  @Test
  void truncateCutsAndGrowsWithAHole() {
    scene.done(scene.commit(ALICE, session, file, chunk(0, 100, 3)));
    scene.done(new Truncate(scene.tick(), ALICE, at("f"), 30));
    scene.done(new Truncate(scene.tick(), ALICE, at("f"), 500));

    assertEquals(List.of("0+30@1:0"), extents());
    assertEquals(500, scene.stat("f").size());
    scene.rejected(ErrorCode.FILE_TOO_LARGE, new Truncate(scene.tick(), ALICE, at("f"), -1));
  }

  @Test
  void theKeyLivesAsLongAsFileOrChunks() {
    scene.done(scene.commit(ALICE, session, file, chunk(0, 100, 3)));
    scene.done(new Unlink(scene.tick(), ALICE, at("f")));

    assertEquals(List.of(), scene.store().all(FileKey.class));
    assertEquals(1, scene.store().all(Garbage.class).size());
    assertTrue(scene.store().all(Extent.class).isEmpty());
    scene.rejected(ErrorCode.STALE, scene.commit(ALICE, session, file));
  }

  @Test
  void aConfirmedCopyClearsItsDebtAndConfirmedDeletionsTheGarbage() {
    NewChunk chunk = chunk(0, 100, 2);
    scene.done(scene.commit(ALICE, session, file, chunk));
    Debt debt = scene.store().all(Debt.class).get(0);
    ChunkReceipt like = chunk.receipts().get(0);
    ChunkReceipt wrong =
        new ChunkReceipt(
            like.incarnation(), like.pg(), like.epoch(), debt.node(), like.chunk(), 100, 0);
    ChunkReceipt right =
        new ChunkReceipt(
            like.incarnation(),
            like.pg(),
            like.epoch(),
            debt.node(),
            like.chunk(),
            100,
            like.checksum());

    assertEquals(0, confirm(debt.node(), List.of(), List.of(wrong)));
    assertEquals(1, confirm(debt.node(), List.of(), List.of(right)));
    scene.done(new Unlink(scene.tick(), ALICE, at("f")));
    for (int node : scene.store().all(Garbage.class).get(0).nodes()) {
      assertEquals(1, confirm(node, List.of(chunk.chunk()), List.of()));
      assertEquals(0, confirm(node, List.of(chunk.chunk()), List.of()));
    }
    assertEquals(List.of(), scene.store().all(Garbage.class));
  }

  private long confirm(int node, List<ChunkId> deleted, List<ChunkReceipt> fetched) {
    return scene.done(new ConfirmTasks(node, deleted, fetched)).ids().get(0);
  }

  @Test
  void aVersionStaysWhileBytesAreOnlyAddedBehindIt() {
    Inode file = scene.file(ALICE, "log", 0644);
    long writer = scene.session(ALICE);
    List<Long> versions = new ArrayList<>();
    for (long offset : new long[] {0, 10, 30, 39}) {
      ChunkId id = scene.chunks(ALICE, writer, 1).getFirst();
      scene.done(scene.commit(ALICE, writer, file, scene.written(writer, id, offset, 10, 3)));
      Inode now = scene.stat("log");
      assertEquals(
          offset == 39 ? 0 : versions.size(), versions.stream().filter(now::keeps).count());
      assertFalse(now.keeps(now.version() + 1));
      versions.add(now.version());
    }
  }
}
