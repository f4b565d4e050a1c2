package io.skerry.metadata.maintenance.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.FormatLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P9 beside deletions. Node 1 is a member of one placement group, which has ten chunks; the book
/// has room for twenty ids, unless a test takes another.
class NodeVerifierTest {
  private static final int PG = 1;
  private static final int NODE = 1;
  private static final int LOST = 4;
  private static final long GRACE_ENDS = 60_000;
  private static final long SECOND = 1_000_000_000L;

  private final MemoryStore fixture = new Scene().store();
  private final Overlay state = new Overlay(fixture);
  private final NodeVerifier watch = new NodeVerifier(NODE, new AtomicLong()::incrementAndGet);
  private ChunkDigestIndex book = new ChunkDigestIndex(20);
  private MemoryStore before = new MemoryStore();
  private long clock;

  @BeforeEach
  void write() {
    state.put(new Counter(Counter.Kind.CHUNK, 0, 100_000));
    for (int i = 1; i <= 10; i++) {
      state.put(new Chunk(chunk(i), 1, PG, 1, 1, 9, 0, 9, 0, Optional.empty(), Optional.empty()));
    }
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(Scene.INCARNATION, 1, counter);
  }

  private void discard(int from, int to, int node) {
    for (int i = from; i < to; i++) {
      state.delete(Chunk.key(chunk(i)));
      state.put(new Garbage(chunk(i), PG, GRACE_ENDS, List.of(node)));
    }
  }

  private DigestSnapshot picture() {
    MemoryStore now = new MemoryStore();
    now.commit(1, fixture.rows().stream().<Change>map(Change.Put::new).toList());
    now.commit(2, state.changes());
    List<RowKey<?>> keys =
        Stream.concat(before.rows().stream(), now.rows().stream())
            .<RowKey<?>>map(Row::key)
            .toList();
    var _ = book.step(before, now, keys, 100_000);
    before = now;
    return DigestSnapshot.of(now, book, 2, 1).orElseThrow();
  }

  /// The node has nothing, and between question and answer a chunk dies.
  private void answerWhileDeleting(int counter, long nowMillis) {
    DigestProbe question = watch.nextProbes(picture(), 0).getFirst();
    discard(counter, counter + 1, NODE);
    DigestResult nothing =
        new DigestResult(question.id(), ChunkDigest.EMPTY, List.of(), Optional.empty());
    watch.onHeartbeat(List.of(), List.of(nothing), 2);
    DigestSnapshot now = picture();
    book.advanceTime(nowMillis);
    assertEquals(List.of(), watch.evaluate(now, 0));
  }

  @Test
  void steadyDeletionsHideNoEmptyDisk() {
    answerWhileDeleting(1, 1_000);
    answerWhileDeleting(2, 2_000);
    assertEquals(1, watch.inconsistent());
  }

  /// The node says that it has nothing, whatever it is asked.
  private List<DigestProbe> answerNothing(DigestSnapshot now, long nowNanos) {
    List<DigestProbe> questions = watch.nextProbes(now, nowNanos);
    List<DigestResult> responses =
        questions.stream()
            .map(it -> new DigestResult(it.id(), ChunkDigest.EMPTY, List.of(), Optional.empty()))
            .toList();
    watch.onHeartbeat(List.of(), responses, 2);
    var _ = watch.evaluate(now, nowNanos);
    return questions;
  }

  @Test
  void groupsWithThousandsOfDeletionsAreComparedInTurnOneASecond() {
    book = new ChunkDigestIndex();
    state.put(new PlacementGroup(2, 1, List.of(1, 2, 3)));
    discard(100, 6_000, NODE);
    for (int i = 6_000; i < 12_000; i++) {
      state.put(new Garbage(chunk(i), 2, GRACE_ENDS, List.of(NODE)));
    }
    DigestSnapshot now = picture();
    List<Integer> asked = new ArrayList<>();
    for (long nanos = 0; nanos <= 3 * SECOND; nanos += SECOND / 10) {
      answerNothing(now, nanos).stream()
          .filter(DigestProbe::whole)
          .forEach(it -> asked.add(it.pg()));
    }
    assertEquals(List.of(PG, 2, PG), asked);
    assertEquals(1, watch.inconsistent());
  }

  @Test
  void aGroupThatIsNotComparedForFiveMinutesIsNotedUntilItIs() {
    book = new ChunkDigestIndex();
    discard(1, 11, NODE);
    assertEquals(1, answerNothing(picture(), 0).size());
    discard(100, 9_000, NODE);
    DigestSnapshot now = picture();
    for (int seconds = 10; seconds <= 300; seconds += 10) {
      assertEquals(List.of(), noted(now));
      assertEquals(List.of(), answerNothing(now, seconds * SECOND));
    }
    assertEquals(List.of(Inconsistency.unverified(PG, NODE, 0)), noted(now));
    noted(now).forEach(state::put);
    assertEquals(1, picture().countUnverified(10));
    assertEquals(List.of(), over());

    for (int i = 100; i < 9_000; i++) {
      state.delete(Garbage.key(chunk(i)));
    }
    assertEquals(1, answerNothing(picture(), 310 * SECOND).size());
    assertEquals(List.of(Inconsistency.key(PG, NODE)), over());
  }

  @Test
  void aNodeThatDoesNotAnswerIsNotedButNotForTheTimeThatItWasAway() {
    DigestSnapshot now = picture();
    long hour = 3_600 * SECOND;
    assertFalse(watch.nextProbes(now, 0).isEmpty());
    for (int seconds = 0; seconds <= 270; seconds += 10) {
      assertEquals(List.of(), noted(now));
      assertFalse(watch.nextProbes(now, hour + seconds * SECOND).isEmpty());
    }
    assertEquals(List.of(Inconsistency.unverified(PG, NODE, 0)), noted(now));
  }

  @Test
  void onlyWhoLacksAnewWhatHeHasClaimedStaysDivergent() {
    lose(1);
    lose(2);
    assertEquals(0, watch.inconsistent(), "two accidents, though the first is not mended yet");

    state.delete(MissingReplica.key(NODE, PG, chunk(2)));
    lose(2);
    assertEquals(1, watch.inconsistent());

    state.delete(MissingReplica.key(NODE, PG, chunk(1)));
    state.delete(MissingReplica.key(NODE, PG, chunk(2)));
    answerWithout(0);
    assertEquals(0, watch.inconsistent());
  }

  /// It is found to lack a chunk, owes it, and agrees about all others.
  private void lose(int counter) {
    answerWithout(counter);
    answerWithout(counter);
    assertEquals(List.of(chunk(counter)), answerWithout(counter).getFirst().missing());
    state.put(new MissingReplica(NODE, PG, chunk(counter), true));
    answerWithout(counter);
  }

  private List<ChunkDifference> answerWithout(int lacking) {
    DigestSnapshot now = picture();
    clock += 60 * SECOND;
    List<DigestResult> responses = new ArrayList<>();
    for (DigestProbe question : watch.nextProbes(now, clock)) {
      ChunkDigest digest = ChunkDigest.EMPTY;
      List<DigestResult.StoredChunk> held = new ArrayList<>();
      for (int i = 1; i <= 10; i++) {
        Chunk row = state.get(Chunk.key(chunk(i))).orElseThrow();
        if (i != lacking && !question.excluded().contains(row.id())) {
          digest = digest.plus(ChunkDigest.of(row.id(), row.length(), row.checksum()));
          held.add(new DigestResult.StoredChunk(row.id(), row.length(), row.checksum()));
        }
      }
      responses.add(
          new DigestResult(
              question.id(), digest, question.list() ? held : List.of(), Optional.empty()));
    }
    watch.onHeartbeat(List.of(PG), responses, 2);
    return watch.evaluate(now, clock);
  }

  /// The node was replaced before the commit, so no sweep has seen these chunks for it.
  @Test
  void copiesOnANodeThatHasLeftBecomeGarbageThere() {
    Member surplus = new Member(NODE, State.SURPLUS, 2);
    PlacementGroup without = new PlacementGroup(PG, 3, List.of(2, 3, 4));
    List<Member> members = Stream.concat(without.members().stream(), Stream.of(surplus)).toList();
    state.put(new PlacementGroup(PG, 2, 3, members));
    assertEquals(List.of(), findings());

    state.put(without);
    List<ChunkId> unknown = findings().getFirst().unexpected();
    var _ = new ReconcileReplicas(0, NODE, PG, List.of(), unknown).execute(state);

    assertEquals(10, new NodeTasks().deletes(state, NODE, Long.MAX_VALUE, any -> false).size());
  }

  /// The restored backup knows the chunk in fragments, an earlier one only its copies.
  @Test
  void afterARestoreCopiesThatAnEarlierBackupKnowsAreKeptAndNoDifference() {
    Chunk.ShardSet shards = new Chunk.ShardSet(new ErasureScheme(2, 1), chunk(20), 3);
    state.put(state.get(Chunk.key(chunk(1))).orElseThrow().withShards(shards, false));
    ClusterIdentity restored =
        new ClusterIdentity(
            "test", Scene.INCARNATION + 1, FormatLevel.NEWEST, 1, OrphanPolicy.RETAIN);
    state.put(restored);

    assertEquals(List.of(), findings().stream().flatMap(it -> it.unexpected().stream()).toList());
    answerWithout(0);
    assertEquals(0, watch.inconsistent());
    assertEquals(List.of(1), noted(picture()).stream().map(Inconsistency::quarantined).toList());

    state.put(restored.withOrphanPolicy(OrphanPolicy.DELETE));
    assertEquals(List.of(chunk(1)), findings().getFirst().unexpected());
  }

  /// What comes of three answers with all ten chunks.
  private List<ChunkDifference> findings() {
    return Stream.generate(() -> answerWithout(0)).limit(3).flatMap(List::stream).toList();
  }

  private List<Inconsistency> noted(DigestSnapshot now) {
    List<Inconsistency> found = new ArrayList<>();
    watch.collectUpdates(now, 0, found, new ArrayList<>());
    return found;
  }

  @Test
  void anAnswerIsVoidIfTheNodeMayHaveBeenToldToDeleteMeanwhile() {
    answerWhileDeleting(1, GRACE_ENDS);
    answerWhileDeleting(2, GRACE_ENDS);
    assertEquals(0, watch.inconsistent());
  }

  @Test
  void garbageOfALostNodeKeepsNoOtherFromBeingCompared() {
    discard(100, 130, LOST);
    discard(1, 2, NODE);
    assertEquals(List.of(chunk(1)), watch.nextProbes(picture(), 0).getFirst().excluded());
  }

  @Test
  void aNodeWithTooMuchGarbageIsNotedAndNotAskedUntilItHasLess() {
    DigestProbe question = watch.nextProbes(picture(), 0).getFirst();
    DigestResult right =
        new DigestResult(question.id(), book.total(PG), List.of(), Optional.empty());
    watch.onHeartbeat(List.of(PG), List.of(right), 2);
    assertEquals(List.of(), watch.evaluate(picture(), 0));

    discard(100, 130, NODE);
    assertEquals(List.of(), watch.nextProbes(picture(), 0));
    assertEquals(List.of(Inconsistency.unverified(PG, NODE, 7)), picture().unverified(7, 10));
    state.put(Inconsistency.unverified(PG, NODE, 7));
    assertEquals(List.of(), over());

    for (int i = 102; i < 130; i++) {
      state.delete(Garbage.key(chunk(i)));
    }
    assertFalse(picture().digestIndex().isIndexed());
    assertEquals(
        List.of(chunk(100), chunk(101)), watch.nextProbes(picture(), 0).getFirst().excluded());
    assertEquals(List.of(Inconsistency.key(PG, NODE)), over());
  }

  private List<RowKey<Inconsistency>> over() {
    List<RowKey<Inconsistency>> gone = new ArrayList<>();
    watch.collectUpdates(picture(), 0, new ArrayList<>(), gone);
    return gone;
  }

  @Test
  void withTooManyAllocationsAllAreNotedButThoseKnownToDiffer() {
    for (int i = 100; i < 130; i++) {
      state.put(new Allocation(1, chunk(i), 1, PG, 1));
    }
    state.put(new Inconsistency(PG, NODE, 0, true, 0, 0));
    List<Inconsistency> noted = picture().unverified(0, 10);
    assertEquals(5, noted.size());
    assertTrue(noted.stream().noneMatch(row -> row.node() == NODE));
  }
}
