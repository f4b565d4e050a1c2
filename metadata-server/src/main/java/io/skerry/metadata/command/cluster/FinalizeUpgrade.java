package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.FormatLevel;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Irreversibly raises the cluster's format level, provided that all servers support the new level.
///
/// @param supported the level that each server last reported, by principal; 0 if unknown
public record FinalizeUpgrade(Caller caller, Map<String, Integer> supported)
    implements ClientCommand.Administration {
  private static final int MAX_LISTED = 8;

  public FinalizeUpgrade {
    supported = Collections.unmodifiableMap(new TreeMap<>(supported));
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    ClusterIdentity cluster = state.clusterIdentity();
    int newest = supported.values().stream().max(Integer::compare).orElse(0);
    if (newest <= cluster.formatLevel()) {
      return Outcome.done();
    }
    List<String> outdated =
        servers(state)
            .filter(server -> supported.getOrDefault(server, 0) < newest)
            .limit(MAX_LISTED)
            .toList();
    if (!outdated.isEmpty()) {
      throw notPermitted(
          "Not all servers are up and support format level %d; upgrade, start or remove %s"
              .formatted(newest, String.join(", ", outdated)));
    }
    if (cluster.formatLevel() < FormatLevel.RELEASE_0_2) {
      ChosenIds.upgrade(state);
      enableAutoReplicas(state);
    }
    state.put(cluster.withFormatLevel(newest));
    MapVersions.bump(state);
    return Outcome.done();
  }

  /// Level 1 does not record whether a count was chosen. The default, and one replica on a single
  /// storage node, are taken not to have been.
  private static void enableAutoReplicas(Overlay state) {
    boolean single = state.scanAll(Node.all()).stream().filter(Node::acceptsData).count() == 1;
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      int replicas = namespace.policy().replicas();
      if (namespace.policy().sites().isUnconstrained()
          && (replicas == NamespaceSetting.REPLICAS.defaultValue() || (single && replicas == 1))) {
        state.put(namespace.withAutoReplicas(true));
      }
    }
  }

  /// Reads the servers from the state, because one may have joined after `supported` was collected.
  private static Stream<String> servers(Overlay state) {
    return Stream.concat(
        state.scanAll(Peer.all()).stream().filter(Peer::isMember).map(Peer::principal),
        state.scanAll(Node.all()).stream().filter(node -> !node.isRemoved()).map(Node::principal));
  }
}
