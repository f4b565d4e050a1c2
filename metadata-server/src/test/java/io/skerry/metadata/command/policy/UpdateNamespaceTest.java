package io.skerry.metadata.command.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Updates that combine settings. Single settings are tested with their features.
class UpdateNamespaceTest {
  private final Overlay state = new Overlay(new MetadataFixture().store());

  private Namespace demo() {
    return state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
  }

  private void update(NamespaceUpdate.Builder update) throws RejectedException {
    var _ = NamespaceUpdates.of(MetadataFixture.ADMIN, "demo", update).execute(state);
  }

  @Test
  void omittedSettingsKeepTheirValues() throws RejectedException {
    Namespace before = demo();
    update(NamespaceUpdate.builder().quotaBytes(5).minReplicas(1));
    update(NamespaceUpdate.builder().quotaInodes(7).replicas(3));
    assertEquals(before.withQuota(new Namespace.Quota(5, 7)).withReplicas(3, 1), demo());
  }

  @Test
  void sitesAreValidatedAgainstTheNewErasureCoding() throws RejectedException {
    Optional<ErasureRule> rule = Optional.of(new ErasureRule(new ErasureScheme(2, 1), 60));
    state.put(demo().withSites(SiteReplicas.parse("a=2"), 2).withErasureRule(rule));
    SiteReplicas both = SiteReplicas.parse("a=1,b=1");
    assertThrows(RejectedException.class, () -> update(NamespaceUpdate.builder().sites(both)));
    update(NamespaceUpdate.builder().sites(both).replicas(2).disableErasureCoding());
    assertEquals(both, demo().policy().sites());
  }

  @Test
  void aSiteConstraintCanBeRepeatedButNotRemoved() throws RejectedException {
    Namespace constrained = demo().withSites(SiteReplicas.parse("a=2"), 2);
    state.put(constrained);
    update(NamespaceUpdate.builder().sites(constrained.policy().sites()).replicas(2));
    assertEquals(constrained, demo());
    assertThrows(
        RejectedException.class,
        () -> update(NamespaceUpdate.builder().sites(SiteReplicas.ANYWHERE)));
  }

  @Test
  void anEncodingAgeRequiresErasureCoding() {
    assertThrows(
        RejectedException.class,
        () -> update(NamespaceUpdate.builder().erasureCodingAfter(Duration.ofDays(1))));
  }
}
