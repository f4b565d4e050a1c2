package io.skerry.metadata.command.policy;

import static io.skerry.proto.settings.NamespaceSetting.ASYNC_SITES;
import static io.skerry.proto.settings.NamespaceSetting.AUTO_REPLICAS;
import static io.skerry.proto.settings.NamespaceSetting.CACHE_SITES;
import static io.skerry.proto.settings.NamespaceSetting.COMPRESSION;
import static io.skerry.proto.settings.NamespaceSetting.ERASURE_CODING;
import static io.skerry.proto.settings.NamespaceSetting.ERASURE_CODING_AFTER;
import static io.skerry.proto.settings.NamespaceSetting.HISTORY_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.HISTORY_ROWS;
import static io.skerry.proto.settings.NamespaceSetting.INLINE_THRESHOLD;
import static io.skerry.proto.settings.NamespaceSetting.KEEP_LOCAL;
import static io.skerry.proto.settings.NamespaceSetting.LEADER_SITE;
import static io.skerry.proto.settings.NamespaceSetting.LINKS;
import static io.skerry.proto.settings.NamespaceSetting.MAX_BANDWIDTH;
import static io.skerry.proto.settings.NamespaceSetting.MAX_OPS;
import static io.skerry.proto.settings.NamespaceSetting.MIN_REPLICAS;
import static io.skerry.proto.settings.NamespaceSetting.MIN_SITES;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_INODES;
import static io.skerry.proto.settings.NamespaceSetting.REPLICAS;
import static io.skerry.proto.settings.NamespaceSetting.SITES;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_DAILY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_HOURLY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_WEEKLY;
import static io.skerry.proto.settings.NamespaceSetting.STORE;
import static io.skerry.proto.settings.NamespaceSetting.TRASH;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS_MAX_AGE;
import static io.skerry.proto.settings.NamespaceSetting.VOTERS;

import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Namespace.ErasureRule;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.VersionPolicy;
import java.time.Duration;
import java.util.Optional;

/// Maps each [NamespaceSetting] to the field of a row that stores it.
public final class StoredSettings {
  private StoredSettings() {}

  /// Returns all settings of a namespace.
  ///
  /// @param group its metadata group, which stores the voters
  public static NamespaceSettings read(Namespace row, MetadataGroup group) {
    return read(row).with(VOTERS, group.voters());
  }

  private static NamespaceSettings read(Namespace row) {
    Namespace.Policy policy = row.policy();
    Optional<ErasureRule> erasure = policy.erasureRule();
    return NamespaceSettings.of(REPLICAS, policy.replicas())
        .with(AUTO_REPLICAS, row.autoReplicas())
        .with(MIN_REPLICAS, policy.minReplicas())
        .with(MIN_SITES, policy.minSites())
        .with(SITES, policy.sites())
        .with(ASYNC_SITES, policy.asyncSites())
        .with(CACHE_SITES, row.cacheSites())
        .with(ERASURE_CODING, erasure.map(ErasureRule::scheme))
        .with(
            ERASURE_CODING_AFTER,
            erasure
                .map(it -> Duration.ofSeconds(it.afterSeconds()))
                .orElse(ERASURE_CODING_AFTER.defaultValue()))
        .with(STORE, row.tiering().map(Namespace.Tiering::storeName))
        .with(KEEP_LOCAL, row.tiering().flatMap(Namespace.Tiering::keepLocal))
        .with(COMPRESSION, policy.compression())
        .with(INLINE_THRESHOLD, policy.inlineBytes())
        .with(TRASH, Duration.ofSeconds(row.trashSeconds()))
        .with(QUOTA_BYTES, row.quota().bytes())
        .with(QUOTA_INODES, row.quota().inodes())
        .with(MAX_OPS, row.rates().operations())
        .with(MAX_BANDWIDTH, row.rates().bandwidth())
        .with(SNAPSHOTS_HOURLY, row.history().hourly())
        .with(SNAPSHOTS_DAILY, row.history().daily())
        .with(SNAPSHOTS_WEEKLY, row.history().weekly())
        .with(VERSIONS, row.versions().count())
        .with(VERSIONS_MAX_AGE, Duration.ofSeconds(row.versions().maxAgeSeconds()))
        .with(HISTORY_BYTES, row.history().maxBytes())
        .with(HISTORY_ROWS, row.history().maxRows())
        .with(LINKS, row.roles().linksAllowed())
        .with(LEADER_SITE, Optional.of(row.leaderSite()).filter(it -> !it.isEmpty()));
  }

  /// Returns what mirror links carry of a namespace.
  public static MirroredPolicy mirrored(Namespace row) {
    return new MirroredPolicy(row.uid(), row.gid(), row.roles(), read(row));
  }

  /// Returns the row with these settings, except for the voters.
  ///
  /// @param store the external store that the settings name
  static Namespace write(Namespace row, NamespaceSettings settings, Optional<ExternalStore> store) {
    Namespace replicated =
        settings.get(SITES).isUnconstrained()
            ? row.withReplicas(settings.get(REPLICAS), settings.get(MIN_REPLICAS))
            : row.withSites(settings.get(SITES), settings.get(MIN_REPLICAS));
    long erasureAge = settings.get(ERASURE_CODING_AFTER).toSeconds();
    return writeMirrored(replicated, settings)
        .withAutoReplicas(settings.get(AUTO_REPLICAS))
        .withMinSites(settings.get(MIN_SITES))
        .withAsyncSites(settings.get(ASYNC_SITES))
        .withCacheSites(settings.get(CACHE_SITES))
        .withErasureRule(settings.get(ERASURE_CODING).map(it -> new ErasureRule(it, erasureAge)))
        .withTiering(
            store.map(it -> new Namespace.Tiering(it.id(), it.name(), settings.get(KEEP_LOCAL))))
        .withRates(new Namespace.RateLimits(settings.get(MAX_OPS), settings.get(MAX_BANDWIDTH)))
        .withInlineBytes(settings.get(INLINE_THRESHOLD))
        .withLeaderSite(settings.get(LEADER_SITE).orElse(""));
  }

  /// Returns the row with those of the settings that mirror links carry.
  static Namespace writeMirrored(Namespace row, NamespaceSettings settings) {
    return row.withCompression(settings.get(COMPRESSION))
        .withTrashSeconds(settings.get(TRASH).toSeconds())
        .withQuota(new Namespace.Quota(settings.get(QUOTA_BYTES), settings.get(QUOTA_INODES)))
        .withHistory(
            new HistoryPolicy(
                settings.get(SNAPSHOTS_HOURLY),
                settings.get(SNAPSHOTS_DAILY),
                settings.get(SNAPSHOTS_WEEKLY),
                settings.get(HISTORY_BYTES),
                settings.get(HISTORY_ROWS)))
        .withVersions(
            new VersionPolicy(settings.get(VERSIONS), settings.get(VERSIONS_MAX_AGE).toSeconds()))
        .withRoles(row.roles().withLinksAllowed(settings.get(LINKS)));
  }
}
