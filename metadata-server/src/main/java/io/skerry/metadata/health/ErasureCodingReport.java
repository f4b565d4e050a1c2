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

/// Whether contents that are to lie in fragments can, and whether these can be read.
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
                "they stay in copies, which are as safe and take more room",
                "add storage nodes, or give it up: skerry namespace set %s erasure-coding=none"
                    .formatted(namespace.name())));
      }
    }
    boolean worker =
        rows.nodes().stream().anyMatch(node -> node.role() == Role.WORKER && node.up());
    if (!coding.isEmpty() && !worker) {
      problems.add(
          new HealthProblem(
              "files",
              "old contents are to lie in fragments, and no worker runs that could cut them",
              "they stay in copies, which are as safe and take more room",
              "start a worker: skerry server worker --config FILE"));
    }
    List<Integer> risky = risky();
    if (!risky.isEmpty()) {
      problems.add(
          new HealthProblem(
              "placement groups",
              "at risk, no more fragments may be lost: " + named(risky),
              "what is missing is made of the other fragments, where there are nodes for it",
              "start the storage nodes that are down: skerry node list"));
    }
    return problems;
  }

  private String tooFewNodes(Stripes.Kind kind) {
    SiteReplicas shares = kind.shares();
    List<Node> up = rows.nodes().stream().filter(node -> node.takesData() && node.up()).toList();
    String wanted =
        "old contents are to lie in %d fragments, each on another storage node"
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

  /// What an operator should know of fragments, though nothing is wrong.
  public List<String> activities() {
    List<List<PlacementGroup>> stripes = List.copyOf(Stripes.of(rows.placementGroups()));
    List<String> lines = new ArrayList<>();
    List<Integer> closed = ids(stripes.stream().filter(stripe -> stripe.getFirst().closed()));
    if (!closed.isEmpty()) {
      lines.add(
          ("%d stripes are of a coding that no namespace has now, and are dissolved when their"
                  + " fragments are deleted or written anew (skerry namespace recode): %s")
              .formatted(closed.size(), named(closed)));
    }
    List<Integer> weak = ids(stripes.stream().filter(this::lostWithOneOfItsSites));
    if (!weak.isEmpty()) {
      lines.add(
          ("the fragments in %d stripes may not outlive the loss of one of their sites, which takes"
                  + " more sites or more parity (rs-3-3 at two, rs-4-2 at three): %s")
              .formatted(weak.size(), named(weak)));
    }
    return lines;
  }

  private boolean lostWithOneOfItsSites(List<PlacementGroup> stripe) {
    if (stripe.getFirst().closed() && stripe.getFirst().bound().isEmpty()) {
      return false; // nobody says any more how much of it is parity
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

  /// Stripes in which as many fragments are missing as may be.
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

  /// Fragments that may be lost in a stripe. Of one that namespaces with any coding of its size may
  /// share, as few as one of them says.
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
