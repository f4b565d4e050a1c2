package io.skerry.metadata.maintenance.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.replication.ChangePlacementGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// After a restore a node that holds chunks of a group which it had joined since the backup comes
/// back to it, and only then.
class ReturnedNodesTest {
  private static final PlacementGroup FILLING = group(State.BACKFILLING);

  private static PlacementGroup group(State state) {
    List<Member> members = Stream.of(1, 2, 3).map(node -> new Member(node, state, 7)).toList();
    return new PlacementGroup(5, 7, 3, members);
  }

  private static MemoryStore store(Row... rows) {
    MemoryStore store = new MemoryStore();
    store.commit(1, Stream.of(rows).<Change>map(Change.Put::new).toList());
    return store;
  }

  private static MemoryStore root(OrphanPolicy older, PlacementGroup group, boolean up) {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    Node.Location place = new Node.Location("a", "r1");
    return store(
        new ClusterIdentity("test", 9, 1, 1, older),
        group,
        new Node(4, "s4", Role.STORAGE, place, "host:4", up, space));
  }

  private static List<PlacementGroup> plan(MemoryStore root, Inconsistency found) {
    return ReturnedNodes.plan(new RootGroupSnapshot(1, root), List.of(store(found)));
  }

  private static Inconsistency holds(int node) {
    return new Inconsistency(5, node, 0, true, 0, 1);
  }

  @Test
  void itBecomesAMemberThatFills() {
    MemoryStore root = root(OrphanPolicy.RETAIN, FILLING, true);
    List<PlacementGroup> changed = plan(root, holds(4));
    assertEquals(new Member(4, State.BACKFILLING, 8), changed.getFirst().member(4).orElseThrow());
    Overlay state = new Overlay(root);
    new ChangePlacementGroups(changed).apply(state);
    assertEquals(changed.getFirst(), state.get(PlacementGroup.key(5)).orElseThrow());
  }

  @Test
  void nobodyComesBackWithoutNeed() {
    assertEquals(List.of(), plan(root(OrphanPolicy.NONE, FILLING, true), holds(4)));
    assertEquals(List.of(), plan(root(OrphanPolicy.RETAIN, group(State.FULL), true), holds(4)));
    assertEquals(List.of(), plan(root(OrphanPolicy.RETAIN, FILLING, false), holds(4)));
    assertEquals(List.of(), plan(root(OrphanPolicy.RETAIN, FILLING, true), holds(1)));
    Inconsistency keeps = new Inconsistency(5, 4, 0, false, 3, 1);
    assertEquals(List.of(), plan(root(OrphanPolicy.RETAIN, FILLING, true), keeps));
  }
}
