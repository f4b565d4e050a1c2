package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Rules for dedicated data groups and custom voter sets (ADR 0005).
public final class MetadataGroups {
  /// Each group uses threads and memory on every metadata server, because all servers host all
  /// groups.
  static final int MAX_DEDICATED = 32;

  private MetadataGroups() {}

  public static MetadataGroup of(Overlay state, Namespace namespace) {
    return state
        .get(MetadataGroup.key(namespace.group()))
        .orElse(MetadataGroup.withDefaults(namespace.group()));
  }

  /// Creates a data group with the cluster's current voters, or reuses the dedicated group of a
  /// deleted namespace, and returns its number.
  public static int create(Overlay state, VoterLiveness liveness) throws RejectedException {
    ClusterIdentity cluster = state.clusterIdentity();
    for (MetadataGroup group : state.scanAll(MetadataGroup.all())) {
      if (group.number() > cluster.dataGroups() && isUnused(state, group.number())) {
        return group.number();
      }
    }
    int number = 1 + MetadataGroup.highestNumber(cluster, state.scanAll(MetadataGroup.all()));
    if (number > Math.min(cluster.dataGroups() + MAX_DEDICATED, MetadataGroup.MAX_NUMBER)) {
      throw notPermitted(
          "The limit of "
              + (number - 1)
              + " data groups has been reached; create the namespace without --dedicated-group");
    }
    List<Peer> initialVoters = state.scanAll(Peer.all()).stream().filter(Peer::isVoter).toList();
    // A group that cannot elect a leader would block repair, which waits for all groups.
    if (initialVoters.stream().map(Peer::name).filter(liveness.up()::contains).count()
        <= initialVoters.size() / 2) {
      throw notPermitted(
          "Too few metadata servers are up to create a metadata group; see skerry health");
    }
    state.put(
        new MetadataGroup(number, initialVoters.stream().map(Peer::address).toList(), List.of()));
    return number;
  }

  /// Drops the custom voters of a data group without namespaces, because no command could change
  /// them.
  public static void resetIfUnused(Overlay state, int number) {
    if (isUnused(state, number)) {
      state
          .get(MetadataGroup.key(number))
          .ifPresent(it -> state.put(new MetadataGroup(number, it.initialVoters(), List.of())));
    }
  }

  private static boolean isUnused(Overlay state, int number) {
    return state.scanAll(Namespace.all()).stream().noneMatch(it -> it.group() == number);
  }

  /// Fails if the server is in any group's custom voter set.
  public static void requireNotCustomVoter(Overlay state, String server) throws RejectedException {
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      if (of(state, namespace).voters().contains(server)) {
        throw notPermitted(
            "%s is a voter of /%s; replace it first: %s"
                .formatted(
                    server,
                    namespace.name(),
                    ShellCommand.of("skerry namespace set %s voters=...", namespace.name())));
      }
    }
  }
}
