package io.skerry.metadata.maintenance.repair;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.PackRange;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads and repair of a chunk that has a copy in an external store.
class StoreRepairTest {
  private static final PackRange RANGE = new PackRange(1, ChunkId.of(77, 1, 900), 0, 140);

  private final MetadataFixture fixture = new MetadataFixture();
  private final StateReader state = fixture.store();
  private final AtomicLong nanos = new AtomicLong();
  private final NodeTasks tasks = new NodeTasks(nanos::get);
  private final Chunk chunk = write().withCopy(new StoredCopy(RANGE, /* damaged= */ false));
  private final PlacementGroup group = state.get(PlacementGroup.key(chunk.pg())).orElseThrow();

  @BeforeEach
  void setUp() {
    put(chunk);
  }

  @Test
  void oneMemberRecallsAndTheOthersFetchFromIt() {
    group.nodes().forEach(node -> put(new MissingReplica(node, group.id(), chunk.id())));

    List<Integer> first = nodesWithTasks();
    nanos.set(NodeTasks.REMOTE_FETCH_TURN.toNanos());

    assertEquals(1, first.size());
    assertNotEquals(first, nodesWithTasks());
    assertTrue(StoredCopies.shouldReadCopy(state, chunk));

    int node = first.getFirst();
    ChunkReceipt receipt =
        new ChunkReceipt(
            MetadataFixture.INCARNATION, group.id(), 1, node, chunk.id(), 100, chunk.checksum());
    fixture.runOk(new ConfirmTasks(node, List.of(), List.of(receipt)));

    assertFalse(StoredCopies.shouldReadCopy(state, chunk));
    assertEquals(2, nodesWithTasks().size());
    for (int other : nodesWithTasks()) {
      NodeTasks.Fetch fetch = tasks.fetches(state, other).getFirst();
      assertEquals(first, fetch.sources());
      assertEquals(List.of(RANGE), fetch.origin().orElseThrow().packs());
    }
  }

  @Test
  void readersUseTheStoreOnlyWhileNoReplicaIsUp() {
    for (int id : group.nodes()) {
      assertFalse(StoredCopies.shouldReadCopy(state, chunk));
      Node node = state.get(Node.key(id)).orElseThrow();
      put(node.withState(false, node.address(), node.space()));
    }

    assertTrue(StoredCopies.shouldReadCopy(state, chunk));
    assertFalse(StoredCopies.shouldReadCopy(state, chunk.withCopy(new StoredCopy(RANGE, true))));
  }

  @Test
  void leavingMemberHoldsOnlyOlderChunks() {
    PlacementGroup leaving =
        group.withMembers(
            List.of(
                new PlacementGroup.Member(
                    group.nodes().getFirst(), PlacementGroup.State.LEAVING, group.epoch() + 1)));
    put(leaving);

    assertFalse(StoredCopies.shouldReadCopy(state, chunk));
    assertTrue(StoredCopies.shouldReadCopy(state, chunk.withReplicas(leaving)));
  }

  @Test
  void lastReplicaIsNotLostWithItsNodeUnlessTheCopyIsDamaged() {
    int last = group.nodes().getFirst();
    group.nodes().stream()
        .skip(1)
        .forEach(node -> put(new MissingReplica(node, group.id(), chunk.id())));
    RepairState repair = new RepairState(List.of(state));

    assertEquals(0, repair.lastReplicasOn(last, List.of(group)));

    put(chunk.withCopy(new StoredCopy(RANGE, /* damaged= */ true)));

    assertEquals(1, repair.lastReplicasOn(last, List.of(group)));
  }

  private List<Integer> nodesWithTasks() {
    return group.nodes().stream().filter(node -> !tasks.fetches(state, node).isEmpty()).toList();
  }

  private Chunk write() {
    long session = fixture.openSession(ADMIN);
    Inode file = fixture.createFile(ADMIN, "/f", 0644);
    ChunkId id = fixture.allocateChunks(ADMIN, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(ADMIN, session, file, fixture.writtenChunk(session, id, 0, 100, 3)));
    return state.get(Chunk.key(id)).orElseThrow();
  }

  private void put(Row row) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }
}
