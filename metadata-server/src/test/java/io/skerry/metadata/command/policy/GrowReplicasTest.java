package io.skerry.metadata.command.policy;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.FinalizeUpgrade;
import io.skerry.metadata.command.withdrawal.RootFixture;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests the replica count of new namespaces, and how it follows the storage nodes.
class GrowReplicasTest {
  private static final long CAPACITY = 1_000;
  private static final VoterLiveness NO_VOTERS = new VoterLiveness(List.of(), List.of());

  private RootFixture root = RootFixture.create();

  private void putNode(int id, boolean up, long capacity) {
    var location = new Node.Location("a", "r" + id);
    root.put(
        new Node(
            id,
            "s" + id,
            Role.STORAGE,
            location,
            "host:" + id,
            up,
            new Node.Space(capacity, capacity)));
  }

  private void create(String name, Map<String, String> settings) {
    assertInstanceOf(Outcome.Done.class, tryCreate(name, settings));
  }

  private Outcome tryCreate(String name, Map<String, String> settings) {
    return root.run(
        new CreateNamespace(
            ADMIN,
            name,
            "",
            "",
            0,
            0,
            0,
            MetadataFixture.KEY,
            NamespaceSettings.parse(settings),
            false,
            NO_VOTERS,
            NamespaceRole.NONE));
  }

  private void set(String name, String key, String value) {
    root.ok(
        new UpdateNamespace(
            ADMIN, List.of(name), NamespaceSettings.parse(Map.of(key, value)), NO_VOTERS));
  }

  /// Returns `MIN of REPLICAS` once growth has settled.
  private String grown(String name) {
    root.ok(new GrowReplicas(CAPACITY / 2));
    root.ok(new GrowReplicas(CAPACITY / 2));
    Namespace.Policy policy =
        root.store().all(Namespace.class).stream()
            .filter(it -> it.name().equals(name))
            .findAny()
            .orElseThrow()
            .policy();
    return policy.minReplicas() + " of " + policy.replicas();
  }

  @Test
  void defaultFollowsTheNodesUpToThreeAndNeverFalls() {
    putNode(1, true, CAPACITY);
    create("first", Map.of());
    assertEquals("1 of 1", grown("first"));
    putNode(2, true, CAPACITY);
    create("second", Map.of());
    assertEquals("2 of 2", grown("first"));
    putNode(3, true, CAPACITY);
    putNode(4, true, CAPACITY);
    assertEquals("2 of 3", grown("first"));
    assertEquals("2 of 3", grown("second"));

    putNode(2, false, CAPACITY);
    putNode(3, false, CAPACITY);
    create("during-outage", Map.of());
    assertEquals("2 of 3", grown("first"));
    assertEquals("2 of 3", grown("during-outage"));
  }

  @Test
  void chosenCountStaysUntilGrowthIsEnabledAgain() {
    putNode(1, true, CAPACITY);
    create("created", Map.of("replicas", "1"));
    create("bound", Map.of("sites", "a=1"));
    create("set", Map.of());
    set("set", "replicas", "1");
    putNode(2, true, CAPACITY);
    for (String name : List.of("created", "bound", "set")) {
      assertEquals("1 of 1", grown(name), name);
    }
    set("set", "auto-replicas", "enabled");
    assertEquals("2 of 2", grown("set"));
  }

  @Test
  void nodeThatIsDownOrTooSmallGetsNoReplica() {
    putNode(1, true, CAPACITY);
    create("files", Map.of());
    putNode(2, false, CAPACITY);
    putNode(3, true, CAPACITY / 4);
    assertEquals("1 of 1", grown("files"));
    putNode(4, true, CAPACITY / 4);
    assertEquals("2 of 2", grown("files"));
  }

  @Test
  void countThatCannotBeMetIsRefused() {
    putNode(1, true, CAPACITY);
    for (String key : List.of("replicas", "min-replicas")) {
      Outcome.Rejected refused =
          assertInstanceOf(Outcome.Rejected.class, tryCreate("wide", Map.of(key, "2")));
      assertTrue(refused.message().contains("but the cluster has 1"), refused::message);
    }
  }

  @Test
  void singleServerOfTheFirstReleaseGrowsOnceItsUpgradeIsFinalized() {
    root = RootFixture.of("a", FormatLevel.INITIAL, new AtomicLong(1));
    putNode(1, true, CAPACITY);
    create("files", Map.of("replicas", "1"));
    root.ok(new FinalizeUpgrade(ADMIN, Map.of("storage/s1", FormatLevel.NEWEST)));
    putNode(2, true, CAPACITY);
    assertEquals("2 of 2", grown("files"));
  }
}
