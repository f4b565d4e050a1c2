package io.skerry.metadata.rules.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.policy.UpdateNamespace;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Nobody's contents get into placement groups that still write to a site that is not theirs.
class SetSitesTest {
  private static final SiteReplicas HERE = SiteReplicas.parse("a=2");
  private static final SiteReplicas THERE = SiteReplicas.parse("b=2");

  private final Overlay state = new Overlay(new Scene().store());
  private final UpdateNamespace move =
      NamespaceUpdates.of(Scene.ADMIN, "demo", NamespaceUpdate.builder().sites(THERE));

  @BeforeEach
  void bind() {
    state.put(state.get(Namespace.key(Scene.NAMESPACE)).orElseThrow().withSites(HERE, 2));
    state.put(new PlacementGroup(3, 1, List.of(2, 4)).constrainedTo(HERE));
  }

  @Test
  void theSitesOfAnotherNamespaceAreRefused() {
    state.put(Scene.adoption(1).namespaces().getLast().withSites(THERE, 2));

    assertThrows(RejectedException.class, () -> move.execute(state));
  }

  @Test
  void sitesAreClosedToNewNamespacesUntilTheirGroupsHaveArrived() throws RejectedException {
    var _ = move.execute(state);
    assertThrows(RejectedException.class, () -> SiteRules.requireMigrationComplete(state, THERE));

    state.put(new PlacementGroup(3, 9, List.of(1, 3)).constrainedTo(THERE));
    SiteRules.requireMigrationComplete(state, THERE);
  }
}
