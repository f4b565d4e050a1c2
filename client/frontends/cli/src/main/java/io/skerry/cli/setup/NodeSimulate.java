package io.skerry.cli.setup;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.SiteReplicasFormat;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.json.Json;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.provision.launch.MetadataTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Estimates the data movement caused by adding or draining storage nodes.
@NeedsLinux
@Command(
    name = "simulate",
    header = "Estimate data movement from adding or draining storage nodes.",
    description = {
      "Runs the servers' placement planners on the current cluster or, with --nodes, a"
          + " hypothetical",
      "one. Changes nothing. Assumes that data is spread evenly over placement groups.",
      "Simulating 10,000 nodes takes about a minute."
    },
    footer = {
      "  skerry node simulate --add 2",
      "  skerry node simulate --drain s3,s4",
      "  skerry node simulate --site-replicas berlin=2,paris=1 --add 4 --site berlin",
      "  skerry node simulate --nodes 200 --sites 2 --racks 10 --capacity 40T --used 70 --add 20"
    })
public final class NodeSimulate extends Subcommand {
  private static final int MAX_NODES = 20_000;
  private static final int REPLICAS = 3;

  /// The input of the server's simulation tool.
  ///
  /// @param replicas empty if `sites` determines it
  record Spec(
      long contentBytes,
      String output,
      List<Entry> nodes,
      Optional<Integer> replicas,
      Optional<String> sites) {}

  record Entry(String name, String site, String rack, long capacityBytes, String change) {}

  @Option(
      names = "--add",
      paramLabel = "N",
      description =
          "Number of nodes to add, modeled on the existing ones. Use --site to choose their site.")
  private int add;

  @Option(names = "--drain", split = ",", paramLabel = "NODE", description = "Nodes to drain.")
  private List<String> drain = new ArrayList<>();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Simulate a hypothetical cluster with storage nodes s1 to sN.")
  private int nodes;

  @Option(
      names = "--sites",
      paramLabel = "N",
      description = "With --nodes: number of sites (default: 1).")
  private int sites = 1;

  @Option(
      names = "--racks",
      paramLabel = "N",
      description = "With --nodes: racks per site (default: 1).")
  private int racks = 1;

  @Option(
      names = "--capacity",
      paramLabel = "SIZE",
      description = "With --nodes: capacity per node (default: 10T).")
  private String capacity = "10T";

  @Option(
      names = "--used",
      paramLabel = "PERCENT",
      description = "With --nodes: percentage of capacity used (default: 50).")
  private int used = 50;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each chunk (default: 3).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--site-replicas",
      paramLabel = "SITE=N,...",
      description =
          "Constrain all data to these sites, like skerry namespace create --sites. Nodes at other"
              + " sites are ignored.")
  private Optional<String> siteReplicas = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  /// A storage node in the simulation. Sizes are in bytes.
  private record SimulatedNode(String name, String site, String rack, long capacity, long used) {}

  @Override
  public Integer call() throws IOException {
    String text = Json.text(spec());
    Path spec = Files.createTempFile("skerry-simulate", ".json");
    try {
      Files.writeString(spec, text);
      new MetadataTool(context().serverJvm()).simulate(spec, this::printLine);
      return ExitCode.DONE;
    } finally {
      Files.deleteIfExists(spec);
    }
  }

  /// Builds the input of the metadata server's `simulate` command.
  Spec spec() throws IOException {
    if (nodes < 0 || nodes > MAX_NODES || add < 0 || add > MAX_NODES) {
      throw CommandException.usage("--nodes and --add must be between 0 and " + MAX_NODES);
    }
    if (sites < 1 || racks < 1 || replicas.orElse(1) < 1 || used < 0 || used > 100) {
      throw CommandException.usage(
          "--sites, --racks and --replicas must be at least 1, and --used between 0 and 100");
    }
    if (replicas.isPresent() && siteReplicas.isPresent()) {
      throw CommandException.usage("--site-replicas and --replicas are mutually exclusive");
    }
    SiteReplicas constraint =
        siteReplicas.map(SiteReplicasFormat::parse).orElse(SiteReplicas.ANYWHERE);
    List<SimulatedNode> all = nodes > 0 ? syntheticNodes() : clusterNodes();
    List<SimulatedNode> eligible =
        all.stream().filter(node -> constraint.allows(node.site())).toList();
    if (eligible.isEmpty()) {
      throw CommandException.of(
          all.isEmpty()
              ? "the cluster has no storage nodes; use --nodes N to simulate some"
              : "no storage nodes at these sites; available sites: "
                  + String.join(", ", all.stream().map(SimulatedNode::site).distinct().toList()));
    }
    return spec(eligible, constraint);
  }

  private List<SimulatedNode> syntheticNodes() {
    long bytes = Quantity.parseBytes(capacity);
    List<SimulatedNode> result = new ArrayList<>(nodes);
    for (int i = 0; i < nodes; i++) {
      result.add(syntheticNode(i, bytes, bytes / 100 * used));
    }
    return result;
  }

  private SimulatedNode syntheticNode(int index, long bytes, long usedBytes) {
    String site = "site" + (1 + index % sites);
    return new SimulatedNode(
        "s" + (index + 1), site, "r" + (1 + index / sites % racks), bytes, usedBytes);
  }

  private List<SimulatedNode> clusterNodes() throws IOException {
    ClusterDescription description;
    try (Skerry skerry = new Connections(context()).open()) {
      description = skerry.cluster().describe();
    }
    return description.nodes().stream()
        .filter(node -> node.role() == Role.STORAGE && node.capacityBytes() > 0)
        .map(node ->
            new SimulatedNode(
                node.name(),
                node.site(),
                node.rack(),
                node.capacityBytes(),
                node.capacityBytes() - node.freeBytes()))
        .toList();
  }

  private Spec spec(List<SimulatedNode> eligible, SiteReplicas constraint) throws CommandException {
    Set<String> toDrain = new HashSet<>(drain);
    List<Entry> all = new ArrayList<>();
    for (SimulatedNode node : eligible) {
      all.add(entry(node, toDrain.remove(node.name()) ? "drained" : "none"));
    }
    if (!toDrain.isEmpty()) {
      String scope = constraint.isUnconstrained() ? "" : " at these sites";
      throw CommandException.of(
          "no storage node " + String.join(", ", toDrain) + scope + "; see: skerry node list");
    }
    List<SimulatedNode> templates = templates(eligible, constraint);
    for (int i = 0; i < add; i++) {
      SimulatedNode template = templates.get(i % templates.size());
      all.add(
          entry(
              new SimulatedNode(
                  "new" + (i + 1), template.site(), template.rack(), template.capacity(), 0),
              "added"));
    }
    int replicaCount =
        constraint.isUnconstrained() ? replicas.orElse(REPLICAS) : constraint.replicaSites().size();
    return new Spec(
        eligible.stream().mapToLong(SimulatedNode::used).sum() / replicaCount,
        json ? "json" : "table",
        all,
        constraint.isUnconstrained() ? Optional.of(replicaCount) : Optional.empty(),
        constraint.isUnconstrained() ? Optional.empty() : Optional.of(constraint.toString()));
  }

  private static Entry entry(SimulatedNode node, String change) {
    return new Entry(node.name(), node.site(), node.rack(), node.capacity(), change);
  }

  /// Returns templates for the added nodes, located at the site and rack that `--site` names, if
  /// any. That site or rack may be new.
  private List<SimulatedNode> templates(List<SimulatedNode> eligible, SiteReplicas constraint) {
    if (add == 0 || context().globals().site().isEmpty()) {
      return eligible;
    }
    String[] location = context().globals().site().get().split("/", 2);
    String site = location[0];
    if (!constraint.allows(site)) {
      throw CommandException.usage(
          "nodes at site "
              + site
              + " would receive no data under the site constraint "
              + constraint);
    }
    List<SimulatedNode> atSite =
        eligible.stream().filter(node -> node.site().equals(site)).toList();
    return (atSite.isEmpty() ? eligible : atSite)
        .stream()
            .map(template ->
                new SimulatedNode(
                    "",
                    site,
                    location.length > 1 ? location[1] : template.rack(),
                    template.capacity(),
                    0))
            .toList();
  }
}
