package io.skerry.metadata.fsck;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Tests that fsck detects the loss of referenced rows in the root group.
class RootChecksTest {
  private static final Namespace.Policy POLICY = new Namespace.Policy(3, 2, 65_536, 16 << 20);
  private static final List<Row> CONSISTENT_ROWS =
      List.of(
          new ClusterIdentity("home", 7, FormatLevel.NEWEST, 1),
          new Counter(Counter.Kind.NODE, 0, 2),
          node(1),
          node(2).withAdminState(Node.AdminState.REMOVED),
          new Counter(Counter.Kind.PLACEMENT_GROUP, 0, 2),
          new PlacementGroup(1, 1, List.of(1)).in(1),
          new PlacementGroup(2, 1, List.of(2)).in(1),
          new Counter(Counter.Kind.NAMESPACE, 0, 2),
          new Namespace(1, "erased", 0, 0, 0, 1, POLICY, new byte[0], 2),
          new RetiredKey(1, 1, new byte[0]),
          new Namespace(2, "alone", 0, 0, 0, 2, POLICY, new byte[1], 1),
          MetadataGroup.withDefaults(2),
          new SyncJob(
              "alice",
              new SyncJobStatus(
                  "j",
                  "n",
                  "d",
                  "/p",
                  SyncJobStatus.State.IDLE,
                  Optional.empty(),
                  Duration.ofMillis(1),
                  0,
                  0,
                  0,
                  0,
                  ""),
              0,
              0,
              OptionalLong.empty()),
          new UserGroup("alice", 1000),
          new UserGroup("staff", 1001),
          new User("alice", 1000, 1000, List.of(1001)));

  private static Node node(int id) {
    Node.Location location = new Node.Location("a", "r1");
    return new Node(id, "s" + id, Role.STORAGE, location, "h:1", true, new Node.Space(0, 0));
  }

  private static List<String> subjectsWithout(RowKey<?> lost) {
    MemoryStore store = new MemoryStore();
    store.commit(1, CONSISTENT_ROWS.stream().<Change>map(Change.Put::new).toList());
    store.commit(2, List.of(new Change.Delete(lost)));
    return FsckScan.ofRoot(store).step(100).stream().map(FsckFinding::subject).toList();
  }

  @Test
  void danglingReferencesAreReported() {
    assertEquals(List.of(), subjectsWithout(User.key("nobody")));
    assertEquals(List.of("sync job j"), subjectsWithout(User.key("alice")));
    assertEquals(List.of("placement group 2"), subjectsWithout(Node.key(2)));
    assertEquals(List.of("placement group 2"), subjectsWithout(PlacementGroup.key(1)));
    assertEquals(List.of("/alone"), subjectsWithout(MetadataGroup.key(2)));
    assertEquals(List.of("namespace 1"), subjectsWithout(Namespace.key(1)));
    assertEquals(List.of("user alice"), subjectsWithout(UserGroup.key("alice")));
    assertEquals(List.of("user alice"), subjectsWithout(UserGroup.key("staff")));
    assertEquals(List.of("node s1", "node s2"), subjectsWithout(Counter.key(Counter.Kind.NODE, 0)));
  }
}
