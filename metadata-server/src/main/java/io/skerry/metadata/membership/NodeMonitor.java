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

/// Marks unresponsive nodes as down and creates missing placement groups. Runs on the root group
/// leader.
public final class NodeMonitor {
  /// Default replica count of a namespace.
  public static final int REPLICAS_DEFAULT = 3;

  private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);

  private final GroupReplica root;
  private final RootGroupCache directory;
  private final HeartbeatTracker ledger;
  private final Rules rules;

  /// Latest root group index at which no placement group was missing.
  private long wholeAtIndex = -1;

  /// @param lease time without a heartbeat after which a node is down
  /// @param settle delay between the last node arrival and placement planning
  public record Rules(Duration lease, Duration settle, int placementGroupsPerNode) {}

  public NodeMonitor(
      GroupReplica root, RootGroupCache directory, HeartbeatTracker ledger, Rules rules) {
    this.root = root;
    this.directory = directory;
    this.ledger = ledger;
    this.rules = rules;
  }

  /// Marks the nodes with expired leases as down.
  public void expire() throws InterruptedException, ExecutionException, TimeoutException {
    if (!leadingSinceBefore()) {
      return;
    }
    root.reachable().forEach(ledger::voterHeard);
    for (Node node : directory.current().nodes()) {
      if (node.up() && ledger.silence(node.id()).compareTo(rules.lease()) > 0) {
        LOG.atWarn()
            .addKeyValue("node", node.name())
            .addKeyValue("heartbeatAgeMillis", ledger.silence(node.id()).toMillis())
            .log("node is down");
        ServiceCommands.submit(
            root, new SetNodeState(node.id(), false, node.address(), node.space()));
      }
    }
  }

  /// Creates missing placement groups once nodes have stopped arriving.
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

  /// Returns true if there was nothing to add.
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

  /// Returns whether this server is the leader and was already tracking heartbeats in this term.
  /// Resets the tracker in a new term.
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

  /// The policy shared by namespaces that use the same placement groups.
  private record Kind(int replicas, SiteReplicas sites) {}

  private List<List<Integer>> missing(
      RootGroupSnapshot rows, List<PlacementGroup> existing, int nodes, SiteReplicas sites) {
    if (!existing.stream().allMatch(pg -> rows.sitesOf(pg.nodes()).covers(sites))) {
      // existing groups are moving to a new site and will populate its nodes
      return List.of(); 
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
