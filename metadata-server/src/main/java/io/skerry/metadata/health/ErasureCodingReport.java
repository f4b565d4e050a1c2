package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.SiteErasureCoding;
import io.skerry.metadata.placement.Stripes;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Health messages about erasure coding: whether data can be encoded, and whether encoded data is
/// at risk.
public final class ErasureCodingReport {
  private static final int MAX_NAMED = 8;

  private final RootGroupSnapshot rows;
  private final List<Namespace> coding;

  public ErasureCodingReport(RootGroupSnapshot rows) {
    this.rows = rows;
    this.coding =
        rows.namespaces().stream()
            .filter(namespace -> namespace.policy().coding().isPresent() && !namespace.erased())
            .toList();
  }

  List<HealthProblem> problems() {
    List<HealthProblem> problems = new ArrayList<>();
    for (Namespace namespace : coding) {
      Namespace.Policy policy = namespace.policy();
      Stripes.Kind kind = Stripes.Kind.of(policy.coding().orElseThrow().coding(), policy.sites());
      if (Stripes.asGroups(rows.placementGroups(), kind).isEmpty()) {
        problems.add(
            new HealthProblem(
                "namespace " + namespace.name(),
                tooFewNodes(kind),
                "data stays replicated, which is equally durable but uses more space",
                "add storage nodes, or disable erasure coding: skerry namespace set %s erasure-coding=none"
                    .formatted(namespace.name())));
      }
    }
    boolean worker =
        rows.nodes().stream().anyMatch(node -> node.role() == Role.WORKER && node.up());
    if (!coding.isEmpty() && !worker) {
      problems.add(
          new HealthProblem(
              "files",
              "erasure coding is enabled but no worker is up",
              "data stays replicated, which is equally durable but uses more space",
              "start a worker: skerry server worker --config FILE"));
    }
    List<Integer> risky = risky();
    if (!risky.isEmpty()) {
      problems.add(
          new HealthProblem(
              "placement groups",
              "at risk, cannot tolerate the loss of another shard: " + named(risky),
              "missing shards are rebuilt from the remaining shards if target nodes are available",
              "start the storage nodes that are down: skerry node list"));
    }
    return problems;
  }

  private String tooFewNodes(Stripes.Kind kind) {
    SiteReplicas shares = kind.shares();
    List<Node> up = rows.nodes().stream().filter(node -> node.takesData() && node.up()).toList();
    String wanted =
        "erasure coding requires %d storage nodes, one per shard"
            .formatted(kind.shards());
    if (shares.anywhere()) {
      return "%s; %d are up".formatted(wanted, up.size());
    }
    String there =
        shares.names().stream()
            .map(
                site ->
                    site + "=" + up.stream().filter(it -> it.place().site().equals(site)).count())
            .collect(Collectors.joining(","));
    return "%s, at %s; %s are up".formatted(wanted, shares, there);
  }

  /// Returns informational messages that do not affect the health status.
  public List<String> activities() {
    List<List<PlacementGroup>> stripes = List.copyOf(Stripes.of(rows.placementGroups()));
    List<String> lines = new ArrayList<>();
    List<Integer> closed = ids(stripes.stream().filter(stripe -> stripe.getFirst().closed()));
    if (!closed.isEmpty()) {
      lines.add(
          ("%d stripe(s) use an obsolete erasure scheme and will be removed once their shards are deleted or transcoded (skerry namespace transcode): %s")
              .formatted(closed.size(), named(closed)));
    }
    List<Integer> weak = ids(stripes.stream().filter(this::lostWithOneOfItsSites));
    if (!weak.isEmpty()) {
      lines.add(
          ("%d stripe(s) may not survive a site failure; add sites or parity (rs-3-3 for two sites, rs-4-2 for three): %s")
              .formatted(weak.size(), named(weak)));
    }
    return lines;
  }

  private boolean lostWithOneOfItsSites(List<PlacementGroup> stripe) {
    if (stripe.getFirst().closed() && stripe.getFirst().bound().isEmpty()) {
      return false; // the parity count is no longer known
    }
    SiteReplicas there =
        rows.sitesOf(stripe.stream().flatMap(it -> it.writers().stream().limit(1)).toList());
    int parity = parity(stripe);
    return there.names().size() > 1 && there.names().stream().anyMatch(it -> there.at(it) > parity);
  }

  private static List<Integer> ids(Stream<List<PlacementGroup>> stripes) {
    return stripes.map(stripe -> stripe.getFirst().stripe()).toList();
  }

  private static String named(List<Integer> stripes) {
    return stripes.stream()
        .limit(MAX_NAMED)
        .map(stripe -> "stripe of pg/" + stripe)
        .collect(Collectors.joining(", "));
  }

  /// Returns the stripes with no redundancy left.
  private List<Integer> risky() {
    return ids(
        Stripes.of(rows.placementGroups()).stream()
            .filter(
                stripe ->
                    stripe.stream().filter(group -> !readable(group)).count() >= parity(stripe)));
  }

  private boolean readable(PlacementGroup group) {
    return group.members().stream()
        .filter(
            member ->
                member.state() != PlacementGroup.State.FILLING
                    && member.state() != PlacementGroup.State.SURPLUS)
        .anyMatch(member -> rows.node(member.node()).filter(Node::up).isPresent());
  }

  /// Returns the number of shard losses a stripe tolerates. If namespaces with different schemes of
  /// the same width may share the stripe, returns the smallest parity among them.
  private int parity(List<PlacementGroup> stripe) {
    Optional<SiteErasureCoding> bound = stripe.getFirst().bound();
    if (bound.isPresent()) {
      return bound.get().coding().parity();
    }
    return coding.stream()
        .filter(namespace -> namespace.policy().sites().anywhere())
        .map(namespace -> namespace.policy().coding().orElseThrow().coding())
        .filter(wanted -> wanted.shards() == stripe.size())
        .mapToInt(ErasureScheme::parity)
        .min()
        .orElse(1);
  }
}
