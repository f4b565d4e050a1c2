package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.SiteBacklog;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// States whether a namespace with `min-sites` would survive the loss of a site now (ADR 0054).
/// Exactly one of [#problem] and [#notice] is present.
///
/// @param writeSites number of sites at which new writes are acknowledged
/// @param gaps the reasons why it would not survive
/// @param reducedChunks uncommitted chunks that were allocated with fewer sites
record SiteGuarantee(Namespace namespace, int writeSites, List<String> gaps, long reducedChunks) {
  private static final int MAX_ALLOCATIONS = 100_000;

  /// The metadata servers.
  ///
  /// @param groups the addresses of the voters of the root group and of the namespace's group
  /// @param up the addresses of the servers that are up
  record Voters(List<List<String>> groups, Set<String> up) {}

  /// @param state the namespace's metadata group
  static SiteGuarantee of(
      RootGroupSnapshot rows, StateReader state, Namespace namespace, Voters voters) {
    Namespace.Policy policy = namespace.policy();
    int writeSites =
        Placement.requiredSites(
            new ClusterMap(rows.topology().nodes(), rows.topology().placementGroups()), policy);
    List<Node> nodes =
        rows.topology().nodes().stream()
            .filter(it -> it.role() == Role.STORAGE && policy.sites().allows(it.location().site()))
            .toList();
    List<String> sites =
        nodes.stream().map(it -> it.location().site()).distinct().sorted().toList();
    List<String> gaps = new ArrayList<>();
    if (writeSites < policy.minSites()) {
      List<String> up = nodes.stream().filter(Node::up).map(it -> it.location().site()).toList();
      gaps.add(
          "writes are acknowledged at %d of %d sites".formatted(writeSites, policy.minSites())
              + join(sites, site -> !up.contains(site))
                  .map(it -> " while site " + it + " is down")
                  .orElse(""));
    }
    join(sites, site -> new SiteBacklog(state, namespace, site).hasExclusiveChunks())
        .ifPresent(it -> gaps.add("some data is only at site " + it));
    join(sites, site -> SiteLossReport.writesNeedSite(rows, policy, site))
        .ifPresent(it -> gaps.add("min-replicas cannot be reached without site " + it));
    storeGap(rows, namespace, sites).ifPresent(gaps::add);
    metadataGap(rows.topology().peersIncludingRemoved(), voters).ifPresent(gaps::add);
    long reduced =
        state.scan(Allocation.all(), MAX_ALLOCATIONS).stream()
            .filter(it -> it.namespace() == namespace.id() && it.hasReducedSites(policy))
            .count();
    return new SiteGuarantee(namespace, writeSites, gaps, reduced);
  }

  private static Optional<String> storeGap(
      RootGroupSnapshot rows, Namespace namespace, List<String> sites) {
    return namespace
        .tiering()
        .filter(it -> it.keepLocal().isPresent())
        .flatMap(it -> rows.store(it.store()))
        .filter(store -> sites.contains(store.site()))
        .map(store ->
            "keep-local leaves data only in store " + store.name() + " at site " + store.site());
  }

  private static Optional<String> metadataGap(List<Peer> peers, Voters voters) {
    List<String> sites =
        peers.stream()
            .map(it -> it.location().site())
            .filter(it -> !it.isEmpty())
            .distinct()
            .sorted()
            .toList();
    return join(sites, site -> needsSite(peers, voters, site))
        .map(it -> "the metadata voters have no majority without site " + it);
  }

  private static boolean needsSite(List<Peer> peers, Voters voters, String site) {
    List<String> remaining =
        peers.stream()
            .filter(it -> !it.location().site().equals(site))
            .map(Peer::address)
            .filter(voters.up()::contains)
            .toList();
    return voters.groups().stream()
        .anyMatch(group -> 2 * group.stream().filter(remaining::contains).count() <= group.size());
  }

  private static Optional<String> join(List<String> sites, Predicate<String> filter) {
    return sites.stream().filter(filter).reduce((first, second) -> first + " or " + second);
  }

  Optional<HealthProblem> problem() {
    return gaps.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HealthProblem(
                ProblemCode.SITE_GUARANTEE_REDUCED,
                Subject.namespace(namespace.name()),
                "min-sites=%d is not met: %s"
                    .formatted(namespace.policy().minSites(), String.join("; ", gaps)),
                "the guarantee returns once all sites are up and have caught up",
                "start or replace the servers that are down, and do not stop another site"));
  }

  Optional<HealthNotice> notice() {
    Subject subject = Subject.namespace(namespace.name());
    String text =
        "%s: survives the loss of any one site; writes are acknowledged at %d sites"
            .formatted(subject, writeSites);
    String exception =
        reducedChunks == 0
            ? ""
            : ", except for %d uncommitted chunk(s) that open files allocated earlier"
                .formatted(reducedChunks);
    return gaps.isEmpty()
        ? Optional.of(new HealthNotice(NoticeCode.SITE_GUARANTEE, subject, text + exception))
        : Optional.empty();
  }
}
