package io.skerry.metadata.membership;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.command.erasure.AddStripes;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.placement.PlacementGroupPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the leader of group 0 decides about nodes: who is down, and which replica sets to add.
public final class NodeMonitor {
  /// Copies that a namespace has unless it says otherwise.
  public static final int REPLICAS_DEFAULT = 3;

  private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);

  private final GroupReplica root;
  private final RootGroupCache directory;
  private final HeartbeatTracker ledger;
  private final Rules rules;

  /// Index of the newest rows of group 0 in which no placement group was missing.
  private long wholeAtIndex = -1;

  /// @param lease silence after which a node is down
  /// @param settle quiet after the last arrival before replica sets are planned
  public record Rules(Duration lease, Duration settle, int placementGroupsPerNode) {}

  public NodeMonitor(
      GroupReplica root, RootGroupCache directory, HeartbeatTracker ledger, Rules rules) {
    this.root = root;
    this.directory = directory;
    this.ledger = ledger;
    this.rules = rules;
  }

  /// Commits that silent nodes are down.
  public void expire() throws InterruptedException, ExecutionException, TimeoutException {
    if (!leadingSinceBefore()) {
      return;
    }
    root.reachable().forEach(ledger::voterHeard);
    for (Node node : directory.current().nodes()) {
      if (node.up() && ledger.silence(node.id()).compareTo(rules.lease()) > 0) {
        LOG.atWarn()
            .addKeyValue("node", node.name())
            .addKeyValue("silentMillis", ledger.silence(node.id()).toMillis())
            .log("node is down");
        ServiceCommands.submit(
            root, new SetNodeState(node.id(), false, node.address(), node.space()));
      }
    }
  }

  /// Adds the replica sets that are missing, once arrivals have settled.
  public void plan() throws InterruptedException, ExecutionException, TimeoutException {
    if (!leadingSinceBefore() || !ledger.settled(rules.settle())) {
      return;
    }
    RootGroupSnapshot rows = directory.current();
    if (rows.cluster().isEmpty() || rows.index() == wholeAtIndex) {
      return;
    }
    boolean whole = true;
    for (Kind kind : kindsWanted(rows)) {
      List<PlacementGroup> existing =
          rows.placementGroups().stream()
              .filter(pg -> pg.keeps(kind.replicas(), kind.sites()))
              .toList();
      List<List<Integer>> missing = missing(rows, existing, kind.replicas(), kind.sites());
      whole &= add(missing, new AddPlacementGroups(missing, kind.sites()));
    }
    for (Stripes.Kind kind : Stripes.wanted(rows.namespaces())) {
      List<PlacementGroup> existing = Stripes.asGroups(rows.placementGroups(), kind);
      List<List<Integer>> missing = missing(rows, existing, kind.shards(), kind.shares());
      whole &= add(missing, new AddStripes(missing, kind.bound()));
    }
    if (whole) {
      wholeAtIndex = rows.index();
    }
  }

  /// @return whether none was missing
  private boolean add(List<List<Integer>> missing, Command adding)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (missing.isEmpty()) {
      return true;
    }
    ServiceCommands.submit(root, adding);
    LOG.atInfo()
        .addKeyValue("added", missing.size())
        .addKeyValue("nodes", missing.getFirst().size())
        .addKeyValue("striped", adding instanceof AddStripes)
        .log("placement groups added");
    return false;
  }

  /// Whether this server leads and has a ledger of this term; begins one if not.
  private boolean leadingSinceBefore() {
    if (!root.leading()) {
      return false;
    }
    boolean known = ledger.term() == root.term();
    if (!known) {
      ledger.begin();
    }
    return known;
  }

  /// What namespaces that share replica sets have in common.
  private record Kind(int replicas, SiteReplicas sites) {}

  private List<List<Integer>> missing(
      RootGroupSnapshot rows, List<PlacementGroup> existing, int nodes, SiteReplicas sites) {
    if (!existing.stream().allMatch(pg -> rows.sitesOf(pg.nodes()).covers(sites))) {
      return List.of(); // nodes of a new site get those that move there
    }
    return PlacementGroupPlanner.plan(
        rows.nodes(), existing, nodes, sites, rules.placementGroupsPerNode());
  }

  private static Set<Kind> kindsWanted(RootGroupSnapshot rows) {
    Set<Kind> kinds = new LinkedHashSet<>();
    kinds.add(new Kind(REPLICAS_DEFAULT, SiteReplicas.ANYWHERE));
    for (Namespace namespace : rows.namespaces()) {
      kinds.add(new Kind(namespace.policy().replicas(), namespace.policy().sites()));
    }
    return kinds;
  }
}
