package io.skerry.metadata.command.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Updates that combine settings. Single settings are tested with their features.
class UpdateNamespaceTest {
  private final Overlay state = new Overlay(new MetadataFixture().store());

  private Namespace demo() {
    return state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
  }

  private void update(NamespaceSettings update) throws RejectedException {
    var _ = NamespaceUpdates.of(MetadataFixture.ADMIN, "demo", update).execute(state);
  }

  @Test
  void omittedSettingsKeepTheirValues() throws RejectedException {
    Namespace before = demo();
    update(
        NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 5L)
            .with(NamespaceSetting.MIN_REPLICAS, 1));
    update(
        NamespaceSettings.of(NamespaceSetting.QUOTA_INODES, 7L).with(NamespaceSetting.REPLICAS, 3));
    assertEquals(before.withQuota(new Namespace.Quota(5, 7)).withReplicas(3, 1), demo());
  }

  @Test
  void sitesAreValidatedAgainstTheNewErasureCoding() throws RejectedException {
    Optional<ErasureRule> rule = Optional.of(new ErasureRule(new ErasureScheme(2, 1), 60));
    state.put(demo().withSites(SiteReplicas.parse("a=2"), 2).withErasureRule(rule));
    SiteReplicas both = SiteReplicas.parse("a=1,b=1");
    NamespaceSettings spread =
        NamespaceSettings.of(NamespaceSetting.SITES, both).with(NamespaceSetting.MIN_SITES, 1);
    assertThrows(RejectedException.class, () -> update(spread));
    update(
        spread
            .with(NamespaceSetting.REPLICAS, 2)
            .with(NamespaceSetting.ERASURE_CODING, Optional.empty()));
    assertEquals(both, demo().policy().sites());
  }

  @Test
  void repeatingASiteConstraintChangesNothing() throws RejectedException {
    Namespace constrained = demo().withSites(SiteReplicas.parse("a=2"), 2);
    state.put(constrained);
    update(
        NamespaceSettings.of(NamespaceSetting.SITES, constrained.policy().sites())
            .with(NamespaceSetting.REPLICAS, 2));
    assertEquals(constrained, demo());
  }

  @Test
  void anEncodingAgeRequiresErasureCoding() {
    assertThrows(
        RejectedException.class,
        () ->
            update(
                NamespaceSettings.of(NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofDays(1))));
  }

  @Test
  void everySettingIsStored() {
    NamespaceSettings changed =
        NamespaceSettings.parse(
            Stream.of(
                    """
                    replicas=4 min-replicas=1 sites=a=3,b=1 async-sites=b erasure-coding=rs-6-3
                    erasure-coding-after=90m compression=none inline-threshold=1025 trash=7d
                    quota-bytes=1536M quota-inodes=99 snapshots-hourly=1 snapshots-daily=2
                    snapshots-weekly=3 versions=5 versions-max-age=9d history-bytes=2G
                    history-rows=5000 leader-site=a voters=x,y,z store=cold keep-local=0s
                    cache-sites=c links=forbidden min-sites=2 max-ops=500 max-bandwidth=20M
                    auto-replicas=disabled
                    """
                        .strip()
                        .split("\\s+", -1))
                .map(it -> it.split("=", 2))
                .collect(Collectors.toMap(it -> it[0], it -> it[1])));
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      assertNotEquals(setting.defaultValue(), changed.get(setting), "change " + setting + " above");
    }
    var store = new ExternalStore(1, "cold", "file:/mnt/cold", "", "", "", false);
    Namespace row = StoredSettings.write(demo(), changed, Optional.of(store));
    Namespace decoded = (Namespace) RowCodec.decode(Table.NAMESPACE, RowCodec.encode(row));
    MetadataGroup group = new MetadataGroup(1, List.of(), changed.get(NamespaceSetting.VOTERS));
    assertEquals(changed, StoredSettings.read(decoded, group));
  }
}
