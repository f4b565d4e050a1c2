package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.session.Allocation;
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
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final Inode file = fixture.createFile(ALICE, "f", 0644);

  private NewChunk chunk(long offset, int length, int replicas) {
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).get(0);
    return fixture.writtenChunk(session, id, offset, length, replicas);
  }

  private List<String> extents() {
    return fixture.store().all(Extent.class).stream()
        .map(e -> e.offset() + "+" + e.length() + "@" + e.chunk().low() + ":" + e.chunkOffset())
        .toList();
  }

  @Test
  void overwriteTrimsAndSplitsExtents() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(40, 20, 3)));

    assertEquals(List.of("0+40@1:0", "40+20@2:0", "60+40@1:60"), extents());
    assertEquals(80, fixture.store().all(Chunk.class).get(0).liveBytes());
    assertEquals(100, fixture.stat("f").size());
    assertEquals(3, fixture.stat("f").version());
  }

  @Test
  void unreferencedChunkBecomesGarbageAfterGracePeriod() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(10, 100, 2)));
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 110, 3)));

    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    assertEquals(1, garbage.chunk().low());
    assertEquals(3, garbage.nodes().size());
    assertEquals(fixture.nowMillis() + 60_000, garbage.notBeforeMillis());
    assertEquals(
        List.of(),
        fixture.store().all(MissingReplica.class),
        "missing-replica rows are deleted with their chunk");
    assertEquals(1, fixture.store().all(FileKey.class).get(0).chunks());
  }

  @Test
  void replaceDiscardsAllExistingData() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3), chunk(100, 50, 3)));
    fixture.runOk(MetadataFixture.replacing(fixture.commit(ALICE, session, file, chunk(0, 7, 3))));

    assertEquals(List.of("0+7@3:0"), extents());
    assertEquals(7, fixture.stat("f").size());
    fixture.runOk(MetadataFixture.replacing(fixture.commit(ALICE, session, file)));
    assertEquals(0, fixture.stat("f").size());
  }

  @Test
  void p1CommitRequiresMinReplicasAndRecordsMissingOnes() {
    NewChunk one = chunk(0, 10, 1);
    fixture.assertRejected(
        ErrorCode.NOT_ENOUGH_REPLICAS, fixture.commit(ALICE, session, file, one));
    NewChunk two = fixture.writtenChunk(session, one.chunk(), 0, 10, 2);
    fixture.runOk(fixture.commit(ALICE, session, file, two));

    assertEquals(1, fixture.store().all(MissingReplica.class).size());
  }

  @Test
  void p1ReceiptsMustComeFromDistinctMembersAndAgree() {
    NewChunk good = chunk(0, 10, 2);
    ChunkReceipt first = good.receipts().get(0);
    ChunkReceipt other =
        new ChunkReceipt(
            first.incarnation(), first.pg(), first.epoch(), 2, good.chunk(), 10, 12345);
    ChunkReceipt nonMember =
        new ChunkReceipt(
            first.incarnation(), first.pg(), first.epoch(), 9, good.chunk(), 10, first.checksum());
    for (List<ChunkReceipt> bad :
        List.of(List.of(first, first), List.of(first, other), List.of(first, nonMember))) {
      fixture.assertRejected(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          fixture.commit(ALICE, session, file, new NewChunk(0, good.chunk(), 10, bad)));
    }
  }

  @Test
  void p1InvalidReceiptCountsAsMissingReplica() {
    for (int fault = 0; fault < 4; fault++) {
      NewChunk good = chunk(10L * fault, 10, 3);
      ChunkReceipt valid = good.receipts().get(0);
      List<ChunkReceipt> receipts = new ArrayList<>(good.receipts());
      receipts.set(
          0,
          new ChunkReceipt(
              valid.incarnation(),
              valid.pg() + (fault == 0 ? 1 : 0),
              valid.epoch() + (fault == 1 ? 1 : 0),
              fault == 2 ? 9 : valid.node(),
              valid.chunk(),
              fault == 3 ? 11 : 10,
              12345));
      NewChunk chunk = new NewChunk(good.offset(), good.chunk(), 10, receipts);

      fixture.runOk(fixture.commit(ALICE, session, file, chunk));

      assertEquals(fault + 1, fixture.store().all(MissingReplica.class).size());
      assertEquals(
          valid.checksum(), fixture.store().get(Chunk.key(valid.chunk())).orElseThrow().checksum());
    }
  }

  @Test
  void receiptsSurviveMembershipChange() {
    NewChunk old = chunk(0, 10, 3);
    replaceFirstMembers(PlacementGroup.State.LEAVING, PlacementGroup.State.BACKFILLING);

    fixture.runOk(fixture.commit(ALICE, session, file, old));

    assertEquals(
        1, fixture.store().all(MissingReplica.class).size(), "the new member has no replica");
  }

  @Test
  void commitAppliesModeAndTimestamps() {
    CommitFile plain = fixture.commit(ALICE, session, file, chunk(0, 10, 3));
    fixture.runOk(
        MetadataFixture.withAttributes(
            plain,
            new CommitFile.Attributes(
                OptionalInt.of(0751), OptionalLong.of(7), OptionalLong.of(8))));

    assertEquals(0751, fixture.stat("f").ownership().mode());
    assertEquals(7, fixture.stat("f").times().atimeNanos());
    assertEquals(8, fixture.stat("f").times().mtimeNanos());
    assertEquals(plain.nowNanos(), fixture.stat("f").times().ctimeNanos());

    CommitFile later = fixture.commit(ALICE, session, file, chunk(0, 10, 3));
    fixture.runOk(later);
    assertEquals(7, fixture.stat("f").times().atimeNanos());
    assertEquals(later.nowNanos(), fixture.stat("f").times().mtimeNanos());
  }

  @Test
  void receiptsFromSurplusMembersAreIgnored() {
    NewChunk old = chunk(0, 10, 2);
    replaceFirstMembers(PlacementGroup.State.SURPLUS, PlacementGroup.State.FULL);

    fixture.assertRejected(ErrorCode.STALE_EPOCH, fixture.commit(ALICE, session, file, old));
  }

  /// In every placement group, changes the state of the first member and adds the remaining node.
  private void replaceFirstMembers(
      PlacementGroup.State oldMemberState, PlacementGroup.State newMemberState) {
    ImportClusterMap map = MetadataFixture.clusterMapImport(2);
    List<PlacementGroup> groups = new ArrayList<>();
    for (PlacementGroup group : map.placementGroups()) {
      List<PlacementGroup.Member> members = new ArrayList<>(group.members());
      int fourth = IntStream.rangeClosed(1, 4).filter(n -> !group.nodes().contains(n)).sum();
      members.set(0, new PlacementGroup.Member(members.get(0).node(), oldMemberState, 2));
      members.add(new PlacementGroup.Member(fourth, newMemberState, 2));
      groups.add(new PlacementGroup(group.id(), 2, group.replicas(), members));
    }
    fixture.runOk(
        new ImportClusterMap(5, 1, map.cluster(), 2, map.nodes(), groups, map.namespaces()));
  }

  @Test
  void chunkCannotBeCommittedTwice() {
    NewChunk chunk = chunk(0, 10, 3);
    fixture.runOk(fixture.commit(ALICE, session, file, chunk));

    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, session, file, chunk));
  }

  @Test
  void chunksOfAnotherSessionAreRejected() {
    long other = fixture.openSession(ALICE);
    NewChunk chunk = chunk(0, 10, 3);

    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, fixture.commit(ALICE, other, file, chunk));
    fixture.assertRejected(ErrorCode.SESSION_LOST, fixture.commit(BOB, session, file, chunk));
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
    fixture.runOk(commit);

    fixture.assertRejected(ErrorCode.VERSION_CONFLICT, late);
  }

  @Test
  void p5CommitRequiresOpenForWrite() {
    long bobSession = fixture.openSession(BOB);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, bobSession, file));
    AllocationRequest allocation = new AllocationRequest(bobSession, 1, 7, List.of(), 0);
    OpenForWrite open =
        new OpenForWrite(fixture.tick(), BOB, at("f"), MetadataFixture.KEY, allocation);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, open);
    chmod(0666);
    ChunkId chunk = fixture.runOk(open).chunks().get(0);
    CommitFile commit =
        fixture.commit(BOB, bobSession, file, fixture.writtenChunk(bobSession, chunk, 0, 5, 3));

    chmod(0600);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, commit);
    chmod(0644);
    fixture.runOk(commit);
    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, open);
  }

  @Test
  void p6ReleaseDiscardsOnlyUncommittedChunksOfSession() {
    List<ChunkId> aliceChunks = fixture.allocateChunks(ALICE, session, 2);
    ChunkId bobChunk = fixture.allocateChunks(BOB, fixture.openSession(BOB), 1).getFirst();
    fixture.runOk(
        fixture.commit(
            ALICE, session, file, fixture.writtenChunk(session, aliceChunks.get(0), 0, 5, 3)));
    CommitFile late =
        fixture.commit(
            ALICE, session, file, fixture.writtenChunk(session, aliceChunks.get(1), 5, 5, 3));
    List<ChunkId> all = List.of(aliceChunks.get(0), aliceChunks.get(1), bobChunk);
    List<Long> keys = fixture.allocateFileKeys(ALICE, session, 1);

    fixture.assertRejected(
        ErrorCode.SESSION_LOST, new ReleaseAllocations(0, BOB, session, NAMESPACE, all, keys));
    fixture.runOk(new ReleaseAllocations(0, ALICE, session, NAMESPACE, all, keys));

    assertEquals(
        List.of(aliceChunks.get(1)),
        fixture.store().all(Garbage.class).stream().map(Garbage::chunk).toList());
    assertEquals(
        List.of(bobChunk),
        fixture.store().all(Allocation.class).stream().map(Allocation::chunk).toList());
    fixture.assertRejected(ErrorCode.NOT_ALLOCATED, late);
  }

  @Test
  void p5WriteAccessEndsWithLastClose() {
    long bobSession = fixture.openSession(BOB);
    CloseForWrite close = new CloseForWrite(BOB, bobSession, NAMESPACE, List.of(file.id()));
    chmod(0666);
    assertFalse(openRequiresClose(ALICE, session));
    assertTrue(openRequiresClose(BOB, bobSession));
    assertTrue(openRequiresClose(BOB, bobSession));
    fixture.assertRejected(
        ErrorCode.SESSION_LOST, new CloseForWrite(ALICE, bobSession, NAMESPACE, List.of()));

    fixture.runOk(close);
    fixture.runOk(fixture.commit(BOB, bobSession, file));
    fixture.runOk(close);

    fixture.assertRejected(ErrorCode.PERMISSION_DENIED, fixture.commit(BOB, bobSession, file));
    assertEquals(List.of(), fixture.store().all(Allocation.class));
  }

  @Test
  void handleWithoutOpenCountSurvivesClose() {
    long bobSession = fixture.openSession(BOB);
    chmod(0666);
    fixture.runOk(state -> {
      state.put(Allocation.handle(bobSession, NAMESPACE, file.id()));
      return Outcome.done(0L);
    });
    assertTrue(openRequiresClose(BOB, bobSession));

    fixture.runOk(new CloseForWrite(BOB, bobSession, NAMESPACE, List.of(file.id())));

    fixture.runOk(fixture.commit(BOB, bobSession, file));
  }

  /// Opens the file for writing and returns whether the open requires a matching close.
  private boolean openRequiresClose(Caller caller, long callerSession) {
    AllocationRequest none = new AllocationRequest(callerSession, 0, 7, List.of(), 0);
    OpenForWrite open =
        new OpenForWrite(fixture.tick(), caller, at("f"), MetadataFixture.KEY, none);
    return fixture.runOk(open).ids().get(2) == 1;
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
    fixture.runOk(new SetAttributes(fixture.tick(), ALICE, at("f"), change));
  }

  @Test
  void truncateShrinksAndExtendsWithHole() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 30));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 500));

    assertEquals(List.of("0+30@1:0"), extents());
    assertEquals(500, fixture.stat("f").size());
    fixture.assertRejected(
        ErrorCode.FILE_TOO_LARGE, new Truncate(fixture.tick(), ALICE, at("f"), -1));
  }

  @Test
  void fileKeyIsDeletedWithFileAndChunks() {
    fixture.runOk(fixture.commit(ALICE, session, file, chunk(0, 100, 3)));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));

    assertEquals(List.of(), fixture.store().all(FileKey.class));
    assertEquals(1, fixture.store().all(Garbage.class).size());
    assertTrue(fixture.store().all(Extent.class).isEmpty());
    fixture.assertRejected(ErrorCode.STALE, fixture.commit(ALICE, session, file));
  }

  @Test
  void confirmedTasksClearMissingReplicaAndGarbageRows() {
    NewChunk chunk = chunk(0, 100, 2);
    fixture.runOk(fixture.commit(ALICE, session, file, chunk));
    MissingReplica missingReplica = fixture.store().all(MissingReplica.class).get(0);
    ChunkReceipt template = chunk.receipts().get(0);
    ChunkReceipt wrong =
        new ChunkReceipt(
            template.incarnation(),
            template.pg(),
            template.epoch(),
            missingReplica.node(),
            template.chunk(),
            100,
            0);
    ChunkReceipt correct =
        new ChunkReceipt(
            template.incarnation(),
            template.pg(),
            template.epoch(),
            missingReplica.node(),
            template.chunk(),
            100,
            template.checksum());

    assertEquals(0, confirm(missingReplica.node(), List.of(), List.of(wrong)));
    assertEquals(1, confirm(missingReplica.node(), List.of(), List.of(correct)));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    Garbage garbage = fixture.store().all(Garbage.class).get(0);
    List<Replica> deleted = List.of(new Replica(garbage.pg(), chunk.chunk()));
    for (int node : garbage.nodes()) {
      assertEquals(0, confirm(node, List.of(new Replica(99, chunk.chunk())), List.of()));
      assertEquals(1, confirm(node, deleted, List.of()));
      assertEquals(0, confirm(node, deleted, List.of()));
    }
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  private long confirm(int node, List<Replica> deleted, List<ChunkReceipt> fetched) {
    return fixture.runOk(new ConfirmTasks(node, deleted, fetched)).ids().get(0);
  }

  @Test
  void appendsExtendEarlierVersionsButOverwritesDoNot() {
    Inode file = fixture.createFile(ALICE, "log", 0644);
    long writer = fixture.openSession(ALICE);
    List<Long> versions = new ArrayList<>();
    for (long offset : new long[] {0, 10, 30, 39}) {
      ChunkId id = fixture.allocateChunks(ALICE, writer, 1).getFirst();
      fixture.runOk(
          fixture.commit(ALICE, writer, file, fixture.writtenChunk(writer, id, offset, 10, 3)));
      Inode current = fixture.stat("log");
      assertEquals(
          offset == 39 ? 0 : versions.size(),
          versions.stream().filter(current::extendsVersion).count());
      assertFalse(current.extendsVersion(current.version() + 1));
      versions.add(current.version());
    }
  }
}
