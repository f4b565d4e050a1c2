package io.skerry.metadata.maintenance.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.membership.LoneChunks;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which chunks a node is told to delete, and where it fetches those that it owes.
class NodeTasksTest {
  private static final ChunkId READ = ChunkId.of(1, 1, 1);
  private static final ChunkId FREE = ChunkId.of(1, 1, 2);
  private static final long NOT_BEFORE = 1_000_000;

  private final MemoryStore store = new MemoryStore();
  private final NodeTasks tasks = new NodeTasks();

  @BeforeEach
  void leaveGarbage() {
    List<Integer> nodes = List.of(3, 4);
    store.commit(
        1,
        List.of(
            new Change.Put(new Garbage(READ, 1, NOT_BEFORE, nodes)),
            new Change.Put(new Garbage(FREE, 1, NOT_BEFORE, nodes))));
  }

  private List<ChunkId> deletes(int node, long nowMillis) {
    return tasks.deletes(store, node, nowMillis, READ::equals).stream()
        .map(Garbage::chunk)
        .toList();
  }

  @Test
  void nothingIsDeletedBeforeItsTimeNorByOthers() {
    assertEquals(List.of(), deletes(3, NOT_BEFORE - 1));
    assertEquals(List.of(), deletes(5, NOT_BEFORE));
  }

  @Test
  void whatSomebodyReadsStaysForADay() {
    long day = Duration.ofDays(1).toMillis();
    assertEquals(List.of(FREE), deletes(3, NOT_BEFORE));
    assertEquals(List.of(FREE), deletes(3, NOT_BEFORE + day));
    assertEquals(List.of(READ, FREE), deletes(4, NOT_BEFORE + day + 1));
  }

  @Test
  void p10GarbageThatKeepsComingHidesNoOlder() {
    assertEquals(List.of(), deletes(3, NOT_BEFORE - 1));
    Garbage young = new Garbage(ChunkId.of(1, 1, 3), 1, 2 * NOT_BEFORE, List.of(3));
    store.commit(2, List.of(new Change.Put(young)));

    assertEquals(List.of(FREE), deletes(3, NOT_BEFORE));
  }

  @Test
  void debtsThatKeepComingHideNoOlder() {
    Overlay state = new Overlay(new Scene().store());
    state.put(new PlacementGroup(1, 1, List.of(1, 2, 3)));
    for (int count = 1; count <= 3; count++) {
      Chunk chunk = LoneChunks.of(count, 1, 100);
      state.put(chunk);
      state.put(new MissingReplica(1, 1, chunk.id()));

      assertEquals(count, tasks.fetches(state, 1).size());
    }
  }

  @Test
  void aSurplusCopyIsNotOneOfADeadChunk() {
    Overlay state = new Overlay(store);
    Chunk living = LoneChunks.of(9, 1, 100);
    state.put(living);
    Garbage dead = store.get(Garbage.key(FREE)).orElseThrow();
    state.put(new Garbage(living.id(), 1, NOT_BEFORE, List.of(3)));
    assertEquals(List.of(dead), tasks.deletesOfDeadChunks(state, 3, NOT_BEFORE, READ::equals));
  }

  @Test
  void aCopyIsFetchedAtTheOwnSiteFirst() {
    Scene fixture = new Scene();
    long session = fixture.session(Scene.ALICE);
    ChunkId id = fixture.chunks(Scene.ALICE, session, 1).getFirst();
    Inode file = fixture.file(Scene.ALICE, "f", 0644);
    fixture.done(fixture.commit(Scene.ALICE, session, file, fixture.written(session, id, 0, 9, 3)));
    Overlay state = new Overlay(fixture.store());
    int pg = state.get(Chunk.key(id)).orElseThrow().pg();
    state.put(new PlacementGroup(pg, 1, List.of(1, 2, 3))); // 2 stands elsewhere
    state.put(new MissingReplica(1, pg, id));

    assertEquals(List.of(3, 2), tasks.fetches(state, 1).getFirst().sources());
  }

  @Test
  void aNewMemberFetchesFromAnotherAtItsSiteWhatThatHasAndWaitsForNothing() {
    Overlay state = new Overlay(new Scene().store());
    Member far = new Member(1, State.FULL, 1);
    Member near = new Member(2, State.BACKFILLING, 2);
    state.put(new PlacementGroup(1, 2, 3, List.of(far, near, new Member(4, State.BACKFILLING, 2))));
    Chunk chunk = LoneChunks.of(1, 1, 100);
    state.put(chunk);
    state.put(new MissingReplica(2, 1, chunk.id()));
    state.put(new MissingReplica(4, 1, chunk.id()));
    assertEquals(List.of(1), tasks.fetches(state, 4).getFirst().sources());

    state.delete(MissingReplica.key(2, 1, chunk.id()));

    assertEquals(List.of(2, 1), tasks.fetches(state, 4).getFirst().sources());
  }

  @Test
  void p6AFragmentThatANodeHasKeptIsReadBeforeItCounts() {
    Overlay state = owing(100);
    state.put(state.get(PlacementGroup.key(2)).orElseThrow().in(2));
    state.delete(PlacementGroup.key(1));
    assertTrue(tasks.fetches(state, 4).getFirst().replace());
    assertFalse(tasks.fetches(owing(100), 4).getFirst().replace(), "of copies there are others");
  }

  /// Node 4 fills for two groups and owes 1,000 chunks to each; the second has one full member.
  private static Overlay owing(int length) {
    Overlay state = new Overlay(new Scene().store());
    Member filling = new Member(4, State.BACKFILLING, 1);
    Member full = new Member(1, State.FULL, 1);
    state.put(new PlacementGroup(1, 1, 3, List.of(full, new Member(2, State.FULL, 1), filling)));
    state.put(new PlacementGroup(2, 1, 3, List.of(full, filling)));
    for (int i = 0; i < 2_000; i++) {
      Chunk chunk = LoneChunks.of(i + 1, 1 + i % 2, length);
      state.put(chunk);
      state.put(new MissingReplica(4, chunk.pg(), chunk.id()));
    }
    return state;
  }

  @Test
  void groupsAtRiskAreFilledFirstAndHideNoOthers() {
    Overlay state = owing(16 << 20);
    List<Chunk> first =
        Stream.generate(() -> tasks.fetches(state, 4).getFirst().chunk()).limit(5).toList();
    assertEquals(List.of(2, 2, 2, 1, 2), first.stream().map(Chunk::pg).toList());
    assertEquals(5, first.stream().distinct().count());
  }

  @Test
  void moreSmallChunksAreOrderedAtOnceThanLargeOnes() {
    assertEquals(32, tasks.fetches(owing(16 << 20), 4).size());
    assertEquals(128, tasks.fetches(owing(8_192), 4).size());
  }

  @Test
  void aFullNodeIsNotHurriedToFetch() {
    Overlay state = owing(16 << 20);
    Node node = state.get(Node.key(4)).orElseThrow();
    Node full = node.withState(true, node.address(), new Node.Space(1, 0));
    List<NodeTasks.Fetch> fetches = tasks.fetches(state, 4);
    assertTrue(NodeTasks.hasMoreWork(node, List.of(), fetches));
    assertFalse(NodeTasks.hasMoreWork(full, List.of(), fetches));
  }

  @Test
  void p10GarbageThatComesFasterThanItIsLookedAtHidesNoOlder() {
    long counter = FREE.low();
    List<ChunkId> deleted = List.of();
    for (int beat = 0; beat < 70 && deleted.isEmpty(); beat++) {
      List<Change> young = new ArrayList<>();
      while (young.size() < 4_100) {
        young.add(
            new Change.Put(
                new Garbage(ChunkId.of(1, 1, ++counter), 1, 2 * NOT_BEFORE, List.of(3))));
      }
      store.commit(2 + beat, young);
      deleted = deletes(3, NOT_BEFORE - 1 + beat);
    }
    assertEquals(List.of(FREE), deleted);
  }
}
