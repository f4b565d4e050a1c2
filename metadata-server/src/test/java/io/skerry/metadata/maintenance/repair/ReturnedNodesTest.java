package io.skerry.metadata.maintenance.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.replication.ChangePlacementGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that after a restore, a node rejoins a placement group only if it stores chunks of that
/// group because it became a member after the backup.
class ReturnedNodesTest {
  private static final PlacementGroup BACKFILLING = group(State.BACKFILLING);

  private static PlacementGroup group(State state) {
    List<Member> members = Stream.of(1, 2, 3).map(node -> new Member(node, state, 7)).toList();
    return new PlacementGroup(5, 7, 3, members);
  }

  private static MemoryStore store(Row... rows) {
    MemoryStore store = new MemoryStore();
    store.commit(1, Stream.of(rows).<Change>map(Change.Put::new).toList());
    return store;
  }

  private static MemoryStore root(OrphanPolicy orphanPolicy, PlacementGroup group, boolean up) {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    Node.Location location = new Node.Location("a", "r1");
    return store(
        new ClusterIdentity("test", 9, 1, 1, orphanPolicy),
        group,
        new Node(4, "s4", Role.STORAGE, location, "host:4", up, space));
  }

  private static List<PlacementGroup> plan(MemoryStore root, Inconsistency found) {
    return ReturnedNodes.plan(new RootGroupSnapshot(1, root), List.of(store(found)));
  }

  private static Inconsistency unexpectedChunksOn(int node) {
    return new Inconsistency(5, node, 0, true, 0, 1);
  }

  @Test
  void nodeRejoinsAsBackfillingMember() {
    MemoryStore root = root(OrphanPolicy.RETAIN, BACKFILLING, true);
    List<PlacementGroup> changed = plan(root, unexpectedChunksOn(4));
    assertEquals(new Member(4, State.BACKFILLING, 8), changed.getFirst().member(4).orElseThrow());
    Overlay state = new Overlay(root);
    new ChangePlacementGroups(changed).apply(state);
    assertEquals(changed.getFirst(), state.get(PlacementGroup.key(5)).orElseThrow());
  }

  @Test
  void nodeDoesNotRejoinUnlessNeeded() {
    assertEquals(
        List.of(), plan(root(OrphanPolicy.NONE, BACKFILLING, true), unexpectedChunksOn(4)));
    assertEquals(
        List.of(), plan(root(OrphanPolicy.RETAIN, group(State.FULL), true), unexpectedChunksOn(4)));
    assertEquals(
        List.of(), plan(root(OrphanPolicy.RETAIN, BACKFILLING, false), unexpectedChunksOn(4)));
    assertEquals(
        List.of(), plan(root(OrphanPolicy.RETAIN, BACKFILLING, true), unexpectedChunksOn(1)));
    Inconsistency retainedOnly = new Inconsistency(5, 4, 0, false, 3, 1);
    assertEquals(List.of(), plan(root(OrphanPolicy.RETAIN, BACKFILLING, true), retainedOnly));
  }
}
