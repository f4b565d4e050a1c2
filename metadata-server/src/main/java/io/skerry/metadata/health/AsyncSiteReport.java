package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.SiteBacklog;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Reports on asynchronous sites from this server's metadata replicas. Thread-safe.
public final class AsyncSiteReport {
  /// An older backlog causes a warning.
  static final long MAX_BACKLOG_SECONDS = 300;

  private static final int MAX_CHUNKS = 200_000;

  /// A result that took longer than this is reused for [#REUSE_FACTOR] times as long as it took.
  private static final long SLOW_NANOS = Duration.ofMillis(200).toNanos();

  private static final int REUSE_FACTOR = 10;

  private final LocalGroups groups;
  private final LongSupplier nowMillis;
  private Map<String, List<AsyncSiteStatus>> last = Map.of();
  private long lastMapVersion;
  private long reuseUntilNanos = System.nanoTime();

  public AsyncSiteReport(LocalGroups groups, LongSupplier nowMillis) {
    this.groups = groups;
    this.nowMillis = nowMillis;
  }

  /// Returns the asynchronous sites by namespace name.
  public synchronized Map<String, List<AsyncSiteStatus>> byNamespace(RootGroupSnapshot root) {
    long startNanos = System.nanoTime();
    if (startNanos - reuseUntilNanos < 0 && root.topology().mapVersion() == lastMapVersion) {
      return last;
    }
    Map<String, List<AsyncSiteStatus>> all = new TreeMap<>();
    for (Namespace namespace : root.namespaces()) {
      if (!namespace.policy().asyncSites().isEmpty()) {
        groups
            .group(namespace.group())
            .map(replica ->
                replica.readApplied(view -> of(view, root, namespace, nowMillis.getAsLong())))
            .ifPresent(sites -> all.put(namespace.name(), sites));
      }
    }
    long elapsed = System.nanoTime() - startNanos;
    reuseUntilNanos = startNanos + (elapsed > SLOW_NANOS ? REUSE_FACTOR * elapsed : 0);
    lastMapVersion = root.topology().mapVersion();
    last = Collections.unmodifiableMap(all);
    return last;
  }

  Stream<HealthNotice> activities(RootGroupSnapshot root) {
    return describe(root, AsyncSiteReport::backlog);
  }

  Stream<HealthNotice> warnings(RootGroupSnapshot root) {
    return describe(root, (_, site) -> site.warnings().stream());
  }

  private static Stream<HealthNotice> backlog(Subject namespace, AsyncSiteStatus site) {
    return Stream.of(
        new HealthNotice(
            NoticeCode.ASYNC_SITE_BACKLOG,
            namespace,
            "async site " + site.site() + ", " + site.summary()));
  }

  /// Returns the notices about all asynchronous sites, each preceded by its namespace.
  private Stream<HealthNotice> describe(
      RootGroupSnapshot root, BiFunction<Subject, AsyncSiteStatus, Stream<HealthNotice>> notices) {
    return byNamespace(root).entrySet().stream()
        .flatMap(it ->
            it.getValue().stream()
                .flatMap(site -> notices.apply(Subject.namespace(it.getKey()), site)))
        .map(it ->
            new HealthNotice(it.code(), it.subject(), it.subject() + ": " + it.description()));
  }

  /// Returns the asynchronous sites of one namespace, given the state of its metadata group.
  public static List<AsyncSiteStatus> of(
      StateReader state, RootGroupSnapshot root, Namespace namespace, long nowMillis) {
    List<Snapshot> snapshots = RestorePointLookup.snapshots(state, namespace.id());
    List<AsyncSiteStatus> sites = new ArrayList<>();
    for (String site : namespace.policy().asyncSites()) {
      SiteBacklog.Size size = new SiteBacklog(state, namespace, site).measure(MAX_CHUNKS);
      long seconds = Math.max(0, nowMillis - size.oldestMillis()) / 1_000;
      List<HealthNotice> warnings = new ArrayList<>();
      if (seconds > MAX_BACKLOG_SECONDS) {
        warnings.add(
            new HealthNotice(
                NoticeCode.ASYNC_SITE_BEHIND,
                Subject.namespace(namespace.name()),
                "site %s is %d s behind; check its storage nodes and the bandwidth of its link"
                    .formatted(site, seconds)));
      }
      commitWarning(root, namespace, site).ifPresent(warnings::add);
      Optional<AsyncSiteStatus.RecoveryPoint> point =
          SiteSnapshot.RECOVERY_POINT.select(snapshots, site).stream()
              .findFirst()
              .map(it ->
                  new AsyncSiteStatus.RecoveryPoint(
                      it.name().value(), Instant.EPOCH.plusNanos(it.createdNanos())));
      sites.add(
          new AsyncSiteStatus(site, size.bytes(), seconds, size.lowerBound(), point, warnings));
    }
    return sites;
  }

  private static Optional<HealthNotice> commitWarning(
      RootGroupSnapshot root, Namespace namespace, String site) {
    List<String> voterSites =
        root.topology().peersIncludingRemoved().stream()
            .filter(root.topology().metadataGroup(namespace.group())::isVoter)
            .map(peer -> peer.location().site())
            .toList();
    if (!voterSites.contains(site)) {
      return Optional.empty();
    }
    long others =
        voterSites.stream().filter(it -> !namespace.policy().asyncSites().contains(it)).count();
    if (2 * others <= voterSites.size()) {
      return Optional.of(
          new HealthNotice(
              NoticeCode.ASYNC_SITE_IN_QUORUM,
              Subject.namespace(namespace.name()),
              ("commits still wait for site %s, because the synchronous sites have only %d of %d"
                      + " metadata voters; see: skerry node learner --help")
                  .formatted(site, others, voterSites.size())));
    }
    return namespace.leaderSite().isEmpty() || namespace.leaderSite().equals(site)
        ? Optional.of(
            new HealthNotice(
                NoticeCode.ASYNC_SITE_MAY_LEAD,
                Subject.namespace(namespace.name()),
                ("commits wait for site %s whenever its metadata voter is the leader; set"
                        + " leader-site to a synchronous site")
                    .formatted(site)))
        : Optional.empty();
  }
}
