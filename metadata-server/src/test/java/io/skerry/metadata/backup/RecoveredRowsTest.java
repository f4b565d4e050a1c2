package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that quorum-loss recovery updates the root group only from data groups that imported a
/// newer state.
class RecoveredRowsTest {
  private final Overlay data = new Overlay(new MetadataFixture().store());
  private final Overlay root = new Overlay(new MemoryStore());
  private final Namespace namespace = data.scan(Namespace.all(), 1).getFirst();

  @Test
  void recoversNodesPlacementGroupsAndKeysFromDataGroups() {
    Namespace rotated = namespace.withKey(new byte[] {7}, namespace.keyVersion() + 1);
    root.put(namespace);
    data.put(rotated);

    RecoveredRows.catchUp(root, List.of(data));

    assertEquals(data.scan(Node.all(), 99), root.scan(Node.all(), 99));
    assertEquals(data.scan(PlacementGroup.all(), 99), root.scan(PlacementGroup.all(), 99));
    assertEquals(data.get(MapVersion.singletonKey()), root.get(MapVersion.singletonKey()));
    assertEquals(Optional.of(rotated), root.get(namespace.key()));
    assertEquals(
        List.of(new RetiredKey(namespace.id(), namespace.keyVersion(), namespace.wrappedKey())),
        root.scan(RetiredKey.all(), 99));
    assertTrue(root.next(Counter.Kind.NODE, 0) > data.scan(Node.all(), 99).getLast().id());
  }

  @Test
  void laggingGroupDoesNotRestoreErasedKey() {
    root.put(new MapVersion(data.get(MapVersion.singletonKey()).orElseThrow().version() + 1));
    root.put(namespace.withKey(new byte[0], namespace.keyVersion()));

    RecoveredRows.catchUp(root, List.of(data));

    assertTrue(root.get(namespace.key()).orElseThrow().isErased());
  }

  @Test
  void missingKeyVersionsAreMarkedDestroyed() {
    Namespace rotated = namespace.withKey(new byte[] {7}, namespace.keyVersion() + 1);
    assertTrue(RecoveredRows.markMissingKeysDestroyed(root, data, rotated));
    assertFalse(RewrapFileKeys.hasMissingVersions(root, data, rotated));
  }
}
