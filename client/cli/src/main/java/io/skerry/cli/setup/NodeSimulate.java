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

/// Says what would move if storage nodes came and went, without touching anything.
@Command(
    name = "simulate",
    header = "Say what would move if storage nodes came and went.",
    description = {
      "Plays the change through with the planners that the servers use, for the nodes of the"
          + " cluster",
      "or, with --nodes, for one that there is not. Nothing is changed. Contents are taken to lie",
      "evenly in placement groups; 10,000 nodes take about a minute."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry node simulate --add 2",
      "  skerry node simulate --drain s3,s4",
      "  skerry node simulate --bound berlin=2,paris=1 --add 4 --site berlin",
      "  skerry node simulate --nodes 200 --sites 2 --racks 10 --capacity 40T --used 70 --add 20"
    })
public final class NodeSimulate implements Callable<Integer> {
  private static final int MAX_NODES = 20_000;
  private static final int REPLICAS = 3;

  @Option(
      names = "--add",
      paramLabel = "N",
      description =
          "Nodes that come: like those that there are, in turn; with --site at that site.")
  private int add;

  @Option(names = "--drain", split = ",", paramLabel = "NODE", description = "Nodes that go.")
  private List<String> drain = new ArrayList<>();

  @Option(names = "--nodes", paramLabel = "N", description = "Storage nodes s1 to sN.")
  private int nodes;

  @Option(names = "--sites", paramLabel = "N", description = "With --nodes: sites (1).")
  private int sites = 1;

  @Option(names = "--racks", paramLabel = "N", description = "With --nodes: racks of a site (1).")
  private int racks = 1;

  @Option(names = "--capacity", paramLabel = "SIZE", description = "With --nodes: of each (10T).")
  private String capacity = "10T";

  @Option(names = "--used", paramLabel = "PERCENT", description = "With --nodes: of it (50).")
  private int used = 50;

  @Option(names = "--copies", paramLabel = "N", description = "Of every chunk (3).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--bound",
      paramLabel = "SITE=N,...",
      description =
          "All contents are bound to these sites, as by: skerry namespace create --sites. Nodes of"
              + " other sites are left out.")
  private Optional<String> bound = Optional.empty();

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final CommandContext shell;

  public NodeSimulate(CommandContext shell) {
    this.shell = shell;
  }

  /// One node of the cluster as it is.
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

  /// The question as the metadata server's program takes it.
  Map<String, Object> spec() throws IOException {
    if (nodes < 0 || nodes > MAX_NODES || add < 0 || add > MAX_NODES) {
      throw CommandException.usage("--nodes and --add take 0 to " + MAX_NODES);
    }
    if (sites < 1 || racks < 1 || replicas.orElse(1) < 1 || used < 0 || used > 100) {
      throw CommandException.usage("--sites, --racks and --copies take 1 or more, --used 0 to 100");
    }
    if (replicas.isPresent() && bound.isPresent()) {
      throw CommandException.usage("--bound says how many copies there are; leave --copies out");
    }
    SiteReplicas where = bound.map(SiteReplicasFormat::parse).orElse(SiteReplicas.ANYWHERE);
    List<Place> all = nodes > 0 ? made() : ofCluster();
    List<Place> there = all.stream().filter(place -> where.allows(place.site())).toList();
    if (there.isEmpty()) {
      throw CommandException.of(
          all.isEmpty()
              ? "there is no storage node; name some: --nodes N"
              : "no storage node stands at these sites; there are: "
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
    spec.putAll(where.anywhere() ? Json.object("copies", each) : Json.object("sites", where));
    return spec;
  }

  /// What the new nodes are like, in turn: those of the site or rack that `--site` names, which may
  /// be a new one.
  private List<Place> models(List<Place> there, SiteReplicas where) {
    if (add == 0 || shell.globals().site().isEmpty()) {
      return there;
    }
    String[] named = shell.globals().site().get().split("/", 2);
    String site = named[0];
    if (!where.allows(site)) {
      throw CommandException.usage(
          "nodes at site " + site + " get nothing of what is bound to " + where);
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
