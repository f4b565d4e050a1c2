package io.skerry.metadata.membership;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.command.erasure.AddStripes;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.PlacementGroupPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.cluster.ReplicatedGroups;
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
  public static final int DEFAULT_REPLICAS = ReplicatedGroups.DEFAULT_REPLICAS;

  private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);

  private final GroupReplica root;
  private final RootGroupCache rootCache;
  private final HeartbeatTracker heartbeats;
  private final Rules rules;

  /// Latest root group index at which no placement group was missing.
  private long completeAtIndex = -1;

  /// @param lease time without a heartbeat after which a node is down
  /// @param settle delay between the last node arrival and placement planning
  public record Rules(Duration lease, Duration settle, int placementGroupsPerNode) {}

  public NodeMonitor(
      GroupReplica root, RootGroupCache rootCache, HeartbeatTracker heartbeats, Rules rules) {
    this.root = root;
    this.rootCache = rootCache;
    this.heartbeats = heartbeats;
    this.rules = rules;
  }

  /// Marks the nodes with expired leases as down.
  public void expire() throws InterruptedException, ExecutionException, TimeoutException {
    if (!isEstablishedLeader()) {
      return;
    }
    root.reachableVoters().forEach(heartbeats::recordPeerContact);
    for (Node node : rootCache.current().topology().nodes()) {
      if (node.up() && heartbeats.heartbeatAge(node.id()).compareTo(rules.lease()) > 0) {
        LOG.atWarn()
            .addKeyValue("node", node.name())
            .addKeyValue("heartbeatAgeMillis", heartbeats.heartbeatAge(node.id()).toMillis())
            .log("node is down");
        ServiceCommands.submit(
            root, new SetNodeState(node.id(), false, node.address(), node.space()));
      }
    }
  }

  /// Creates missing placement groups once nodes have stopped arriving.
  public void plan() throws InterruptedException, ExecutionException, TimeoutException {
    if (!isEstablishedLeader() || !heartbeats.isSettled(rules.settle())) {
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    if (snapshot.cluster().isEmpty() || snapshot.index() == completeAtIndex) {
      return;
    }
    boolean complete = true;
    for (Kind kind : requiredKinds(snapshot)) {
      List<PlacementGroup> existing =
          snapshot.topology().placementGroups().stream()
              .filter(pg -> pg.matchesPolicy(kind.replicas(), kind.sites()))
              .toList();
      List<List<Integer>> missing = missing(snapshot, existing, kind.replicas(), kind.sites());
      complete &= add(missing, new AddPlacementGroups(missing, kind.sites()));
    }
    for (Stripes.Kind kind : Stripes.requiredKinds(snapshot.namespaces())) {
      List<PlacementGroup> existing = Stripes.asGroups(snapshot.topology().placementGroups(), kind);
      List<List<Integer>> missing =
          missing(snapshot, existing, kind.shards(), kind.shardsPerSite());
      complete &= add(missing, new AddStripes(missing, kind.siteConstraint()));
    }
    if (complete) {
      completeAtIndex = snapshot.index();
    }
  }

  /// Returns true if there was nothing to add.
  private boolean add(List<List<Integer>> missing, Command command)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (missing.isEmpty()) {
      return true;
    }
    ServiceCommands.submit(root, command);
    LOG.atInfo()
        .addKeyValue("added", missing.size())
        .addKeyValue("nodes", missing.getFirst().size())
        .addKeyValue("striped", command instanceof AddStripes)
        .log("placement groups added");
    return false;
  }

  /// Returns whether this server is the leader and was already tracking heartbeats in this term.
  /// Resets the tracker in a new term.
  private boolean isEstablishedLeader() {
    if (!root.isLeader()) {
      return false;
    }
    boolean sameTerm = heartbeats.term() == root.term();
    if (!sameTerm) {
      heartbeats.resetIfNewTerm();
    }
    return sameTerm;
  }

  /// The policy shared by namespaces that use the same placement groups.
  private record Kind(int replicas, SiteReplicas sites) {}

  private List<List<Integer>> missing(
      RootGroupSnapshot snapshot, List<PlacementGroup> existing, int nodes, SiteReplicas sites) {
    if (!existing.stream().allMatch(pg -> snapshot.topology().sitesOf(pg.nodes()).covers(sites))) {
      // existing groups are moving to a new site and will populate its nodes
      return List.of();
    }
    return PlacementGroupPlanner.plan(
        snapshot.topology().nodes(), existing, nodes, sites, rules.placementGroupsPerNode());
  }

  private static Set<Kind> requiredKinds(RootGroupSnapshot snapshot) {
    Set<Kind> kinds = new LinkedHashSet<>();
    kinds.add(new Kind(DEFAULT_REPLICAS, SiteReplicas.ANYWHERE));
    for (Namespace namespace : snapshot.namespaces()) {
      kinds.add(new Kind(namespace.policy().replicas(), namespace.policy().sites()));
    }
    return kinds;
  }
}
