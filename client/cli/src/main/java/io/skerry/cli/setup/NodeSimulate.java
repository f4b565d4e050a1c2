package io.skerry.cli.setup;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.SiteReplicasFormat;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.proto.types.SiteReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Estimates the data movement caused by adding or draining storage nodes.
@Command(
    name = "simulate",
    header = "Estimate data movement from adding or draining storage nodes.",
    description = {
      "Runs the servers' placement planners on the current cluster or, with --nodes, a hypothetical",
      "one. Changes nothing. Assumes that data is spread evenly over placement groups.",
      "Simulating 10,000 nodes takes about a minute."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry node simulate --add 2",
      "  skerry node simulate --drain s3,s4",
      "  skerry node simulate --site-replicas berlin=2,paris=1 --add 4 --site berlin",
      "  skerry node simulate --nodes 200 --sites 2 --racks 10 --capacity 40T --used 70 --add 20"
    })
public final class NodeSimulate implements Callable<Integer> {
  private static final int MAX_NODES = 20_000;
  private static final int REPLICAS = 3;

  @Option(
      names = "--add",
      paramLabel = "N",
      description =
          "Number of nodes to add, modeled on the existing ones. Use --site to choose their site.")
  private int add;

  @Option(names = "--drain", split = ",", paramLabel = "NODE", description = "Nodes to drain.")
  private List<String> drain = new ArrayList<>();

  @Option(names = "--nodes", paramLabel = "N", description = "Simulate a hypothetical cluster with storage nodes s1 to sN.")
  private int nodes;

  @Option(names = "--sites", paramLabel = "N", description = "With --nodes: number of sites (default: 1).")
  private int sites = 1;

  @Option(names = "--racks", paramLabel = "N", description = "With --nodes: racks per site (default: 1).")
  private int racks = 1;

  @Option(names = "--capacity", paramLabel = "SIZE", description = "With --nodes: capacity per node (default: 10T).")
  private String capacity = "10T";

  @Option(names = "--used", paramLabel = "PERCENT", description = "With --nodes: percentage of capacity used (default: 50).")
  private int used = 50;

  @Option(names = "--replicas", paramLabel = "N", description = "Replicas of each chunk (default: 3).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--site-replicas",
      paramLabel = "SITE=N,...",
      description =
          "Constrain all data to these sites, like skerry namespace create --sites. Nodes at other sites are ignored.")
  private Optional<String> bound = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext shell;

  public NodeSimulate(CommandContext shell) {
    this.shell = shell;
  }

  /// A storage node in the simulation. Sizes are in bytes.
  private record Place(String name, String site, String rack, long capacity, long used) {}

  @Override
  public Integer call() throws IOException {
    String text = Json.text(spec());
    Path spec = Files.createTempFile("skerry-simulate", ".json");
    try {
      Files.writeString(spec, text);
      MetadataTool.run(shell, List.of("simulate", "--spec", spec.toString()));
      return ExitCode.DONE;
    } finally {
      Files.deleteIfExists(spec);
    }
  }

  /// Builds the input of the metadata server's `simulate` command.
  Map<String, Object> spec() throws IOException {
    if (nodes < 0 || nodes > MAX_NODES || add < 0 || add > MAX_NODES) {
      throw CommandException.usage("--nodes and --add must be between 0 and " + MAX_NODES);
    }
    if (sites < 1 || racks < 1 || replicas.orElse(1) < 1 || used < 0 || used > 100) {
      throw CommandException.usage("--sites, --racks and --replicas must be at least 1, and --used between 0 and 100");
    }
    if (replicas.isPresent() && bound.isPresent()) {
      throw CommandException.usage("--site-replicas and --replicas are mutually exclusive");
    }
    SiteReplicas where = bound.map(SiteReplicasFormat::parse).orElse(SiteReplicas.ANYWHERE);
    List<Place> all = nodes > 0 ? made() : ofCluster();
    List<Place> there = all.stream().filter(place -> where.allows(place.site())).toList();
    if (there.isEmpty()) {
      throw CommandException.of(
          all.isEmpty()
              ? "the cluster has no storage nodes; use --nodes N to simulate some"
              : "no storage nodes at these sites; available sites: "
                  + String.join(", ", all.stream().map(Place::site).distinct().toList()));
    }
    return spec(there, where);
  }

  private List<Place> made() {
    long bytes = Quantity.bytes(capacity);
    List<Place> made = new ArrayList<>(nodes);
    for (int i = 0; i < nodes; i++) {
      made.add(place(i, bytes, bytes / 100 * used));
    }
    return made;
  }

  private Place place(int number, long bytes, long usedBytes) {
    String site = "site" + (1 + number % sites);
    return new Place(
        "s" + (number + 1), site, "r" + (1 + number / sites % racks), bytes, usedBytes);
  }

  private List<Place> ofCluster() throws IOException {
    ClusterDescription description;
    try (Skerry skerry = new Connections(shell).open()) {
      description = skerry.cluster().describe();
    }
    return description.nodes().stream()
        .filter(node -> node.role().equals("storage") && node.capacityBytes() > 0)
        .map(
            node ->
                new Place(
                    node.name(),
                    node.site(),
                    node.rack(),
                    node.capacityBytes(),
                    node.capacityBytes() - node.freeBytes()))
        .toList();
  }

  private Map<String, Object> spec(List<Place> there, SiteReplicas where) throws CommandException {
    Set<String> going = new HashSet<>(drain);
    List<Map<String, Object>> all = new ArrayList<>();
    for (Place place : there) {
      all.add(entry(place, going.remove(place.name()) ? "drained" : "none"));
    }
    if (!going.isEmpty()) {
      String at = where.anywhere() ? "" : " at these sites";
      throw CommandException.of(
          "no storage node " + String.join(", ", going) + at + "; see: skerry node list");
    }
    List<Place> models = models(there, where);
    for (int i = 0; i < add; i++) {
      Place like = models.get(i % models.size());
      all.add(
          entry(new Place("new" + (i + 1), like.site(), like.rack(), like.capacity(), 0), "added"));
    }
    int each = where.anywhere() ? replicas.orElse(REPLICAS) : where.ofReplicas().size();
    Map<String, Object> spec =
        Json.object(
            "contentBytes",
            there.stream().mapToLong(Place::used).sum() / each,
            "output",
            json ? "json" : "table",
            "nodes",
            all);
    spec.putAll(where.anywhere() ? Json.object("replicas", each) : Json.object("sites", where));
    return spec;
  }

  /// Returns templates for the added nodes, located at the site and rack that `--site` names, if
  /// any. That site or rack may be new.
  private List<Place> models(List<Place> there, SiteReplicas where) {
    if (add == 0 || shell.globals().site().isEmpty()) {
      return there;
    }
    String[] named = shell.globals().site().get().split("/", 2);
    String site = named[0];
    if (!where.allows(site)) {
      throw CommandException.usage(
          "nodes at site " + site + " would receive no data under the site constraint " + where);
    }
    List<Place> near = there.stream().filter(place -> place.site().equals(site)).toList();
    return (near.isEmpty() ? there : near)
        .stream()
            .map(
                like ->
                    new Place(
                        "", site, named.length > 1 ? named[1] : like.rack(), like.capacity(), 0))
            .toList();
  }

  private static Map<String, Object> entry(Place place, String change) {
    return Json.object(
        "name", place.name(),
        "site", place.site(),
        "rack", place.rack(),
        "capacityBytes", place.capacity(),
        "change", change);
  }
}
