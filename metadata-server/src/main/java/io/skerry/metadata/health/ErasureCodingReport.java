package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Stripes;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Health messages about erasure coding: whether data can be encoded, and whether encoded data is
/// at risk.
public final class ErasureCodingReport {
  private static final int MAX_LISTED = 8;

  private final RootGroupSnapshot snapshot;
  private final List<Namespace> codedNamespaces;

  public ErasureCodingReport(RootGroupSnapshot snapshot) {
    this.snapshot = snapshot;
    this.codedNamespaces =
        snapshot.namespaces().stream()
            .filter(
                namespace -> namespace.policy().erasureRule().isPresent() && !namespace.isErased())
            .toList();
  }

  List<HealthProblem> problems() {
    List<HealthProblem> problems = new ArrayList<>();
    for (Namespace namespace : codedNamespaces) {
      Namespace.Policy policy = namespace.policy();
      Stripes.Kind kind =
          Stripes.Kind.of(policy.erasureRule().orElseThrow().scheme(), policy.sites());
      if (Stripes.asGroups(snapshot.topology().placementGroups(), kind).isEmpty()) {
        problems.add(
            new HealthProblem(
                ProblemCode.ERASURE_CODING_NEEDS_NODES,
                Subject.namespace(namespace.name()),
                tooFewNodes(kind),
                "data stays replicated, which is equally durable but uses more space",
                "add storage nodes, or disable erasure coding: "
                    + ShellCommand.of(
                        "skerry namespace set %s erasure-coding=none", namespace.name())));
      }
    }
    if (!codedNamespaces.isEmpty() && !snapshot.topology().hasLiveWorker()) {
      problems.add(
          new HealthProblem(
              ProblemCode.ERASURE_CODING_NEEDS_WORKER,
              Subject.of(Subject.Kind.FILES),
              codedNamespaces.stream().map(it -> Subject.namespace(it.name())).toList(),
              "erasure coding is enabled but no worker is up",
              "data stays replicated, which is equally durable but uses more space",
              "start a worker: skerry server worker --config FILE"));
    }
    List<Integer> atRisk = stripesAtRisk();
    if (!atRisk.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.STRIPES_AT_RISK,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              groupsOf(atRisk),
              "at risk, cannot tolerate the loss of another shard: " + formatStripes(atRisk),
              "missing shards are rebuilt from the remaining shards if target nodes are available",
              "start the storage nodes that are down: skerry node list"));
    }
    return problems;
  }

  private String tooFewNodes(Stripes.Kind kind) {
    SiteReplicas shares = kind.shardsPerSite();
    List<Node> up =
        snapshot.topology().nodes().stream()
            .filter(node -> node.acceptsData() && node.up())
            .toList();
    String requirement =
        "erasure coding requires %d storage nodes, one per shard".formatted(kind.shards());
    if (shares.isUnconstrained()) {
      return "%s; %d are up".formatted(requirement, up.size());
    }
    String perSite =
        shares.names().stream()
            .map(site ->
                site + "=" + up.stream().filter(it -> it.location().site().equals(site)).count())
            .collect(Collectors.joining(","));
    return "%s, at %s; %s are up".formatted(requirement, shares, perSite);
  }

  /// Returns informational messages that do not affect the health status.
  public List<HealthNotice> activities() {
    List<List<PlacementGroup>> stripes =
        List.copyOf(Stripes.of(snapshot.topology().placementGroups()));
    List<HealthNotice> lines = new ArrayList<>();
    List<Integer> closed = ids(stripes.stream().filter(stripe -> stripe.getFirst().closed()));
    if (!closed.isEmpty()) {
      lines.add(
          new HealthNotice(
              NoticeCode.STRIPES_OBSOLETE,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              groupsOf(closed),
              ("%d stripe(s) use an obsolete erasure scheme and will be removed once their shards"
                   + " are no longer in snapshots or file versions, and are deleted or transcoded"
                   + " (skerry namespace transcode): %s")
                  .formatted(closed.size(), formatStripes(closed))));
    }
    List<Integer> vulnerable = ids(stripes.stream().filter(this::isVulnerableToSiteLoss));
    if (!vulnerable.isEmpty()) {
      lines.add(
          new HealthNotice(
              NoticeCode.STRIPES_NEED_SITE,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              groupsOf(vulnerable),
              ("%d stripe(s) may not survive a site failure; add sites or parity (rs-3-3 for two"
                      + " sites, rs-4-2 for three): %s")
                  .formatted(vulnerable.size(), formatStripes(vulnerable))));
    }
    return lines;
  }

  private boolean isVulnerableToSiteLoss(List<PlacementGroup> stripe) {
    if (stripe.getFirst().closed() && stripe.getFirst().stripeConstraint().isEmpty()) {
      return false; // the parity count is no longer known
    }
    SiteReplicas perSite =
        snapshot
            .topology()
            .sitesOf(stripe.stream().flatMap(it -> it.writers().stream().limit(1)).toList());
    int parity = parity(stripe);
    return perSite.names().size() > 1
        && perSite.names().stream().anyMatch(it -> perSite.replicasAt(it) > parity);
  }

  private static List<Integer> ids(Stream<List<PlacementGroup>> stripes) {
    return stripes.map(stripe -> stripe.getFirst().stripe()).toList();
  }

  private List<Subject> groupsOf(List<Integer> stripes) {
    return RepairReport.subjects(
        snapshot.topology().placementGroups().stream()
            .filter(group -> group.isStriped() && stripes.contains(group.stripe()))
            .toList());
  }

  private static String formatStripes(List<Integer> stripes) {
    return stripes.stream()
        .limit(MAX_LISTED)
        .map(stripe -> "stripe of pg/" + stripe)
        .collect(Collectors.joining(", "));
  }

  /// Returns the stripes with no redundancy left.
  private List<Integer> stripesAtRisk() {
    return ids(
        Stripes.of(snapshot.topology().placementGroups()).stream()
            .filter(stripe ->
                stripe.stream().filter(group -> !isReadable(group)).count() >= parity(stripe)));
  }

  private boolean isReadable(PlacementGroup group) {
    return group.members().stream()
        .filter(member ->
            member.state() != PlacementGroup.State.BACKFILLING
                && member.state() != PlacementGroup.State.SURPLUS)
        .anyMatch(member -> snapshot.topology().isUp(member.node()));
  }

  /// Returns the number of shard losses a stripe tolerates. If namespaces with different schemes of
  /// the same width may share the stripe, returns the smallest parity among them.
  private int parity(List<PlacementGroup> stripe) {
    Optional<SiteErasureCoding> constraint = stripe.getFirst().stripeConstraint();
    if (constraint.isPresent()) {
      return constraint.get().scheme().parity();
    }
    return codedNamespaces.stream()
        .filter(namespace -> namespace.policy().sites().isUnconstrained())
        .map(namespace -> namespace.policy().erasureRule().orElseThrow().scheme())
        .filter(scheme -> scheme.shards() == stripe.size())
        .mapToInt(ErasureScheme::parity)
        .min()
        .orElse(1);
  }
}
