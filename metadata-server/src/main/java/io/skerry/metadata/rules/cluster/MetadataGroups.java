package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Data groups beside those that the cluster began with, and who votes in them (ADR 0074).
public final class MetadataGroups {
  /// Each takes threads and memory on every metadata server, which cannot do without any of them.
  static final int MAX_OWN = 32;

  private MetadataGroups() {}

  public static MetadataGroup of(Overlay state, Namespace namespace) {
    return state
        .get(MetadataGroup.key(namespace.group()))
        .orElse(MetadataGroup.usual(namespace.group()));
  }

  /// Makes a group of the cluster's voters; answers its number.
  public static int found(Overlay state, VoterLiveness seen) throws RejectedException {
    ClusterIdentity cluster = state.get(ClusterIdentity.only()).orElseThrow();
    int number =
        1 + MetadataGroup.last(cluster, state.scan(MetadataGroup.all(), Integer.MAX_VALUE));
    if (number > Math.min(cluster.dataGroups() + MAX_OWN, MetadataGroup.MAX_NUMBER)) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          "There are " + (number - 1) + " data groups already; let the namespace share one");
    }
    List<Peer> founders =
        state.scan(Peer.all(), Integer.MAX_VALUE).stream().filter(Peer::votes).toList();
    // One that never elects would hold up repair, which waits for every group.
    if (founders.stream().map(Peer::name).filter(seen.up()::contains).count()
        <= founders.size() / 2) {
      throw new RejectedException(
          ErrorCode.NOT_PERMITTED,
          "Too few metadata servers answer to found a group; see: skerry health");
    }
    state.put(new MetadataGroup(number, founders.stream().map(Peer::address).toList(), List.of()));
    return number;
  }

  /// Refuses if a server was named as a voter of a group.
  public static void requireUnnamed(Overlay state, String server) throws RejectedException {
    for (Namespace namespace : state.scan(Namespace.all(), Integer.MAX_VALUE)) {
      if (of(state, namespace).voters().contains(server)) {
        throw new RejectedException(
            ErrorCode.NOT_PERMITTED,
            "%s is a voter of /%s; replace it first: skerry namespace set %s voters=..."
                .formatted(server, namespace.name(), namespace.name()));
      }
    }
  }
}
