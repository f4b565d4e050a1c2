package io.skerry.metadata.server;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.Key;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.PlacementSimulation;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Implements `simulate --spec FILE`, which estimates the data movement caused by adding or
/// draining storage nodes.
///
/// The file is JSON with the keys of {@link Spec}.
final class SimulationTool {
  private static final double TEBIBYTE = 1L << 40;
  private static final String ROW = "%-8s %7s %7s %18s %12s %14s";

  private final List<Node> existing = new ArrayList<>();
  private final List<Node> added = new ArrayList<>();
  private final List<Integer> drained = new ArrayList<>();
  private final PlacementSimulation.Rules rules;
  private final long contentBytes;
  private final boolean json;

  /// The cluster to simulate.
  ///
  /// @param sites replicas per site, such as `berlin=2,paris=1`; overrides `replicas`
  record Spec(
      @Key Optional<String> sites,
      @Key(defaultValue = "3") int replicas,
      @Key(defaultValue = SharedKeys.DEFAULT_PLACEMENT_GROUPS) int groupsPerNode,
      @Key(defaultValue = SharedKeys.DEFAULT_REBALANCE_THRESHOLD) int balancePercent,
      @Key long contentBytes,
      @Key(defaultValue = "table") String output,
      @Key List<NodeSpec> nodes) {}

  /// A simulated storage node.
  ///
  /// @param change `none`, `added` or `drained`
  record NodeSpec(
      @Key String name,
      @Key String site,
      @Key String rack,
      @Key long capacityBytes,
      @Key(defaultValue = "none") String change) {}

  private SimulationTool(Spec spec) throws StartRefusedException {
    SiteReplicas sites = sites(spec.sites().orElse(""));
    rules =
        new PlacementSimulation.Rules(
            sites.isUnconstrained() ? spec.replicas() : sites.replicaSites().size(),
            sites,
            spec.groupsPerNode(),
            spec.balancePercent());
    contentBytes = spec.contentBytes();
    json = spec.output().equals("json");
    spec.nodes().forEach(this::addNode);
  }

  private static SiteReplicas sites(String text) throws StartRefusedException {
    try {
      return text.isEmpty() ? SiteReplicas.ANYWHERE : SiteReplicas.parse(text);
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID, Subject.CLUSTER, String.valueOf(e.getMessage()), e);
    }
  }

  private void addNode(NodeSpec entry) {
    int id = existing.size() + added.size() + 1;
    long capacity = entry.capacityBytes();
    Node node =
        new Node(
            id,
            entry.name(),
            Role.STORAGE,
            new Node.Location(entry.site(), entry.rack()),
            "",
            true,
            new Node.Space(capacity, capacity));
    String change = entry.change();
    if (change.equals("added")) {
      added.add(node);
      return;
    }
    existing.add(node);
    if (change.equals("drained")) {
      drained.add(id);
    }
  }

  /// Runs the simulation and returns its output lines.
  static List<String> lines(Path spec) throws StartRefusedException {
    return new SimulationTool(ConfigBinder.read(Spec.class, spec)).lines();
  }

  private List<String> lines() throws StartRefusedException {
    PlacementSimulation simulation;
    try {
      simulation = new PlacementSimulation(existing, List.of(), contentBytes, rules);
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID, Subject.CLUSTER, String.valueOf(e.getMessage()), e);
    }
    PlacementSimulation.Result before = simulation.change(List.of(), List.of());
    PlacementSimulation.Result after = simulation.change(added, drained);
    if (after.undrained() > 0) {
      throw new StartRefusedException(
          RefusalCode.REQUEST_INVALID,
          Subject.CLUSTER,
          ("cannot drain %d of the nodes: the remaining nodes are too few or too full for %s; add"
                  + " nodes")
              .formatted(
                  after.undrained(),
                  rules.sites().isUnconstrained()
                      ? rules.replicas() + " replicas"
                      : rules.sites()));
    }
    if (json) {
      return List.of("{\"before\":" + json(before) + ",\"after\":" + json(after) + "}");
    }
    List<String> lines = new ArrayList<>();
    lines.add(ROW.formatted("", "nodes", "PGs", "used %: min-max", "moved TiB", "max TiB/node"));
    lines.add(row("before", before));
    lines.add(row("after", after));
    if (after.highest() > 100) {
      lines.add("The data does not fit: at least one node would exceed its capacity. Add nodes.");
    }
    return lines;
  }

  private static String row(String label, PlacementSimulation.Result result) {
    return ROW.formatted(
        label,
        result.nodes(),
        result.groups(),
        String.format(Locale.ROOT, "%.1f - %.1f", result.lowest(), result.highest()),
        String.format(Locale.ROOT, "%.2f", result.movedBytes() / TEBIBYTE),
        String.format(Locale.ROOT, "%.2f", result.maxBytesToOneNode() / TEBIBYTE));
  }

  private static String json(PlacementSimulation.Result result) {
    return String.format(
        Locale.ROOT,
        "{\"nodes\":%d,\"placementGroups\":%d,\"usedPercentMin\":%.2f,\"usedPercentAverage\":%.2f,"
            + "\"usedPercentMax\":%.2f,\"movedBytes\":%d,\"movedBytesToOneNode\":%d}",
        result.nodes(),
        result.groups(),
        result.lowest(),
        result.average(),
        result.highest(),
        result.movedBytes(),
        result.maxBytesToOneNode());
  }
}
